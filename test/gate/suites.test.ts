/** Suites of users within one process: what a file declares, and how the provider for vitest plans its rounds. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { afterAll, describe, expect, it, vi } from "vitest";
import type { RoundResult } from "../../src/gate/round.js";
import { recordRounds } from "../../src/gate/simulation.js";
import { pairsOfTasks } from "../../src/gate/suites/plan.js";
import { benchmarkProvider } from "../../src/gate/suites/provider.js";
import { quickRows } from "../../src/gate/suites/quick.js";
import type { SuiteTask } from "../../src/gate/suites/task.js";
import { viteProjectOf } from "../../src/gate/suites/vite/project.js";
import { VitestFile } from "../../src/gate/suites/vitest-file.js";
import { parseMeasureRecord } from "../../src/records/timing/record.js";
import { lineOf } from "../outcomes.js";
import { drawnRound } from "./drawn-rows.js";

const root = mkdtempSync(join(tmpdir(), "hearsay-suites-"));
afterAll(() => rmSync(root, { recursive: true }));

const world = vi.hoisted(() => ({
  ms: 50,
  log: [] as string[],
  names: [] as string[],
  round: (): Partial<RoundResult> => ({}),
}));
const note = (...parts: unknown[]): void => void world.log.push(parts.join(" "));
const task = (name: string): SuiteTask => ({
  name,
  options: {},
  run: () => (world.ms += 4 * name.length),
});

vi.stubGlobal("performance", { now: () => world.ms });
vi.mock(import("../../src/gate/garbage.js"), () => ({ collectGarbage: () => undefined }));
vi.mock(import("../../src/gate/waiting.js"), async (real) => ({
  ...(await real()),
  moment: () => ({ ms: world.ms, waitedNs: 0 }),
}));
vi.mock(import("../../src/gate/round.js"), async (real) => ({
  ...(await real()),
  measureRound: ({ base, head }, { signal: _, ...plan }) => {
    note(base.bench, base.arm, head.arm, lineOf(plan));
    const found = {
      status: "measured",
      note: null,
      digests: { base: null, head: null },
      size: 1,
      blockCalls: 3,
    } as const;
    const round = drawnRound(plan.seed, false, { change: head.arm.length / 10 });
    return Promise.resolve({
      ...found,
      halving: 0.5,
      overhead: 0,
      allocated: null,
      round,
      ...world.round(),
    });
  },
}));
vi.mock("../../src/gate/suites/file.js", () => {
  const tasks = (name: string) =>
    name === "lost"
      ? Promise.reject(new Error("no data\nat line 1"))
      : Promise.resolve([task(name)]);
  return {
    suiteBenches: () =>
      Promise.resolve([{ id: "b", names: () => Promise.resolve(world.names), tasks }]),
  };
});

describe("the provider", () => {
  /** @param round changes the result of a round by its number, and may end the time of all rounds */
  async function provided(
    options: object,
    round: (count: number, expire: () => void) => Partial<RoundResult>,
  ): Promise<string> {
    let count = 0;
    const timer = new AbortController();
    Object.assign(world, { log: [], round: () => round(++count, () => timer.abort()) });
    vi.spyOn(AbortSignal, "timeout").mockImplementation((ms) => (note("within", ms), timer.signal));
    for (const name of ["log", "warn"] as const) vi.spyOn(console, name).mockImplementation(note);
    const file = { name: "file", filepath: join(process.cwd(), "a.bench.js") };
    const test = { name: "t", file, suite: { name: "s", suite: file } };
    const registrations = ["a", "bb", "ccc"].map((name) => ({ name, fn: task(name).run }));
    const results = await benchmarkProvider(options)
      .run({ test, registrations })
      .catch((error: Error) => note(error.message));
    vi.restoreAllMocks();
    return [
      ...world.log,
      lineOf(results?.map(({ period, totalTime, paired }) => [period, totalTime, paired?.rounds])),
    ].join("\n");
  }

  it("compares each task with the first in five rounds, and keeps a record", async () => {
    const out = join(root, "out");
    expect(await provided({ out }, () => ({}))).toMatchSnapshot();
    await provided({ out: join(out, "quick"), rounds: 0, seed: 7 }, () => ({}));
    const files = readdirSync(out, { recursive: true, encoding: "utf8" }).filter((name) =>
      /vitest-\w{8}\.jsonl$/.test(name),
    );
    const records = files
      .sort()
      .map((name) => parseMeasureRecord(name, readFileSync(join(out, name), "utf8")));
    const kept = records.map(({ header: { looks, seed, configHash, shard }, rows }) =>
      lineOf([
        looks,
        seed,
        configHash,
        shard,
        rows.map(({ id, verdict, rounds }) => [id, verdict.floor, rounds[0]!.costMs]),
      ]),
    );
    expect(kept.join("\n")).toMatchSnapshot();
  });

  it("keeps ended rounds when time is over, and else falls back to its own process", async () => {
    const fail = (text: string): never => {
      throw new Error(text);
    };
    const cases: Parameters<typeof provided>[1][] = [
      (count, expire) => (count === 1 && expire(), {}),
      (count, expire) => (count === 3 && expire(), {}),
      (count, expire) => (count === 2 ? fail(String(expire())) : {}),
      (count, expire) => (count === 3 ? fail(String(expire())) : {}),
      (count) => (count === 3 ? fail("it ended\nat line 1") : {}),
      () => ({ status: "missing-head", round: null }),
      () => ({ status: "incorrect", note: "results differ", round: null }),
    ];
    const texts = [];
    for (const round of cases)
      texts.push((await provided({ rounds: 2 }, round)).replace(/^within.*\n| {seed.*/gm, ""));
    expect(texts.join("\n\n")).toMatchSnapshot();
  });
});

