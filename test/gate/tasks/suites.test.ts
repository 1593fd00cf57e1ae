/** Tasks of users on a simulated machine: turns in one process, rounds of `hearsay bench FILE`, and the provider for vitest. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { afterAll, describe, expect, it, vi } from "vitest";
import type { TaggedRecord } from "../../../src/cli/records/kinds.js";
import { partsOf } from "../../../src/cli/records/mixed.js";
import type { ListedBench } from "../../../src/harness/tasks/suites/list.js";
import { providerOn, type ProviderOptions } from "../../../src/harness/bench/provider.js";
import { recordOfRows } from "../../../src/harness/bench/record.js";
import { timeBenches } from "../../../src/harness/bench/run.js";
import type { SuiteTask, TaskOptions } from "../../../src/harness/tasks/suites/task.js";
import { timeInOneProcess } from "../../../src/harness/bench/one-process.js";
import { viteProjectOf } from "../../../src/harness/project/vite.js";
import { withPinning } from "../../../src/harness/tasks/timer/cores.js";
import type { TaskFacts } from "../../../src/records/timing/task-facts.js";
import { parseTimingRecord } from "../../../src/records/timing/record.js";
import { tasksContent } from "../../../src/report/documents/tasks/document.js";
import { terminalText } from "../../terminal.js";
import { inPlace, Simulation } from "../simulated.js";
import type { TimedTask } from "../../../src/harness/tasks/suites/timed.js";
import { unmarked } from "../../marks.js";

const root = mkdtempSync(join(tmpdir(), "hearsay-suites-"));
afterAll(() => rmSync(root, { recursive: true }));

const PLAN = { seed: 2, quads: 12, msMax: 1000 };

describe("tasks of one process", () => {
  const timed = async (world: Simulation, ...tasks: SuiteTask[]) =>
    (await timeInOneProcess(tasks, PLAN, world.clock)) as readonly TimedTask[];
  const msOf = ({ blocks }: TimedTask): number[] => [
    ...new Set(blocks.flat().map(({ ns }) => Number((ns / 1e6).toPrecision(3)))),
  ];

  it("have their own times and allocations, without the time of their hooks", async () => {
    const world = new Simulation();
    const hooks: TaskOptions = { beforeEach: () => (world.ms += 1) };
    const found = await timed(world, world.task("a", 0.5), world.task("b", 3, hooks));
    expect(found.map(msOf)).toEqual([[0.5], [3]]);
    expect(found.map(({ inspected }) => inspected.allocated)).toEqual([24, 24]);
  });

  it("that time themselves have that time", async () => {
    const world = new Simulation();
    const run = () => ((world.ms += 1), { overriddenDuration: 0.125 });
    expect((await timed(world, { name: "a", run, options: {} })).map(msOf)).toEqual([[0.125]]);
  });

  it("that time themselves keep that time on a busy machine", async () => {
    const world = new Simulation();
    const moment = () => ({ ms: world.ms, waitedNs: 0.75 * world.ms * 1e6 });
    const run = () => ((world.ms += 1), { overriddenDuration: 0.25, overriddenIterationCost: 1 });
    const tasks = [{ name: "a", run, options: {} }, world.task("b", 1)];
    const found = await timeInOneProcess(tasks, PLAN, { ...world.clock, moment });
    expect((found as readonly TimedTask[]).map(msOf)).toEqual([[0.25], [0.25]]);
  });

  it.each([400, 1000, 3000])("include a long call in every %i", async (every) => {
    const world = new Simulation();
    let calls = 0;
    const run = () => (world.ms += ++calls % every === 0 ? 0.02 * (every + 1) : 0.02);
    const [found] = await timed(world, { name: "a", run, options: {} });
    expect(found!.rare).toMatchObject({ isIncluded: true, medianNs: expect.closeTo(2e4, 0) });
    expect(found!.rare!.everyCalls! / every).toBeCloseTo(1, 2);
    expect(msOf(found!)).toEqual([0.04]);
  });

  it("report long calls that no block can hold, and no single delay", async () => {
    const world = new Simulation();
    const task = (isLong: (calls: number) => boolean, ms: number): SuiteTask => {
      let calls = 0;
      return { name: "a", run: () => (world.ms += isLong(++calls) ? ms : 0.1), options: {} };
    };
    const [rare] = await timed(
      world,
      task((calls) => calls % 2500 === 0, 200),
    );
    expect(rare!.rare).toMatchObject({ isIncluded: false });
    const [once] = await timed(
      world,
      task((calls) => calls === 1500, 100),
    );
    expect(once!.rare).toBeNull();
  });

  it("with a preparation run one after another, forward and in reverse, and are cleaned up after an error", async () => {
    const world = new Simulation();
    let order = "";
    const hooks = (name: string) => ({
      beforeAll: () => (order += `(${name}`),
      afterAll: () => (order += ")"),
    });
    const tasks = ["a", "b", "c"].map((name) =>
      world.task(name, name === "c" ? -1 : 2, hooks(name)),
    );
    expect((await timed(world, ...tasks))[2]).toEqual(new Error("c fails"));
    expect(order.replace("(c)", "")).toMatch(/^\(([ab])\)\(([ab])\)\(\2\)\(\1\)$/);
    expect(order).toContain("(c)");
  });
});

describe.each([1, 2])("a file with %s rounds", (rounds) => {
  async function printed(groups: (world: Simulation) => Record<string, SuiteTask[]>) {
    const world = new Simulation(groups);
    const benches = Object.entries(groups(world)).map(([id, tasks]): ListedBench => {
      const batches = [tasks.map(({ name }) => name)];
      return { id, path: [id], batches, suite: "a.bench.js", notes: [] };
    });
    const { signal } = new AbortController();
    const plan = { root, rounds, seed: 1, signal, machine: world.machine, onStep: () => undefined };
    const rows = await timeBenches(benches, plan);
    const options = { command: "", name: "a.bench.js", seed: 1, roundsForVerdict: 2 };
    const content = tasksContent([unmarked(recordOfRows(rows, options))]);
    expect(world.running).toBe(0);
    return { content, text: terminalText(content) };
  }

  it("gets a section of its own on a page of several records", async () => {
    const { content } = await printed((world) => ({ g: [world.task("a", 1), world.task("b", 2)] }));
    const found = { kind: "measure", record: content.records[0] } as TaggedRecord;
    expect([true, false].map((isPage) => partsOf([found, found], isPage).length)).toEqual([2, 1]);
  });

  it("has a line for each task, also beside tasks that fail or differ", async () => {
    const { text } = await printed((world) => {
      const counted = (name: string, wrongFrom: number): SuiteTask => {
        let call = 0;
        const digest = () => new Map([["n", call++ % 8 < wrongFrom ? 1 : 2]]);
        return world.task(name, 1, { digest, input: (at) => [at] });
      };
      return {
        sort: [world.task("copy", 2.1), world.task("typed", 1), world.task("x".repeat(70), 40)],
        "first fails": [world.task("a", -1), world.task("b", 1), world.task("c", 1)],
        "second fails": [world.task("a", 1), world.task("b", -1)],
        results: [counted("right", 8), counted("wrong", 5)],
        nothing: [{ name: "void", run: () => void (world.ms += 1), options: {} }],
      };
    });
    expect(Math.max(...text.split("\n").map((line) => line.length))).toBeLessThanOrEqual(80);
    expect(text).toMatchSnapshot();
  });

  it("has a line chart of tasks over sizes, and none of numbers within words", async () => {
    const { content } = await printed((world) => ({
      ...Object.fromEntries(
        ["64 B", "1 KiB", "1,000,000 B"].map((size, at) => [
          size,
          [world.task("ts", 1 + 2 * at), world.task("wasm", 2 + at / 2)],
        ]),
      ),
      hash: ["sha1", "sha256", "sha512"].map((name) => world.task(name, 1)),
    }));
    expect(content.chart!.model.kind).toBe("lines");
    // Without this element the script of the page fails before it paints.
    expect(content.data).toHaveProperty("records");
    expect(content.chart!.table.rows).toEqual([
      ["64", "1 ms", "2 ms"],
      ["1,024", "3 ms", "2.5 ms"],
      ["1,000,000", "5 ms", "3 ms"],
    ]);
    expect(JSON.stringify(content.sections)).not.toContain("sizes-2");
  });
});

it("lets the benchmarks of a file take turns, and keeps the rounds of all after an interrupt", async () => {
  const world = new Simulation((own) => ({ g: [own.task("a", 1)], h: [own.task("a", 1)] }));
  const benches = ["g", "h"].map((id): ListedBench => {
    return { id, path: [id], batches: [["a"]], suite: "a.bench.js", notes: [] };
  });
  const stop = new AbortController();
  let order = "";
  const onStep = (name: string): void => {
    order += name[0]!;
    if (order.length === 4) stop.abort();
  };
  const plan = { root, rounds: 5, seed: 1, signal: stop.signal, machine: world.machine, onStep };
  const rows = await timeBenches(benches, plan);
  expect(order).toBe("ghgh");
  expect(rows.map(({ id, rounds }) => [id[0], rounds.length > 0])).toEqual([
    ["g", true],
    ["h", true],
  ]);
});

describe("the document of tasks", () => {
  /** Each task takes 1 µs. */
  async function textOf(facts: Record<string, Partial<TaskFacts>>): Promise<string> {
    const names = Object.keys(facts);
    const world = new Simulation((own) => ({ g: names.map((name) => own.task(name, 0.001)) }));
    const benches = [{ id: "g", path: ["g"], batches: [names], suite: "a.bench.js", notes: [] }];
    const { signal } = new AbortController();
    const plan = { root, rounds: 1, seed: 1, signal, onStep: () => undefined };
    const machine = withPinning(world.machine, false);
    const rows = (await timeBenches(benches, { ...plan, machine })).map((row) => {
      const [base, head] = [row.tasks!.base, row.tasks!.head].map((task) => ({
        ...task,
        ...facts[task.name],
      }));
      return { ...row, tasks: { base: base!, head: head! } };
    });
    const options = { command: "", name: "a.bench.js", seed: 1, roundsForVerdict: 2 };
    const content = tasksContent([recordOfRows(rows, options)]);
    expect(content.aside?.[0]).toContain("the intervals are too narrow");
    return terminalText(content).replaceAll(/\s+/g, " ");
  }

  it("has items and bytes a second, NODE_ENV and the pinning", async () => {
    const text = await textOf({ a: { items: 2500, nodeEnv: "test" }, b: { bytes: 1074 } });
    expect(text).toContain("a 1 µs ±0.0 % 2.5 G – 24 B b 1 µs ±0.0 % – 1,020 MiB 24 B");
    expect(text).toContain("NODE_ENV=test. Not pinned to a core.");
  });

  it.each([
    [{ steps: 20_000, builtIns: 1000 }, true],
    [{ steps: 200_000, builtIns: 0 }, true],
    [{ steps: 80_000, builtIns: 100 }, false],
  ])("with the counts %j warns of a time that is too short: %s", async (counted, warns) => {
    const text = await textOf({ a: {}, b: { counted } });
    expect(text.includes("g > b: 1 µs is too short")).toBe(warns);
    expect(text.includes("1 of 2 tasks ran too fast")).toBe(warns);
  });

  it("warns of a missing result only if the time is short for the steps", async () => {
    const voidTask = (steps: number) => ({ returnsNothing: true, counted: { steps, builtIns: 0 } });
    const text = await textOf({ a: voidTask(10_000), b: voidTask(100_000) });
    expect(text).toContain("Warning: g > b: no result is returned");
  });
});

