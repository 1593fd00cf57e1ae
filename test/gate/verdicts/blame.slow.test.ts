/** Real commits that must not fail the gate, each beside one that must. */
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, test } from "vitest";
import { renderTimingRecord } from "../../../src/records/timing/record.js";
import { emptyFolder } from "../../cli/hearsay.js";
import { onlyInFull, sample } from "../../sample.js";
import { benchOf, PROTECTIONS, Repository, skipStages } from "../repository.js";

skipStages("usage", "check");

const BENCH = benchOf({ run: "() => lib.run()" });
const loop = (passes: number): string =>
  `export function run(size = 100) { let n = 0; for (let i = 0; i < ${passes} * size; i++) n ^= i; return n; }`;
const BROKEN = "export const run = () => missing;";
const gate = (made: Repository, ...flags: string[]) =>
  made.gate("--base", "HEAD~1", "--count", ...flags);

test("the comment's entry accepts its own change, and no later one", async (context) => {
  onlyInFull(context);
  const made = new Repository({ "a.bench.js": BENCH, "lib.js": loop(1) });
  made.commit({ "lib.js": loop(2) });
  const comment = join(emptyFolder(), "comment.md");
  expect((await gate(made, "--markdown", comment)).code).toBe(1);
  const entry = /```yaml\n([^]*?)```/.exec(readFileSync(comment, "utf8"))![1]!;
  made.write({ "hearsay.accept.yaml": entry.replace('reason: ""', "reason: checks its input") });
  expect((await gate(made)).code).toBe(0);
  made.commit({});
  made.commit({ "lib.js": loop(3) });
  expect((await gate(made)).code).toBe(1);
});

test("a smaller sample hides no slowdown", async () => {
  const bench = `import size from "./size.json" with { type: "json" };\n${benchOf({ run: "() => lib.run(size)" })}`;
  const made = new Repository({ "a.bench.js": bench, "lib.js": loop(1), "size.json": "400" });
  made.commit({ "size.json": "100", "lib.js": loop(2) });
  const { code, rows } = await gate(made);
  expect([code, rows["run"]!.bench]).toEqual([1, { sharedInputs: ["size.json"] }]);
});

test.for([
  ["task", BROKEN, []],
  ["import", "syntax error", []],
  ["build", "syntax error", ["--build", "node lib.js"]],
] as const)("the repair of the base's %s is undecided", async ([, lib, flags], context) => {
  onlyInFull(context);
  const made = new Repository({ "a.bench.js": BENCH, "lib.js": lib });
  made.commit({ "lib.js": loop(1) });
  const { code, rows } = await gate(made, "--strict", ...flags);
  expect([code, rows["run"]]).toMatchObject([3, { status: "missing-base", failsInBase: true }]);
});

test.for([
  ["the head fails, and the base does not", loop(1)],
  ["both sides fail", `${BROKEN} // old`],
] as const)("a failure names its side: %s", async ([words, base]) => {
  const made = new Repository({ "a.bench.js": BENCH, "lib.js": base });
  made.commit({ "lib.js": BROKEN });
  const { code, rows, stderr } = await gate(made);
  expect([code, rows["run"]!.note]).toEqual([
    4,
    `${words}: see the run's log (ReferenceError at lib.js:1)`,
  ]);
  expect(stderr).toContain(`${words}: missing is not defined`);
});

const twoTasks = (rival: string): string => benchOf({ run: "() => lib.run()", rival });
const THROWS = "() => lib.absent()";

test("a task that already fails in the base gets a warning, and fails only --strict", async () => {
  const made = new Repository({ "a.bench.js": twoTasks(THROWS), "lib.js": loop(1) });
  made.commit({ "README.md": "new" });
  const { code, rows } = await made.gate("--base", "HEAD~1");
  expect([code, rows["rival"]]).toMatchObject([0, { failsInBase: true, failsInHead: true }]);
  made.commit({ "lib.js": loop(2) });
  expect((await gate(made)).code).toBe(1);
  made.commit({ "a.bench.js": `${twoTasks(THROWS)}// The base now runs the head's file.` });
  expect((await gate(made, "--strict")).code).toBe(3);
});

