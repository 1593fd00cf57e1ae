/**
 * Compares the results of a task that has no `digest` option. A result may be anything, such as a huge graph or an
 * endless iterator, so only a limited part is read, and nothing is called or consumed.
 */
import { randomInt } from "node:crypto";
import { types } from "node:util";
import { shortDigest } from "../count/blocks.js";
import { SideFolder } from "../count/folder.js";
import type { SuiteTask } from "../suites/task.js";
import { uniform } from "../timing/random.js";
import { spiedTask } from "./spy.js";

/** The text of each part of a value, by its path. The outer parts come first. */
export type Leaves = readonly (readonly [path: string, text: string])[];

const LEAVES_MAX = 200;
const TEXT_CHARS_MAX = 30;

/** @param withoutCheckoutPath removes the checkout's path from a string, since it differs between base and head */
function leavesOf(result: unknown, withoutCheckoutPath: (text: string) => string): Leaves {
  const queue: (readonly [string, unknown])[] = [["result", result]];
  const leaves: [string, string][] = [];
  // Breadth first: the loop also visits the entries that it appends.
  for (const [path, value] of queue) {
    const [text, parts = []] = describe(
      typeof value === "string" ? withoutCheckoutPath(value) : value,
    );
    leaves.push([path, text]);
    for (const [step, part] of parts) {
      if (queue.length === LEAVES_MAX) break;
      queue.push([path + step, part]);
    }
  }
  return leaves;
}

/** A short text for the value, and its items or fields, each with its path suffix such as "[3]" or ".name". */
function describe(value: unknown): [text: string, parts?: Iterable<readonly [string, unknown]>] {
  // Round, because the order of floating-point additions changes the last digits.
  if (typeof value === "number")
    return [String(Number.isInteger(value) ? value : Number(value.toPrecision(9)))];
  if (typeof value === "string") return [shortText(JSON.stringify(value))];
  if (typeof value === "function") return ["a function"];
  if (typeof value !== "object" || value === null) return [String(value)];
  if (Array.isArray(value) || types.isTypedArray(value)) {
    const items = Array.prototype.entries
      .call(value)
      .map(([at, item]) => [`[${at}]`, item] as const);
    return [`a list of ${value.length}`, items];
  }
  if (types.isMap(value) || types.isSet(value)) return [`a collection of ${value.size}`];
  // Getters are not called. A class's fields may change with its implementation, so its text does not list them.
  const keys = Object.keys(value)
    .filter((key) => !key.startsWith("_"))
    .sort();
  const fields = keys
    .values()
    .map((key) => [`.${key}`, Object.getOwnPropertyDescriptor(value, key)?.value] as const);
  const isPlain = [Object.prototype, null].includes(Object.getPrototypeOf(value) as object | null);
  return [isPlain ? shortText(`{${keys.join(", ")}}`) : "an object", fields];
}

function shortText(text: string): string {
  if (text.length <= TEXT_CHARS_MAX) return text;
  return `${text.slice(0, TEXT_CHARS_MAX)}… (#${shortDigest(text).slice(0, 6)})`;
}

/**
 * Runs in the child process. Math.random is seeded during setup, so that inputs match between processes, and unseeded
 * during the calls, so that a random result is recognised as unrepeatable.
 * @returns the result of each call, or null if this side lacks the task
 */
export async function resultsOfCalls(
  root: string,
  calls: number,
  find: () => Promise<SuiteTask | null>,
): Promise<Leaves[] | null> {
  const seeded = uniform(1);
  let isCalling = false;
  const unseeded = uniform(randomInt(2 ** 32));
  Object.assign(Math, { random: () => (isCalling ? unseeded() : seeded()) });
  const task = await find();
  if (task === null) return null;
  const folder = new SideFolder(root);
  const results: Leaves[] = [];
  const spied = await spiedTask(task, {
    beforeFirstCall: () => void (isCalling = true),
    onResult: (result) => void results.push(leavesOf(result, (text) => folder.neutral(text))),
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

/** @returns a description of the first difference, or null if all common parts are equal */
export function changedResult(base: readonly Leaves[], head: readonly Leaves[]): string | null {
  for (const [call, leaves] of base.entries()) {
    const headTexts = new Map(head[call]);
    const [path, baseText] =
      leaves.find(([at, text]) => headTexts.has(at) && headTexts.get(at) !== text) ?? [];
    if (path !== undefined)
      return `in call ${call + 1}, ${path} changed from ${baseText} to ${headTexts.get(path)}`;
  }
  return null;
}
