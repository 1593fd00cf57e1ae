/**
 * Compares what a benchmark task returns on base and head, if the task has no `digest` option to do that. A result may
 * be anything, such as a huge graph or an endless iterator, so only a limited part is read, and nothing is called or
 * consumed.
 */
import { randomInt } from "node:crypto";
import { types } from "node:util";
import { SideFolder } from "../../project/folder.js";
import type { SuiteTask } from "../../tasks/suites/task.js";
import { uniform } from "../../verdicts/random.js";
import { shortDigest } from "../../sides/changes/log.js";
import { terminalOnly, valueText } from "../../../shared/terminal-only.js";
import { spiedTask } from "./spy.js";

/**
 * A summary of a result: the path and a short text of each of its parts, the outer parts first. For `{ ids: [7] }`:
 *
 *     result          {ids}
 *     result.ids      a list of 1
 *     result.ids[0]   7
 */
export type ResultSummary = readonly Part[];
type Part = readonly [path: string, text: string];

const PARTS_MAX = 200;
const TEXT_CHARS_MAX = 30;

/**
 * Calls a task `calls` times, in a child process. Math.random is seeded during setup, so that inputs match between
 * processes. It is unseeded during the calls, so that a random result is recognised as unrepeatable.
 * @param root the folder of the side's checkout
 * @param find loads the task
 * @returns a summary of each call's result, or null if this side lacks the task
 */
export async function resultsOfCalls(
  root: string,
  calls: number,
  find: () => Promise<SuiteTask | null>,
): Promise<ResultSummary[] | null> {
  const seeded = uniform(1);
  let isCalling = false;
  const unseeded = uniform(randomInt(2 ** 32));
  Object.assign(Math, { random: () => (isCalling ? unseeded() : seeded()) });
  const task = await find();
  if (task === null) return null;
  const folder = new SideFolder(root);
  const withoutCheckoutPath = (text: string): string => folder.neutral(text);
  const results: ResultSummary[] = [];
  const spied = await spiedTask(task, {
    beforeFirstCall() {
      isCalling = true;
    },
    onResult(result) {
      results.push(summarise(result, withoutCheckoutPath));
    },
  });
  try {
    // `spiedTask` has made the first call.
    await spied.call(calls - 1);
  } finally {
    isCalling = false;
    await spied.dispose();
  }
  return results;
}

/**
 * Compares the results of base and head, call by call. Parts that only one side has are ignored.
 * @returns a description of the first difference, or null if there is none
 */
export function changedResult(
  base: readonly ResultSummary[],
  head: readonly ResultSummary[],
): string | null {
  for (const [call, baseSummary] of base.entries()) {
    const headParts = new Map(head[call]);
    for (const [path, before] of baseSummary) {
      const after = headParts.get(path);
      if (after === undefined || after === before) continue;
      const part = `result${valueText(path.slice("result".length))}`;
      const change = `, ${part} changed from ${valueText(before)} to ${valueText(after)}`;
      return `in call ${call + 1}${terminalOnly(change)}`;
    }
  }
  return null;
}

/** @param withoutCheckoutPath removes the checkout's path from a string, since it differs between base and head */
export function summarise(
  result: unknown,
  withoutCheckoutPath: (text: string) => string,
): ResultSummary {
  const queue = [{ path: "result", value: result }];
  const summary: Part[] = [];
  // Breadth first: the loop also visits the entries that it appends.
  for (const { path, value } of queue) {
    const neutral = typeof value === "string" ? withoutCheckoutPath(value) : value;
    const { text, children = [] } = describe(neutral);
    summary.push([path, shortText(text)]);
    for (const child of children) {
      if (queue.length === PARTS_MAX) break;
      queue.push({ path: path + child.pathSuffix, value: child.value });
    }
  }
  return summary;
}

interface Description {
  readonly text: string;
  /** The items or fields, with a suffix such as "[3]" or ".name". They are read lazily, since there may be millions. */
  readonly children?: Iterable<{ readonly pathSuffix: string; readonly value: unknown }>;
}

function describe(value: unknown): Description {
  if (typeof value === "number") {
    // Round, because the order of floating-point additions changes the last digits.
    return { text: String(Number.isInteger(value) ? value : Number(value.toPrecision(9))) };
  }
  if (typeof value === "string") return { text: JSON.stringify(value) };
  if (typeof value === "function") return { text: "a function" };
  if (typeof value !== "object" || value === null) return { text: String(value) };
  if (Array.isArray(value) || types.isTypedArray(value)) {
    const entries = Array.prototype.entries.call(value);
    const children = entries.map(([at, item]) => ({
      pathSuffix: `[${at}]`,
      value: item as unknown,
    }));
    return { text: `a list of ${value.length}`, children };
  }
  if (types.isMap(value) || types.isSet(value)) return { text: `a collection of ${value.size}` };
  return describeObject(value);
}

function describeObject(object: object): Description {
  const publicKeys = Object.keys(object)
    .filter((key) => !key.startsWith("_"))
    .sort();
  // Reading a field through its descriptor does not call a getter.
  const children = publicKeys.values().map((key) => ({
    pathSuffix: `.${key}`,
    value: Object.getOwnPropertyDescriptor(object, key)?.value as unknown,
  }));
  // The fields of a class may change with its implementation, so only the text of a plain object lists its keys.
  const prototype: unknown = Object.getPrototypeOf(object);
  const isPlain = prototype === Object.prototype || prototype === null;
  return { text: isPlain ? `{${publicKeys.join(", ")}}` : "an object", children };
}

/** Truncates a long text, and appends a hash of it, so that a change in the omitted part still shows. */
function shortText(text: string): string {
  if (text.length <= TEXT_CHARS_MAX) return text;
  return `${text.slice(0, TEXT_CHARS_MAX)}… (#${shortDigest(text).slice(0, 6)})`;
}