describe("the provider", () => {
  /** @param expiresAt number of processes after which the time for rounds is over */
  async function provided(options: ProviderOptions, declared: string, expiresAt = Infinity) {
    const tasksOf = (world: Simulation, names: string): SuiteTask[] =>
      names.split(" ").map((name) => world.task(name, name.length));
    const world = new Simulation((own) => ({ "a/s/t": tasksOf(own, declared) }));
    const timer = new AbortController();
    const start: Simulation["machine"]["start"] = (given) => {
      if (--expiresAt === 0) timer.abort();
      return world.machine.start(given);
    };
    const lines: unknown[] = [];
    for (const name of ["log", "warn"] as const) {
      vi.spyOn(console, name).mockImplementation((line) => lines.push(line));
    }
    const file = { name: "file", filepath: join(process.cwd(), "a.bench.js") };
    const test = { name: "t", file, suite: { name: "s", suite: file } };
    const registrations = tasksOf(world, "a bb ccc").map(({ name, run }) => ({ name, fn: run }));
    const host = {
      machine: { ...world.machine, start },
      clock: world.clock,
      withWorkingCopies: inPlace,
      relianceOf: () => ({ of: () => Promise.resolve(null) }),
      deadline: () => timer.signal,
    };
    const results = await providerOn(host, options).run({ test, registrations });
    vi.restoreAllMocks();
    const found = results.map(({ period, paired }) => [Number(period.toFixed(6)), paired?.rounds]);
    return { lines, found };
  }

  it("compares each task with the first in five rounds, and keeps a record", async () => {
    const out = join(root, "out");
    const { lines, found } = await provided({ out }, "a bb ccc");
    expect(found).toEqual([
      [1, undefined],
      [2, 5],
      [3, 5],
    ]);
    expect(lines[0]).toBe(
      "hearsay: bb takes 2.000 times as long as a (2.000 to 2.000), 5 rounds of fresh processes",
    );
    const [name] = readdirSync(out);
    const { rows } = parseTimingRecord(name!, readFileSync(join(out, name!), "utf8"));
    expect(rows.map(({ id }) => id)).toEqual(["a/s/t/bb-over-a", "a/s/t/ccc-over-a"]);
  });

  it("takes its first look after two rounds when only two are set", async () => {
    const out = join(root, "two");
    await provided({ out, rounds: 2 }, "a bb ccc");
    const [name] = readdirSync(out);
    const { rows } = parseTimingRecord(name!, readFileSync(join(out, name!), "utf8"));
    expect(rows[0]!.verdict).toMatchObject({ rounds: 2, look: 1 });
  });

  it.each([
    ["a bb ccc", 7, [2, 2], /2 rounds/],
    ["a bb ccc", 1, [1, 1], /not timed in separate processes: a round of timing takes too long/],
    ["a bb", Infinity, [1, 1], /not timed in separate processes: the task was not found/],
  ])(
    "with the tasks %s and time for %d processes has %j rounds",
    async (names, expiresAt, rounds, line) => {
      const { lines, found } = await provided({}, names, expiresAt);
      expect(found).toEqual([
        [1, undefined],
        [2, rounds[0]],
        [3, rounds[1]],
      ]);
      expect(lines[0]).toMatch(line);
    },
  );
});

