/**
 * Measures the function declared in a wasm-inputs.ts. It checks that WASM and TypeScript agree, then measures the time at
 * each size, its breakdown into computing, copying and calling, the start-up time and memory use.
 */
import { basename, dirname, join } from "node:path";
import type { TimingRow } from "../../records/timing/record.js";
import type { Boundary, Ratio, WasmFunction, WasmPart, Why } from "../../records/wasm/record.js";
import { InputError, TrialFailure } from "../../shared/errors.js";
import { formatBytes } from "../../shared/units.js";
import { isPinned } from "../../records/timing/round-evidence.js";
import { childSeed, shuffled, uniform } from "../timing/random.js";
import { withProcesses } from "../timing/round.js";
import type { SuiteFile } from "../suites/file.js";
import { viteProjectOf } from "../suites/vite/project.js";
import { untilStopped } from "./child-process.js";
import type { SurveyReply, SurveyRequest } from "./messages.js";
import { measureRatio, measureSizes, pairOfSize } from "./rows.js";
import { sampled } from "./sampled.js";
import { PLAIN_TASK } from "./why/changes.js";
import { attempt, findWhy, whySteps, type WhyPlan } from "./why/experiments.js";

export interface FunctionPlan extends Omit<WhyPlan, "onStep"> {
  /** Whether to find the cause of the ratio at the largest size. */
  readonly asksWhy: boolean;
  readonly parts: readonly WasmPart[];
  /** The number of processes per side in which the start-up time is measured. */
  readonly samples: number;
  onStep(name: string, done: number, planned: number): void;
}

export interface MeasuredFunction {
  readonly function: WasmFunction;
  readonly boundary: Boundary | null;
  /** The bytes of the module that it calls, or null if no call was seen. */
  readonly module: Uint8Array | null;
  /** The rounds behind the times, with their warnings. */
  readonly rows: readonly TimingRow[];
}

type Plan = FunctionPlan & WhyPlan;

/** Loading the declaration counts as one step of the progress display. */
const LOAD_STEPS = 1;

/**
 * Runs these stages in order, each only if the plan needs it: load the declaration, compare results, survey the time
 * breakdown and memory with instrumented exports, time each size, time the "plain" line-by-line port, measure start-up,
 * and run the experiments of `--why`. After an abort, it returns what was measured so far.
 * @throws InputError for a file that cannot be loaded, TrialFailure for a trap or different results
 */
export async function measureFunction(
  file: SuiteFile,
  functionPlan: FunctionPlan,
): Promise<MeasuredFunction> {
  const { parts, rounds, samples, signal, asksWhy } = functionPlan;
  functionPlan.onStep("loading and compiling", 0, 1);
  const { declaration } = await ask(file, "declaration", functionPlan).catch((error: Error) => {
    throw new InputError(`${file.suite} cannot be loaded: ${error.message}`);
  });
  const { sizes, amounts, hasPlain, ...declared } = declaration!;
  const isTimed = parts.includes("boundary");
  const isSurveyed = asksWhy || parts.some((part) => SURVEYED.includes(part));
  const startSamples = parts.includes("phases") ? samples : 0;
  // Count the steps for the progress display.
  const timedPairs = sizes.length + (hasPlain ? 1 : 0);
  const timingSteps = isTimed ? timedPairs * rounds : 0;
  const surveySteps = isSurveyed ? 1 : 0;
  const causeSteps = asksWhy ? whySteps(functionPlan) : 0;
  const steps = LOAD_STEPS + sizes.length + surveySteps + timingSteps + startSamples + causeSteps;
  let done = LOAD_STEPS;
  const onStep = (step: string): void => functionPlan.onStep(step, done++, Math.max(steps, done));
  const plan = { ...functionPlan, onStep };
  // Runs a stage and returns its result, or undefined if the signal aborts it. `untilStopped` returns no value itself.
  const unlessStopped = async <T>(work: () => Promise<T>): Promise<T | undefined> => {
    let found: T | undefined;
    if (!signal.aborted) await untilStopped(signal, async () => void (found = await work()));
    return found;
  };
  const comparedInputCounts: number[] = [];
  for (const size of sizes) {
    await unlessStopped(async () => comparedInputCounts.push(await compareSize(file, size, plan)));
  }
  if (isSurveyed) onStep("time breakdown, memory and module size");
  // Asked for "shares", the child process replies in `crossed` with the time breakdown, the memory and the module.
  const breakdown = isSurveyed
    ? await unlessStopped(async () => (await ask(file, "shares", plan)).crossed)
    : undefined;
  const { boundary, rows } = isTimed
    ? await timeSizes(file, declaration!, breakdown, plan)
    : { boundary: null, rows: [] };
  const plain =
    isTimed && hasPlain ? await unlessStopped(() => timePlain(file, sizes, plan)) : undefined;
  const started = await measureStarts(file, startSamples, plan);
  const why = asksWhy && (await unlessStopped(() => explainRatio(file, sizes, breakdown, plan)));
  return {
    boundary,
    rows,
    module: breakdown?.module ? Buffer.from(breakdown.module, "base64") : null,
    function: {
      ...declared,
      folder: basename(dirname(join(file.root, file.suite))),
      loader: viteProjectOf(file.root, file.suite) === null ? "node" : "vite",
      nodeEnv: rows[0]?.tasks?.head.nodeEnv,
      isPinned: isPinned(rows),
      sizes: comparedInputCounts.map((inputs, at) => {
        const bytes = rows[at]?.evidence?.allocated;
        // In a timing row, `base` is the WASM side and `head` the TypeScript side.
        const allocated = bytes ? { wasm: bytes.base, ts: bytes.head } : null;
        const shares = breakdown?.shares[at] ?? null;
        return { size: sizes[at]!, inputs, shares, allocated, ...amounts[at] };
      }),
      starts: started,
      firstCallSize: sizes.at(-1)!,
      memory: breakdown?.memory ?? null,
      ...(plain?.ratio && { plain: plain.ratio }),
      ...(why && { why }),
      notes: [...notesOf(breakdown), ...(plain?.notes ?? [])],
    },
  };
}

