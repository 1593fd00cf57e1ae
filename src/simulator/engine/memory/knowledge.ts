/**
 * The knowledge of the nodes of a trial, read from its memory. The protocol may declare it (`knows`). Otherwise it is
 * all fields that have one value for each node.
 */
import { bitAt, fieldValues, readersOf } from "./node-state.js";
import type { TrialPlan } from "../plan/plan.js";
import { modelKnows } from "../../../protocols/model-values.js";
import type { Protocol } from "../../../protocols/protocol.js";
import { RUMOR_FIELDS } from "../../../protocols/shared/rumor.js";
import { spreadNodes } from "../environment/tracked.js";

type Known = ReturnType<NonNullable<Protocol["knows"]>>;
type Settings = Readonly<Record<string, number>>;

export class Knowledge {
  readonly #plan: TrialPlan;
  readonly #parameters: Settings;
  readonly #values: (name: string) => ArrayLike<number>;
  readonly #knows: (node: number) => Known;
  readonly #last: Known[];
  /** Fields that have been read, with their values at the last check. */
  readonly #seen: { readonly name: string; readonly now: Uint8Array; readonly then: Uint8Array }[] =
    [];
  readonly #memory: WebAssembly.Memory;

  /** @param memory in which the trial is run */
  constructor(
    { model, knows = model?.measuredAs && modelKnows(model) }: Protocol,
    plan: TrialPlan,
    parameters: Settings,
    memory: WebAssembly.Memory,
  ) {
    this.#plan = plan;
    this.#memory = memory;
    this.#parameters = parameters;
    this.#values = fieldValues(plan, memory);
    const readers = (node: number) => readersOf(model, plan, node, (name) => this.#valuesOf(name));
    this.#knows =
      knows === undefined
        ? (node) => this.#plain(node)
        : (node) =>
            knows({ node, nodes: plan.nodes, parameters, tracked: this.tracked, ...readers(node) });
    this.#last = Array.from({ length: plan.nodes }, () => ({}));
  }

  /** false while the knowledge of the nodes cannot have changed since the last call. Most ticks change nothing. */
  hasChanged(): boolean {
    let isChanged = this.#seen.length === 0;
    for (const { now, then } of this.#seen) {
      if (areEqual(now, then)) continue;
      then.set(now);
      isChanged = true;
    }
    return isChanged;
  }

  /** The nodes that a failure detector tracks. */
  get tracked(): readonly number[] {
    return trackedOf(this.#plan, this.#parameters, this.#memory);
  }

  /** All that a node knows now. */
  of(node: number): Known {
    return this.#knows(node);
  }

  /** Values that have changed since the last call for this node; undefined when none has. */
  newsOf(node: number): Known | undefined {
    const now = this.#knows(node);
    const before = this.#last[node]!;
    const names = Object.keys(now).filter((name) => now[name] !== before[name]);
    if (names.length === 0) return undefined;
    this.#last[node] = now;
    return Object.fromEntries(names.map((name) => [name, now[name]!]));
  }

  /** Fields with one value for each node. Other fields of a rumor show when the node was informed. */
  #plain(node: number): Known {
    const { fields, nodes, protocolFields } = this.#plan;
    const shown = protocolFields.filter((name) => {
      const { count, shared } = fields[name]!;
      if (shared !== undefined || count !== nodes) return false;
      return name === "informed" || !RUMOR_FIELDS.includes(name);
    });
    return Object.fromEntries(
      shown.map((name): [string, Known[string]] => {
        const values = this.#valuesOf(name);
        return [name, fields[name]!.type === "bits" ? bitAt(values, node) === 1 : values[node]!];
      }),
    );
  }

  #valuesOf(name: string): ArrayLike<number> {
    if (this.#seen.every((seen) => seen.name !== name)) {
      const { at, bytes } = this.#plan.fields[name]!;
      const now = new Uint8Array(this.#memory.buffer, at, bytes);
      this.#seen.push({ name, now, then: now.slice() });
    }
    return this.#values(name);
  }
}

/** Node's Buffer compares many times as fast as a loop. A browser has no Buffer. */
function areEqual(one: Uint8Array, other: Uint8Array): boolean {
  if (typeof Buffer !== "undefined") return Buffer.compare(one, other) === 0;
  for (let at = 0; at < one.length; at++) if (one[at] !== other[at]) return false;
  return true;
}

/**
 * The tracked nodes as in assembly/runtime/models/tracked.ts: from a table that is written when the trial begins, or spread
 * evenly.
 */
function trackedOf(
  { nodes, environment, fields }: TrialPlan,
  { writers = 0, subjects = writers }: Settings,
  memory: WebAssembly.Memory,
): readonly number[] {
  if (environment.tracked > 0) {
    return [...new Uint32Array(memory.buffer, fields.tracked!.at, subjects)];
  }
  return spreadNodes(nodes, subjects);
}