it("a quick run has a row for each pair, also for a task alone and for a task that fails", async () => {
  const lines = [];
  for (world.names of [["a"], ["a", "lost", "bb"]]) {
    const rows = await quickRows(
      { root, suite: "", bench: "b" },
      { seed: 1, quads: 2, msMax: 0 },
      null,
    );
    lines.push(
      ...rows.map(({ id, note: why, rounds: [round] }) =>
        lineOf([id, why, round?.costMs, round?.quads[0]]),
      ),
    );
  }
  expect(lines.join("\n")).toMatchSnapshot();
  expect([
    await quickRows({ root, suite: "", bench: "c" }, { seed: 1, quads: 2, msMax: 0 }, null),
    pairsOfTasks([]),
  ]).toEqual([[], []]);
});

describe("a file for vitest", () => {
  /** Any function of vitest, with the functions that it has and returns. */
  type Api = { (...args: unknown[]): Api } & { [name: string]: Api };
  const declared = async (declare: (vitest: Api) => void, only?: string): Promise<string[]> => {
    const file = new VitestFile(root);
    world.log = [];
    declare(file.names() as Api);
    const lines = [];
    for (const group of file.groups)
      lines.push(
        `${group.path.join("/")}: ${(await group.tasks(only)).map(({ name }) => name).join()}`,
      );
    return lines;
  };
  const nothing = (): void => undefined;

  it("declares benches within describes, with their hooks", async () => {
    const declare = ({ describe: within, bench, beforeAll }: Api): void => {
      beforeAll!(() => note("outer hook"));
      within!("a", {}, () => {
        beforeAll!(() => note("inner hook"));
        bench!("x", nothing);
        bench!(nothing, {}, () => 1);
      });
      within!(nothing, () =>
        bench!(
          () => 1,
          () => 1,
        ),
      );
      within!["skipIf"]!(true)("skipped", nothing);
      within!["runIf"]!(true)("run", nothing);
      within!("without a body");
      within!["each"]!([[1, 2], 3])("%# %d %s", (...args: unknown[]) => note(args));
      within!["for"]!([{ n: 4 }, [5, 6]])("$n $m", (...args: unknown[]) => note(args.length));
    };
    const paths = ["run: ", "0 1 2: ", "1 3 undefined: ", "4 $m: ", "$n $m: "];
    expect(await declared(declare)).toEqual([
      ": ",
      "a: x,nothing",
      "nothing: <anonymous>",
      ...paths,
    ]);
    expect(world.log).toEqual(["1,2", "3", "1", "1", "outer hook", "inner hook", "outer hook"]);
    expect((await declared(declare, "x")).slice(1, 3)).toEqual(["a: x", "nothing: "]);
  });

  it("runs a test up to the task that is asked for", async () => {
    writeFileSync(join(root, "stored.json"), "7");
    const declare = ({ test, beforeEach }: Api): void => {
      beforeEach!(() => note("hook"));
      test!("t", async ({ bench, expect: holds }: Api) => {
        const options = {
          setup: (_: unknown, mode: string) => note("setup", mode),
          teardown: () => note("teardown"),
        };
        const results = await Promise.resolve(
          bench!["compare"]!(
            bench!("x", task("x").run, options),
            bench!("yy", task("yy").run),
            bench!["from"]!("z", ""),
          ),
        );
        note(...["yy", "z"].map((name) => results["get"]!(name)["period"]));
        await Promise.resolve(holds!(1)["toBe"]!(2));
        for (const source of ["stored.json", () => 8])
          note(await Promise.resolve(bench!["from"]!("z", source)["run"]!()));
      });
    };
    expect([await declared(declare), world.log]).toEqual([
      [": ", "t: x,yy"],
      ["hook", "setup run", "teardown", "8 4", "7", "8"],
    ]);
    expect([await declared(declare, "yy"), world.log]).toEqual([[": ", "t: yy"], ["hook"]]);
    expect(await declared(declare, "other")).toEqual([": ", "t: "]);
  });
});

it.each([
  ["4.9.0", "a/b/x.ts", "a a/vitest.config.mjs benchmark"],
  ["5.0.0", "x.ts", "  test"],
  ["5.0.0", "vitest.js", "  test"],
  ["5.0.0", "plain.js", null],
  ["5.0.0", "none.ts", null],
])("with vitest %s, the project of %s is found", (version, suite, wanted) => {
  const top = mkdtempSync(join(root, "project-"));
  const vite = "node_modules/vitest/node_modules/vite";
  const files: Record<string, string> = {
    "node_modules/vitest/package.json": JSON.stringify({ version }),
    [`${vite}/package.json`]: "{}",
    "vitest.js": '"vitest"',
  };
  const empty = [
    `${vite}/dist/node/module-runner.js`,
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

it("rounds for a simulation are measured like those of a gate", async () => {
  Object.assign(world, { log: [], round: () => ({}) });
  expect(await recordRounds(root, ["a.bench.mjs", "b.bench.mjs"], "sum", 2, 3)).toHaveLength(2);
  expect(world.log.join("\n")).toMatchSnapshot();
});
