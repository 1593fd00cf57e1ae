/**
 * Entry of a child process. It has one arm of one benchmark of a built checkout, and runs a block of calls when its
 * parent asks for it. It never starts by itself, so only one arm runs at a time.
 */
import { openArm, type OpenArm } from "./arms.js";
import { BlockTimer, generatedLoop } from "./block-timer.js";
import { CollectionLog } from "./collections.js";
import { compileLogFlags } from "./compile-log.js";
import { FigureSide } from "./figure-side.js";
import { collectGarbage } from "./garbage.js";
import type { ArmSource, Reply, Request, SuiteLoader } from "./messages.js";
import { exit } from "./suites/script.js";
import { probeTiers, watchInstances } from "./tiers.js";

interface Held extends OpenArm {
  readonly timer: BlockTimer;
  readonly figures: FigureSide;
}

let held: Held | undefined;
const log = new CollectionLog();
const isProbe = process.execArgv.includes("--allow-natives-syntax");
if (isProbe) {
  watchInstances();
  // Child processes of an arm inherit V8's flags, but not the log file. Without the file V8 would end them.
  process.execArgv = process.execArgv.filter((flag) => !compileLogFlags.includes(flag));
}

process.on("message", (request: Request & SuiteLoader) => {
  void answer(request).then(
    (reply) => process.send!(reply),
    (error: unknown) =>
      process.send!({ failure: String((error as Error | null)?.message ?? error) }),
  );
});
process.on("disconnect", () => void close().finally(() => exit(0)));

async function answer(request: Request & SuiteLoader): Promise<Reply> {
  if (request.ask === "benches") {
    return { listing: await (await import("./suites/file.js")).listSuite(request, request) };
  }
  if (request.ask === "together") {
    const { timeBatch } = await import("./suites/quick.js");
    return { timed: await timeBatch(request.source, request.plan, request) };
  }
  if (request.ask === "survey") {
    return { survey: await (await import("./wasm/survey.js")).survey(request, request) };
  }
  if (request.ask === "prepare") return prepare(request.source, request, request.compares);
  if (request.ask === "close") return close();
  if (held === undefined) throw new Error("no arm was prepared");
  const { arm, timer, figures, task } = held;
  switch (request.ask) {
    case "result":
      return { result: await task!.results.show(request.call) };
    case "calibrate":
      return timer.calibrate(request.length);
    case "warm-up": {
      const warmUp = await timer.warmUp(request.calls, request);
      log.begin();
      return { warmUp };
    }
    case "inspect":
      return timer.inspect(request.calls);
    case "collections":
      return { collections: await log.end() };
    case "figure":
      return { figure: await figures.answer(request) };
    case "tiers": {
      const { calls } = request;
      const other = generatedLoop();
      const block = (run: () => unknown) => timer.block(calls, run);
      const empty = () => timer.block(1, () => 0, other);
      const tiers = await probeTiers(arm, timer.loop, calls, block, empty);
      return tiers === null ? {} : { tiers };
    }
    case "block": {
      if (request.collects) collectGarbage();
      const start = performance.now();
      const block = await timer.block(request.calls);
      log.block(start, performance.now());
      return { block };
    }
  }
}

async function prepare(source: ArmSource, loader: SuiteLoader, compares = false): Promise<Reply> {
  await close();
  const open = await openArm(source, loader, compares);
  if (open === null) return { missing: true };
  const { arm, size, sizes, headlineSize, task } = open;
  const figures = new FigureSide({
    run: arm.run.bind(arm),
    newLoop: generatedLoop,
    sizes,
    headlineSize,
    at: async (other) => {
      const sized = await open.at(other);
      return { run: sized.run.bind(sized), digest: sized.digest?.() ?? null };
    },
  });
  held = { ...open, figures, timer: new BlockTimer(arm) };
  const ofTask = task && { task: task.facts, digests: task.results.digests };
  return { digest: arm.digest?.() ?? null, size, ...ofTask };
}

async function close(): Promise<Reply> {
  const open = held;
  held = undefined;
  await open?.close();
  return {};
}
