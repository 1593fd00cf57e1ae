/**
 * Whole transcripts of commands: exit code, both streams and the files. Trials are invented and the clock is given, so
 * the transcripts are the same on each machine and take no time.
 */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import type { RunRecord } from "../../src/records/run/record.js";
import { InputError, TrialFailure } from "../../src/shared/errors.js";
import type { ProgramOutput } from "../../src/optional/own-code/programs/output.js";
import type { runScenario } from "../../src/runs/run-scenario.js";
import type { RunTrials } from "../../src/runs/side-by-side.js";
import { goalRecords, makeRecord } from "../report/fixture.js";
import { hearsayHere } from "./in-process.js";
import type { Host } from "../../src/cli/frame/host.js";
import type * as plan from "../../src/simulator/engine/plan/plan.js";

const RECORD = makeRecord({ name: "push", mode: "push", nodes: 16, trials: 2, observe: false });
let clockMs = 0;
vi.spyOn(performance, "now").mockImplementation(() => clockMs);
let budget = { endMs: Infinity, controller: new AbortController() };
vi.spyOn(AbortSignal, "timeout").mockImplementation((ms) => {
  budget = { endMs: clockMs + ms, controller: new AbortController() };
  return budget.controller.signal;
});

// With seed 15 the memory does not depend on the layout of the engine.
vi.mock("../../src/simulator/engine/plan/plan.js", async (original) => {
  const real = await original<typeof plan>();
  const planTrial: typeof plan.planTrial = (given) =>
    "seed" in given && given.seed === 15
      ? { ...real.planTrial(given), memoryBytes: given.nodes ** 2 }
      : real.planTrial(given);
  return { ...real, planTrial };
});

const host: Partial<Host> = {
  environment: () => Promise.resolve(RECORD.environment),
  openFile: (file) => Promise.resolve(file !== "closed.html"),
};

/** A trial takes 1 ms for each node. A higher fanout is faster and costs more. Seed 13 presses Ctrl-C at fanout 3. */
const runSideBySide: RunTrials = async (_, { next, keep, signal }) => {
  await Promise.resolve();
  for (let wanted = next(undefined); wanted !== undefined; wanted = next(wanted)) {
    const { nodes, parameters, seed } = wanted.scenario;
    const fanout = parameters["fanout"] ?? 1;
    if (seed === 13 && fanout === 3) pressCtrlC();
    if (seed === 14) throw new TrialFailure("a worker died");
    signal?.throwIfAborted();
    clockMs += nodes;
    if (clockMs > budget.endMs) budget.controller.abort();
    signal?.throwIfAborted();
    const timeTo99 = 24 / fanout + (wanted.trial % 2) - 0.5;
    const metrics = { timeTo99, coverage: 1 - 2 ** -fanout, bytesPerNode: 64 * fanout };
    keep(wanted, { ...RECORD.arms[0]!.trials[0]!, metrics });
  }
};
vi.mock("../../src/runs/side-by-side.js", async (original) => ({
  ...(await original()),
  slotsFor: (_: number, nodes: number) => (nodes > 1000 ? 2 : 4),
  runSideBySide: (...given: Parameters<RunTrials>) => runSideBySide(...given),
}));

function pressCtrlC(): void {
  (process.listeners("SIGINT").at(-1) as () => void)();
}

/** The name of a scenario chooses its result. */
const runInvented: typeof runScenario = ({ name, nodes }, options = {}) => {
  options.onProgress?.({ backend: "wasm", trial: 0, trials: 2, round: 1, coverage: 0.5 });
  clockMs += 2000;
  if (name === "refused") return Promise.reject(new InputError("no room"));
  if (name.startsWith("fails")) return Promise.reject(new TrialFailure("no trial ended"));
  if (name === "dies") options.onFailure?.("a worker died");
  if (name === "stopped") pressCtrlC();
  const crashes = [0, 1, 2, 3].map((node) => ({ node, ms: 1234.56, cause: "a trap" }));
  if (name === "talks")
    options.onSaid?.(1, { crashes, log: ["hello"] } as unknown as ProgramOutput);
  if (name === "talks")
    options.onSaid?.(2, { crashes: crashes.slice(1), log: [] } as unknown as ProgramOutput);
  const [goal] = goalRecords()[0]!.goals!;
  const record: RunRecord = {
    ...RECORD,
    id: "id",
    scenario: { ...RECORD.scenario, name, title: name, nodes },
    agreement: { digestsEqual: name !== "differs" },
    ...(name === "open" ? { goals: [{ ...goal!, state: "undecided" }] } : {}),
  };
  return Promise.resolve(record);
};
vi.mock("../../src/runs/run-scenario.js", async (original) => ({
  ...(await original()),
  slotsOf: ({ nodes }: { nodes: number }) => (nodes > 1000 ? 2 : 4),
  runScenario: (...given: Parameters<typeof runScenario>) => runInvented(...given),
}));

