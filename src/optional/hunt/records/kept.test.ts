/** The file of kept failures: its name and text, and that no other file is ignored or replaced. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { expect, it } from "vitest";
import { emptyFolder } from "../../../../test/cli/hearsay.js";
import { keepFailures, readKept } from "./kept.js";
import type { Case } from "./record.js";

const CASE: Case = {
  nodes: 3,
  seed: 5,
  unit: "ms",
  faults: [{ kind: "cut", first: 0, count: 1, from: 1000, until: 2000, direction: "in" }],
  settings: { network: { latencyMs: 50 } },
};
const FAILURE = { law: 'one "leader"\n', case: CASE };

it("lies beside a file or a folder, and has the name of its subject", () => {
  const folder = emptyFolder();
  writeFileSync(join(folder, "raft.node.ts"), "");
  mkdirSync(join(folder, "swim-1.2"));
  const files = ["raft.node.ts", "swim-1.2/"].map((name) => readKept(join(folder, name)).file);
  expect(files.map((file) => basename(file))).toEqual([
    "raft.node.failures.json",
    "swim-1.2.failures.json",
  ]);
  expect(readKept("push")).toEqual({ file: "push.failures.json", failures: [] });
});

it("lies inside the root of a project, and the file beside it is still read", () => {
  const project = join(emptyFolder(), "project");
  mkdirSync(join(project, ".git"), { recursive: true });
  keepFailures(`${project}.failures.json`, [FAILURE]);
  const { file, older } = readKept(project);
  expect(resolve(file)).toBe(join(project, "hearsay.failures.json"));
  expect(older?.failures).toEqual([{ law: FAILURE.law, ...CASE }]);
  expect(readKept(".").file).toBe("hearsay.failures.json");
});

it("tells equal cases apart by their arguments", () => {
  const under = (arg: string) => ({ ...FAILURE, workload: "echo", args: [arg] });
  expect(keepFailures(join(emptyFolder(), "a.failures.json"), ["a", "b", "a"].map(under))).toBe(2);
});

it("holds the lock of its folder between reading and writing", () => {
  const folder = emptyFolder();
  const failure = {
    case: CASE,
    get law() {
      return existsSync(join(folder, ".hearsay.lock")) ? "locked" : "unlocked";
    },
  };
  keepFailures(join(folder, "a.failures.json"), [failure]);
  expect(readKept(join(folder, "a")).failures[0]!.law).toBe("locked");
});

it("adds each case once, and keeps a note", () => {
  const subject = join(emptyFolder(), "mine");
  const { file } = readKept(subject);
  expect([keepFailures(file, []), existsSync(file)]).toEqual([0, false]);
  expect(keepFailures(file, [FAILURE, FAILURE])).toBe(1);
  const text = readFileSync(file, "utf8");
  expect(text).toContain(
    '\n        { "kind": "cut", "first": 0, "count": 1, "from": 1000, "until": 2000, "direction": "in" }\n',
  );
  const edited = text.replace('"nodes"', '"note": "mine", "nodes"').replaceAll("\n", "\r\n");
  writeFileSync(file, `\ufeff${edited}`);
  const other = { ...CASE, faults: [] };
  expect(keepFailures(file, [FAILURE, { law: "b", case: other }])).toBe(1);
  expect(readKept(subject).failures).toEqual([
    { law: FAILURE.law, note: "mine", ...CASE },
    { law: "b", ...other },
  ]);
});

it.each([
  ["[1]", "is not a hearsay failures file"],
  ["", "is not valid JSON"],
  ['{\n  "schema": "hearsay.failures/1",\n  "failures": [],\n}', "is not valid JSON in line 4"],
  [
    '{\n  "schema": "hearsay.failures/1",\n  "failures": [\n    {},\n  ]\n}',
    "is not valid JSON in line 5",
  ],
  ['{"schema":"hearsay.failures/2"}', "needs a newer hearsay"],
  ['{"schema":"hearsay.failures/1","failures":[{"law":"a"}]}', "failures.0.nodes: "],
  ["{\n<<<<<<< HEAD\n", "has a merge conflict"],
])("refuses %j, and leaves it alone", (text, message) => {
  const subject = join(emptyFolder(), "mine");
  const file = `${subject}.failures.json`;
  writeFileSync(file, text);
  expect(() => readKept(subject)).toThrow(message);
  expect(() => keepFailures(file, [FAILURE])).toThrow(message);
  expect(readFileSync(file, "utf8")).toBe(text);
});
