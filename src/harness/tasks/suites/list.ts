/**
 * Lists the benchmarks that suites declare, in one folder or in both the base and the head. Each file runs in a process
 * of its own, because it may do anything.
 */
import { isAbsolute, join } from "node:path";
import { TOOL_NAMES } from "../../../shared/bench-tools.js";
import { firstNames, shown } from "../../../shared/check.js";
import { InputError, TrialFailure } from "../../../shared/errors.js";
import { isNodeFile } from "../../../shared/node-files.js";
import { pathLabel } from "../../../shared/text/file.js";
import { suiteLoader, VariantProcess } from "../processes/variant-process.js";
import { throwIfStopped } from "../processes/stops.js";
import type { Listing } from "../processes/messages.js";
import { appliedLaunch, inWorkingFolder } from "../../project/scripts/applied.js";
import { importedFiles } from "../../project/imports.js";
import { LACKS_DATA, type Gap, type LeftOut } from "../../project/scripts/left-out.js";
import { BENCH_FILE } from "../../project/tools.js";
import type { Sides } from "../../project/names.js";
import { suiteFiles } from "../../project/split.js";

/** Thrown when the head's benchmarks cannot be loaded. Other commits may still load. */
export class LoadFailure extends InputError {
  /** The user's ignored files and folders that the benchmark has looked for, as absolute paths. */
  missed: readonly string[] = [];
}

/** The files that hearsay has added by itself. One that cannot be loaded is left out. */
export interface AddedFiles {
  readonly files: readonly string[];
  /** Set while a build is still possible. It may supply what a file lacks, so any failure to load then counts. */
  readonly mayBuild?: boolean | undefined;
  /** Gets each file of the head that gives no rows, whoever chose it. */
  readonly onLeftOut?: ((file: LeftOut) => void) | undefined;
  /** Gets each file of the head that does not run in full. */
  readonly onGap?: ((gap: Gap) => void) | undefined;
}

/** A benchmark that the base or the head declares. */
export interface DeclaredBenchmark {
  readonly id: string;
  readonly scope: "end-to-end";
  /** Names of its tasks. */
  readonly variants: readonly string[];
  /**
   * The file that declares the benchmark on each side. Null if no file does, or if the base's file cannot be loaded.
   */
  readonly suites: { readonly base: string | null; readonly head: string | null };
  /** Set if the base has its file, but cannot load it. */
  readonly failsInBase?: true;
}

/** A benchmark of one folder. Its `batches` hold the names of its tasks, and `suite` is the file that declares it. */
export type ListedBench = Listing["benches"][number] & {
  readonly suite: string;
  /** The notes about the benchmark's file. */
  readonly notes: readonly string[];
};

const UNLOADABLE = "it cannot be loaded";
const EMPTY = "it declares no benchmark, or skips all";

type Note = (line: string) => void;

interface FolderListing {
  readonly benches: ReadonlyMap<string, ListedBench>;
  /** For each file that cannot be loaded, the error. */
  readonly failures: ReadonlyMap<string, LoadFailure>;
  /** For each file that hearsay does not run, the words that follow its name. */
  readonly refusals: ReadonlyMap<string, string>;
  /** The files that loaded, but declare no benchmark. */
  readonly empty: readonly string[];
  readonly gaps: readonly Gap[];
}

/**
 * The benchmarks of either folder.
 * @param patterns file patterns, relative to either folder
 * @param note receives warnings. A file that fails in the base is only a warning: it may test code that the base lacks.
 * @throws InputError if nothing is found
 * @throws LoadFailure if a file of the head cannot be loaded
 * @throws TrialFailure if a process was killed
 */
