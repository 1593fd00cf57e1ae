/**
 * Measures the function declared in a wasm-inputs.ts. It checks that the two sides, WASM and TypeScript, agree. Then it
 * measures the time at each size, its share of computing at the largest, the start-up time and memory use.
 */
import { basename, dirname, join } from "node:path";
import type { TimingRow } from "../../records/timing/record.js";
import type {
  Boundary,
  Ratio,
  SideProfile,
  WasmFunction,
  WasmPart,
  Why,
} from "../../records/wasm/record.js";
import { firstLineOf, InputError, TrialFailure } from "../../shared/errors.js";
import { formatBytes, formatCount } from "../../shared/units.js";
import { isPinned } from "../../records/timing/round-evidence.js";
import { childSeed, shuffled, uniform } from "../verdicts/random.js";
import { withProcesses } from "../measures/timing/round.js";
import type { SuiteFile } from "../tasks/suites/file.js";
import { viteProjectOf } from "../project/vite.js";
import { untilStopped } from "./child-process.js";
import type { SurveyReply, SurveyRequest } from "../tasks/wasm/messages.js";
import { measureRatio, measureSizes, pairOfSize } from "./rows.js";
import { sampled } from "./sampled.js";
import { PLAIN_TASK } from "../tasks/wasm/changes.js";
import { buildOf, usesWasmBindgen } from "./toolchain.js";
import { attempt, findWhy, profileSide, whySteps, type WhyPlan } from "./why/experiments.js";
import { contradicts } from "./why/time-parts.js";

export interface FunctionPlan extends Omit<WhyPlan, "onStep"> {
  /** Whether to run experiments that explain the speed ratio of the two sides at the largest size (`--why`). */
  readonly asksWhy: boolean;
  /** The measurements that the user asked for. `stagesOf` says what each needs. */
  readonly parts: readonly WasmPart[];
  /** The number of processes per side in which the start-up time is measured. */
  readonly samples: number;
  onStep(name: string, done: number, planned: number): void;
}

export interface MeasuredFunction {
  readonly function: WasmFunction;
  /** The times at each size, with a line fitted to each side. Null if they were not measured. */
  readonly boundary: Boundary | null;
  /** The bytes of the module that it calls, or null if no call was seen. */
  readonly module: Uint8Array | null;
  /** The rounds behind the times, with their warnings. */
  readonly rows: readonly TimingRow[];
}

/** The plan that the stages get. `WhyPlan` adds the form `onStep(name)`, for which `withProgress` counts the steps. */
type Plan = FunctionPlan & WhyPlan;

/** What the wasm-inputs.ts declares. `amounts` has the items and bytes that one call processes at each size. */
type Declaration = NonNullable<SurveyReply["declaration"]>;

/**
 * What a process with instrumented WASM exports saw: the `shares` of computing, copying and calling at the largest
 * size, the module, and its memory. It is undefined if that stage did not run.
 */
type Breakdown = SurveyReply["crossed"];

/**
 * Runs the stages that the plan needs. After an abort, it returns what was measured so far.
 * @throws InputError for a file that cannot be loaded, TrialFailure for a trap or different results
 */
export async function measureFunction(
  file: SuiteFile,
  functionPlan: FunctionPlan,
): Promise<MeasuredFunction> {
  const { signal, asksWhy } = functionPlan;
  const declaration = await loadDeclaration(file, functionPlan);
  const { sizes, amounts, hasPlain, ...declared } = declaration;
  const stages = stagesOf(functionPlan);
  const plan = withProgress(functionPlan, countSteps(functionPlan, stages, declaration));

  const comparedInputCounts: number[] = [];
  for (const size of sizes) {
    const inputCount = await unlessStopped(signal, () => compareSize(file, size, plan));
    if (inputCount !== undefined) comparedInputCounts.push(inputCount);
  }
  const breakdown = stages.needsBreakdown ? await measureBreakdown(file, plan) : undefined;
  const { boundary, rows } = stages.timesSizes
    ? await timeSizes(file, declaration, breakdown, plan)
    : { boundary: null, rows: [] };
  // The "plain" port is an optional second WASM export, which translates the TypeScript line by line.
  const plain =
    stages.timesSizes && hasPlain
      ? await unlessStopped(signal, () => timePlain(file, sizes, plan))
      : undefined;
  const starts = await measureStarts(file, stages.startSamples, plan);
  const why = asksWhy
    ? await unlessStopped(signal, () => explainRatio(file, sizes, breakdown, plan))
    : undefined;
  const split = breakdown?.shares;
  const profile =
    stages.checksSplit && split
      ? await unlessStopped(signal, () =>
          profileSide(file, sizes.at(-1)!, "wasm", split.calling, plan),
        )
      : why?.profiles.wasm;
  const isContradicted = Boolean(profile && split && contradicts(profile, split));
  // A split that no profile has checked may count the module's imports as computing.
  const shares = profile && split && !isContradicted ? split : null;
  const atLargest = { shares, importCalls: breakdown?.importCalls };
  const module = moduleOf(breakdown);

  return {
    boundary,
    rows,
    module,
    function: {
      ...declared,
      folder: basename(dirname(join(file.root, file.suite))),
      loader: viteProjectOf(file.root, file.suite) === null ? "node" : "vite",
      nodeEnv: rows[0]?.tasks?.head.nodeEnv,
      isPinned: isPinned(rows),
      sizes: comparedInputCounts.map((inputs, at) => ({
        size: sizes[at]!,
        inputs,
        ...(at === sizes.length - 1 ? atLargest : { shares: null }),
        allocated: allocatedPerCall(rows[at]),
        ...amounts[at],
      })),
      starts,
      firstCallSize: sizes.at(-1)!,
      memory: breakdown?.memory ?? null,
      build: module === null ? undefined : buildOf(module),
      imports: importsOf(breakdown, profile),
      ...(isContradicted && { isSplitContradicted: true }),
      ...(plain?.ratio && { plain: plain.ratio }),
      ...(why && { why }),
      notes: [...notesOf(breakdown), ...(plain?.notes ?? [])],
    },
  };
}

