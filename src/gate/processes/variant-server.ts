/** Answers the requests of a child process, which holds one variant at a time. */
import { openVariant, type OpenVariant } from "./variants.js";
import { BlockTimer, generatedLoop, PROCESS_CLOCK, type Clock } from "../timing/block-timer.js";
import { CollectionLog } from "../timing/collections.js";
import { writes } from "../copies/writes.js";
import { FigureSide } from "../figures/figure-side.js";
import type { VariantSource, Reply, Request, SuiteLoader } from "./messages.js";
import { probeTiers } from "../timing/tiers.js";
import { TrialSide } from "./trial-side.js";

interface ActiveVariant extends OpenVariant {
  readonly timer: BlockTimer;
  readonly figures: FigureSide;
}

export class VariantServer {
  readonly #clock: Clock;
  readonly #open: typeof openVariant;
  readonly #gcLog = new CollectionLog();
  readonly #trials = new TrialSide();
  #active: ActiveVariant | undefined;

  constructor(clock = PROCESS_CLOCK, open = openVariant) {
    this.#clock = clock;
    this.#open = open;
  }

  /** A request also carries the `SuiteLoader` fields, so some calls below pass it twice: as source and as loader. */
  async answer(request: Request & SuiteLoader): Promise<Reply> {
    if (request.ask === "benches") {
      return { listing: await (await import("../suites/file.js")).listSuite(request, request) };
    }
    if (request.ask === "survey") {
      return { survey: await (await import("../wasm/survey.js")).survey(request, request) };
    }
    if (request.ask === "open-trial" || request.ask === "step-trial") {
      return this.#trials.answer(request);
    }
    if (request.ask === "prepare") return this.#prepare(request.source, request, request.compares);
    if (request.ask === "close") return this.close();
    if (this.#active === undefined) throw new Error("no variant was prepared");
    const { variant, timer, figures, task } = this.#active;
    switch (request.ask) {
      case "result":
        return { result: await task!.results.show(request.call) };
      case "state":
        return { digest: variant.state?.() ?? null };
      case "calibrate":
        return timer.calibrate(request.length);
      case "warm-up": {
        const warmUp = await timer.warmUp(request.calls, request);
        // Garbage collections are logged from here until the "collections" request.
        this.#gcLog.begin();
        return { warmUp };
      }
      case "inspect":
        return timer.inspect(request.calls);
      case "collections":
        return { collections: await this.#gcLog.end() };
      case "figure":
        return { figure: await figures.answer(request) };
      case "tiers": {
        const { calls } = request;
        // Empty blocks get their own loop, so that the variant's loop sees no other function.
        const emptyLoop = generatedLoop();
        const block = (run: () => unknown) => timer.block(calls, run);
        const timeEmptyBlock = () => timer.block(1, () => 0, emptyLoop);
        const tiers = await probeTiers(variant, timer.loop, calls, block, timeEmptyBlock);
        return tiers === null ? {} : { tiers };
      }
      case "block": {
        if (request.collects) this.#clock.collectGarbage();
        const start = this.#clock.now();
        const block = await timer.block(request.calls);
        this.#gcLog.block(start, this.#clock.now());
        return { block };
      }
    }
  }

  async #prepare(source: VariantSource, loader: SuiteLoader, compares = false): Promise<Reply> {
    await this.close();
    const opened = await this.#open(source, loader, compares);
    if (opened === null) return { missing: true };
    // `task` is set only for a variant from a user's suite.
    const { variant, size, sizes, headlineSize, task } = opened;
    const figures = new FigureSide(
      {
        run: variant.run.bind(variant),
        newLoop: generatedLoop,
        sizes,
        headlineSize,
        at: async (otherSize) => {
          const sized = await opened.at(otherSize);
          return { run: sized.run.bind(sized), digest: sized.digest?.() ?? null };
        },
      },
      this.#clock,
    );
    this.#active = { ...opened, figures, timer: new BlockTimer(variant, this.#clock) };
    // Stop tracking the suite's file writes until `close`, while the variant is timed.
    writes.isPaused = true;
    const written = [...writes.outside];
    const taskFields = task && { task: task.facts, digests: task.results.digests, written };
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
    writes.isPaused = false;
    await active?.close();
    return {};
  }
}