test.for([
  ["another shard's task runs", "() => lib.run()", 0],
  ["no task runs", "() => lib.gone()", 4],
] as const)(
  "a shard leaves its old failures to the merge: %s",
  async ([, run, merged], context) => {
    onlyInFull(context);
    const made = new Repository({
      "a.bench.js": benchOf({ run }),
      "b.bench.js": benchOf({ rival: THROWS }),
      "lib.js": loop(1),
    });
    made.commit({ "README.md": "new" });
    const folder = emptyFolder();
    const files = [];
    for (const index of [1, 2]) {
      const { code, record } = await gate(made, "--shard", `${index}/2`);
      expect(code).toBe(0);
      files.push(join(folder, `${index}.jsonl`));
      writeFileSync(files.at(-1)!, renderTimingRecord(record));
    }
    const { code, stderr } = await made.hearsay("merge", ...files, "-o", join(folder, "all.jsonl"));
    expect(code, stderr).toBe(merged);
  },
);

test.for(sample(PROTECTIONS, 1))(
  "%s, a refusal on both sides is no old failure",
  async (protection, context) => {
    await using server = createServer((_, reply) => reply.end()).listen(0, "127.0.0.1");
    await once(server, "listening");
    const { port } = server.address() as AddressInfo;
    const made = new Repository({
      "a.bench.js": twoTasks(`() => fetch("http://127.0.0.1:${port}")`),
      "lib.js": loop(1),
    });
    made.protect(protection, context);
    made.commit({ "README.md": "new" });
    const { code, stderr } = await made.hearsay("gate", "--base", "HEAD~1", "--no-report");
    expect([code, stderr]).toEqual([2, expect.stringContaining("--no-isolate")]);
  },
);

test("a task that fails on both sides only in the head's file fails the gate", async () => {
  const made = new Repository({ "a.bench.js": twoTasks("() => lib.run(2)"), "lib.js": loop(1) });
  made.commit({ "a.bench.js": twoTasks(THROWS) });
  const { code, rows } = await gate(made);
  expect([code, rows["rival"]!.status]).toEqual([4, "failed"]);
});

test("a new benchmark file that the base cannot run names the cause", async () => {
  const made = new Repository({ "lib.js": loop(1) });
  made.commit({ "tool.js": "", "a.bench.js": `import "./tool.js";\n${BENCH}` });
  const { code, stderr } = await gate(made);
  expect([code, stderr]).toEqual([
    0,
    expect.stringMatching(/does not run on the base: Cannot find .*tool\.js/),
  ]);
});