export async function declaredSuites(
  base: string,
  head: string,
  patterns: readonly string[],
  note: Note,
  read = suiteReader(),
  added: AddedFiles = { files: [] },
): Promise<readonly DeclaredBenchmark[]> {
  if (patterns.length === 0) return [];
  checkPatterns([head, base], patterns, note);
  const { head: headList, base: baseList } = await listBoth({ base, head }, patterns, read, added);
  checkLoaded(withoutAddedFailures(headList, added, note), note);
  if (added.mayBuild && baseList.failures.size > 0) checkLoaded(baseList, note);
  for (const [suite, { cause }] of baseList.failures) {
    if (!headList.failures.has(suite))
      note(`${shown(suite)} cannot be loaded in the base: ${cause as string}`);
  }
  const lines = [...headList.benches.values()].flatMap(({ suite, notes }) =>
    notes.map((line) => `${shown(suite)}: ${line}`),
  );
  for (const line of new Set(lines)) note(line);
  const ids = new Set([...headList.benches.keys(), ...baseList.benches.keys()]);
  if (ids.size === 0) throw noBench(patterns, headList);
  const absent = patterns.filter((pattern) =>
    [head, base].every((root) => suiteFiles(root, [pattern]).length === 0),
  );
  const causes = [
    [absent, "there is no such file"],
    [headList.failures.keys(), UNLOADABLE],
    [headList.refusals.keys(), "hearsay does not support its tool or its set-up"],
    [headList.empty, EMPTY],
  ] as const;
  for (const [files, cause] of causes) for (const file of files) added.onLeftOut?.({ file, cause });
  for (const gap of headList.gaps) added.onGap?.(gap);
  return [...ids].map((id): DeclaredBenchmark => {
    const inBase = baseList.benches.get(id);
    const inHead = headList.benches.get(id);
    const taskNames = [inHead, inBase].flatMap((bench) => bench?.batches.flat() ?? []);
    return {
      id,
      scope: "end-to-end",
      variants: [...new Set(taskNames)],
      suites: { base: inBase?.suite ?? null, head: inHead?.suite ?? null },
      ...(inHead && baseList.failures.has(inHead.suite) && { failsInBase: true }),
    };
  });
}

/**
 * The benchmarks of one folder.
 * @throws as `declaredSuites` does
 */
export async function listedBenches(
  root: string,
  patterns: readonly string[],
  note = (line: string): void => void process.stderr.write(`  ${line}\n`),
  read = suiteReader(),
): Promise<readonly ListedBench[]> {
  checkPatterns([root], patterns, note);
  const listed = await listFolder(root, patterns, read);
  checkLoaded(listed, note);
  if (listed.benches.size === 0) throw noBench(patterns, listed);
  return [...listed.benches.values()];
}

/** `--suite` also accepts a file that defines a node of a simulated cluster, but patterns do not match such files. */
const NODE_PATTERN_ADVICE =
  "; to run a TypeScript node, pass its exact path to --suite, not a pattern";

/**
 * Throws if a pattern is absolute, or if no pattern matches a file. Otherwise an unmatched pattern only gets a note,
 * since its files may not exist yet.
 */
function checkPatterns(roots: readonly string[], patterns: readonly string[], note: Note): void {
  for (const pattern of patterns) {
    if (isAbsolute(pattern)) {
      throw new InputError(`--suite must be a relative path, got ${shown(pattern)}`);
    }
  }
  const unmatched = patterns
    .filter((pattern) => roots.every((root) => suiteFiles(root, [pattern]).length === 0))
    .map(
      (pattern) =>
        `${shown(pattern)} matches no file${isNodeFile(pattern) ? NODE_PATTERN_ADVICE : ""}`,
    );
  const noneMatches = patterns.length > 0 && unmatched.length === patterns.length;
  if (noneMatches) throw new InputError(unmatched[0]);
  for (const line of unmatched) note(line);
}

function withoutAddedFailures(
  listing: FolderListing,
  added: AddedFiles,
  note: Note,
): FolderListing {
  const own = [...listing.failures].filter(([suite]) => !added.files.includes(suite));
  if (own.length > 0) return { ...listing, failures: new Map(own) };
  if (added.mayBuild || listing.benches.size === 0) return listing;
  for (const { message, missed } of listing.failures.values()) {
    const [path] = missed;
    const lack = path === undefined ? "" : `; commits lack your ignored ${pathLabel(path)}`;
    note(`left out: ${message}${lack}`);
  }
  return { ...listing, failures: new Map() };
}

/** Throws if a file failed to load. A file for an unsupported tool only gets a note, if there are other benchmarks. */
function checkLoaded({ benches, failures, refusals, empty }: FolderListing, note: Note): void {
  const [firstFailure] = failures.values();
  if (firstFailure !== undefined) throw firstFailure;
  const lines = [...refusals].map(([suite, words]) => `${shown(suite)} ${words}`);
  if (benches.size === 0 && lines.length > 0) throw new InputError(lines[0]);
  for (const line of lines) note(`left out: ${line}`);
  if (benches.size > 0 && empty.length > 0)
    note(`left out: ${firstNames(empty.map(shown))}: ${EMPTY}`);
}

function noBench(patterns: readonly string[], { gaps: [gap] }: FolderListing): InputError {
  if (gap !== undefined)
    return Object.assign(new LoadFailure(`${shown(gap.file)}: ${EMPTY}`), { missed: gap.missed });
  return new InputError(
    `no benchmark for ${TOOL_NAMES} is declared, or all are skipped; if a script loads and runs the benchmarks, pass that script. Loaded: ${firstNames(patterns.map(shown))}`,
  );
}

