/** Profiles variants (the timed functions of benchmarks), each in a new process, and writes their .cpuprofile files. */
import { join } from "node:path";
import { replaceWhole } from "../../../records/whole-file.js";
import type { Place } from "../../../records/profile.js";
import type { RowProfile } from "../../../records/timing/work.js";
import { inOneProcess, type Outcome } from "../count/process.js";
import type { VariantSource } from "../../tasks/processes/messages.js";
import type { Sides } from "../../project/names.js";
import { callTree, type Profile } from "./stacks.js";

/** A profile whose .cpuprofile files, one for each thread, have been written. */
export type Profiled = Omit<Profile, "cpuProfiles"> & { readonly files: readonly string[] };

export interface ProfilePlan {
  /** Where the files go. */
  readonly folder: string;
  readonly signal: AbortSignal;
  /** Reports progress before each variant. `done` is the number of variants before it. */
  readonly onVariant: (name: string, done: number) => void;
  /** Gets a line for each profile that may mislead. */
  readonly warn?: (line: string) => void;
}

/** The most functions stored per benchmark. One extra entry sums up the rest. */
const FUNCTIONS_MAX = 12;
const NAME_CHARS_MAX = 120;
/** With fewer samples, even a share of 50 % is uncertain by more than ten points. */
const SAMPLES_MIN = 100;

/**
 * Profiles the variants one at a time, so that they do not disturb each other.
 * @returns each variant's profile, or the reason why it has none
 */
export async function profileVariants(
  variants: readonly { readonly name: string; readonly source: VariantSource }[],
  { folder, signal, onVariant, warn }: ProfilePlan,
): Promise<readonly (Profiled | string)[]> {
  const results: (Profiled | string)[] = [];
  const usedNames = new Set<string>();
  for (const { name, source } of variants) {
    onVariant(name, results.length);
    const outcome = await ask(source, signal);
    if (outcome.status !== "done") {
      results.push(outcome.status === "failed" ? outcome.reason : "it is not declared");
      continue;
    }
    if (outcome.value.sampleCount < SAMPLES_MIN) {
      results.push(
        `too few samples were taken (${outcome.value.sampleCount}); is the machine busy?`,
      );
      continue;
    }
    if (outcome.value.missesShortRuns === true)
      warn?.(
        `${name}: the sampler fell behind, so work between waits may look too small; is the machine busy?`,
      );
    const safeName = safeFileName(name);
    // Compare in lower case, because some file systems are case-insensitive.
    const isTaken = usedNames.has(safeName.toLowerCase());
    const uniqueName = isTaken ? `${safeName}-${results.length + 1}` : safeName;
    usedNames.add(uniqueName.toLowerCase());
    results.push(storeProfile(outcome.value, folder, uniqueName));
  }
  return results;
}

/** Writes NAME.cpuprofile for an only thread or a task's main thread, and NAME.worker-N.cpuprofile for the others. */
export function storeProfile(
  { cpuProfiles, ...profile }: Profile,
  folder: string,
  name: string,
): Profiled {
  const files = cpuProfiles.map((content, worker) => {
    const isMain = cpuProfiles.length === 1 || (worker === 0 && profile.callNs !== undefined);
    const suffix = isMain ? "" : `.worker-${worker}`;
    const file = join(folder, `${name}${suffix}.cpuprofile`);
    replaceWhole(file, JSON.stringify(content));
    return file;
  });
  return { ...profile, files };
}

/** For example, "bench/parse long lines" becomes "bench-parse-long-lines". A long name keeps its end. */
function safeFileName(name: string): string {
  return name
    .replace(/[^\p{L}\p{N}.]+/gu, "-")
    .replace(/^[.-]+/, "")
    .slice(-NAME_CHARS_MAX);
}

/** Asks a new process for a profile. */
function ask(source: VariantSource, signal: AbortSignal): Promise<Outcome<Profile>> {
  return inOneProcess<Profile>([{ ask: "profile", source, repository: process.cwd() }], signal)[0]!;
}

/** A function and its self time on each side, in nanoseconds per call of the variant. */
type FunctionTimes = Place & Sides<number>;

/** Lines move between commits, so file and name identify a function. */
const acrossCommits = ({ file, name }: Place): string => `${file} ${name}`;

/**
 * Joins the profiles of both sides, the slowest function first.
 * @param ns the time of one call on each side, which the shares are converted to
 */
export function sideBySide({ base, head }: Sides<Profiled>, ns: Sides<number>): RowProfile {
  // Each entry has the time of one side, so adding up the entries of a function gives its times on both.
  const oneSided = [
    ...head.functions.map(({ share, ...place }) => ({ ...place, base: 0, head: share * ns.head })),
    ...base.functions.map(({ share, ...place }) => ({ ...place, base: share * ns.base, head: 0 })),
  ];
  const slowestFirst = [...Map.groupBy(oneSided, acrossCommits).values()]
    .map(addUp)
    .sort((a, b) => Math.max(b.base, b.head) - Math.max(a.base, a.head));
  const functions = slowestFirst.slice(0, FUNCTIONS_MAX);
  const others = slowestFirst.slice(FUNCTIONS_MAX);
  if (others.length > 0)
    functions.push({ ...addUp(others), name: "(others)", file: "", line: null });
  const stacksOf = ({ threads }: Profiled, callNs: number) =>
    threads.flat().map(({ frames, weight }) => ({ frames, weight: weight * callNs }));
  const helperFiles = [...base.files.slice(1), ...head.files.slice(1)];
  return {
    files: { base: base.files[0]!, head: head.files[0]! },
    ...(helperFiles.length > 0 && { helperFiles }),
    functions,
    calls: callTree([stacksOf(base, ns.base), stacksOf(head, ns.head)], acrossCommits),
    sampleCount: Math.min(base.sampleCount, head.sampleCount),
  };
}

/** Sums the times of each side. The result has the location of the first entry. */
function addUp(entries: readonly FunctionTimes[]): FunctionTimes {
  return entries.reduce((total, { base, head }) => ({
    ...total,
    base: total.base + base,
    head: total.head + head,
  }));
}