it.each([
  ["4.9.0", "a/b/x.ts", "a a/vitest.config.mjs benchmark"],
  ["5.0.0", "x.ts", "  test"],
  ["5.0.0", "vitest.js", "  test"],
  ["5.0.0", "plain.js", null],
  ["5.0.0", "none.ts", null],
  ["5.0.0", "paths/x.ts", null],
])("with vitest %s, the project of %s is found", (version, suite, wanted) => {
  const top = mkdtempSync(join(root, "project-"));
  const vite = "node_modules/vitest/node_modules/vite";
  const files: Record<string, string> = {
    "node_modules/vitest/package.json": JSON.stringify({ version }),
    [`${vite}/package.json`]:
      '{ "exports": { "./package.json": "./package.json", "./module-runner": "./dist/vite/module-runner.js" } }',
    "vitest.js": 'import "vitest"',
    "paths/tsconfig.json": '{ "compilerOptions": { "paths": { "@/*": ["./*"] } } }',
    "paths/x.ts": "",
  };
  const empty = [
    "a/b/x.ts",
    "x.ts",
    "plain.js",
    "a/vite.config.ts",
    "a/vitest.config.mjs",
    "../vite.config.ts",
  ];
  for (const name of [...Object.keys(files), ...empty]) {
    mkdirSync(dirname(join(top, name)), { recursive: true });
    writeFileSync(join(top, name), files[name] ?? "");
  }
  const found = viteProjectOf(top, suite);
  expect(
    found && [relative(top, found.root), relative(top, found.config ?? top), found.mode].join(" "),
  ).toBe(wanted);
});
