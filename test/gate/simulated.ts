/** A machine whose clock moves only by the calls of its tasks. Its processes run in this one, with the real timer. */
import { BlockTimer, type Clock } from "../../src/harness/tasks/timer/block-timer.js";
import type { Reply, Request } from "../../src/harness/tasks/processes/messages.js";
import type { Child, Machine } from "../../src/harness/tasks/processes/pair.js";
import {
  prepareTask,
  type SuiteTask,
  type TaskVariant,
  type TaskOptions,
} from "../../src/harness/tasks/suites/task.js";

/** The tasks of each bench, by its id. Each process makes its own. */
type Benches = (world: Simulation) => Readonly<Record<string, readonly SuiteTask[]>>;

export class Simulation {
  ms = 0;
  bytes = 0;
  /** Processes that were started and have not exited. */
  running = 0;
  readonly #benches: Benches;

  readonly clock: Clock = {
    now: () => this.ms,
    moment: () => ({ ms: this.ms, waitedNs: 0 }),
    allocatedBytes: () => this.bytes,
    heapBytes: () => this.bytes,
    collectGarbage: () => undefined,
    promoteSurvivors: () => undefined,
  };

  readonly machine: Machine = {
    now: () => this.ms,
    cores: () => 1,
    shareCore: () => Promise.resolve(true),
    readDisturbance: () => ({ stealJiffies: 0, allJiffies: this.ms, throttledMs: 0 }),
    start: () => this.#child(),
  };

  constructor(benches: Benches = () => ({})) {
    this.#benches = benches;
  }

  /** A call takes `ms` and allocates 24 bytes. With a time below zero it fails. */
  task(name: string, ms: number, options: TaskOptions = {}): SuiteTask {
    const run = (): number => {
      if (ms < 0) throw new Error(`${name} fails`);
      this.ms += ms;
      this.bytes += 24;
      return 1;
    };
    return { name, run, options };
  }

  #child(): Child {
    let held: { variant: TaskVariant; timer: BlockTimer };
    const benches = this.#benches(this);
    const ask = async (request: Request): Promise<Reply> => {
      if (request.ask === "prepare") {
        const { suite, bench, variant: name } = request.source;
        const task = benches[bench]?.find((one) => one.name === name);
        if (task === undefined) return { missing: true };
        const variant = await prepareTask(task, request.compares, this.clock.now);
        held = { variant, timer: new BlockTimer(variant, this.clock) };
        const { returnsNothing, results } = variant;
        const facts = { file: suite!, group: [bench], name, notes: [], isEmpty: false, rare: null };
        const digests = { digest: results.digests[0] ?? null, digests: results.digests };
        return { size: 1, ...digests, task: { ...facts, loader: "node", returnsNothing } };
      }
      const { variant, timer } = held;
      if (request.ask === "result") return { result: await variant.results.show(request.call) };
      if (request.ask === "calibrate") return timer.calibrate(request.length);
      if (request.ask === "warm-up") return { warmUp: await timer.warmUp(request.calls, request) };
      if (request.ask === "inspect") return timer.inspect(request.calls);
      if (request.ask === "block") return { block: await timer.block(request.calls) };
      return { collections: { ms: 0, majorBlocks: [] } };
    };
    let isRunning = true;
    const stop = (): void => {
      if (isRunning) this.running--;
      isRunning = false;
    };
    return { pid: ++this.running, ask, stop, close: () => Promise.resolve(stop()) };
  }
}

/** Replaces `withWorkingCopies`, because simulated processes write no files. */
export function inPlace<T>(
  roots: readonly string[],
  _: unknown,
  work: (roots: readonly string[]) => T,
): T {
  return work(roots);
}
