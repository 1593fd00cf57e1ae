/** Profiles variants (the timed functions of benchmarks), each in a new process, and writes their .cpuprofile files. */
import { join } from "node:path";
import { replaceWhole } from "../../records/whole-file.js";
import type { RowProfile } from "../../records/timing/work.js";
import { sum } from "../../shared/statistics/sum.js";
import type { SourceLocation } from "../count/messages.js";
import { inOneProcess, type Outcome } from "../count/process.js";
import type { VariantSource } from "../processes/messages.js";
import { HARNESS, type VariantProfile } from "./side.js";

export interface Profiled {
  /** The path of the .cpuprofile file. */
  readonly file: string;
  /** Each sampled function, with its self time (`ns`) per call of the variant. */
  readonly functions: VariantProfile["functions"];
}

export interface ProfilePlan {
  /** Where the files go. */
  readonly folder: string;
  readonly signal: AbortSignal;
  /** Reports progress before each variant. `done` is the number of variants before it. */
  readonly onVariant: (name: string, done: number) => void;
}

/** The most functions stored per benchmark. One extra entry sums up the rest. */
const FUNCTIONS_MAX = 12;
const NAME_CHARS_MAX = 120;
/**
 * The largest plausible share of a profile for the harness (hearsay's timing loop). The loop itself takes about a
 * nanosecond per call, so a larger share usually hides inlined functions.
 */
const HARNESS_SHARE_MAX = 0.15;
const NO_INLINING = ["--no-turbo-inlining", "--no-maglev-inlining"];

/**
 * Profiles the variants one at a time, so that they do not disturb each other.
 * @returns each variant's profile, or the reason why it has none
 */
export async function profileVariants(
  variants: readonly { readonly name: string; readonly source: VariantSource }[],
  { folder, signal, onVariant }: ProfilePlan,
): Promise<readonly (Profiled | string)[]> {
  const results: (Profiled | string)[] = [];
  const usedNames = new Set<string>();
  for (const { name, source } of variants) {
    onVariant(name, results.length);
    const outcome = await profileSource(source, signal);
    if (outcome.status !== "done") {
      results.push(outcome.status === "failed" ? outcome.reason : "it is not declared");
      continue;
    }
    const safeName = safeFileName(name);
    // Compare in lower case, because some file systems are case-insensitive.
    const isTaken = usedNames.has(safeName.toLowerCase());
    const uniqueName = isTaken ? `${safeName}-${results.length + 1}` : safeName;
    usedNames.add(uniqueName.toLowerCase());
    const file = join(folder, `${uniqueName}.cpuprofile`);
    replaceWhole(file, JSON.stringify(outcome.value.profile));
    results.push({ file, functions: outcome.value.functions });
  }
  return results;
}

/** For example, "bench/parse long lines" becomes "bench-parse-long-lines". A long name keeps its end. */
function safeFileName(name: string): string {
  return name
    .replace(/[^\p{L}\p{N}.]+/gu, "-")
    .replace(/^[.-]+/, "")
    .slice(-NAME_CHARS_MAX);
}

/**
 * Profiles one variant.
 * Before Node 26, V8 often charges an inlined function to its caller, which is the harness's loop. Such a profile is
 * taken again without inlining. That run is slower, so its shares are scaled to the time of the first.
 */
async function profileSource(
  source: VariantSource,
  signal: AbortSignal,
): Promise<Outcome<VariantProfile>> {
  const profileWith = (flags: readonly string[]) => {
    const flagged = { ...source, nodeFlags: [...(source.nodeFlags ?? []), ...flags] };
    const request = { ask: "profile", source: flagged, repository: process.cwd() } as const;
    return inOneProcess<VariantProfile>([request], signal)[0]!;
  };
  const withInlining = await profileWith([]);
  if (withInlining.status !== "done") return withInlining;
  if (harnessShare(withInlining.value) <= HARNESS_SHARE_MAX) return withInlining;

  const withoutInlining = await profileWith(NO_INLINING);
  if (withoutInlining.status !== "done") return withInlining;
  const isNoBetter = harnessShare(withoutInlining.value) >= harnessShare(withInlining.value);
  if (isNoBetter) return withInlining;

  const scale = callNs(withInlining.value) / callNs(withoutInlining.value);
  const functions = withoutInlining.value.functions.map((each) => ({
    ...each,
    ns: each.ns * scale,
  }));
  return { status: "done", value: { ...withoutInlining.value, functions } };
}

/** The time of one call of the variant, which is the sum of all self times. */
function callNs({ functions }: VariantProfile): number {
  return sum(functions, ({ ns }) => ns);
}

function harnessShare(profile: VariantProfile): number {
  return (profile.functions.find(({ name }) => name === HARNESS.name)?.ns ?? 0) / callNs(profile);
}

/** A function and its self time on each side, in nanoseconds per call of the variant. */
type FunctionTimes = SourceLocation & { readonly base: number; readonly head: number };

/** Lists the functions of two profiles with their times on both sides, the slowest first. */
export function sideBySide(base: Profiled, head: Profiled): RowProfile {
  // Each entry has the time of one side, so adding up the entries of a function gives its times on both.
  const oneSided = [
    ...head.functions.map(({ ns, ...location }) => ({ ...location, base: 0, head: ns })),
    ...base.functions.map(({ ns, ...location }) => ({ ...location, base: ns, head: 0 })),
  ];
  // Lines move between commits, so file and name identify a function.
  const byFunction = Map.groupBy(oneSided, ({ file, name }) => `${file} ${name}`);
  const slowestFirst = [...byFunction.values()]
    .map(addUp)
    .sort((a, b) => Math.max(b.base, b.head) - Math.max(a.base, a.head));
  const functions = slowestFirst.slice(0, FUNCTIONS_MAX);
  const others = slowestFirst.slice(FUNCTIONS_MAX);
  if (others.length > 0)
    functions.push({ ...addUp(others), name: "(others)", file: "", line: null });
  return { files: { base: base.file, head: head.file }, functions };
}

/** Sums the times of each side. The result has the location of the first entry. */
function addUp(entries: readonly FunctionTimes[]): FunctionTimes {
  return entries.reduce((total, { base, head }) => ({
    ...total,
    base: total.base + base,
    head: total.head + head,
  }));
}
