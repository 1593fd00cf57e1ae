/**
 * Runs in a child process of `hearsay wasm`, and answers questions about a user's function: what its wasm-inputs file
 * declares, how long it takes to start, and how its time divides into computing, copying and calling.
 *
 * Instrumented exports add up their calls and their time in the shared `crossings` object.
 */
import { join } from "node:path";
import type { Shares } from "../../../records/wasm/record.js";
import { median } from "../../../shared/statistics/quantile.js";
import { sum } from "../../../shared/statistics/sum.js";
import { BlockTimer } from "../timer/block-timer.js";
import { runningMs } from "../../../shared/running-clock.js";
import type { SuiteLoader } from "../processes/messages.js";
import { importScript } from "../../../shared/loader/hooks.js";
import { startLoader } from "../suites/file.js";
import { amountsOf, prepareTask, type SuiteTask } from "../suites/task.js";
import { crossings, watchCrossings, wrapExport } from "./crossings.js";
import { argumentsOf, argumentsTwice } from "./calls.js";
import { readInputs, taskOf } from "./inputs.js";
import type { TimedBackend } from "./declaration.js";
import { installGuard } from "../processes/guard.js";
import { enterSide } from "../../sides/copies/enter.js";
import type { FunctionSources, SurveyReply, SurveyRequest } from "./messages.js";
import { timeWithoutOverhead } from "./import-time.js";
import { inputsImports, notingImports } from "./packages.js";
import { findSide, sourceOf } from "./side.js";
import { buildChanges } from "./builds.js";
import { growthOf } from "./growth.js";
import { nameOf, residentOf, type WasmInputs } from "./declaration.js";

export async function survey(request: SurveyRequest, loader: SuiteLoader): Promise<SurveyReply> {
  const { root, suite } = request.source;
  enterSide(root, loader.guard);
  installGuard(() => suite, loader);
  const { urlOf } = await startLoader(suite, loader);
  // Instrument WebAssembly before the user's file can instantiate a module.
  if (request.of === "shares") watchCrossings();
  const inputs = await readInputs(join(root, suite), (file) => importScript(urlOf(file)));
  if (request.of === "shares") return { crossed: await measureCrossings(inputs) };
  if (request.of === "variants") return { variants: await buildChanges(inputs) };
  if (request.of === "sources") return { sources: sourcesOf(inputs) };
  if (request.of === "declaration") return { declaration: await checkedDeclaration(inputs) };
  const backend = request.of;
  return { start: await startOf(inputs, backend) };
}

/** Loads both sides and makes one input, so that a mistake in the file throws before anything is measured. */
async function checkedDeclaration(
  inputs: WasmInputs,
): Promise<NonNullable<SurveyReply["declaration"]>> {
  await findSide(inputs, "ts").load();
  const side = findSide(inputs, "wasm");
  const glue = await side.load();
  const { sizes, unit, items, bytes, resident } = inputs;
  // This throws if the same seed gives different arguments.
  const [args] = argumentsTwice(inputs, sizes.at(-1)!, 1);
  // `resident` asks to keep the arguments in the module's memory. This throws if the glue cannot do that.
  if (resident === true) residentOf(glue, args);
  return {
    name: nameOf(inputs, "ts"),
    sizes,
    unit: String(unit),
    kind: side.kind,
    amounts: sizes.map((size) => amountsOf({ items: items?.(size), bytes: bytes?.(size) })),
    hasPlain: glue.hasPlain,
    isResident: resident === true,
  };
}

function sourcesOf(inputs: WasmInputs): FunctionSources {
  const { file, sizes, unit } = inputs;
  const sides = { wasm: sourceOf(inputs, "wasm"), ts: sourceOf(inputs, "ts") };
  return { name: nameOf(inputs, "ts"), cwd: process.cwd(), file, sizes, unit: String(unit), sides };
}