/** Runs one suite, and returns what it declares. */
export type ReadSuite = (root: string, suite: string) => Promise<Listing>;

export function suiteReader(nodeFlags?: readonly string[]): ReadSuite {
  const read: ReadSuite = async (root, suite) => {
    // This copies the data that variables name. A restricted process can write only to the copies that it starts with.
    await suiteLoader({ root, suite });
    const child = new VariantProcess({ source: { root, suite, nodeFlags } });
    try {
      return (await child.ask({ ask: "benches", root, suite })).listing!;
    } finally {
      child.stop();
    }
  };
  return (root, suite) => inWorkingFolder(root, suite, () => read(root, suite));
}

/** Lists both sides in parallel. */
async function listBoth(
  roots: Sides<string>,
  patterns: readonly string[],
  read: ReadSuite,
  added: AddedFiles,
): Promise<Sides<FolderListing>> {
  const list = (root: string) => listFolder(root, patterns, read, added.files);
  if (roots.base === roots.head) {
    const listing = await list(roots.head);
    return { head: listing, base: listing };
  }
  const both = [list(roots.head), list(roots.base)] as const;
  // If one side throws, the other must not go on unseen.
  await Promise.allSettled(both);
  const [head, base] = await Promise.all(both);
  return { head, base };
}

async function listFolder(
  root: string,
  patterns: readonly string[],
  read: ReadSuite,
  added: readonly string[] = [],
): Promise<FolderListing> {
  const benches = new Map<string, ListedBench>();
  const failures = new Map<string, LoadFailure>();
  const refusals = new Map<string, string>();
  const empty: string[] = [];
  const gaps: Gap[] = [];
  // An added runner may only repeat the tasks of files that are listed themselves, so it comes after them.
  const isRepeated = (
    loaded: readonly string[],
    { path, batches }: Listing["benches"][number],
  ): boolean => {
    const earlier = [...benches.values()]
      .filter((one) => !added.includes(one.suite) && one.path.join() === path.join())
      .filter((one) => loaded.includes(one.suite))
      .flatMap((one) => one.batches.flat());
    return batches.flat().every((task) => earlier.includes(task));
  };
  const rank = (suite: string): number => Number(added.includes(suite));
  for (const suite of suiteFiles(root, patterns).sort((a, b) => rank(a) - rank(b))) {
    try {
      const { benches: found, notes, refusal, loaded = [], missed = [] } = await read(root, suite);
      if (missed.length > 0) gaps.push({ file: suite, cause: LACKS_DATA, missed });
      if (refusal !== undefined) refusals.set(suite, refusal);
      else if (found.length === 0) empty.push(suite);
      for (const bench of found) {
        if (added.includes(suite) && isRepeated(loaded, bench)) continue;
        const earlierSuite = benches.get(bench.id)?.suite;
        if (earlierSuite !== undefined)
          throw new Error(`${shown(earlierSuite)} has a benchmark with the same name`);
        benches.set(bench.id, { ...bench, suite, notes });
      }
    } catch (error) {
      // The process was killed, perhaps for lack of memory. That is not an error of the file.
      if (error instanceof TrialFailure) {
        throw new TrialFailure(`${shown(suite)} could not be loaded: ${error.message}`);
      }
      const failure = failureOf(root, suite, error as Partial<LoadFailure>);
      failures.set(suite, failure);
      gaps.push({ file: suite, cause: UNLOADABLE, missed: failure.missed });
    }
  }
  throwIfStopped();
  const withRows = new Set(benches.values().map(({ suite }) => join(root, suite)));
  const isHelper = (suite: string): boolean =>
    !BENCH_FILE.test(suite) &&
    withRows.values().some((file) => importedFiles(file).includes(join(root, suite)));
  return {
    benches,
    failures,
    refusals,
    empty: empty.filter((suite) => !isHelper(suite)),
    // The benchmark that imports a helper runs it, and shows what it lacks.
    gaps: gaps.filter(({ file }) => withRows.has(join(root, file)) || !isHelper(file)),
  };
}

/** Its `cause` is the message without the file's name. */
function failureOf(root: string, suite: string, error: Partial<LoadFailure>): LoadFailure {
  const [reason = ""] = error.message!.split("\n");
  // V8's natives, such as %OptimizeFunctionOnNextCall, are a syntax error without the flag.
  const advice = reason.includes("token '%'") && "try --node-flag=--allow-natives-syntax";
  const cause = [reason, appliedLaunch({ root, suite }).doubt, advice].filter(Boolean).join("; ");
  const failure = new LoadFailure(`${shown(suite)} cannot be loaded: ${cause}`);
  return Object.assign(failure, { cause, missed: error.missed ?? [] });
}
