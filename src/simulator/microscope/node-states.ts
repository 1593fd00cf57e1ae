/**
 * Reports changes in the state of TypeScript nodes to the recorder. Each field of a small object is
 * reported separately.
 */
import { types } from "node:util";
import { VALUE_CHARS_MAX, type Known } from "../../records/microscope/record.js";
import { withNodeNames } from "../../shared/node-names.js";
import { sha256 } from "../../shared/sha256.js";
import type { ScriptHost } from "../programs/scripts.js";
import { stateText } from "../programs/state-text.js";

/** More columns do not fit on a page. */
const FIELDS_MAX = 10;
/** Field names that can be column titles. Integers are excluded, because they would be read as node ids. */
const WORD = /^[a-z$][\w$-]{0,39}$/i;
/** The name of a state that is not split. */
const WHOLE = "view";

/** The recorder's source of node state changes. */
export interface News {
  hasChanged(): boolean;
  /** Values that have changed since the last call for this node; undefined when none has. */
  newsOf(node: number): Known | undefined;
}

export class NodeStates implements News {
  readonly #scripts: ScriptHost;
  readonly #engineNews: News;
  readonly #nodes: number;
  readonly #changed = new Set<number>();
  /** For each node, the fields as they were last reported. */
  readonly #lastReported = new Map<number, ReadonlyMap<string, Known[string]>>();
  /** The field names of all nodes so far. Each is a column on the page. */
  readonly #fields = new Set<string>();

  /** @param engineNews the engine's own view of the nodes, such as their membership reports */
  constructor(scripts: ScriptHost, engineNews: News, nodes: number) {
    this.#nodes = nodes;
    this.#scripts = scripts;
    this.#engineNews = engineNews;
    scripts.watchStates((_, node) => this.#changed.add(node));
  }

  /** Marks all states as changed, because a state that reads the clock can change while its node is idle. */
  readAllAgain(): void {
    for (const node of this.#lastReported.keys()) this.#changed.add(node);
  }

  hasChanged(): boolean {
    return this.#engineNews.hasChanged() || this.#changed.size > 0;
  }

  newsOf(node: number): Known | undefined {
    const engineNews = this.#engineNews.newsOf(node);
    // Read the state only if it is marked as changed. `state` is undefined if there is nothing to read: the node is
    // unmarked, down or starting. It is null if the node runs, but has no state to show.
    const state = this.#changed.delete(node)
      ? this.#scripts.inspector.readState(node, (own) => own ?? null)
      : undefined;
    const before = this.#lastReported.get(node);
    const hasNeverHadState = state === null && before === undefined;
    // A node that is down keeps its last state.
    if (state === undefined || hasNeverHadState) return engineNews;
    const now = new Map(
      this.#fieldsOf(state).map(([name, value]) => [name, valueOf(value, this.#nodes)]),
    );
    this.#lastReported.set(node, now);
    const changedFields = [...now].filter(([name, value]) => before?.get(name) !== value);
    const removedNames = [...(before?.keys() ?? [])].filter((name) => !now.has(name));
    const news = [...changedFields, ...removedNames.map((name) => [name, ""])];
    return news.length === 0
      ? engineNews
      : { ...engineNews, ...(Object.fromEntries(news) as Known) };
  }

  /** Splits a state into fields without running any of the node's code, such as a getter. */
  #fieldsOf(state: unknown): [string, unknown][] {
    const isObject = typeof state === "object" && state !== null && !types.isProxy(state);
    if (!isObject || Object.getPrototypeOf(state) !== Object.prototype) return [[WHOLE, state]];
    const fields = Object.entries(Object.getOwnPropertyDescriptors(state));
    const names = new Set([...this.#fields, ...fields.map(([name]) => name)]);
    const isPlain = fields.every(([name, field]) => WORD.test(name) && "value" in field);
    if (!isPlain || fields.length === 0 || names.size > FIELDS_MAX) return [[WHOLE, state]];
    for (const name of names) this.#fields.add(name);
    return fields.map(([name, { value }]) => [name, value]);
  }
}

/** Formats a value. Truncated text ends with a hash, so that changes in the hidden part are still visible. */
function valueOf(value: unknown, nodes: number): Known[string] {
  if (typeof value === "boolean" || Number.isSafeInteger(value)) return value as boolean | number;
  const whole = typeof value === "string" && value !== "" ? value : stateText(value);
  const text = withNodeNames(whole, nodes);
  if (text.length <= VALUE_CHARS_MAX) return text;
  const end = `… (hash ${sha256(text, 6)})`;
  return text.slice(0, VALUE_CHARS_MAX - end.length) + end;
}
