/** Runs a scenario's trials on this thread, reusing one WASM memory. The first trial can be traced for animation. */
import * as CONTEXT from "../../assembly/runtime/layout/context.js";
import type { Film, Messages } from "../browser/playground/jobs.js";
import type { Backend } from "../shared/kernels/backend.js";
import { PROGRESS_INFORMED } from "../simulator/engine/control.js";
import { runInline } from "../simulator/engine/inline.js";
import type { TrialPlan } from "../simulator/engine/plan/plan.js";
import {
  prepareGraph,
  prepareTrial,
  withCapacity,
  type Prepared,
} from "../simulator/engine/plan/prepare.js";
import type { TrialResult } from "../simulator/engine/trial-run.js";
import { withLength } from "../simulator/scenario/length.js";
import { recordTrial } from "../simulator/microscope/record-trial.js";
import type { BackendName, Scenario } from "../simulator/scenario/scenario.js";
import { Camera, mostShownRounds } from "./camera.js";
import { rumorFilm } from "./rumor-film.js";
import { tsBackend } from "./stand-ins/ts.js";
import { compileWasm, wasmBackend } from "./stand-ins/wasm.js";

const now = (): number => performance.now();
/** The work (nodes times ticks) between progress reports. A report in every tick would slow small trials. */
const NODE_TICKS_PER_REPORT = 20_000;

/** @param share the finished share of the trial, roughly */
export type OnProgress = (share: number) => void;

export class Trials {
  readonly #scenario: Scenario;
  #prepared: Prepared | undefined;
  /** The message capacity (see `withCapacity`) and tracing mode that `#prepared` was made for. */
  #capacity = 1;
  #isTraced = false;

  constructor(scenario: Scenario) {
    this.#scenario = scenario;
  }

  /** The plan of the last trial. */
  get plan(): TrialPlan {
    return this.#prepared!.plan;
  }

  /** Runs a trial on the fastest path, as the command line does. */
  run(name: BackendName, seed: number): Promise<TrialResult> {
    return withCapacity(async (capacity) => {
      const prepared = this.#prepare(seed, capacity, false);
      const backend = await this.#backend(name, prepared);
      return runInline({ ...prepared, backend }, seed, { now });
    }, this.#capacity);
  }

  /** Runs the first seed with per-message simulation instead of the fast path, and records its animation. */
  trace(onProgress: OnProgress): Promise<{ result: TrialResult; film: Film }> {
    const scenario = this.#scenario;
    const { protocol, nodes, stop, clock, seed } = scenario;
    return withCapacity(async (capacity) => {
      const prepared = this.#prepare(seed, capacity, true);
      const { plan, memory } = prepared;
      const unhookedBackend = await this.#backend("wasm", prepared);
      const isRumor = plan.protocolFields.includes("since") && protocol.knows === undefined;
      // A rumor's animation is built afterwards from its arrival times. Other protocols are sampled while they run.
      const camera = isRumor ? undefined : new Camera(scenario, prepared, unhookedBackend.kernels);
      const progress = new Float64Array(memory.buffer, plan.fields.control!.at, 4);
      let context = 0;
      let lastTick = 0;
      let nodeTicks = 0;
      const backend = withTickHook(unhookedBackend, prepared, (contextAt, tick) => {
        [context, lastTick] = [contextAt, tick];
        camera?.capture(contextAt, tick);
        // The 100 stands for the fixed cost of a tick.
        if ((nodeTicks += nodes + 100) < NODE_TICKS_PER_REPORT) return;
        nodeTicks = 0;
        // The informed count grows exponentially, so its logarithm gives roughly linear progress.
        if (plan.endless) onProgress(tick / (stop.maxRounds * clock.periodTicks));
        else onProgress(Math.log1p(progress[PROGRESS_INFORMED]!) / Math.log(2 * nodes));
      });
      const result = runInline({ ...prepared, backend }, seed, { now });
      camera?.capture(context, lastTick, true);
      const film = camera?.film() ?? rumorFilm(scenario, prepared, result.series.time.at(-1) ?? 0);
      return { result, film };
    }, this.#capacity);
  }

  #prepare(seed: number, capacity: number, observe: boolean): Prepared {
    if (capacity !== this.#capacity || observe !== this.#isTraced) this.#prepared = undefined;
    this.#capacity = capacity;
    this.#isTraced = observe;
    this.#prepared ??= prepareTrial({ ...this.#scenario, observe, capacity });
    return (this.#prepared = prepareGraph(this.#prepared, seed));
  }

  async #backend(name: BackendName, { memory }: Prepared): Promise<Backend> {
    const { built } = this.#scenario.protocol;
    return name === "ts" ? tsBackend(memory, built) : wasmBackend(compileWasm(), memory, built);
  }
}

/** Wraps a backend to call `onTick` at the end of each tick, after the last shard has acted. */
function withTickHook(
  backend: Backend,
  { plan, memory }: Prepared,
  onTick: (context: number, tick: number) => void,
): Backend {
  const words = new Uint32Array(memory.buffer);
  return {
    ...backend,
    steps(symbol) {
      const steps = backend.steps(symbol);
      const act = (contextAt: number): void => {
        steps.act(contextAt);
        const at = contextAt >>> 2;
        if (words[at + CONTEXT.SHARD] === plan.shards - 1)
          onTick(contextAt, words[at + CONTEXT.TICK]!);
      };
      return { ...steps, act };
    },
  };
}

/**
 * Reruns the first seed and records its messages.
 * @param until the end time of the animation
 */
export async function messagesOf(scenario: Scenario, until: number): Promise<Messages> {
  const { stop, clock, seed } = scenario;
  const rounds = clock.kind === "event" ? until / (clock.tickMs * clock.periodTicks) : until;
  const maxRounds = Math.min(mostShownRounds(stop), Math.ceil(rounds) + 1);
  const { recording } = await recordTrial(
    { ...scenario, stop: withLength(stop, maxRounds) },
    seed,
    true,
  );
  const messageEvents = recording.events.filter((event) => "message" in event);
  const kinds = [...new Set(messageEvents.map(({ kind }) => kind))];
  const sent = messageEvents.map(({ at, arrives = at, from, to, kind, lost }) => {
    return { at, arrives, from, to, kind: kinds.indexOf(kind), isLost: lost !== undefined };
  });
  return { kinds, sent, cutAt: recording.heading.isWhole ? undefined : recording.heading.until };
}
