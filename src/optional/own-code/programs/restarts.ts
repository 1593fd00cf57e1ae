/** Two aspects of restarting processes: how far apart simultaneous restarts are, and when restarts are a crash loop. */
import { OUTLASTS } from "../../../protocols/shared/conditions.js";
import { threefry } from "../../../kernels/random.js";
import { faultsEnd } from "./clients/faults-end.js";
import type { EngineState } from "./engine-state.js";
import { rolloutEndMs } from "./mix.js";
import type { Crash, CrashLoop } from "./output.js";

/** The id of the random stream that orders simultaneous restarts. Those before it are in calls.ts, mix.ts and go.ts. */
const STAGGER_STREAM = 0x80000003;
/** The longest delay of a restart. It is prime, so that any multiplier below it permutes the delays. */
const STAGGER_MS = 19;

/**
 * The delay of a node that restarts together with others, from 1 to STAGGER_MS. Each seed and tick has its own order,
 * in which no two of STAGGER_MS consecutive nodes have the same delay.
 */
export function staggerMs(seed: number, tick: number, node: number): number {
  const multiplier = 1 + (threefry(seed, STAGGER_STREAM, tick, 0) % (STAGGER_MS - 1));
  const offset = threefry(seed, STAGGER_STREAM, tick, 1) % STAGGER_MS;
  return 1 + ((multiplier * node + offset) % STAGGER_MS);
}

/** Tells a crash loop from the exits that a fault causes, or a peer that is still starting. */
export class CrashLoops {
  latest: CrashLoop | undefined;
  /** A process that starts from this time on meets no new fault. Infinity if faults keep coming. */
  readonly #calmFromMs: number;
  readonly #startedMs: Float64Array;
  #longestLifeMs = 0;

  constructor({ plan: { environment, clock, nodes }, program }: EngineState) {
    const keepComing =
      environment.churn !== 0 || environment.outages.some(({ every }) => every > 0);
    const lastFaultMs = Math.max(faultsEnd(environment).tick * clock.tickMs, rolloutEndMs(program));
    this.#calmFromMs = keepComing ? Infinity : lastFaultMs;
    this.#startedMs = new Float64Array(nodes);
  }

  noteStart(node: number, ms: number): void {
    this.#startedMs[node] = ms;
  }

  noteExit(exit: Crash, restartMs: number): void {
    const startedMs = this.#startedMs[exit.node]!;
    if (startedMs < this.#calmFromMs) return;
    this.#longestLifeMs = Math.max(this.#longestLifeMs, exit.ms - startedMs);
    this.latest = { ...exit, untilMs: exit.ms + restartMs + OUTLASTS * this.#longestLifeMs };
  }
}