function moduleOf(breakdown: Breakdown): Buffer | null {
  return breakdown?.module ? Buffer.from(breakdown.module, "base64") : null;
}

/** Undefined if the module does not call JavaScript at the largest size. */
function importsOf(breakdown: Breakdown, profile?: SideProfile | null): WasmFunction["imports"] {
  if (!breakdown?.importCalls) return undefined;
  const share = profile ? (profile.importShare ?? 0) : null;
  return { mostCalled: breakdown.mostCalledImport!, share };
}

async function loadDeclaration(file: SuiteFile, plan: FunctionPlan): Promise<Declaration> {
  plan.onStep("loading and compiling", 0, 1);
  const { declaration } = await ask(file, "declaration", plan).catch((error: Error) => {
    throw new InputError(`${file.suite} cannot be loaded: ${error.message}`);
  });
  return declaration!;
}

interface Stages {
  readonly needsBreakdown: boolean;
  /** Whether a profile is taken only to check the shares of the breakdown. `--why` has one of its own. */
  readonly checksSplit: boolean;
  readonly timesSizes: boolean;
  readonly startSamples: number;
}

/** The parts that come from the breakdown: the shares of the time ("scopes"), the memory and the module's size. */
const BREAKDOWN_PARTS: readonly WasmPart[] = ["scopes", "memory", "size"];

function stagesOf({ parts, asksWhy, samples }: FunctionPlan): Stages {
  return {
    needsBreakdown: asksWhy || parts.some((part) => BREAKDOWN_PARTS.includes(part)),
    checksSplit: !asksWhy && (parts.includes("scopes") || parts.includes("boundary")),
    timesSizes: parts.includes("boundary"),
    startSamples: parts.includes("phases") ? samples : 0,
  };
}

/** Loading the declaration counts as one step of the progress display. */
const LOAD_STEPS = 1;

/** The total of the progress display. */
function countSteps(plan: FunctionPlan, stages: Stages, { sizes, hasPlain }: Declaration): number {
  const compareSteps = sizes.length;
  const breakdownSteps = stages.needsBreakdown ? 1 + Number(stages.checksSplit) : 0;
  const timedPairs = sizes.length + (hasPlain ? 1 : 0);
  const timingSteps = stages.timesSizes ? timedPairs * plan.rounds : 0;
  const causeSteps = plan.asksWhy ? whySteps(plan) : 0;
  return (
    LOAD_STEPS + compareSteps + breakdownSteps + timingSteps + stages.startSamples + causeSteps
  );
}

function withProgress(plan: FunctionPlan, steps: number): Plan {
  let done = LOAD_STEPS;
  const onStep = (step: string): void => plan.onStep(step, done++, Math.max(steps, done));
  return { ...plan, onStep };
}

/** Runs a stage and returns its result. Returns undefined if the signal has aborted, or if an abort makes it fail. */
async function unlessStopped<T>(
  signal: AbortSignal,
  stage: () => Promise<T>,
): Promise<T | undefined> {
  if (signal.aborted) return undefined;
  let result: T | undefined;
  await untilStopped(signal, async () => {
    result = await stage();
  });
  return result;
}

function measureBreakdown(file: SuiteFile, plan: Plan): Promise<Breakdown> {
  plan.onStep("time breakdown, memory and module size");
  return unlessStopped(plan.signal, async () => {
    const { crossed: breakdown } = await ask(file, "shares", plan);
    return breakdown;
  });
}

/** The bytes that one call allocates on the JavaScript heap. A row's `base` is WASM, and its `head` is TypeScript. */
function allocatedPerCall(row: TimingRow | undefined): { wasm: number; ts: number } | null {
  const bytes = row?.evidence?.allocated;
  return bytes ? { wasm: bytes.base, ts: bytes.head } : null;
}

const NO_CALL =
  "no call into WebAssembly was seen on the wasm side, so its time breakdown, memory and size are unknown. It may be plain JavaScript, or use another thread.";
const COPIED_BACK =
  "the function changes an argument, and AssemblyScript's bindings do not copy the change back. hearsay copies it back and includes that in the measured time, because your program must do the same.";