/** Times the loading of one side, and its first call. A side that shares a module with the inputs file has no load time. */
async function startOf(
  inputs: WasmInputs,
  backend: TimedBackend,
): Promise<NonNullable<SurveyReply["start"]>> {
  const side = findSide(inputs, backend);
  const args = argumentsOf(inputs, inputs.sizes.at(-1)!, 1);
  // Preload Response, which browser glue uses. Node loads it lazily and slowly, unlike a browser.
  void new Response();
  const ownImports = new Set<string>();
  const { value: glue, ms } = await timeWithoutOverhead(() =>
    notingImports(ownImports, () => side.load()),
  );
  const loaded = runningMs();
  await glue.timed(args)(...args);
  const firstCallNs = Math.max(0, runningMs() - loaded) * 1e6;
  const wasLoadedWithInputsFile =
    side.kind === "given" || !ownImports.isDisjointFrom(inputsImports);
  return {
    loadNs: wasLoadedWithInputsFile ? null : ms * 1e6,
    firstCallNs,
  };
}

/**
 * A function that does nothing, to measure the cost of a call. Its `block` keeps V8 from inlining it:
 * (module (func (export "f") (param i32 i32) (result i32) block end local.get 0))
 */
const EMPTY_MODULE =
  "0061736d0100000001070160027f7f017f03020100070501016600000a0901070002400b20000b";
/** A block is a timed batch of calls. It lasts at least `blockNs`, and its calibration at least `settledNs`. */
const BLOCK_LENGTH = { blockNs: 1e6, settledNs: 3e7 };
const BLOCKS = 15;

/** Averages per call of the user's function. */
interface Sample {
  readonly ns: number;
  /** The time inside exports other than allocators, such as malloc, whose time counts as copying. */
  readonly insideNs: number;
  /** Calls of any export. `timedCalls` excludes allocators. */
  readonly calls: number;
  readonly timedCalls: number;
}

/** Times one more block, and also counts the calls of imports per call. */
type Sampler = () => Promise<Sample & { readonly importCalls: number }>;

/** Samplers of an empty export. They show the cost of a crossing, and of its instrumentation. */
interface Baselines {
  readonly sampleBare: Sampler;
  readonly sampleInstrumented: Sampler;
}

/** Warms up the task, and returns its sampler. */
async function makeSampler(task: SuiteTask): Promise<Sampler> {
  const timer = new BlockTimer(await prepareTask(task));
  const { calls: runsPerBlock } = await timer.calibrate(BLOCK_LENGTH);
  await timer.warmUp(runsPerBlock, { msMin: 60, blocksMin: 16 });
  return async () => {
    Object.assign(crossings, { calls: 0, timedCalls: 0, insideMs: 0 });
    const importCallsBefore = importCallCount();
    const { ns, waited } = await timer.block(runsPerBlock);
    // `waited` is the share of the block spent waiting for a CPU. `ns` normally excludes it, so `insideNs` must too.
    const insideNs = (crossings.insideMs * 1e6 * (1 - waited)) / runsPerBlock;
    return {
      ns,
      insideNs,
      calls: crossings.calls / runsPerBlock,
      timedCalls: crossings.timedCalls / runsPerBlock,
      importCalls: (importCallCount() - importCallsBefore) / runsPerBlock,
    };
  };
}

const importCallCount = (): number => sum(crossings.imports, ({ calls }) => calls);

/** Measures how a call's time divides at the largest size, and the memory of the largest module that it calls. */
async function measureCrossings(inputs: WasmInputs): Promise<NonNullable<SurveyReply["crossed"]>> {
  const baselines = await makeBaselines();
  // Check for a leak first, because memory that other calls have reserved would hide it.
  const { growthBytes, leakSize } = await findLeak(inputs);
  const { shares, importCalls } = await measureSplit(inputs, baselines);
  const [largestInstance] = crossings.instances
    .filter(({ calls }) => calls > 0)
    .sort((a, b) => (b.bytes?.length ?? 0) - (a.bytes?.length ?? 0));
  return {
    shares,
    importCalls,
    mostCalledImport: crossings.imports.toSorted((a, b) => b.calls - a.calls)[0]?.name,
    leakSize,
    module: largestInstance?.bytes ? Buffer.from(largestInstance.bytes).toString("base64") : null,
    memory: largestInstance?.memory
      ? {
          startBytes: largestInstance.startBytes,
          endBytes: largestInstance.memory.buffer.byteLength,
          growthBytes,
        }
      : null,
    // Whether hearsay copies back a modified argument that the compiler's own glue would not.
    addsCopyBack: (await findSide(inputs, "wasm").load()).addsCopyBack?.() ?? false,
  };
}

