/**
 * Reads what each node knows from a trial's memory, as a "view": named values such as `{ informed: true }`.
 * The microscope, the playground and property checks use it. A protocol can define these values
 * with `knows`; otherwise they are derived from its model or from its per-node fields.
 */
import { bitAt, fieldValues, readersOf } from "./node-state.js";
import type { TrialPlan } from "../plan/plan.js";
import { modelKnows } from "../../../protocols/model-values.js";
import type { Protocol } from "../../../protocols/protocol.js";
import { RUMOR_FIELDS } from "../../../protocols/shared/rumor.js";
import { spreadNodes } from "../environment/tracked.js";

type NodeView = ReturnType<NonNullable<Protocol["knows"]>>;
type ParameterValues = Readonly<Record<string, number>>;

interface WatchedField {
  /** The field's bytes in the trial's memory. */
  readonly live: Uint8Array;
  /** A copy from the last call of `hasChanged`, or from the first read. */
  readonly snapshot: Uint8Array;
}

export class Knowledge {
  readonly #model: Protocol["model"];
  readonly #knows: Protocol["knows"];
  readonly #plan: TrialPlan;
  readonly #parameters: ParameterValues;
  readonly #memory: WebAssembly.Memory;
  readonly #fieldValues: (name: string) => ArrayLike<number>;
  /** Each node's view when `newsOf` last reported a change. */
  readonly #reportedViews: NodeView[];
  /** The fields that views have read so far, by name. Only these can change a view. */
  readonly #watchedFields = new Map<string, WatchedField>();

  constructor(
    { model, knows }: Protocol,
    plan: TrialPlan,
    parameters: ParameterValues,
    memory: WebAssembly.Memory,
  ) {
    this.#model = model;
    // A view can be derived only from a model that declares how it is measured.
    this.#knows = knows ?? (model?.measuredAs === undefined ? undefined : modelKnows(model));
    this.#plan = plan;
    this.#parameters = parameters;
    this.#memory = memory;
    this.#fieldValues = fieldValues(plan, memory);
    this.#reportedViews = Array.from({ length: plan.nodes }, () => ({}));
  }

  /**
   * Whether any view may have changed since the last call. Most ticks change nothing, and comparing
   * bytes is much cheaper than building every view.
   */
  hasChanged(): boolean {
    // Until a view has read a field, there is nothing to compare.
    if (this.#watchedFields.size === 0) return true;
    let isChanged = false;
    for (const { live, snapshot } of this.#watchedFields.values()) {
      if (areEqual(live, snapshot)) continue;
      snapshot.set(live);
      isChanged = true;
    }
    return isChanged;
  }

  /** The sample of nodes whose state the others follow, such as those that a failure detector watches. */
  get tracked(): readonly number[] {
    const { nodes, environment, fields } = this.#plan;
    const { subjects, writers } = this.#parameters;
    // Depending on the model, one of these parameters gives the number of tracked nodes.
    const count = subjects ?? writers ?? 0;
    // Only a trial with faults stores the ids. Otherwise they are spread evenly; see environment/tracked.ts.
    const hasTable = environment.tracked > 0;
    if (!hasTable) return spreadNodes(nodes, count);
    return [...new Uint32Array(this.#memory.buffer, fields.tracked!.at, count)];
  }

  /** The node's current view. */
  of(node: number): NodeView {
    const knows = this.#knows;
    if (knows === undefined) return this.#viewFromFields(node);
    return knows({
      node,
      nodes: this.#plan.nodes,
      parameters: this.#parameters,
      tracked: this.tracked,
      ...readersOf(this.#model, this.#plan, node, (name) => this.#readAndWatch(name)),
    });
  }

  /** The values that changed since the last call for this node; undefined if none did. */
  newsOf(node: number): NodeView | undefined {
    const view = this.of(node);
    const reported = this.#reportedViews[node]!;
    const changes = Object.entries(view).filter(([name, value]) => value !== reported[name]);
    if (changes.length === 0) return undefined;
    this.#reportedViews[node] = view;
    return Object.fromEntries(changes);
  }

  /** The view of a protocol without `knows`: every field with exactly one value per node. */
  #viewFromFields(node: number): NodeView {
    const { fields, nodes, protocolFields } = this.#plan;
    const view: Record<string, number | boolean> = {};
    for (const name of protocolFields) {
      const { type, count, shared } = fields[name]!;
      const isPerNode = shared === undefined && count === nodes;
      // The other fields of a rumor, such as `hops` and `load`, exist for the measures and are not what a node knows.
      const isRumorBookkeeping = name !== "informed" && RUMOR_FIELDS.includes(name);
      if (!isPerNode || isRumorBookkeeping) continue;
      const values = this.#readAndWatch(name);
      view[name] = type === "bits" ? bitAt(values, node) === 1 : values[node]!;
    }
    return view;
  }

  /** Returns a field's values, and includes the field in `hasChanged` from now on. */
  #readAndWatch(name: string): ArrayLike<number> {
    if (!this.#watchedFields.has(name)) {
      const { at, bytes } = this.#plan.fields[name]!;
      const live = new Uint8Array(this.#memory.buffer, at, bytes);
      this.#watchedFields.set(name, { live, snapshot: live.slice() });
    }
    return this.#fieldValues(name);
  }
}

/** Node's `Buffer.compare` is many times as fast as the loop, which is the fallback for browsers. */
function areEqual(one: Uint8Array, other: Uint8Array): boolean {
  if (typeof Buffer !== "undefined") return Buffer.compare(one, other) === 0;
  for (let at = 0; at < one.length; at++) if (one[at] !== other[at]) return false;
  return true;
}
