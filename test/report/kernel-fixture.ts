/** Records like those of the demo: a run that times its kernels, the same on one worker, and three rumors. */
import type { PartTimes } from "../../src/records/round-parts.js";
import type { RunRecord, RunVariant } from "../../src/records/run/record.js";
import { MACHINE_TIMES } from "../../src/simulator/metrics/common.js";
import { compareTimes } from "../../src/runs/speedup.js";
import { demoRecords } from "./fixture.js";

const [base, ...rumors] = demoRecords(500, 3) as [RunRecord, ...RunRecord[]];

/** Each round's share of a trial's time. */
const ROUND_SHARES = [0.02, 0.02, 0.02, 0.04, 0.2, 0.4, 0.2, 0.06, 0.02, 0.02];

/** Sampling, dedup, diffing, updating and the whole trial. Later trials are slower, TypeScript's a little more. */
function timed(variant: RunVariant, workers: number, times: readonly number[]): RunVariant {
  const trials = variant.trials.map((trial, index) => {
    const slower = 1 + (index - 1) * (variant.backend === "ts" ? 0.012 : 0.01);
    const [sampling, dedup, merkleDiff, merkleUpdate, elapsedMs] = times.map((ms) => ms * slower);
    const kernelMs = { sampling, dedup, merkleDiff, merkleUpdate };
    const model = elapsedMs! - sampling! - dedup! - merkleDiff! - merkleUpdate!;
    const byRound = Object.entries({ ...kernelMs, model }).map(([part, ms]) => [
      part,
      ROUND_SHARES.map((share) => share * ms!),
    ]);
    const partMsByRound = Object.fromEntries(byRound) as PartTimes;
    const { length: rounds } = ROUND_SHARES;
    return { ...trial, rounds, elapsedMs, kernelMs, partMsByRound } as RunVariant["trials"][number];
  });
  return { ...variant, workers, trials };
}

export function timedRecord(
  name: string,
  variants: RunVariant[],
  answer = ["elapsedMs"],
): RunRecord {
  const timesOf = (index: number) => ({
    elapsedMs: variants[index]?.trials.map(({ elapsedMs }) => elapsedMs) ?? [],
    waitedMs: 0,
  });
  const scenario = { ...base.scenario, name, title: name, answer };
  const isTimed = answer.some((each) => MACHINE_TIMES.includes(each));
  const comparison = { ...compareTimes(timesOf(0), timesOf(1), false), timed: isTimed };
  return { ...base, scenario, arms: variants, comparison };
}

const [wasm, ts] = base.arms as [RunVariant, RunVariant];
export const variants = [
  timed(wasm, 2, [10, 20, 40, 30, 200]),
  timed(ts, 2, [60, 80, 20, 90, 500]),
];
export const lead = timedRecord("sync", variants);
export const alone = timedRecord("alone", [timed(wasm, 1, [20, 40, 80, 60, 360])]);

export function kernelRecords(): RunRecord[] {
  return [lead, alone, ...rumors];
}
