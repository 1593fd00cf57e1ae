/** Generated benchmark files have the same tasks under their own tool and under hearsay, and each finds the same state. */
import { spawnSync } from "node:child_process";
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { callFlaws } from "../../../src/harness/measures/checks/pair.js";
import { VariantProcess } from "../../../src/harness/tasks/processes/variant-process.js";
import { listedBenches } from "../../../src/harness/tasks/suites/list.js";
import { Random, times } from "../../random.js";
import { isFull, onlyInFull, testSeed } from "../../sample.js";
import { projectWith } from "../project.js";
import { generatedSuite, reliantSuite } from "./generated-suites.js";

/** What a task has found in one call. */
interface State {
  readonly task: string;
  /** Whether the task relies on an earlier one, whose function has run. */
  readonly isFilled?: boolean;
}

/** mitata measures each task for 0.6 s of this clock. */
const FAST_CLOCK = "data:text/javascript,let ms = 0; performance.now = () => (ms += 100);";
const FLAGS: Readonly<Record<string, readonly string[]>> = {
  mitata: ["--expose-gc", "--import", FAST_CLOCK],
  "node:bench": ["--experimental-bench"],
};

function runOwnTool(cwd: string, tool: string, files: readonly string[]): void {
  const vitest = [join("node_modules", "vitest", "vitest.mjs"), "bench", "--run"];
  const flags = FLAGS[tool] ?? [];
  const commands = tool.startsWith("vitest") ? [vitest] : files.map((file) => [...flags, file]);
  const { PATH, NODE_COMPILE_CACHE } = process.env;
  for (const args of commands) {
    const env = { PATH, NODE_COMPILE_CACHE, NO_COLOR: "1" };
    const run = spawnSync(process.execPath, args, { cwd, env, encoding: "utf8" });
    expect(run.status, run.stdout + run.stderr).toBe(0);
  }
}

function loggedStates(cwd: string, file: string): State[] {
  const lines = readFileSync(join(cwd, `${file}.log`), "utf8")
    .trim()
    .split("\n");
  return lines.map((line) => JSON.parse(line) as State);
}

const RELIANT = "reliant.bench.js";

/** The state in the last call of a timed block, for each task of the file. A refused task may lack the earlier calls. */
async function timedStates(root: string, suite: string): Promise<State[]> {
  const states: State[] = [];
  for (const { id, batches } of await listedBenches(root, [suite], () => undefined)) {
    for (const variant of batches.flat()) {
      rmSync(join(root, `${suite}.log`), { force: true });
      const child = new VariantProcess();
      try {
        const source = { root, suite, bench: id, variant, smallest: false };
        await child.ask({ ask: "prepare", source });
        await child.ask({ ask: "block", calls: 4, collects: false });
        const state = loggedStates(root, suite).at(-1)!;
        expect(await child.cleanUp()).toBeUndefined();
        const [flaw] =
          suite === RELIANT ? await callFlaws([source], new AbortController().signal) : [];
        const isRefused = flaw ? flaw.kind === "order" : false;
        states.push({ ...state, isFilled: state.isFilled !== isRefused });
      } finally {
        child.stop();
      }
    }
  }
  return states;
}

const sorted = (states: Iterable<State>): State[] =>
  [...states].sort((a, b) => a.task.localeCompare(b.task));

it.for([
  ["tinybench@2", 40],
  ["tinybench", 50],
  ["vitest@4", 15],
  ["vitest", 15],
  ["benchmark", 30],
  ["mitata", 15],
  ["node:bench", 20],
] as const)("%s", async ([tool, count], context) => {
  if (tool !== "tinybench") onlyInFull(context);
  const random = new Random(`${testSeed} ${tool}`);
  const files = times(isFull ? count : 1, (at) => `case-${at}.bench.js`);
  const texts = Object.fromEntries(files.map((file) => [file, generatedSuite(tool, file, random)]));
  texts[RELIANT] = reliantSuite(tool, RELIANT, random);
  files.push(RELIANT);
  const cwd = projectWith(tool.startsWith("node:") ? [] : [tool], texts);
  runOwnTool(cwd, tool, files);
  for (const file of files) {
    // A task's last call is a measured one.
    const expected = new Map(loggedStates(cwd, file).map((state) => [state.task, state]));
    const found = await timedStates(cwd, file).catch((error: unknown) => [{ task: String(error) }]);
    expect.soft(sorted(found), texts[file]).toEqual(sorted(expected.values()));
  }
});
