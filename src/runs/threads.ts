/** Chooses how many threads runs, sweeps and hunts use, from the machine's cores and free memory. */
import { availableParallelism } from "node:os";
import { FREE_BYTES_MIN, freeBytes } from "../shared/free-memory.js";
import { formatBytes } from "../shared/units.js";
import { peakBytesOf, planTrial } from "../simulator/engine/plan/plan.js";
import type { Scenario } from "../simulator/scenario/scenario.js";

/** The memory budget per thread. It starts at about 30 MB, but its heap grows while it works. */
const THREAD_BYTES = 128 * 2 ** 20;

interface TrialNeeds {
  /** The memory of one trial, without its threads. */
  readonly bytes?: number;
  /** The threads that share one trial. */
  readonly workers?: number;
}

/** How many trials can run in parallel; at least one. */
export function trialsAtOnce(
  { bytes = 0, workers = 1 }: TrialNeeds,
  machine = { cores: availableParallelism(), freeBytes: freeBytes() },
): number {
  const byMemory = (machine.freeBytes - FREE_BYTES_MIN) / (bytes + workers * THREAD_BYTES);
  return Math.max(1, Math.floor(Math.min(machine.cores / workers, byMemory)));
}

/** Estimates a trial's memory, including mailbox space that it may never touch. */
export function trialBytes(scenario: Scenario): number {
  return planTrial(scenario).memoryBytes + programBytes(scenario);
}

/** The most memory that a trial of any of these scenarios may write, if its links are overloaded. */
export function peakBytes(scenarios: readonly Scenario[]): number {
  return Math.max(0, ...scenarios.map((each) => peakBytesOf(planTrial(each)) + programBytes(each)));
}

function programBytes({ protocol, nodes }: Scenario): number {
  return protocol.programLimits?.bytesOf(nodes) ?? 0;
}

/** A warning when even a single trial may not fit. */
export function memoryCautions(scenario: Scenario): string[] {
  const needed = trialBytes(scenario);
  const free = freeBytes();
  if (needed <= free) return [];
  return [
    `a trial may need up to ${formatBytes(needed)} of memory, but only ${formatBytes(free)} is free; if the process is killed, use fewer nodes`,
  ];
}
