/** The gate's trials in real processes and worker pools, with fewer nodes. */
import { expect, it, onTestFinished } from "vitest";
import {
  conditionBenches,
  millionNodeBenches,
  modelBenches,
} from "../../../bench/kernels/rounds.js";
import { listTargets } from "../../../src/cli/gate/targets.js";
import { VariantProcess } from "../../../src/harness/tasks/processes/variant-process.js";
import { packageRoot } from "../../../src/shared/artifacts.js";
import { isPacked } from "../../../src/simulator/engine/memory/packed.js";
import { planTrial } from "../../../src/simulator/engine/plan/plan.js";
import { runScenario } from "../../../src/runs/run-protocol.js";
import { TrialExecutor } from "../../../src/runs/trials.js";
import { scenarioOf } from "../../../src/simulator/scenario/resolve.js";
import { WorkerPool } from "../../../src/workers/pool.js";
import { sample } from "../../sample.js";

const side = { root: packageRoot, variant: null, commit: "HEAD" };

it("covers every path of the engine", async () => {
  const paths: string[] = [];
  for (const { scenario } of millionNodeBenches) {
    const small = await scenarioOf({ ...scenario, nodes: 2000, observe: false });
    const pool = new WorkerPool(1);
    onTestFinished(() => pool.close());
    paths.push(`${small.clock.kind} ${new TrialExecutor(small, pool, { workers: 1 }).plan.path}`);
  }
  expect(paths).toEqual(["round mailbox", "round bits", "event mailbox", "event contacts"]);
});

it("covers batches over connections, a fault with packed messages, whole messages in rounds, shared views, regions, and a stored graph", async () => {
  const scenarios = conditionBenches.map(({ scenario }) =>
    scenarioOf({ ...scenario, observe: false }),
  );
  const plans = (await Promise.all(scenarios)).map(planTrial);
  expect(plans.map(isPacked)).toEqual([false, true, false, true, false, false]);
  expect(plans).toMatchObject([
    { posts: { isStaged: true }, environment: { connections: { recovers: true } } },
    { environment: { mortal: true } },
    { path: "mailbox", clock: { kind: "round" } },
    { overlay: { protocol: "cyclon" }, fields: { overlayWindow: { type: "u32" } } },
    { posts: { isStaged: true }, clock: { kind: "event" } },
    { graph: true },
  ]);
});

it.each(sample([...millionNodeBenches, ...conditionBenches], 2))(
  "$id gives the result of `run`, one round at a time",
  async (bench) => {
    const targets = await listTargets(
      { base: side, head: side },
      { only: [bench.id], floor: 2 },
      null,
    );
    const backends = bench.id === "rounds/million-replica-sync" ? ["wasm", "ts"] : ["wasm"];
    expect(targets).toMatchObject(
      backends.map((name) => ({ id: `${bench.id}/${name}`, floor: 0.05, head: { isTrial: true } })),
    );
    const scenario = { ...bench.scenario, nodes: 2000 };
    const { arms } = await runScenario({ ...scenario, trials: 1, backend: "wasm", observe: false });
    const { digest, rounds } = arms[0]!.trials[0]!;

    const child = new VariantProcess();
    onTestFinished(() => child.stop());
    let reply = await child.ask({ ask: "open-trial", source: { ...targets[0]!.head, scenario } });
    expect(reply).toMatchObject({ trial: { digest } });
    let turns = 0;
    while (reply.next !== "done") {
      reply = await child.ask({ ask: "step-trial", roundsPerTurn: 1 });
      if (reply.next === "timed") turns++;
    }
    expect(Object.keys(reply.usage!).sort()).toEqual(["peak", "planned", "prepare", "setup"]);
    expect(reply.usage!.peak).toBeGreaterThan(reply.usage!.planned!);
    expect(reply.pausedCpuShare).toBeGreaterThan(0);
    expect([reply.trial!.digest, turns]).toEqual([digest, Math.floor(rounds) + 1]);
  },
);

// Unlike a run, a repeated trial gets no larger message pool when it needs one.
it.each(sample(modelBenches, 2))("$id can be timed at its size", async ({ id, scenario }) => {
  const child = new VariantProcess();
  onTestFinished(() => child.stop());
  const source = { root: packageRoot, bench: id, variant: "wasm", smallest: false, scenario };
  const { trial } = await child.ask({ ask: "open-trial", source });
  expect(trial!.rounds).toBeGreaterThan(0);
});

it.each([
  [{ usesGateSizes: true }, 1024],
  [{ usesGateSizes: true, smallest: true }, 256],
  [{}, 4096],
] as const)("with %o the small round has %i nodes", async (flags, nodes) => {
  const only = "rounds/replica-sync/wasm";
  const [target] = await listTargets(
    { base: side, head: side },
    { only: [only], floor: 2, ...flags },
    null,
  );
  const child = new VariantProcess();
  onTestFinished(() => child.stop());
  expect((await child.ask({ ask: "prepare", source: target!.base })).size).toBe(nodes);
});
