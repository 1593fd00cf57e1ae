/** The laws of a trial have one shape for TypeScript nodes, WebAssembly programs, users' protocols and built-in models. */
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { packageRoot } from "../../src/shared/artifacts.js";
import { idleSettings } from "../../src/runs/idle-settings.js";
import { loadProgram } from "../../src/optional/own-code/run/own-program.js";
import { loadSteps } from "../../src/runs/own-protocol.js";
import { TrialExecutor } from "../../src/runs/trials.js";
import { lawsOf } from "../../src/simulator/scenario/laws.js";
import { resolveScenario } from "../../src/simulator/scenario/resolve.js";
import type { ScenarioSettings } from "../../src/simulator/scenario/schema.js";
import type { Watched } from "../../src/simulator/watch/law-watch.js";
import { WorkerPool } from "../../src/workers/pool.js";

const folder = mkdtempSync(join(tmpdir(), "hearsay-laws-"));
const pool = new WorkerPool(1);
afterAll(async () => {
  await pool.close();
  rmSync(folder, { recursive: true });
});

function written(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

/**
 * Three nodes, for ten rounds or periods.
 * @param watches null: an ordinary trial
 */
async function run(given: Partial<ScenarioSettings>, watches: Watched | null = "states") {
  const settings = { nodes: 3, stop: { minRounds: 10, maxRounds: 10 }, ...given };
  const scenario = await resolveScenario([{ settings, label: (field) => field }]).build();
  const options = { workers: 1, observe: false, ...(watches && { watches }) };
  const executor = new TrialExecutor(scenario, pool, options);
  const trial = await executor.runTrial("ts", 1, () => undefined);
  return { ...trial, scenario, notes: idleSettings(scenario, trial) };
}

describe("TypeScript nodes", async () => {
  const { id: protocol } = await loadProgram(
    written(
      "lives.node.ts",
      `export default {
        nodes: 3, within: "5 s", excludedFaults: ["pause"],
        start({ disk }) {
          const view = { lives: (disk.get("lives") ?? 0) + 1, isReady: false };
          disk.set("lives", view.lives);
          setTimeout(() => (view.isReady = true), 1234);
          return () => view;
        },
        always: { "no third life": (views) => views.every(({ lives }) => lives < 3) },
        eventually: { "all are ready": (views) => views.every(({ isReady }) => isReady) },
        sometimes: { "a second life": (views) => views.some(({ lives }) => lives === 2) },
      };`,
    ),
  );

  it("give the times of their laws and of their changes, and keep their digest", async () => {
    const { laws, scenario, digest } = await run({ protocol, crash: ["1@4s..5s"] });
    expect(lawsOf(scenario)).toEqual({
      always: ["no third life"],
      eventually: ["all are ready"],
      staying: [],
      sometimes: ["a second life"],
      within: 5000,
      from: 0,
      excludedFaults: ["pause"],
    });
    const spans = [
      [expect.any(Number), 5100],
      [6300, null],
    ];
    expect(laws).toMatchObject({
      eventually: [{ law: "all are ready", spans }],
      sometimes: [{ law: "a second life", at: 5100 }],
      end: 10_000,
    });
    expect(laws!.views[1]).toBe("{ lives: 2, isReady: true }");
    expect(laws!.changes.slice(-2)).toEqual([
      { at: 5000, node: 1, part: "isReady" },
      { at: 6234, node: 1, part: "isReady" },
    ]);
    expect((await run({ protocol, crash: ["1@4s..5s"] }, null)).digest).toBe(digest);
  });

  it("name a broken law, with its time and the views", async () => {
    await expect(run({ protocol, crash: ["1@2s..3s", "1@4s..5s", "2@4s"] })).rejects.toMatchObject({
      broken: {
        law: "no third life",
        at: 5100,
        views: [expect.any(String), "{ lives: 3, isReady: false }", null],
      },
    });
  });

  it("lose only the disk of a wiped node, and get a note on a fault without effect", async () => {
    const { laws, notes } = await run({
      protocol,
      crash: ["0..1@2s..3s"],
      wipe: ["1@4s..5s"],
      skew: ["1:+1s@1s"],
    });
    expect(laws!.views.map((view) => /\d/.exec(view!)![0])).toEqual(["2", "1", "1"]);
    expect(notes).toEqual([expect.stringMatching(/^the skew has no effect/)]);
  });
});

describe("a WebAssembly program", async () => {
  // It is ready when it has run for 2 s by its own clock.
  written(
    "ready.ts",
    `@external("hearsay_1", "report") declare function report(event: u32, subject: u32): void;
    @external("hearsay_1", "set_timer") declare function setTimer(id: u32, after: f64): void;
    @external("hearsay_1", "now") declare function now(): f64;
    let began: f64 = 0, last: f64 = 0;
    export function buffer(length: u32): u32 { return 1024; }
    export function message(from: u32, at: u32, length: u32, how: u32): void {}
    export function start(self: u32, nodes: u32): void {
      began = now();
      report(5, 1);
      report(began > 3e6 ? 8 : 7, 2);
      setTimer(0, 1e6);
    }
    export function timer(id: u32): void {
      if (now() < last) report(4, 8);
      if (now() > 60e6) report(4, 9);
      last = now();
      if (now() - began >= 2e6) report(6, 1);
      setTimer(0, 1e6);
    }`,
  );
  const asc = join(packageRoot, "node_modules/assemblyscript/bin/asc.js");
  execFileSync(process.execPath, [asc, "ready.ts", "--runtime", "stub", "-o", "ready.wasm"], {
    cwd: folder,
  });
  const { id: protocol } = await loadProgram(join(folder, "ready.wasm"));

  it("reports its laws by number", async () => {
    const calm = await run({ protocol });
    expect(calm.laws!.sometimes).toEqual([{ law: "law 2", at: null }]);
    const { laws } = await run({ protocol, crash: ["1@4s..5s", "2@500ms"] });
    expect(laws!.sometimes).toEqual([{ law: "law 2", at: 5100 }]);
    expect(laws!.eventually.at(-1)).toEqual({
      law: "law 1",
      spans: [
        [expect.any(Number), 5100],
        [7100, null],
      ],
    });
  });

  it("has a skewed clock that never goes back", async () => {
    expect((await run({ protocol, skew: ["0:-5s@3500ms"] })).notes).toEqual([]);
    await expect(run({ protocol, skew: ["0:+1min@3500ms"] })).rejects.toMatchObject({
      broken: { law: "law 9", node: 0, at: 4000 },
    });
  });
});

it("takes the laws of a user's protocol from its conditions and its declaration", async () => {
  mkdirSync(join(folder, "ages"));
  written(
    "ages/protocol.ts",
    `export default {
      summary: "nodes count their turns",
      model: {
        measuredAs: "own", node: { turns: "u32" }, messages: { hello: {} },
        until: { old: "all are old", young: { meaning: "all are young", promised: false } },
      },
      eventually: { "all are equally old": ({ up, member }) => up.every((node) => member(node, "turns") === member(0, "turns")) },
      sometimes: { "one is down": ({ up, nodes }) => up.length < nodes },
      within: 7,
    };`,
  );
  written(
    "ages/steps.ts",
    `import { type Node, type Hello } from "./model.js";
    export function onTurn(node: Node): void { node.turns++; }
    export function onHello(node: Node, m: Hello): void {}
    export function old(node: Node): bool { return node.turns >= 3; }
    export function young(node: Node): bool { return node.turns < 3; }`,
  );
  const { id: protocol } = await loadSteps(join(folder, "ages"));
  const { laws, scenario } = await run({ protocol, crash: ["1@5..6"] });
  expect(lawsOf(scenario)).toMatchObject({
    eventually: ["all are old", "all are equally old"],
    within: 7,
    excludedFaults: ["pause", "slow", "wipe", "skew", "kill", "reset", "split", "slowdisk"],
  });
  expect(laws).toMatchObject({
    eventually: [
      {
        law: "all are old",
        spans: [
          [3, 6],
          [9, null],
        ],
      },
      { law: "all are equally old", spans: [[1, 6]] },
    ],
    sometimes: [{ law: "one is down", at: 5 }],
    views: ["turns: 11", "turns: 5", "turns: 11"],
  });
});

it.each(["push-pull", "swim-lifeguard", "raft-gossip"])(
  "changes no digest of %s",
  async (protocol) => {
    const settings = { protocol, nodes: 9, crash: ["1@2..4"] };
    const watched = await run(settings);
    const plain = await run(settings, null);
    expect(watched.digest).toBe(plain.digest);
    expect(watched.rounds).toBe(10);
    expect(watched.laws!.changes.length).toBeGreaterThan(0);
  },
);

it("ends any run of a protocol whose `always` is false, and shows it no node before its start", async () => {
  mkdirSync(join(folder, "fuel"));
  written(
    "fuel/protocol.ts",
    `export default {
      summary: "nodes use up their fuel",
      model: { measuredAs: "own", node: { fuel: "u32" }, messages: { hello: {} } },
      always: { "all have fuel": ({ up, member }) => up.every((node) => member(node, "fuel") > 0) },
      within: "1.5 min",
    };`,
  );
  written(
    "fuel/steps.ts",
    `import { type Node, type Hello } from "./model.js";
    export function onStart(node: Node): void { node.fuel = 20; }
    export function onTurn(node: Node): void { node.fuel--; }
    export function onHello(node: Node, m: Hello): void {}`,
  );
  const { id: protocol } = await loadSteps(join(folder, "fuel"));
  const timed = { protocol, network: { latency: "constant", latencyMs: 5 } } as const;
  const { scenario } = await run({ ...timed, crash: ["1@2s..3s"] }, null);
  expect(lawsOf(scenario)).toMatchObject({ always: ["all have fuel"], within: 90_000 });
  // A round counts as the default period of 200 ms.
  const inRounds = await run({ protocol, stop: { maxRounds: 3 } }, null);
  expect(lawsOf(inRounds.scenario).within).toBe(450);
  const stop = { minRounds: 30, maxRounds: 30 };
  for (const watches of [null, "laws"] as const) {
    await expect(run({ protocol, stop }, watches)).rejects.toMatchObject({
      message: expect.stringMatching(
        /^invariant "all have fuel" was violated after round \d+ \(seed 1\); node 0: fuel: 0/,
      ) as string,
      broken: { law: "all have fuel" },
    });
  }
});
