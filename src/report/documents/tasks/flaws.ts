/** Warnings for benchmarks that do not measure what they claim to. Each gives the cause and the remedy. */
import type { Flaw } from "../../../records/timing/flaw-schema.js";
import type { TimingRow } from "../../../records/timing/record.js";

const WARNINGS: Readonly<Record<Flaw["kind"], (detail: string) => string>> = {
  "used-up": (detail) => `the input is used up: ${detail}. Give each call a fresh input.`,
  slowing: (detail) =>
    `each call is slower than the last: ${detail}. Reset any state that builds up between calls.`,
  iterator: () =>
    "it returns an iterator that is never consumed, so its work is not timed. Consume it in the task.",
  open: (detail) =>
    `each call leaves ${detail} open, so the time may not include that work. Await the work in the task.`,
  order: (detail) =>
    `it relies on an earlier task, but each task is timed alone: ${detail}. Make its input in a hook, or at the top of the file.`,
  foreign: (detail) =>
    `no benchmark loads any of the repository's source code, although ${detail}. Does an import resolve to an installed copy?`,
  stale: (detail) => `${detail}.`,
  script: (detail) => `${detail}.`,
  result: (detail) =>
    `the head returns a different value from the base: ${detail}. Broken code is often fast.`,
};

/**
 * The warnings for one row of a timing record. A row times two sides, base and head, and each flaw names its side.
 * @param hasSides whether base and head are different builds
 * @returns each warning with the name of its task or benchmark
 */
export function flawWarnings(
  row: TimingRow,
  hasSides: boolean,
): (readonly [name: string, line: string])[] {
  const { id, tasks, flaws = [] } = row;
  // A `hearsay bench` row may compare two different tasks. Other rows compare one task across two builds.
  const comparesTwoTasks = tasks !== undefined && tasks.base.name !== tasks.head.name;
  return flaws.flatMap(({ side, kind, detail }) => {
    const affectsBothSides =
      !comparesTwoTasks && flaws.some((other) => other.kind === kind && other.side !== side);
    // A flaw of both sides is reported once, from the head's entry.
    if (affectsBothSides && side === "base") return [];
    const name = tasks === undefined ? id : [...tasks[side].group, tasks[side].name].join(" > ");
    // The side is named only if it tells two builds apart. The warning for "result" names both sides itself.
    const namesSide =
      hasSides &&
      !comparesTwoTasks &&
      !affectsBothSides &&
      !["result", "stale", "script"].includes(kind);
    return [[namesSide ? `${name} in the ${side}` : name, WARNINGS[kind](detail)] as const];
  });
}
