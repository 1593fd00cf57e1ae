/** The estimate of scaling counts only the longest part of each job. */
import { expect, it } from "vitest";
import { SerialTeam, estimator } from "../../bench/speed/scaling-times.js";
import { CONTROL_BYTES } from "../../src/simulator/engine/control.js";

it("saves all but the longest part of each job", () => {
  let clock = 0;
  const team = new SerialTeam(new SharedArrayBuffer(CONTROL_BYTES), 0, 3, () => clock);
  const job = team.define((worker, ...partMs) => void (clock += partMs[worker]!));
  job(2, 9, 4);
  job(1, 1, 3);
  expect(clock - team.savedMs).toBe(9 + 3);
});

it("runs the same trial for any number of workers", async () => {
  const settings = { protocol: "replica-sync", nodes: 5000 };
  const one = await estimator(settings, 1);
  const four = await estimator(settings, 4);
  expect(four(1)).toMatchObject({ digest: one(1).digest, shards: 5 });
});
