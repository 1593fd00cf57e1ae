/**
 * Tests the exact terminal output: progress by a given clock, errors, written files, goals, times.
 */
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { describe, expect, it } from "vitest";
import type { GoalRecord } from "../../records/run/record.js";
import { InputError } from "../../shared/errors.js";
import type { Scenario } from "../../simulator/scenario/scenario.js";
import { errorLine } from "./exit.js";
import { shownPath, wroteText } from "./files.js";
import { goalExit } from "./goal-lines.js";
import { createProgress } from "./progress.js";
import { wrapLines } from "../../report/formats/text-table.js";
import { timeFlag } from "../frame/flags.js";

/** A stream and a clock. In the text ^ clears the line. */
function watched(look: { isTTY?: boolean; columns?: number }) {
  const seen = { ms: 1000, text: "" };
  const write = (text: string): void => {
    seen.text += text.replaceAll("\r\x1b[K", "^").replace(/\x1b\[\d+m/g, "");
  };
  return { seen, stream: Object.assign(new PassThrough(), look, { write }), now: () => seen.ms };
}

/** With TERM=dumb the output has plain lines. */
function onTerminal<T>(name: string, work: () => T): T {
  const before = process.env["TERM"];
  process.env["TERM"] = name;
  try {
    return work();
  } finally {
    if (before === undefined) delete process.env["TERM"];
    else process.env["TERM"] = before;
  }
}

type Update = readonly [ms: number, trial: number, round: number, coverage: number];

function progressOf(
  look: object,
  updates: readonly Update[],
  changes = {},
  name = "xterm",
): string[] {
  const { seen, stream, now } = watched(look);
  const progress = onTerminal(name, () => createProgress(stream, false, now));
  const sizes = { nodes: 1000, trials: 2, backends: ["ts"], observe: false };
  const scenario = { name: "push", ...sizes, protocol: {}, stop: { maxRounds: 8 }, ...changes };
  progress.update({ backend: "ts", trial: 0, trials: scenario.trials, round: 0, coverage: 0 });
  progress.end();
  progress.begin(scenario as unknown as Scenario, 1, "trials" in changes ? 1 : 2);
  progress.note("a note");
  for (const [ms, trial, round, coverage] of updates) {
    seen.ms = 1000 + ms;
    progress.update({ backend: "ts", trial, trials: scenario.trials, round, coverage });
  }
  progress.end();
  return seen.text.split(/(?=\^)|\n/).filter((line) => line !== "");
}

describe("progress of a run", () => {
  const TERMINAL = { isTTY: true, columns: 200 };

  it("has a gauge, a curve and the rate", () => {
    const updates: Update[] = [
      [0, 0, 1, 0],
      [1000, 0, 0, 0.04],
      [2000, 0, 1, 0.05],
      [3000, 0, 1, 0.5],
      [500, 0, 3, 1],
      [501, 1, 3, 0],
      [4000, 1, 5, 0.625],
      [5000, 2, 1, 0.5],
    ];
    expect(progressOf(TERMINAL, updates)).toEqual([
      "^a note",
      "^2/2 push: 1,000 nodes, 2 trials on ts",
      "^  ts   1/2 [■···········] ▁                round 1",
      "^  ts   1/2 [············] ▁                round 0, 4.0 %, 1 k node-rounds/s",
      "^  ts   1/2 [■···········] ▁▁               round 1, 5.0 %, 1 k node-rounds/s",
      "^  ts   1/2 [■■■·········] ▁▁▅              round 1, 50.0 %, 667 node-rounds/s",
      "^  ts   1/2 [■■■■■■······] ▁▁▅█             round 3, 100.0 %, 8 k node-rounds/s",
      "^  ts   2/2 [■■■■■■■·····] ▁                round 3, 14 k node-rounds/s",
      "^  ts   2/2 [■■■■■■■■■■··] ▁▆               round 5, 62.5 %, 2.25 k node-rounds/s",
      "^  ts   traced [■■■■■■■■■■■■] ▅                round 1, 50.0 %, 2 k node-rounds/s",
      "^  ended after 5 s",
    ]);
  });

  it.each([
    [26, 25],
    [25, 10],
    [51, 50],
    [50, 42],
    [0, 77],
  ])("leaves one of %d columns free", (columns, length) => {
    expect(progressOf({ isTTY: true, columns }, [[1000, 0, 1, 0.5]])[2]).toHaveLength(1 + length);
  });

  it("has the time left when some trials have taken equally long", () => {
    const updates = [0, 1, 2, 3].map((trial): Update => [1000 * trial, trial, 1, 0.5]);
    const lines = progressOf(TERMINAL, updates, { trials: 10, observe: false });
    expect(lines.flatMap((line) => /%, (.*) left/.exec(line)?.[1] ?? [])).toEqual(["7 s"]);
  });

  it("keeps the last 16 rounds", () => {
    const updates = Array.from({ length: 18 }, (_, round): Update => [0, 0, round, round / 16]);
    expect(progressOf(TERMINAL, updates).at(-2)).toContain("] ▂▂▃▃▄▄▅▅▆▆▇▇████ ");
  });

  it("is a plain line every 5 s on a dumb terminal", () => {
    const updates: Update[] = [
      [4999, 0, 1, 1],
      [5000, 0, 5, 1],
      [9999, 0, 6, 1],
      [10_000, 0, 10_000, 1],
      [15_000, 1, 35_000, 1],
    ];
    const changes = { nodes: 1e6, trials: 1, observe: true, protocol: { endless: true } };
    expect(progressOf(TERMINAL, updates, changes, "dumb")).toEqual([
      "a note",
      "push: 1,000,000 nodes, 1 trial on ts",
      "  ts trial 1/1, round 5 of 8, 1 M node-rounds/s",
      "  ts trial 1/1, round 10,000, 1 G node-rounds/s",
      "  ts trial traced, round 35,000, 3 G node-rounds/s",
      "  ended after 15 s",
    ]);
  });

  it("has no first and no last line for a run that is refused at once", () => {
    expect([progressOf(TERMINAL, []), progressOf({}, [])]).toEqual([["^a note"], ["a note"]]);
  });
});

it.each([
  [true, "xterm", "^  3/9 a^  4/9 b^  5/9 c^  6/9 NAME^note\n"],
  [true, "dumb", "  3/9 a\n  5/9 c\nnote\n  ended after 9 s\n"],
  [false, "xterm", "  3/9 a\n  5/9 c\nnote\n  ended after 9 s\n"],
])("shows steps that continue from the third, terminal %s %s", (isTTY, name, text) => {
  const { seen, stream, now } = watched({ isTTY });
  const progress = onTerminal(name, () => createProgress(stream, false, now));
  for (const [index, ms] of [0, 4999, 5000, 9000].entries()) {
    seen.ms = 1000 + ms;
    progress.step(["a", "b", "c", "n".repeat(99)][index]!, 2 + index, 9);
  }
  progress.note("note");
  progress.end();
  expect(seen.text).toBe(text.replace("NAME", "n".repeat(73)));
});

it("cuts the line of an error after 1000 characters", () => {
  const lineOf = (text: string): string => errorLine(new InputError(text));
  expect(lineOf("a".repeat(1000))).toBe(`hearsay: ${"a".repeat(1000)}`);
  expect(lineOf("a".repeat(1001))).toBe(`hearsay: ${"a".repeat(997)}...`);
  expect(lineOf(`a${"\n".repeat(7998)}bc`)).toBe("hearsay: a b");
  expect([new TypeError("a"), "b"].map(errorLine)).toEqual(
    ["TypeError: a", "b"].map(
      (text) => `hearsay: unexpected: ${text} (set HEARSAY_DEBUG=1 for a stack trace)`,
    ),
  );
});

it("names written files in one line on a terminal", () => {
  const long = (length: number): string => `${"a".repeat(length - 5)}.json`;
  const lists = [
    ["a.json"],
    [long(63), "b.html"],
    [long(64), "b.html"],
    ["a.json", "b.html", "c.json"],
  ];
  expect(lists.map((files) => wroteText(files, true))).toEqual([
    "wrote a.json",
    `wrote ${long(63)} and b.html`,
    "wrote the record and b.html",
    "wrote 2 records and b.html",
  ]);
  expect(wroteText(["a.json", "b.html", "c.md"], true)).toBe(
    "wrote a.json\nwrote b.html\nwrote c.md",
  );
  expect(wroteText(["a", "b"], false)).toBe("wrote a\nwrote b");
  const above = join(process.cwd(), "..", "a");
  expect([process.cwd(), join(process.cwd(), "a"), above].map(shownPath)).toEqual([
    ".",
    "a",
    above,
  ]);
});

it("has an exit code for the worst goal", () => {
  const codes = (isStrict: boolean): number[] =>
    [["met"], ["met", "undecided"], ["undecided", "missed"]].map((states) =>
      goalExit(
        states.map((state) => ({ state }) as GoalRecord),
        isStrict,
      ),
    );
  expect([codes(false), codes(true)]).toEqual([
    [0, 0, 1],
    [0, 3, 1],
  ]);
});

it("accepts times from a second to a day", () => {
  expect(["1s", "24h"].map(timeFlag("--budget"))).toEqual([1000, 86_400_000]);
  for (const text of ["999ms", "86400001ms", "soon"]) {
    expect(() => timeFlag("--budget")(text)).toThrow(`from 1s to 24h, e.g. 5m, got "${text}"`);
  }
});

describe("a paragraph", () => {
  it("wraps a text at spaces", () => {
    expect(wrapLines("abcdefgh ab cd ef g", 7, "- ")).toEqual([
      "-",
      "  abcdefgh",
      "  ab cd",
      "  ef g",
    ]);
    expect(wrapLines("abcdefgh ab cd e", 5)).toEqual(["abcdefgh", "ab cd", "e"]);
  });
});
