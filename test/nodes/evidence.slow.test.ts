/** Nodes whose runs and hunts once had a verdict without evidence, beside similar ones that rightly pass. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { HuntResult } from "../../src/optional/hunt/records/record.js";
import type { RunRecord } from "../../src/records/run/record.js";
import { words } from "../cli/examples.js";
import { emptyFolder } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";
import { valuesOf } from "./project.js";
import { onlyInFull, sample } from "../sample.js";

/** Runs commands on one node file. */
function project<Result = RunRecord>(source: string) {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "a.node.mjs"), source);
  const run = async (line: string) => {
    const [command, ...flags] = words(`${line} --json --no-report --quiet`);
    const { code, stdout, stderr } = await hearsayHere([command!, "./a.node.mjs", ...flags], cwd);
    return { code, stderr, result: (stdout === "" ? undefined : JSON.parse(stdout)) as Result };
  };
  return Object.assign(run, { cwd });
}

const nodeWith = (start: string, keys: string): string => `import dgram from "node:dgram";
  export default { nodes: 3, within: "30 s", ${keys},
    start({ id, addressOf, disk }) {
      const socket = dgram.createSocket("udp4").bind(1);
      setInterval(() => socket.send("a", 1, addressOf((id + 1) % 3)), 1000);
      ${start}
    } };`;
const HUNT = "hunt --cases 2 --seed 1 --workers 1 --faults loss";

describe("nodes that restart together", () => {
  const OLDEST = join(import.meta.dirname, "../promises/written/oldest-leads.node.mjs.txt");

  it("have different start times, so the oldest leads", async (context) => {
    onlyInFull(context);
    const run = project(readFileSync(OLDEST, "utf8"));
    const { result } = await run("run --crash 0..2@5s..7s --trials 20");
    for (const ms of valuesOf(result, "oneLeaderAfterFault")) expect(ms).toBe(600);
  });

  it("start in an order that depends on the seed, and a single node starts at once", async () => {
    const keys =
      "gauges: { first: (at) => at.indexOf(Math.min(...at)), last: (at) => Math.max(...at) % 1000 }";
    const run = project(nodeWith("const at = Date.now(); return () => at;", keys));
    const { result } = await run("run --kill 0..2@2s..3s --trials 12 --max-rounds 4");
    expect(new Set(valuesOf(result, "first"))).toEqual(new Set([0, 1, 2]));
    expect(valuesOf(result, "last").filter((ms) => ms! < 3 || ms! > 19)).toEqual([]);
    const single = await run("run --kill 1@2s..3s --trials 1 --max-rounds 4");
    expect(valuesOf(single.result, "last")).toEqual([0]);
  });

  it("stay apart in a failure that is kept today", async () => {
    const keys = "always: { tie: (at) => at.filter((ms) => ms > 0).length < 2 || at[0] === at[1] }";
    const start = `const at = disk.has("x") ? Date.now() : 0; disk.set("x", 1); return () => at;`;
    const run = project<HuntResult>(nodeWith(start, keys));
    const { code, result } = await run("replay --nodes 2 --crash 0..1@2s..3s --keep");
    expect(code).toBe(4);
    const hunted = await run("hunt --cases 0 --workers 1");
    expect(hunted.result.failures.map(({ repeat }) => repeat)).toEqual([
      result.failures[0]!.repeat,
    ]);
  });
});

it("a request to a node that is down counts as a timeout", async () => {
  const run = project(`export default { workload: "echo",
    start({ serve }) { serve({ echo: ({ echo }) => ({ echo }) }); } };`);
  const { code, result } = await run(
    'run --nodes 3 --crash 1..2@0s --time-limit 3 --trials 2 --goal "answerMsP99 <= 10 ms"',
  );
  expect(result.goals).toMatchObject([{ state: "missed", value: 5000 }]);
  expect(result.arms[0]!.trials[0]!.lowerBounds).toContain("answerMsP99");
  expect(code).toBe(1);
});

describe("a condition that holds at the end", () => {
  const KEYS = 'restartAfter: "100 ms", eventually: { up: () => true }';
  const GOAL = '--trials 2 --goal "max(upLasting) <= 30 s"';
  const exitAfter = (ms: number): string => `setTimeout(() => process.exit(1), ${ms});`;
  const exitOnce = (ms: number): string => `if (!disk.has("x")) ${exitAfter(ms)} disk.set("x", 1);`;

  it.each(
    sample(
      [
        [3000, ""],
        [20_000, ""],
        [3000, "--crash 1@5s..6s"],
      ],
      1,
    ),
  )("does not last if the nodes exit every %i ms %s", async (ms, faults) => {
    const { code, result } = await project(nodeWith(exitAfter(ms), KEYS))(`run ${GOAL} ${faults}`);
    expect(valuesOf(result, "upLasting")).toEqual([null, null]);
    expect(code).toBe(1);
  });

  it("lasts after a single exit at the start", async () => {
    const { result } = await project(nodeWith(exitOnce(500), KEYS))(`run ${GOAL}`);
    for (const ms of valuesOf(result, "upLasting")) expect(ms).toBeGreaterThan(500);
  });

  it("fails a hunt in a crash loop, but not after one late exit", async (context) => {
    onlyInFull(context);
    const { code, result } = await project<HuntResult>(nodeWith(exitAfter(3000), KEYS))(HUNT);
    expect(result.failures).toMatchObject([
      { kind: "throws", isLoop: true, repeats: true, case: { nodes: 2, faults: [] } },
    ]);
    expect(code).toBe(4);
    expect((await project(nodeWith(exitOnce(20_000), KEYS))(HUNT)).code).toBe(0);
  });

  it("has only a lower bound if it keeps turning false", async () => {
    const run = project(nodeWith("", "eventually: { up: () => Date.now() % 7000 > 500 }"));
    const { result } = await run(`run ${GOAL}`);
    expect(result.goals).toMatchObject([{ state: "undecided", lowerBound: true }]);
  });
});

describe("a node without a view", () => {
  const AGREE = "(views) => views.every((view) => view === views[0])";

  it.each(
    sample(
      [
        ["run --trials 1", `eventually: { agree: ${AGREE} }`],
        ["run --trials 1", "gauges: { distinct: (views) => new Set(views).size }"],
        [HUNT, `always: { agree: ${AGREE} }`],
      ],
      1,
    ),
  )("fails %s with %s", async (line, keys) => {
    const { code, stderr, result } = await project(nodeWith("", keys))(line);
    expect(stderr + JSON.stringify(result)).toMatch(/start\(\)\s+returns\s+none/);
    expect(code).toBe(4);
  });

  it.each([
    ["", "(views, ids) => views.length === ids.length"],
    ["if (id === 2) return () => 1;", "(views) => views.every((view) => view !== 2)"],
  ])("passes if its view is not needed: %s %s", async (start, condition) => {
    const run = project(nodeWith(start, `always: { fine: ${condition} }`));
    expect((await run("run --trials 1 --crash 2@0s..2s --max-rounds 4")).code).toBe(0);
  });
});