/** The constructor before `watchCrossings` replaces it. */
const RealInstance = WebAssembly.Instance;

async function makeBaselines(): Promise<Baselines> {
  const { exports } = new RealInstance(new WebAssembly.Module(Buffer.from(EMPTY_MODULE, "hex")));
  const empty = exports["f"] as (...args: unknown[]) => unknown;
  const isAllocator = false;
  const instrumented = wrapExport(empty, isAllocator, { calls: 0 });
  return {
    sampleBare: await makeSampler({ name: "bare", run: () => empty(1, 2), options: {} }),
    sampleInstrumented: await makeSampler({
      name: "watched",
      run: () => instrumented(1, 2),
      options: {},
    }),
  };
}

/** Tests the sizes in ascending order: the smallest makes the most calls, and a larger one may take another path. */
async function findLeak(
  inputs: WasmInputs,
): Promise<{ growthBytes: number | null; leakSize?: number }> {
  let isUnknown = false;
  for (const size of inputs.sizes) {
    const growthBytes = await measureGrowth(inputs, size);
    if (growthBytes) return { growthBytes, leakSize: size };
    isUnknown ||= growthBytes === null;
  }
  return { growthBytes: isUnknown ? null : 0 };
}

/** @returns the bytes of WASM memory that a call leaks, or null if too few calls could be made */
async function measureGrowth(inputs: WasmInputs, size: number): Promise<number | null> {
  const task = await prepareTask(taskOf(inputs, "wasm", size));
  const loop = task.loop();
  await loop(task.run, 1);
  // An instance that a later call makes is no leak: only the instrumentation keeps it from being collected.
  const instances = [...crossings.instances];
  const memoryBytes = (): number => sum(instances, ({ memory }) => memory?.buffer.byteLength ?? 0);
  return growthOf((calls) => loop(task.run, calls), memoryBytes, runningMs);
}

/**
 * Only the largest size is split, because the instrumentation takes longer than a short call.
 * @returns the median shares (null if a block had no crossing), and the mean calls of imports per call
 */
async function measureSplit(
  inputs: WasmInputs,
  { sampleBare, sampleInstrumented }: Baselines,
): Promise<{ shares: Shares | null; importCalls: number }> {
  const sampleCall = await makeSampler(taskOf(inputs, "wasm", inputs.sizes.at(-1)!));
  // Forget earlier calls, because Node itself uses WebAssembly while it loads files.
  for (const counter of [...crossings.instances, ...crossings.imports]) counter.calls = 0;
  let importCalls = 0;
  const blockShares: (Shares | null)[] = [];
  for (let block = 0; block < BLOCKS; block++) {
    const call = await sampleCall();
    importCalls += call.importCalls;
    blockShares.push(sharesOf(call, await sampleBare(), await sampleInstrumented()));
  }
  return {
    shares: blockShares.includes(null) ? null : medianShares(blockShares as Shares[]),
    importCalls: importCalls / BLOCKS,
  };
}

/**
 * Splits a call's time into computing, copying and calling, after subtracting the instrumentation overhead.
 * @param bare a call to an empty export
 * @param instrumented the same call with instrumentation
 * @returns null if the function called no export
 */
export function sharesOf(
  call: Sample,
  bare: Pick<Sample, "ns">,
  instrumented: Sample,
): Shares | null {
  if (call.calls === 0) return null;
  const calling = call.calls * bare.ns;
  const overheadInsideNs = call.timedCalls * instrumented.insideNs;
  const computing = Math.max(0, call.insideNs - overheadInsideNs);
  const instrumentedCallingNs = call.calls * instrumented.ns;
  const copying = Math.max(0, call.ns - instrumentedCallingNs - computing);
  return normalizeShares({ computing, copying, calling });
}

function medianShares(all: readonly Shares[]): Shares {
  const medianOf = (part: keyof Shares): number => median(all.map((shares) => shares[part]));
  return normalizeShares({
    computing: medianOf("computing"),
    copying: medianOf("copying"),
    calling: medianOf("calling"),
  });
}

function normalizeShares({ computing, copying, calling }: Shares): Shares {
  const total = computing + copying + calling;
  return { computing: computing / total, copying: copying / total, calling: calling / total };
}