/** JSON by its first and last line, and other long texts by their ends. */
function shortened(text: string): string[] {
  const lines = text.split("\n").filter((line) => line !== "");
  if (/^[[{]/.test(text)) return [`${lines.slice(0, 2).join("").slice(0, 40)} … JSON`];
  return lines.length > 24 ? [...lines.slice(0, 3), "…", ...lines.slice(-8)] : lines;
}

/** Runs the commands one after the other, in a new folder with these files. */
async function transcript(
  commands: readonly string[],
  files: Readonly<Record<string, unknown>> = {},
): Promise<{ text: string; read: (pattern: RegExp) => string }> {
  const cwd = mkdtempSync(join(tmpdir(), "hearsay-transcript-"));
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(join(cwd, name, ".."), { recursive: true });
    writeFileSync(join(cwd, name), typeof content === "string" ? content : JSON.stringify(content));
  }
  const listed = (): string[] => readdirSync(cwd, { recursive: true, encoding: "utf8" }).sort();
  const handlers = process.listenerCount("SIGINT");
  const lines: string[] = [];
  for (const command of commands) {
    const before = listed();
    const { code, stdout, stderr } = await hearsayHere(
      command.split(" "),
      cwd,
      { NO_COLOR: "1" },
      undefined,
      host,
    );
    const made = listed().filter((name) => !before.includes(name) && /\.\w+$/.test(name));
    const gone = before.filter((name) => !listed().includes(name));
    lines.push(`$ ${command}: exit ${code}`, ...shortened(stderr).map((line) => `! ${line}`));
    lines.push(
      ...shortened(stdout),
      ...made.map((name) => `+ ${name}`),
      ...gone.map((name) => `- ${name}`),
    );
    expect(process.listenerCount("SIGINT"), command).toBe(handlers);
  }
  const text = lines
    .join("\n")
    .replace(/-[0-9a-f]{8,}\./g, "-ID.")
    .replace(/-\d+T\d+Z\./g, "-TIME.");
  const read = (pattern: RegExp): string =>
    readFileSync(
      join(
        cwd,
        listed().find((name) => pattern.test(name))!,
      ),
      "utf8",
    );
  return { text, read };
}

const suiteOf = (...names: string[]) => ({
  scenarios: names.map((name) => ({ name, protocol: "push", nodes: 16 })),
});

it("run", async () => {
  const suites = {
    "one.json": suiteOf("open"),
    "talks.json": suiteOf("talks"),
    "goes-on.json": suiteOf("fails", "dies", "fine", "fails-too"),
    "refused.json": suiteOf("fine", "refused", "never"),
    "none.json": suiteOf("fails"),
    "stopped.json": suiteOf("stopped", "never"),
    "differs.json": suiteOf("differs", "fine"),
  };
  const commands = [
    "run one.json",
    "run one.json --strict --json --no-report -o a",
    "run talks.json --log --json --no-report -o b",
    "run talks.json --json --no-report -o b",
    "run goes-on.json --json --no-report -o c",
    "run refused.json --quiet --no-report -o d",
    "run none.json -o e",
    "run none.json --json --quiet -o e",
    "run stopped.json --json --no-report -o f",
    "run differs.json --quiet --no-report -o g",
    "run differs.json --nodes 2e9 --latency 5 -o h",
    "run one.json --network cyclon:frozen --json --no-report -o i",
  ];
  const { text } = await transcript(commands, suites);
  // A trial's memory size follows from the layout of the engine.
  expect(text.replace(/(! hearsay: differs: ).*/, "$1…")).toMatchSnapshot();
});

it("run with ranges", async () => {
  const sweep = "run push --nodes 16 --trials 2 --set fanout=2..3";
  const commands = [
    `${sweep} --goal timeTo99<=10`,
    `${sweep} --goal timeTo99<=12 --strict --json --no-report -o a`,
    `${sweep} --loss 0.1,0.1 --json --quiet --no-report -o b`,
    `${sweep} --seed 13 --no-report -o c`,
    `${sweep} --seed 13 --json --no-report -o c`,
    `${sweep} --seed 14 --quiet -o d`,
    "run two.json --trials 1 --set fanout=1,2 --no-report -o e",
    "run uneven.json",
  ];
  const uneven = {
    scenarios: [{ name: "a", protocol: "push", nodes: [8, 9] }, ...suiteOf("b").scenarios],
  };
  const { text } = await transcript(commands, {
    "two.json": suiteOf("a", "b"),
    "uneven.json": uneven,
  });
  expect(text).toMatchSnapshot();
});

it("tune", async () => {
  const tune = "tune push --nodes 16 --least bytesPerNode --no-report";
  const commands = [
    "tune push --nodes 16 --least bytesPerNode --set fanout=1..12 --goal timeTo99<=4.5 --budget 1h",
    `${tune} --set=fanout=1..3 --trials=4 --goal timeTo99<=1 -o a`,
    `${tune} --set fanout=1..2 --goal timeTo99<=12 -o b`,
    `${tune} --set fanout=2..3 --goal timeTo99<=12 --trials 250 -o c`,
    `${tune} --set fanout=2..3 --goal timeTo99<=12 --strict --json -o d`,
    `${tune} --set fanout=2..3 --goal timeTo99<=12 --seed 13 --json --quiet -o e`,
    "tune push --nodes 16 --least coverage --set activeRounds=9 --set fanout=1,2 --latency uniform:1,2:9 --loss 0,0.1 --trials 2 --goal coverage>=0.1 --no-report -o f",
    `${tune} --set fanout=2..3 --goal timeTo99<=12 --budget 1s -o g`,
    `${tune} --set fanout=2..3 --goal timeTo99<=12 --seed 14 --quiet`,
    "tune swim-basic --nodes 16 --least bytesPerNode --trials 1 --json --no-report -o h",
    "tune push --least nothing --set fanout=1,2 --quiet",
    "tune flood --least bytesPerNode",
  ];
  const { text, read } = await transcript(commands);
  expect(text).toMatchSnapshot();
  const records = ["reports", "d", "e"].map((folder) => {
    const { status, tune, runs } = JSON.parse(read(new RegExp(`^${folder}.tune.*json`))) as {
      status: string;
      tune: { choice: string | null; undecided: string[]; budgetMs: number };
      runs: { key: string; values: number[] }[];
    };
    const fanoutOf = (key: string | null) => runs.find((run) => run.key === key)?.values[0];
    return [status, fanoutOf(tune.choice), tune.undecided.length, tune.budgetMs];
  });
  expect(records).toEqual([
    ["complete", 6, 0, 3_600_000],
    ["complete", 3, 1, 300_000],
    ["partial", undefined, 2, 300_000],
  ]);
});

it("report", async () => {
  const heading = { schema: RECORD.schema, kind: "messages", title: "t", protocol: "p", nodes: 2 };
  const recording = `${JSON.stringify({ ...heading, unit: "ms", until: 1, isWhole: true })}\n`;
  const files = {
    "run.json": RECORD,
    "seen.jsonl": recording,
    "own/index.html": "mine",
    "none.json": [],
  };
  const commands = [
    "report run.json --open",
    "report run.json -o closed.html --open --quiet",
    "report run.json -o own/page.html",
    "report seen.jsonl -o reports/seen.html",
    "report run.json -o out.md",
    "report seen.jsonl seen.jsonl",
    "report seen.jsonl --csv",
    "report seen.jsonl run.json --md",
    "report none.json",
  ];
  const { text, read } = await transcript(commands, files);
  expect(text).toMatchSnapshot();
  expect([read(/own.index/), read(/out\.md/).slice(0, 7)]).toEqual(["mine", "# push,"]);
  expect(read(/reports.index/)).toContain("2 reports.");
});

it("new", async () => {
  const commands = [
    "new ci gitlab --action a/b@v1",
    "new ci github --action b@v1",
    "new ci github",
    "new ci github",
    "new ci gitlab",
    "new protocol mine --action a/b@v1",
    "new protocol mine --from c",
    "new ci github --from c",
    "new protocol Mine",
    "new program mine",
    "new program package.json --from c",
  ];
  const project = {
    "package.json": { scripts: { build: "make" } },
    "yarn.lock": "",
    "package-lock.json": "",
  };
  const { text, read } = await transcript(commands, project);
  expect(text).toMatchSnapshot();
  expect(read(/github.*yml/)).toContain("--build='yarn run build'");
  expect((await transcript(["new ci gitlab"])).text).toContain("this folder has no package.json");
  const adapter = await transcript(["new program mine --from pittacus"]);
  expect(adapter.text).toMatch(/^\+ mine.hearsay.\w+\.h$/m);
});

it("forecasts the time of a run from five of its sizes", async () => {
  // 200 and 500 nodes lie between samples: by their memory they take 175 ms and 490 ms.
  const sizes = [
    "100,200,300,400,500,600,700",
    "8",
    "1000,9000,10000",
    "10000,20000",
    "20001,20002",
  ];
  const commands = [
    ...sizes.map((nodes) => `run push --nodes ${nodes} --trials 3 --seed 15 --dry-run --quiet`),
    "run two.json --seed 15 --dry-run",
    "run push --nodes 8 --seed 14 --dry-run",
  ];
  const scenarios = [2000, 500].map((nodes) => ({ name: `n${nodes}`, protocol: "push", nodes }));
  expect((await transcript(commands, { "two.json": { scenarios } })).text).toMatchSnapshot();
});
