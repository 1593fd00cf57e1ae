/**
 * Estimates the time of a trial on more cores than this machine has. One thread runs the parts of all workers, and only
 * the longest part of each job counts. Memory bandwidth and barriers are ignored, so the speed-up is an upper bound.
 */
import { compileWasm, wasmBackend } from "../../src/kernels/backend/wasm.js";
import { runInline } from "../../src/simulator/engine/inline.js";
import { prepareTrial } from "../../src/simulator/engine/plan/prepare.js";
import { Team, type Job, type Work } from "../../src/simulator/engine/team.js";
import type { ShortScenario } from "../../src/runs/run-protocol.js";
import { resolveScenario } from "../../src/simulator/scenario/resolve.js";

/** A team without helper threads. It does not support jobs in which workers take over each other's parts. */
export class SerialTeam extends Team {
  /** The time that a core for each worker would have saved so far. */
  savedMs = 0;
  readonly #now: () => number;

  constructor(buffer: ArrayBufferLike, controlAt: number, workers: number, now: () => number) {
    super(buffer, controlAt, workers, now);
    this.#now = now;
    this.stayAlone();
  }

  override lead<Result>(trial: () => Result): Result {
    return trial();
  }

  override define(work: Work): Job {
    let longestMs = 0;
    return super.define((worker, a, b, c) => {
      if (worker === 0) longestMs = 0;
      const start = this.#now();
      work(worker, a, b, c);
      const partMs = this.#now() - start;
      this.savedMs += Math.min(partMs, longestMs);
      longestMs = Math.max(partMs, longestMs);
    });
  }

  override share(): void {
    throw new Error("scaling cannot be estimated for the bit path or the contact path");
  }
}

export interface Estimate {
  readonly roundsMs: number;
  /** Includes the set-up and the digest. */
  readonly trialMs: number;
  readonly shards: number;
  readonly digest: string;
}

/** @returns a function that runs one trial, and estimates its time with a core for each worker */
export async function estimator(
  settings: ShortScenario,
  workers: number,
): Promise<(seed: number) => Estimate> {
  const scenario = await resolveScenario([{ settings, label: (field) => field }]).build();
  const prepared = prepareTrial({ ...scenario, workers, observe: false });
  const { memory, plan } = prepared;
  const backend = wasmBackend(compileWasm(), memory);
  return (seed) => {
    const team = new SerialTeam(memory.buffer, plan.fields.control!.at, plan.workers, () =>
      performance.now(),
    );
    const now = (): number => performance.now() - team.savedMs;
    const start = now();
    const { elapsedMs, digest } = runInline({ ...prepared, backend }, seed, { team, now });
    return { roundsMs: elapsedMs, trialMs: now() - start, shards: plan.shards, digest };
  };
}
