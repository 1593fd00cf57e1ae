/**
 * Adapter for the user's tinybench. It subclasses Bench to collect the tasks, because a Task keeps its function
 * private. When the user's file runs a Bench or a single Task, that is reported to the collector as one batch.
 */
import { noteIgnored, type Batch, type Collector } from "../collector.js";
import { standIn } from "../modules.js";
import { stopIfTimed } from "../script.js";
import type { TaskOptions } from "../task.js";
import {
  batchOf,
  Turn,
  watchListeners,
  withSingleCalls,
  type BenchClass,
  type BenchOptions,
  type TurnBatch,
} from "./tinybench-task.js";

/** @returns a function that returns the tasks that the file has added and not run */
export function collectTinybench(collector: Collector): () => Batch[] {
  const unreportedGetters: (() => Batch)[] = [];
  standIn("tinybench", ["Bench"], (real: { Bench: BenchClass }) => {
    const Bench = reportingBench(real.Bench, collector, unreportedGetters);
    return { Bench, default: Bench };
  });
  return () => unreportedGetters.map((getUnreported) => getUnreported());
}

/**
 * Makes the subclass of the real Bench that reports to the collector.
 * @param unreportedGetters each new Bench adds a function to this list, which returns its tasks not yet reported
 */
export function reportingBench(
  real: BenchClass,
  collector: Collector,
  unreportedGetters: (() => Batch)[],
): BenchClass {
  return class Bench extends real {
    readonly #runs: Runs;
    readonly #warmUpCalls: number;

    constructor(options: BenchOptions = {}) {
      super(withSingleCalls(options));
      this.#runs = new Runs(options.name === undefined ? [] : [options.name], collector);
      this.#warmUpCalls = options.warmupIterations ?? 0;
      unreportedGetters.push(() => this.#runs.takeUnreported(() => super.run()));
      watchListeners(this);
      noteIgnored(options, collector);
      collector.touch();
    }

    override add(name: string, run: () => unknown, options: TaskOptions = {}): this {
      const declared = { name, run, options, warmUpCalls: this.#warmUpCalls };
      this.#runs.add(new Turn(this, declared, super.add.bind(this)));
      collector.touch();
      return this;
    }

    override run(): Promise<unknown> {
      return this.#runs.run(() => super.run());
    }

    override runSync(): unknown {
      return this.#runs.runSync(
        () => super.run(),
        () => super.runSync(),
      );
    }
  };
}

/** A method `run` of the real tinybench. */
type RealRun = () => Promise<unknown>;

/** Reports the runs of one Bench, and those of its single tasks. */
class Runs {
  readonly #path: readonly string[];
  readonly #collector: Collector;
  readonly #turns: Turn[] = [];
  /** The tasks that were added since the last run. */
  readonly #added: Turn[] = [];

  constructor(path: readonly string[], collector: Collector) {
    this.#path = path;
    this.#collector = collector;
  }

  add(turn: Turn): void {
    const { task } = turn;
    const { run, runSync } = task;
    watchListeners(task);
    // A task that is run outside a batch is a batch of its own.
    task.run = () => (turn.replay ? run() : this.run(run, [turn]));
    if (runSync)
      task.runSync = () => (turn.replay ? runSync() : this.runSync(run, runSync, [turn]));
    this.#turns.push(turn);
    this.#added.push(turn);
  }

  async run(run: RealRun, turns = this.#turns): Promise<unknown> {
    const batch = batchOf(turns, run, this.#collector);
    const timing = this.#report(batch);
    if (timing !== undefined) await timing;
    return batch.finish();
  }

  /** @param run does the same as `runSync`, but can be paused */
  runSync(run: RealRun, runSync: () => unknown, turns = this.#turns): unknown {
    const batch = batchOf(turns, run, this.#collector);
    stopIfTimed(this.#report(batch), "tinybench");
    return batch.finishWith(runSync);
  }

  takeUnreported(run: RealRun): Batch {
    const due = this.#added.splice(0).filter(({ isDue }) => isDue);
    return { path: this.#path, tasks: batchOf(this.#turns, run, this.#collector, due).tasks };
  }

  #report({ tasks }: TurnBatch): Promise<void> | undefined {
    this.#added.length = 0;
    return this.#collector.visit({ path: this.#path, tasks });
  }
}