/** A warning if the module leaks memory. */
function growthText(breakdown: Breakdown): string | null {
  const bytes = breakdown?.memory?.growthBytes;
  if (!bytes) return null;
  const growthPerCall = formatBytes(Math.ceil(Number(bytes.toPrecision(1))));
  const remedy = usesWasmBindgen(moduleOf(breakdown))
    ? "Call free() on each object that wasm-bindgen returns"
    : "Free what a call allocates, for example by exporting afterCall";
  return `the module's memory grows by up to ${growthPerCall} with each call at size ${formatCount(breakdown.leakSize!)}, so a long run will fail. ${remedy}.`;
}

function notesOf(breakdown: Breakdown): string[] {
  return [
    breakdown?.shares === null && NO_CALL,
    breakdown?.addsCopyBack && COPIED_BACK,
    growthText(breakdown),
  ].filter((note) => typeof note === "string");
}

function timeSizes(
  file: SuiteFile,
  { name, sizes }: Declaration,
  breakdown: Breakdown,
  plan: Plan,
): ReturnType<typeof measureSizes> {
  // An id in a record has at most 40 characters, which are lower-case letters, digits and hyphens.
  const id = name
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "-")
    .slice(0, 40);
  return measureSizes(file, { id, title: name }, sizes, plan).catch((error: Error) => {
    // A module whose memory is full traps without naming the cause.
    const growth = growthText(breakdown);
    throw growth === null ? error : new TrialFailure(`${error.message}; ${growth}`);
  });
}

/** The line-by-line port is timed only for comparison, so its failure is a warning. */
async function timePlain(
  file: SuiteFile,
  sizes: readonly number[],
  plan: Plan,
): Promise<{ readonly ratio: Ratio | null; readonly notes: readonly string[] }> {
  const pair = pairOfSize(file, sizes.at(-1)!, PLAIN_TASK, "ts");
  const { ratio, failure } = await attempt(() => measureRatio("the plain port", pair, plan));
  return { ratio, notes: failure === null ? [] : [`the plain port was not timed: ${failure}`] };
}

/** Runs the experiments of `--why`. They time variants: builds of the WASM side with changed settings. */
async function explainRatio(
  file: SuiteFile,
  sizes: readonly number[],
  breakdown: Breakdown,
  plan: Plan,
): Promise<Why> {
  plan.onStep("compiling variants");
  const { variants } = await ask(file, "variants", plan);
  return findWhy(file, sizes, variants!, breakdown?.shares?.calling, plan);
}

/**
 * Asks a new child process, which runs survey.ts, one question about the function. The answer is in the reply's field
 * of the same name, except that "shares" is answered in `crossed`, and "wasm" or "ts" (its start-up) in `start`.
 */
export async function ask(
  source: SuiteFile,
  of: SurveyRequest["of"],
  { machine }: Pick<FunctionPlan, "machine">,
): Promise<SurveyReply> {
  const child = machine.start({ source });
  try {
    return (await child.ask({ ask: "survey", source, of })).survey!;
  } catch (error) {
    throw new TrialFailure(firstLineOf(error));
  } finally {
    child.stop();
  }
}

/** @returns the number of inputs with equal results */
async function compareSize(file: SuiteFile, size: number, plan: Plan): Promise<number> {
  plan.onStep(`comparing results at size ${size}`);
  const { seed, machine } = plan;
  const pair = pairOfSize(file, size, "ts", "wasm");
  const { mismatch, calls } = await withProcesses({ seed, machine, pair }, (both) =>
    both.compare(pair),
  ).catch((error: Error) => {
    throw new TrialFailure(firstLineOf(error));
  });
  if (mismatch !== null) throw new TrialFailure(mismatch.note);
  return calls;
}

/** Measures the load time and the first call of each side, each sample in a new process. */
async function measureStarts(
  file: SuiteFile,
  samples: number,
  plan: Plan,
): Promise<WasmFunction["starts"]> {
  const sides = (["wasm", "ts"] as const).map((backend) => ({
    backend,
    replies: [] as NonNullable<SurveyReply["start"]>[],
  }));
  const random = uniform(childSeed(plan.seed, "starts"));
  for (let sample = 0; sample < samples && !plan.signal.aborted; sample++) {
    plan.onStep(`start-up sample ${sample + 1} of ${samples}`);
    for (const { backend, replies } of shuffled(sides, random)) {
      await untilStopped(plan.signal, async () => {
        replies.push((await ask(file, backend, plan)).start!);
      });
    }
  }
  return sides.flatMap(({ backend, replies }) => {
    if (replies.length === 0) return [];
    const loads = replies.flatMap(({ loadNs }) => loadNs ?? []);
    const firstCalls = replies.map(({ firstCallNs }) => firstCallNs);
    // `sampled` adds the median and its bootstrap interval. The record calls a side an `arm`.
    const load = loads.length === 0 ? null : sampled(loads, plan.seed, `load ${backend}`);
    return [
      { arm: backend, load, firstCall: sampled(firstCalls, plan.seed, `first call ${backend}`) },
    ];
  });
}
