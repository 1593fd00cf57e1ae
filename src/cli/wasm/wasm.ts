/**
 * `hearsay wasm` without FOLDER: compares the two sides of hearsay's own kernels, WASM and TypeScript, and writes the
 * record and its page. The measurements come in parts, in this order, and --only chooses one:
 *
 *     scopes    the time of a kernel alone, with copying, and as a user calls it
 *     boundary  the time per call and per byte, from a range of input sizes
 *     phases    start-up times, with each variant (setting) of V8's compiler tiers; `starts` in the record
 *     memory    the memory in use
 *     size      the size of the WASM module
 */
import { existsSync, readFileSync } from "node:fs";
import { basename } from "node:path";
import { artifact, packageRoot } from "../../shared/artifacts.js";
import { checkChoice, shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import {
  WASM_PARTS,
  wasmRecordSchema,
  type ModuleSize,
  type ScopeRow,
  type WasmPart,
  type WasmRecord,
} from "../../records/wasm/record.js";
import { withWorkingCopies } from "../../harness/sides/working-copies.js";
import { withPinning } from "../../harness/tasks/timer/cores.js";
import { THIS_MACHINE } from "../../harness/tasks/processes/pair.js";
import { askOnce } from "../../harness/wasm/child-process.js";
import { measureMemory } from "../../harness/wasm/memory.js";
import { moduleSize } from "../../harness/measures/binary/size.js";
import {
  boundarySteps,
  measureBoundary,
  measureScope,
  scopesSteps,
  type RowsPlan,
} from "../../harness/wasm/rows.js";
import { newBusyProbe } from "../../harness/wasm/busy-probe.js";
import { measureStarts, startsSteps } from "../../harness/wasm/starts.js";
import { readVariants } from "../../harness/wasm/variants.js";
import { profileTask } from "../../harness/wasm/why/experiments.js";
import { KERNEL_CASES } from "../../harness/tasks/wasm/messages.js";
import { HOLD_MS } from "../../shared/statistics/steady.js";
import { NS_PER_MS } from "../../shared/units.js";
import { readRecords } from "../records/read.js";
import { recordHead, recordTargets } from "../frame/record.js";
import type { RecordFlags } from "../frame/command.js";
import type { Context, Watched } from "../frame/context.js";
import type { Result } from "../frame/result.js";
import { wasmResult } from "./result.js";
import { earlyAnswer } from "../../report/documents/wasm/kernels-answer.js";

/** The parsed flags. */
export interface WasmFlags extends RecordFlags {
  readonly run?: readonly string[];
  readonly engine?: string;
  readonly only?: readonly string[];
  readonly quick?: true;
  readonly why?: true;
  /** False with --no-pin. */
  readonly pin?: boolean;
  readonly samples?: number;
  readonly rounds?: number;
  readonly against?: string;
  readonly seed: number;
}

/** The functions that start processes or read the module. Tests replace them. */
export const SAMPLER = {
  machine: THIS_MACHINE,
  ask: askOnce,
  readVariants,
  moduleSize,
  profile: profileTask,
  withWorkingCopies,
  newBusyProbe,
};
export type Sampler = typeof SAMPLER;

/** How much is measured. The sides are timed in blocks of calls. A round has `quads` groups of four, two per side. */
interface Effort extends Pick<RowsPlan, "rounds" | "quads" | "seed"> {
  /** The number of start-up measurements. */
  readonly samples: number;
  /** Minimum duration of a block. */
  readonly blockMs: number;
  /** Minimum warm-up in a start-up measurement. */
  readonly startMs: number;
  /** Minimum warm-up of the first benchmark in a process. */
  readonly coldMs: number;
  /** Minimum warm-up of each later benchmark in that process. */
  readonly warmMs: number;
}

/**
 * The effort with and without --quick. Do not shorten the warm-ups: on a busy machine, the TypeScript
 * version of Merkle diff would stay unoptimised and seem ten times as slow.
 */
const EFFORTS = {
  quick: { samples: 3, rounds: 2, startMs: 200, coldMs: 250, warmMs: 5, quads: 2, blockMs: 0.3 },
  normal: { samples: 5, rounds: 6, startMs: 300, coldMs: 400, warmMs: 15, quads: 5, blockMs: 0.7 },
} as const;
/** With --only phases, start-up is the whole question, and gets more samples. */
const PHASES_ONLY_SAMPLES = 20;
/** Each round of the memory part needs a new process, and its results do not vary, so few rounds are enough. */
const MEMORY_ROUNDS_MAX = 3;

/** @throws InputError for flags that do not fit together */
export function chosenParts(flags: WasmFlags): readonly WasmPart[] {
  const parts = flags.only?.map((part) => checkChoice("--only", part, WASM_PARTS)) ?? WASM_PARTS;
  if (flags.against !== undefined && !parts.includes("size")) {
    throw new InputError(
      `--against compares module sizes, so it cannot be used with --only ${parts.join(", ")}`,
    );
  }
  if (flags.why === true && !parts.includes("boundary")) {
    throw new InputError(
      `--why needs the boundary timings, so it cannot be used with --only ${parts.join(", ")}`,
    );
  }
  return parts;
}

export async function runWasm(
  flags: WasmFlags,
  context: Context,
  sampler = SAMPLER,
): Promise<Result> {
  if (flags.why === true) {
    throw new InputError("--why needs the folder of a function: hearsay wasm ./NAME --why");
  }
  const parts = chosenParts(flags);
  const machine = withPinning(sampler.machine, flags.pin);
  const targets = recordTargets("wasm", flags.only?.join("-") ?? "all", flags);
  // Read --against first, so that a wrong file is reported before anything is timed.
  const against = flags.against === undefined ? null : await readAgainst(flags.against, sampler);
  const effort = EFFORTS[flags.quick === true ? "quick" : "normal"];
  const usualSamples =
    flags.only?.includes("phases") && !flags.quick ? PHASES_ONLY_SAMPLES : effort.samples;
  const { seed, samples = usualSamples, rounds = effort.rounds } = flags;
  const measured = await context.watch(
    (watched) =>
      measure(parts, { ...effort, samples, rounds, seed }, watched, { ...sampler, machine }),
    "stopping after this process",
  );
  const isComplete = measured.status === "complete";
  const size = parts.includes("size") && isComplete ? { module: ownSize(sampler), against } : null;
  // Parsing puts the keys in the schema's order, so `hearsay report` renders the same page from the stored record.
  const record: WasmRecord = wasmRecordSchema.parse({
    ...(await recordHead("wasm", isComplete, context)),
    seed,
    samples,
    rounds,
    parts: [...parts],
    ...measured,
    size,
  });
  return wasmResult(record, targets, context);
}

type Measured = Pick<
  WasmRecord,
  "status" | "variants" | "starts" | "scopes" | "boundary" | "memory" | "waitedShare"
>;

/** Measures the chosen parts, except for "size". A part stays empty if it is not chosen, or is skipped after Ctrl-C. */
async function measure(
  parts: readonly WasmPart[],
  effort: Effort,
  { progress, signal }: Watched,
  sampler: Sampler,
): Promise<Measured> {
  const { machine, ask } = sampler;
  const { samples, rounds, seed, startMs, quads } = effort;
  const memoryRounds = Math.min(rounds, MEMORY_ROUNDS_MAX);
  const totalSteps =
    (parts.includes("phases") ? startsSteps({ samples }) : 0) +
    (parts.includes("scopes") ? scopesSteps({ rounds }) : 0) +
    (parts.includes("boundary") ? boundarySteps({ rounds }) : 0) +
    (parts.includes("memory") ? memoryRounds : 0);
  let done = 0;
  const probe = sampler.newBusyProbe();
  const onStep = probe.before((name: string) => progress.step(name, done++, totalSteps));
  const plan = { seed, signal, onStep, ask };
  const timingPlan = { ...plan, rounds, quads, machine, ...warmUpPlans(effort) };
  const measurePart = async <T>(part: WasmPart, work: () => Promise<T[]>): Promise<T[]> =>
    parts.includes(part) && !signal.aborted ? work() : [];
  const endToEnd = await measurePart("scopes", () => measureScope("end-to-end", timingPlan));
  if (endToEnd.length > 0 && !signal.aborted) progress.note(earlyAnswer(endToEnd));
  const compute = await measurePart("scopes", () => measureScope("compute", timingPlan));
  const call = await measurePart("scopes", () => measureScope("call", timingPlan));
  const scopes = byKernel([...compute, ...call, ...endToEnd]);
  const boundary = await measurePart("boundary", () => measureBoundary(timingPlan));
  const variants = parts.includes("phases") ? sampler.readVariants() : [];
  const starts = await measurePart("phases", () =>
    measureStarts({ ...plan, variants, samples, warmUpMs: startMs }),
  );
  const memory = await measurePart("memory", () =>
    measureMemory({ ...plan, rounds: memoryRounds }),
  );
  const status = signal.aborted ? "partial" : "complete";
  return { status, variants, starts, scopes, boundary, memory, waitedShare: probe.waitedShare() };
}

function byKernel(rows: readonly ScopeRow[]): ScopeRow[] {
  return KERNEL_CASES.flatMap(({ id }) => rows.filter(({ kernel }) => kernel === id));
}

/** How to prepare for timing in a new process (`cold`), and in one that has already run a benchmark (`warm`). */
function warmUpPlans({ coldMs, warmMs, blockMs }: Effort): Pick<RowsPlan, "cold" | "warm"> {
  const planOf = (warmUpMs: number) => ({
    warmUpMs,
    // Finding the number of calls per block takes at least `settledNs`, which lets V8 optimise them.
    length: { blockNs: blockMs * NS_PER_MS, settledNs: warmUpMs * NS_PER_MS },
    // Do not check for dead-code elimination or count allocations.
    inspects: false,
  });
  // A new process also warms up until its speed has been steady for `holdMs`.
  return { cold: { ...planOf(coldMs), holdMs: HOLD_MS }, warm: planOf(warmMs) };
}

function ownSize({ moduleSize }: Sampler): ModuleSize {
  // hearsay.named.wasm is the same build with function names. Without it, only exported functions have names.
  const named = `${packageRoot}/dist/hearsay.named.wasm`;
  return moduleSize(
    "dist/hearsay.wasm",
    readFileSync(artifact("hearsay.wasm")),
    existsSync(named) ? readFileSync(named) : undefined,
  );
}

/**
 * Reads the file of --against: a JSON record of `hearsay wasm` that contains sizes, or else a WebAssembly module.
 */
export async function readAgainst(file: string, { moduleSize }: Sampler): Promise<ModuleSize> {
  let bytes: Buffer;
  try {
    bytes = readFileSync(file);
  } catch (error) {
    const { code = "an error" } = error as NodeJS.ErrnoException;
    throw new InputError(`--against must be a readable file, got ${shown(file)} (${code})`);
  }
  const looksLikeJson = /^\s*[[{]/.test(bytes.subarray(0, 64).toString("latin1"));
  if (!looksLikeJson) {
    return { ...moduleSize(`--against ${basename(file)}`, bytes), file: basename(file) };
  }
  const records = await readRecords(file);
  const found = records.flatMap(({ record, kind }) => (kind === "wasm" ? (record.size ?? []) : []));
  const last = found.at(-1);
  if (last === undefined) {
    throw new InputError(
      `--against must be a module or a record that contains sizes, got ${shown(file)}`,
    );
  }
  return { ...last.module, file: basename(file) };
}
