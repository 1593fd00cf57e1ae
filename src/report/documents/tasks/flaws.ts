/** The warnings for rows that do not measure what they claim. Each names the cause, and what to do. */
import type { Flaw } from "../../../records/timing/flaw-schema.js";
import type { TimingRow } from "../../../records/timing/record.js";

const WARNINGS: Readonly<Record<Flaw["kind"], (detail: string) => string>> = {
  "used-up": (detail) => `the input is used up: ${detail}. Give each call a fresh input.`,
  slowing: (detail) =>
    `each call is slower than the last: ${detail}. Reset the state that the calls add to.`,
  iterator: () =>
    "it returns an iterator that nobody reads, so that work is not timed. Read it in the task.",
  open: (detail) =>
    `each call leaves ${detail} open, so the time may lack that work. Await it in the task.`,
  foreign: (detail) =>
    `no row loads code of the repository besides benches, but ${detail}. Does an import lead to an installed copy?`,
  result: (detail) =>
    `the head returns another value than the base: ${detail}. Broken code is often fast.`,
};

/**
 * @param hasSides false: both sides run the same code
 * @returns each warning with the name of its task or row
 */
export function flawWarnings(
  row: TimingRow,
  hasSides: boolean,
): (readonly [name: string, line: string])[] {
  const { id, tasks, flaws = [] } = row;
  // A row of `hearsay bench` may have two tasks. Other rows have one task on two sides.
  const isTwo = tasks !== undefined && tasks.base.name !== tasks.head.name;
  return flaws.flatMap(({ side, kind, detail }) => {
    const isBoth = !isTwo && flaws.some((other) => other.kind === kind && other.side !== side);
    if (isBoth && side === "base") return [];
    const name = tasks === undefined ? id : [...tasks[side].group, tasks[side].name].join(" > ");
    const where = !hasSides || isTwo || isBoth || kind === "result" ? "" : ` in the ${side}`;
    return [[name + where, WARNINGS[kind](detail)] as const];
  });
}
