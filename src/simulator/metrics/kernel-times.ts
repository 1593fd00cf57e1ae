/** The measures of a model that times its kernels. They differ between runs, so a trial stores them outside its metrics. */
import type { MeasureText } from "../../protocols/measure-text.js";
import type { KernelTimes } from "../../protocols/shared/fields.js";

const kernelText = (work: string): MeasureText => ({
  unit: "ms",
  better: "lower",
  meaning: `that this machine spent on ${work} in a trial`,
  label: `${work} time per trial`,
  says: `${work} takes # per trial`,
});

export const KERNEL_TIME_TEXTS = {
  elapsedMsPerRound: {
    unit: "ms",
    better: "lower",
    meaning: "that this machine took per round, mean over the trial",
    label: "time per round",
    says: "a round takes #",
  },
  kernelMsSampling: kernelText("peer sampling"),
  kernelMsDedup: kernelText("dedup"),
  kernelMsMerkleDiff: kernelText("Merkle diffing"),
  kernelMsMerkleUpdate: kernelText("Merkle updating"),
} as const satisfies Record<string, MeasureText>;

export interface TimedTrial {
  readonly rounds: number;
  readonly elapsedMs: number;
  readonly kernelMs?: KernelTimes | undefined;
}

/** The values of these measures by name; none if the trial's model does not time its kernels. */
export function kernelTimesOf({ rounds, elapsedMs, kernelMs }: TimedTrial): Record<string, number> {
  if (kernelMs === undefined) return {};
  return {
    elapsedMsPerRound: elapsedMs / Math.max(1, rounds),
    kernelMsSampling: kernelMs.sampling,
    kernelMsDedup: kernelMs.dedup,
    kernelMsMerkleDiff: kernelMs.merkleDiff,
    kernelMsMerkleUpdate: kernelMs.merkleUpdate,
  } satisfies Record<keyof typeof KERNEL_TIME_TEXTS, number>;
}