test("a failure that only a whole round reaches names its side too", async (context) => {
  onlyInFull(context);
  const limited = (leak: number): string =>
    `let used = 0;\n${loop(1000).replace("{", `{ if ((used += ${leak}) > 2000) throw new Error("full");`)}`;
  const made = new Repository({ "a.bench.js": BENCH, "lib.js": limited(0) });
  made.commit({ "lib.js": limited(1) });
  const { code, rows } = await made.gate("--base", "HEAD~1");
  const error = "see the run's log (Error at lib.js:2)";
  expect([code, rows["run"]!.note]).toEqual([4, `the head fails, and the base does not: ${error}`]);
  made.commit({ "lib.js": limited(0) });
  const repair = await made.gate("--base", "HEAD~1");
  expect([repair.code, repair.rows["run"]!.note]).toEqual([0, `the base fails: ${error}`]);
});

/** A task that takes `ms`, and fails once `condition` holds. */
const failingIf = (condition: string, ms: number): string => `let calls = 0, start;
export function run() {
  calls++;
  start ??= performance.now();
  if (${condition}) throw new Error("full");
  for (const end = performance.now() + ${ms}; performance.now() < end; );
  return 1;
}`;

test.for([
  ["head", 0.01, 3],
  ["base", 3, 0.01],
] as const)(
  "a slower %s shares a late failure of the other side",
  async ([, baseMs, headMs], context) => {
    onlyInFull(context);
    const failingLate = (ms: number): string => failingIf("calls === 500", ms);
    const made = new Repository({ "a.bench.js": BENCH, "lib.js": failingLate(baseMs) });
    made.commit({ "lib.js": failingLate(headMs) });
    const { code, stderr } = await made.gate("--base", "HEAD~1");
    expect([code, stderr]).toEqual([4, expect.stringContaining("both sides fail: full")]);
  },
);

test.for([
  ["after the base", BROKEN, failingIf("calls === 700", 1)],
  ["after five times the calls", failingIf("calls === 100", 5), failingIf("calls === 500", 5)],
  [
    "with time, and is much faster",
    failingIf("performance.now() - start > 600", 30),
    failingIf("performance.now() - start > 3000", 0.01),
  ],
] as const)("a head that fails %s is no repair", async ([, base, head], context) => {
  onlyInFull(context);
  const made = new Repository({ "a.bench.js": BENCH, "lib.js": base });
  made.commit({ "lib.js": head });
  const { code, stderr } = await made.gate("--base", "HEAD~1");
  expect([code, stderr]).toEqual([4, expect.stringContaining("both sides fail: full")]);
});

test("a failed clean-up gets a warning, and is no repair", async (context) => {
  onlyInFull(context);
  // After the warm-up, the same error would already fail the task, as in the next test.
  const bench = benchOf({
    run: '() => lib.run(), { afterAll: (mode) => mode === "run" && lib.close?.() }',
  });
  const unclean = `${loop(1)}\nexport function close() { throw new Error("still open"); }`;
  const made = new Repository({ "a.bench.js": bench, "lib.js": BROKEN });
  made.commit({ "lib.js": unclean });
  const { code, stderr } = await made.gate("--base", "HEAD~1");
  expect([code, stderr]).toEqual([4, expect.stringContaining("both sides fail: still open")]);
  expect(stderr).toMatch(/the clean-up of run in a\.bench\.js fails: still open/);
});

test("a clean-up that fails only in the head fails the gate", async (context) => {
  onlyInFull(context);
  const bench = benchOf({ run: "() => lib.run(), { afterAll: () => lib.close?.() }" });
  const made = new Repository({ "a.bench.js": bench, "lib.js": loop(1) });
  made.commit({
    "lib.js": `${loop(1)}\nexport function close() { throw new Error("still open"); }`,
  });
  const { code, stderr } = await made.gate("--base", "HEAD~1");
  expect([code, stderr]).toEqual([4, expect.stringMatching(/the base does not: .*still open/)]);
});

test("a broken base excuses no broken head", async (context) => {
  onlyInFull(context);
  const made = new Repository({ "a.bench.js": BENCH, "lib.js": "syntax error" });
  made.commit({ "lib.js": BROKEN });
  expect((await gate(made, "--build", "node lib.js")).code).toBe(4);
  await expect(gate(made, "--build", "node none.js")).rejects.toThrow("does not build");
});

test("the repair of a lockfile passes", async (context) => {
  onlyInFull(context);
  const made = new Repository({
    "a.bench.yaml": "name: a\nprotocol: push\nnodes: 50",
    "package-lock.json": "<<<<<<<",
  });
  made.commit({ "package-lock.json": '{ "lockfileVersion": 3, "packages": {} }' });
  const { code, rows } = await gate(made);
  expect([code, rows["a.bench.yaml"]!.failsInBase]).toEqual([0, true]);
});

test("the answer and the comment name a lockfile that the install ignored", async (context) => {
  context.skip(spawnSync("yarn", ["--version"]).status !== 0, "yarn is not installed");
  const made = new Repository({
    "a.bench.yaml": "name: a\nprotocol: push\nnodes: 50",
    "package-lock.json": '{ "lockfileVersion": 3, "packages": {} }',
    "yarn.lock": "",
  });
  made.commit({ "package-lock.json": "a" });
  const comment = join(emptyFolder(), "comment.md");
  const onlySize = ["--size=package.json", "--only=size/"];
  const { stdout } = await made.hearsay(
    "gate",
    "--base=HEAD~1",
    ...onlySize,
    "--markdown",
    comment,
  );
  for (const text of [stdout, readFileSync(comment, "utf8")])
    expect(text).toMatch(/ignored\s+the\s+change\s+in\s+package-lock\.json/);
});
