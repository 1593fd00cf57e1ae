/** Marks and buckets serve very large trials only. They must not change the result. */
import { expect, it } from "vitest";
import { completeGraph, settingsOf } from "../../../../bench/inline-trial.js";
import { compileWasm, wasmBackend } from "../../../kernels/backend/wasm.js";
import { runInline } from "../inline.js";
import { prepareTrial } from "../plan/prepare.js";

it("a trial with marks, or with buckets, has the result of a trial without", () => {
  const nodes = 2 ** 26 + 777;
  const settings = settingsOf({
    protocol: "push",
    nodes,
    parameters: { fanout: 3 },
    network: completeGraph(nodes, 0.1),
    maxRounds: 9,
  });
  const { plan, memory } = prepareTrial(settings);
  expect([plan.bucketShift, plan.markShift]).toEqual([20, 6]);
  const backend = wasmBackend(compileWasm(), memory);
  const [marked, bucketed, plain] = [{}, { markShift: 0 }, { markShift: 0, bucketShift: 0 }].map(
    (other) => runInline({ settings, plan: { ...plan, ...other }, backend, memory }, 1),
  );
  expect(plain!.series.informed.at(-1)).toBeGreaterThan(50_000);
  expect([marked!.digest, bucketed!.digest]).toEqual([plain!.digest, plain!.digest]);
});
