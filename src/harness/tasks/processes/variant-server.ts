/**
 * Runs in a timing process, and answers the requests of its parent. The process holds one variant at a time. "prepare"
 * loads it, and most other requests then run it in blocks. The `Request` type describes each request.
 */
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { firstLineOf } from "../../../shared/errors.js";
import { openVariant, type OpenVariant } from "./variants.js";
import { BlockTimer, generatedLoop, PROCESS_CLOCK, type Clock } from "../timer/block-timer.js";
import { CollectionLog } from "../timer/collections.js";
import { pauseChecks } from "../../sides/copies/reads.js";
import { FigureSide, type HeldVariant } from "../timer/figure-side.js";
import type { VariantSource, Reply, Request, SuiteLoader } from "./messages.js";
import { probeTiers } from "../timer/tiers.js";
import { endQuickStart } from "./quick-start.js";
import { TrialSide } from "./trial-side.js";

interface ActiveVariant extends OpenVariant {
  readonly timer: BlockTimer;
  /** Measures CPU and heap usage, latency under load, and the growth of the time with the input size. */
  readonly figures: FigureSide;
}

export class VariantServer {
  readonly #clock: Clock;
  readonly #open: typeof openVariant;
  readonly #gcLog = new CollectionLog();
  /** Times whole simulation trials, which need no "prepare". */
  readonly #trials = new TrialSide();
  #active: ActiveVariant | undefined;

  constructor(clock = PROCESS_CLOCK, open = openVariant) {
    this.#clock = clock;
    this.#open = open;
  }

  async answer(request: Request & SuiteLoader): Promise<Reply> {
    // Besides its own fields, a request carries those that tell how to load a user's benchmark file (a suite).
    const loader: SuiteLoader = request;
    // A suite ends the quick start itself, once its tool has loaded.
    if (request.ask !== "benches" && request.ask !== "prepare") endQuickStart();
    if (request.ask === "benches") {
      const { listSuite } = await import("../suites/file.js");
      return { listing: await listSuite(request, loader) };
    }
    if (request.ask === "survey") {
      const { survey } = await import("../wasm/survey.js");
      return { survey: await survey(request, loader) };
    }
    if (request.ask === "open-trial" || request.ask === "step-trial") {
      return this.#trials.answer(request);
    }
    if (request.ask === "prepare") return this.#prepare(request.source, loader, request.compares);
    if (request.ask === "close")
      return this.close().catch((error: unknown) => ({ cleanUpError: firstLineOf(error) }));
    if (this.#active === undefined) throw new Error("no variant was prepared");
    const { variant, timer, figures, task } = this.#active;
    switch (request.ask) {
      case "result":
        return { result: await task!.results.show(request.call) };
      case "state":
        return { digest: variant.state?.() ?? null };
      case "calibrate":
        return timer.calibrate(request.length, request.isRecheck);
      case "warm-up": {
        let workerCount = 0;
        const countWorker = (): void => void workerCount++;
        subscribe("worker_threads", countWorker);
        const warmUp = await timer.warmUp(request.calls, request);
        unsubscribe("worker_threads", countWorker);
        // Garbage collections are logged from here until the "collections" request.
        this.#gcLog.begin();
        return { warmUp, ...(workerCount > 0 && { startsWorkers: true }) };
      }
      case "inspect":
        return timer.inspect(request.calls);
      case "collections":
        return { collections: await this.#gcLog.end() };
      case "figure":
        return { figure: await figures.answer(request) };
      case "tiers": {
        const tiers = await findCompilerTiers(this.#active, request.calls);
        return tiers === null ? {} : { tiers };
      }
      case "block": {
        if (request.collects) this.#clock.collectGarbage();
        const start = this.#clock.now();
        const block = await timer.block(request.calls);
        // The log needs the block's time span to tell which collections fell inside it.
        this.#gcLog.block(start, this.#clock.now());
        return { block };
      }
    }
  }

  async #prepare(source: VariantSource, loader: SuiteLoader, compares = false): Promise<Reply> {
    await this.close();
    const opened = await this.#open(source, loader, compares);
    if (opened === null) return { missing: true };
    const figures = new FigureSide(heldVariantOf(opened), this.#clock);
    const { variant, size, task } = opened;
    this.#active = { ...opened, figures, timer: new BlockTimer(variant, this.#clock) };
    pauseChecks(true);
    // Only a variant from a suite has a `task`.
    const taskFields = task && { task: task.facts, digests: task.results.digests };
    return {
      digest: variant.digest?.() ?? null,
      size,
      ...(variant.state && { hasState: true }),
      ...taskFields,
    };
  }

  async close(): Promise<Reply> {
    const active = this.#active;
    this.#active = undefined;
    pauseChecks(false);
    await active?.close();
    return {};
  }
}

/** Adapts a variant to the interface that `FigureSide` needs. */
function heldVariantOf(opened: OpenVariant): HeldVariant {
  const { variant, sizes, headlineSize } = opened;
  return {
    run: variant.run.bind(variant),
    newLoop: generatedLoop,
    sizes,
    headlineSize,
    at: async (otherSize) => {
      const sized = await opened.at(otherSize);
      return { run: sized.run.bind(sized), digest: sized.digest?.() ?? null };
    },
  };
}

/** Runs blocks until V8 stops recompiling the variant, and reports which compiler tiers then run it. */
function findCompilerTiers(
  { variant, timer }: ActiveVariant,
  calls: number,
): ReturnType<typeof probeTiers> {
  // V8 optimises a loop for the functions that it has called, so empty blocks must not use the variant's loop.
  const emptyLoop = generatedLoop();
  const timeBlock = (run: () => unknown) => timer.block(calls, run);
  const timeEmptyBlock = () => timer.block(1, () => 0, emptyLoop);
  return probeTiers(variant, timer.loop, calls, timeBlock, timeEmptyBlock);
}
