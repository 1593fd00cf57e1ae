/** Runs a scenario's trials on this thread, reusing one WASM memory. The first trial can be traced for animation. */
import type { Film, Messages } from "../browser/jobs.js";
import type { Backend } from "../../../kernels/backend/backend.js";
import { isTimed } from "../../../runs/timing.js";
import { PROGRESS_COVERAGE } from "../../../simulator/engine/control.js";
import { runInline } from "../../../simulator/engine/inline.js";
import type { TrialPlan } from "../../../simulator/engine/plan/plan.js";
import {
  prepareGraph,
  prepareTrial,
  withCapacity,
  type Prepared,
} from "../../../simulator/engine/plan/prepare.js";
import type { TrialResult } from "../../../simulator/engine/trial-run.js";
import { withLength } from "../../../simulator/scenario/length.js";
import { recordTrial } from "../../microscope/recorder/record-trial.js";
import { withTickHook } from "../../microscope/recorder/tick-hook.js";
import type { BackendName, Scenario } from "../../../simulator/scenario/scenario.js";
import { Camera, mostShownRounds } from "./camera.js";
import { rumorFilm } from "./rumor-film.js";
import { tsBackend } from "./stand-ins/ts.js";
import { compileWasm, wasmBackend } from "./stand-ins/wasm.js";

const now = (): number => performance.now();
/** The work (nodes times ticks) between progress reports. A report in every tick would slow small trials. */
const NODE_TICKS_PER_REPORT = 20_000;
/** The fixed cost of a tick, as a number of nodes. */
const TICK_OVERHEAD_NODES = 100;

/** @param share the finished share of the trial, roughly */
export type OnProgress = (share: number) => void;

export class Trials {
  readonly #scenario: Scenario;
  #prepared: Prepared | undefined;
  /**
   * The room for messages in `#prepared`, as a multiple of what the protocol declares. When a trial runs out of room,
   * `withCapacity` reruns it with twice as much.
   */
  #capacity = 1;
  /** Whether `#prepared` was made for `trace`. */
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
    const timesRounds = isTimed(this.#scenario);
    return withCapacity(async (capacity) => {
      const prepared = this.#prepare(seed, { capacity, isTraced: false });
      const backend = await this.#backend(name, prepared);
      return runInline({ ...prepared, backend }, seed, { now, timesRounds });
    }, this.#capacity);
  }

  /** Runs the first seed with per-message simulation instead of the fast path, and records its animation. */
  trace(onProgress: OnProgress): Promise<{ result: TrialResult; film: Film }> {
    const scenario = this.#scenario;
    const { seed } = scenario;
    return withCapacity(async (capacity) => {
      const prepared = this.#prepare(seed, { capacity, isTraced: true });
      const unhookedBackend = await this.#backend("wasm", prepared);
      // A rumor's animation is built afterwards from its arrival times. Other protocols are sampled while they run.
      const camera = isRumor(scenario, prepared)
        ? undefined
        : new Camera(scenario, prepared, unhookedBackend.kernels);
      const reportProgress = progressReporter(scenario, prepared, onProgress);
      let lastContextAt = 0;
      let lastTick = 0;
      const afterTick = (contextAt: number, tick: number): void => {
        lastContextAt = contextAt;
        lastTick = tick;
        camera?.capture(contextAt, tick);
        reportProgress(tick);
      };
      const backend = withTickHook(unhookedBackend, prepared, { afterTick, runsIdleTicks: false });
      const result = runInline({ ...prepared, backend }, seed, { now });
      // The camera skips ticks, and only now is it known which was the last. Capture that one too.
      const isLast = true;
      camera?.capture(lastContextAt, lastTick, isLast);
      const film = camera?.film() ?? rumorFilm(scenario, prepared, result.series.time.at(-1) ?? 0);
      return { result, film };
    }, this.#capacity);
  }

  /** Reuses the previous trial's plan and memory if they were made for the same options. */
  #prepare(
    seed: number,
    { capacity, isTraced }: { capacity: number; isTraced: boolean },
  ): Prepared {
    if (capacity !== this.#capacity || isTraced !== this.#isTraced) this.#prepared = undefined;
    this.#capacity = capacity;
    this.#isTraced = isTraced;
    this.#prepared ??= prepareTrial({
      ...this.#scenario,
      observe: isTraced,
      capacity,
      isCounting: this.#scenario.countsLoad,
    });
    this.#prepared = prepareGraph(this.#prepared, seed);
    return this.#prepared;
  }

  async #backend(name: BackendName, { memory }: Prepared): Promise<Backend> {
    const { built: userProtocolId } = this.#scenario.protocol;
    return name === "ts"
      ? tsBackend(memory, userProtocolId)
      : wasmBackend(compileWasm(), memory, userProtocolId);
  }
}

/** Whether all there is to show of a node is when the rumor reached it. */
function isRumor({ protocol }: Scenario, { plan }: Prepared): boolean {
  const storesArrivalTimes = plan.protocolFields.includes("since");
  const hasOwnStateToShow = protocol.knows !== undefined;
  return storesArrivalTimes && !hasOwnStateToShow;
}

/** Returns a function to call after each tick, which now and then passes an estimate to `onProgress`. */
function progressReporter(
  { nodes, stop, clock }: Scenario,
  { plan, memory }: Prepared,
  onProgress: OnProgress,
): (tick: number) => void {
  // The engine keeps its progress counters in the trial's `control` field.
  const counters = new Float64Array(memory.buffer, plan.fields.control!.at, 4);
  let nodeTicks = 0;
  return (tick) => {
    nodeTicks += nodes + TICK_OVERHEAD_NODES;
    if (nodeTicks < NODE_TICKS_PER_REPORT) return;
    nodeTicks = 0;
    if (plan.endless) {
      // An endless trial always runs to its round limit.
      onProgress(tick / (stop.maxRounds * clock.periodTicks));
    } else {
      // The informed count grows exponentially, so its logarithm gives roughly linear progress. The factor 2 keeps
      // the share below 1 when all nodes are informed.
      onProgress(Math.log1p(nodes * counters[PROGRESS_COVERAGE]!) / Math.log(2 * nodes));
    }
  };
}

/**
 * Reruns the first seed and records its messages.
 * @param until the end time of the animation: in ms with an event clock, otherwise in rounds
 */
export async function messagesOf(scenario: Scenario, until: number): Promise<Messages> {
  const { stop, clock, seed } = scenario;
  const rounds = clock.kind === "event" ? until / (clock.tickMs * clock.periodTicks) : until;
  const maxRounds = Math.min(mostShownRounds(stop), Math.ceil(rounds) + 1);
  const onlyMessages = true;
  const { recording } = await recordTrial(
    { ...scenario, stop: withLength(stop, maxRounds) },
    seed,
    onlyMessages,
  );
  const messageEvents = recording.events.filter((event) => "message" in event);
  const kinds = [...new Set(messageEvents.map(({ kind }) => kind))];
  const sent = messageEvents.map(({ at, arrives = at, from, to, kind, lost }) => {
    return { at, arrives, from, to, kind: kinds.indexOf(kind), isLost: lost !== undefined };
  });
  return { kinds, sent, cutAt: recording.heading.isWhole ? undefined : recording.heading.until };
}
