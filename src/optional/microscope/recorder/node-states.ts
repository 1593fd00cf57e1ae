/**
 * Reports changes in the state of TypeScript nodes to the microscope's recorder. The page shows states in a table.
 * A state that is a small object is split into one column for each field, and any other state fills one column.
 */
import { types } from "node:util";
import { VALUE_CHARS_MAX, type Known } from "../records/record.js";
import { withNodeNames } from "../../../shared/node-names.js";
import { sha256 } from "../../../shared/sha256.js";
import type { ScriptHost } from "../../own-code/programs/scripts.js";
import { stateText } from "../../own-code/programs/state-text.js";

/** More columns do not fit on a page. */
const FIELDS_MAX = 10;
/** Field names that can be column titles. Integers are excluded, because they would be read as node ids. */
const COLUMN_TITLE = /^[a-z$][\w$-]{0,39}$/i;
/** The column title of a state that is not split. */
const UNSPLIT_FIELD = "view";
/** The value that is reported for a field that a state no longer has. */
const REMOVED = "";

/** The value in one column. */
type Value = Known[string];
type Fields = ReadonlyMap<string, Value>;

/** The recorder's source of "news": the fields of a node's state that have changed, by name. */
export interface News {
  /** Whether any node may have news. */
  hasChanged(): boolean;
  /** Values that have changed since the last call for this node; undefined when none has. */
  newsOf(node: number): Known | undefined;
}

export class NodeStates implements News {
  /** Runs the TypeScript nodes. */
  readonly #scripts: ScriptHost;
  readonly #engineNews: News;
  readonly #nodes: number;
  /** The nodes whose state may have changed since it was last read. */
  readonly #changed = new Set<number>();
  /** For each node, the fields as they were last reported. */
  readonly #lastReported = new Map<number, Fields>();
  /** The field names of all nodes so far. Each is a column on the page. */
  readonly #fields = new Set<string>();

  /** @param engineNews what the engine itself records about the nodes, such as their membership reports */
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
    const mayHaveChanged = this.#changed.delete(node);
    if (!mayHaveChanged) return engineNews;
    // `readState` returns undefined for a node that is down or starting, so use null for a node without a state.
    const state = this.#scripts.inspector.readState(node, (own) => own ?? null);
    const isRunning = state !== undefined;
    // The page keeps showing the last state of a node that is down.
    if (!isRunning) return engineNews;
    const before = this.#lastReported.get(node);
    const hasNeverHadState = state === null && before === undefined;
    if (hasNeverHadState) return engineNews;
    const now = new Map(
      this.#fieldsOf(state).map(([name, value]) => [name, shownValue(value, this.#nodes)]),
    );
    this.#lastReported.set(node, now);
    const news = differences(before, now);
    return news.length === 0 ? engineNews : { ...engineNews, ...Object.fromEntries(news) };
  }

  /**
   * Splits a state into fields, and adds their names to the page's columns. A state stays whole if its fields do not
   * fit on the page, or if reading them would run the node's code, as a getter or a proxy does.
   */
  #fieldsOf(state: unknown): [string, unknown][] {
    const isObject = typeof state === "object" && state !== null && !types.isProxy(state);
    if (!isObject || Object.getPrototypeOf(state) !== Object.prototype)
      return [[UNSPLIT_FIELD, state]];
    const fields = Object.entries(Object.getOwnPropertyDescriptors(state));
    const names = new Set([...this.#fields, ...fields.map(([name]) => name)]);
    const isPlain = fields.every(([name, field]) => COLUMN_TITLE.test(name) && "value" in field);
    if (!isPlain || fields.length === 0 || names.size > FIELDS_MAX) return [[UNSPLIT_FIELD, state]];
    for (const name of names) this.#fields.add(name);
    return fields.map(([name, { value }]) => [name, value]);
  }
}

/** The fields that were added, changed or removed, with their new values. */
function differences(before: Fields | undefined, now: Fields): [string, Value][] {
  const changedFields = [...now].filter(([name, value]) => before?.get(name) !== value);
  const removedNames = [...(before?.keys() ?? [])].filter((name) => !now.has(name));
  return [...changedFields, ...removedNames.map((name): [string, Value] => [name, REMOVED])];
}

/** Formats a value. Truncated text ends with a hash, so that changes in the hidden part are still visible. */
function shownValue(value: unknown, nodes: number): Value {
  if (typeof value === "boolean" || Number.isSafeInteger(value)) return value as boolean | number;
  const whole = typeof value === "string" && value !== "" ? value : stateText(value);
  const text = withNodeNames(whole, nodes);
  if (text.length <= VALUE_CHARS_MAX) return text;
  const end = `… (hash ${sha256(text, 6)})`;
  return text.slice(0, VALUE_CHARS_MAX - end.length) + end;
}