/** The parts that are measured in a process with instrumented exports (crossings.ts). */
const SURVEYED: readonly WasmPart[] = ["scopes", "memory", "size"];

const NO_CALL =
  "no call into WebAssembly was seen on the wasm side, so its time breakdown, memory and size are unknown. It may be plain JavaScript, or use another thread.";
const COPIED_BACK =
  "the function changes an argument, and AssemblyScript's bindings do not copy it back. hearsay copies it back and includes that in the time, because your program must do the same.";

/** @param breakdown what the process with instrumented exports saw of the calls into WebAssembly */
function growthText(breakdown: SurveyReply["crossed"]): string | null {
  const bytes = breakdown?.memory?.growthBytes;
  if (!bytes) return null;
  const growthPerCall = formatBytes(Math.ceil(Number(bytes.toPrecision(1))));
  return `the module's memory grows by up to ${growthPerCall} with each call at the largest size, so a long run will fail. Free what a call allocates, for example by exporting afterCall.`;
}

function notesOf(breakdown: SurveyReply["crossed"]): string[] {
  return [
    breakdown?.shares.every((shares) => shares === null) && NO_CALL,
    breakdown?.addsCopyBack && COPIED_BACK,
    growthText(breakdown),
  ].filter((note) => typeof note === "string");
}

function timeSizes(
  file: SuiteFile,
  { name, sizes }: NonNullable<SurveyReply["declaration"]>,
  breakdown: SurveyReply["crossed"],
  plan: Plan,
): ReturnType<typeof measureSizes> {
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

async function explainRatio(
  file: SuiteFile,
  sizes: readonly number[],
  breakdown: SurveyReply["crossed"],
  plan: Plan,
): Promise<Why> {
  plan.onStep("compiling variants");
  const { variants } = await ask(file, "variants", plan);
  return findWhy(file, sizes, variants!, breakdown?.shares.at(-1)?.calling, plan);
}

/** Asks a new child process one question about the function. survey.ts answers it. */
export async function ask(
  source: SuiteFile,
  of: SurveyRequest["of"],
  { machine }: Pick<FunctionPlan, "machine">,
): Promise<SurveyReply> {
  const child = machine.start({});
  try {
    return (await child.ask({ ask: "survey", source, of })).survey!;
  } catch (error) {
    throw new TrialFailure((error as Error).message.split("\n")[0]);
  } finally {
    child.stop();
  }
}

/** @returns the number of inputs with equal results */
async function compareSize(file: SuiteFile, size: number, plan: Plan): Promise<number> {
  plan.onStep(`comparing results at size ${size}`);
  const { seed, machine } = plan;
  const { mismatch, calls } = await withProcesses({ seed, machine }, (both) =>
    both.compare(pairOfSize(file, size, "ts", "wasm")),
  ).catch((error: Error) => {
    throw new TrialFailure(error.message.split("\n")[0]);
  });
  if (mismatch !== null) throw new TrialFailure(mismatch.note);
  return calls;
}

async function measureStarts(
  file: SuiteFile,
  samples: number,
  plan: Plan,
): Promise<WasmFunction["starts"]> {
  const variants = (["wasm", "ts"] as const).map((backend) => ({
    backend,
    replies: [] as NonNullable<SurveyReply["start"]>[],
  }));
  const random = uniform(childSeed(plan.seed, "starts"));
  for (let sample = 0; sample < samples && !plan.signal.aborted; sample++) {
    plan.onStep(`start-up sample ${sample + 1} of ${samples}`);
    for (const { backend, replies } of shuffled(variants, random)) {
      await untilStopped(
        plan.signal,
        async () => void replies.push((await ask(file, backend, plan)).start!),
      );
    }
  }
  return variants.flatMap(({ backend, replies }) => {
    if (replies.length === 0) return [];
    const loads = replies.flatMap(({ loadNs }) => loadNs ?? []);
    const firstCalls = replies.map(({ firstCallNs }) => firstCallNs);
    const load = loads.length === 0 ? null : sampled(loads, plan.seed, `load ${backend}`);
    return [
      { arm: backend, load, firstCall: sampled(firstCalls, plan.seed, `first call ${backend}`) },
    ];
  });
}
