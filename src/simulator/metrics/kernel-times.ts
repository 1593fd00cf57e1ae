/** The measures of how long the machine took. They differ between runs, so a trial stores them outside its metrics. */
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
    meaning: "that this machine took per loaded round",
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
  readonly nsPerNodeRound: number;
  readonly cpuMsPerNode?: number | undefined;
  readonly kernelMs?: KernelTimes | undefined;
  /** Null for a burst; see the trial's schema. */
  readonly loaded?: { readonly roundMs?: number | undefined } | null | undefined;
}

/** The time of a round. Null for a burst, and for a stream whose rounds were not timed. */
function roundMsOf({ loaded, elapsedMs, rounds }: TimedTrial): number | null {
  return loaded === undefined ? elapsedMs / Math.max(1, rounds) : (loaded?.roundMs ?? null);
}

/** The measures that a trial stores outside its metrics, by name. */
export function ownValuesOf(trial: TimedTrial): Record<string, number | null> {
  const { rounds, elapsedMs, cpuMsPerNode, kernelMs } = trial;
  const roundMs = roundMsOf(trial);
  return {
    rounds,
    elapsedMs,
    nsPerNodeRound: roundMs === null ? null : trial.nsPerNodeRound,
    ...(cpuMsPerNode !== undefined && { cpuMsPerNode }),
    ...(kernelMs &&
      ({
        elapsedMsPerRound: roundMs,
        kernelMsSampling: kernelMs.sampling,
        kernelMsDedup: kernelMs.dedup,
        kernelMsMerkleDiff: kernelMs.merkleDiff,
        kernelMsMerkleUpdate: kernelMs.merkleUpdate,
      } satisfies Record<keyof typeof KERNEL_TIME_TEXTS, number | null>)),
  };
}
