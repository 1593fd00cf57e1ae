/**
 * Handles benchmark files that differ between base and head. A change that halves a benchmark's input would hide that
 * the library became twice as slow. So, if possible, the file is *shared*: the head's version is copied into the base
 * with its data, and both sides run it. Otherwise each side runs its own version, and the results are flagged.
 */
import { existsSync, mkdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, join, posix, sep } from "node:path";
import { TOOL_PACKAGES } from "../../shared/bench-tools.js";
import type { RowBench } from "../../records/timing/work.js";
import { InputError } from "../../shared/errors.js";
import { foldersUpFrom, isFile } from "../../shared/paths.js";
import { SideFolder } from "../project/folder.js";
import { MODULE } from "../sides/changes/log.js";
import { forgetModules } from "../sides/caches.js";
import { inOneProcess, type Outcome as Answer } from "./count/process.js";
import { BENCH_PART, Changes } from "../sides/changes/suspects.js";
import { haveSameCode } from "../sides/changes/same-source.js";
import { inputsAmong } from "../sides/commits/bench-inputs.js";
import { importsIn } from "../project/imports.js";
import { sourceFiles } from "../project/git.js";
import { isProgram, type VariantSource } from "../tasks/processes/messages.js";
import { namesCode, SCENARIO_FILE } from "../project/simulated-files.js";
import type { Target } from "./timing/row.js";

export interface AlignmentPlan {
  /** Whether the base may run the head's version of a benchmark file. */
  readonly sharesFiles: boolean;
  /** Whether a task that seems renamed is also reported as missing under its old name. */
  readonly keepsOldNames: boolean;
  readonly signal: AbortSignal;
}

export interface Aligned<T extends Target> {
  /** A target is one task of a benchmark file, with its location in the base and in the head. */
  readonly targets: readonly T[];
  /** Restores the base's own benchmark files. */
  readonly restore: () => void;
}

const BUILD_OUTPUT = /(^|\/)(dist|build|out|node_modules)\//;

/** Benchmarking tools and data. They are never the code under test. */
export const TOOL_OR_DATA = new RegExp(`^(${TOOL_PACKAGES.join("|")})$|\\.json$`);

/** What happened when a task was run once. "missing" means that the file does not declare it. */
type Outcome = Tried["status"];
type Tried = Answer<unknown>;

/** How a task of a changed file behaves on each side. */
interface TaskOutcomes<T> {
  readonly target: T;
  readonly file: string;
  /** Those of the file and its inputs that have changed. */
  readonly changed: readonly string[];
  /** On the base, with the base's own file. */
  readonly baseOwn: Outcome;
  readonly head: Outcome;
  /** On the base, with the head's file. Null if the file is not shared. */
  readonly baseShared: Outcome | null;
  /** Why the head's file fails on the base, such as for a package that only the head has. */
  readonly sharingFailure: string | undefined;
}

/**
 * Gives the base the head's version of each changed benchmark file where possible, and pairs up renamed tasks. This
 * writes into the base's folder, so both sides must be folders that hearsay made.
 */
export async function alignBenches<T extends Target>(
  targets: readonly T[],
  plan: AlignmentPlan,
): Promise<Aligned<T>> {
  const changedTasks: TaskOutcomes<T>[] = [];
  const restorers: (() => void)[] = [];
  // Two files may have the same input, so all are examined before the base is changed.
  for (const changedFile of await changedFiles(targets, plan)) {
    const { file, changed, fileTargets, baseOwn, head } = changedFile;
    const { tried, restore } = await shareFile(changedFile, plan);
    if (restore !== null) restorers.unshift(restore);
    for (const [at, target] of fileTargets.entries()) {
      const outcome = tried[at];
      changedTasks.push({
        target,
        file,
        changed,
        baseOwn: baseOwn[at]!,
        head: head[at]!,
        baseShared: restore === null ? null : outcome!.status,
        sharingFailure: outcome?.status === "failed" ? outcome.reason : undefined,
      });
    }
  }
  return {
    targets: alignedTargets(targets, changedTasks, plan),
    restore: () => restorers.forEach((restore) => restore()),
  };
}

interface ChangedFile<T> extends Pick<TaskOutcomes<T>, "file" | "changed"> {
  readonly fileTargets: readonly T[];
  /** The outcome of each of `fileTargets` with the side's own files. */
  readonly baseOwn: readonly Outcome[];
  readonly head: readonly Outcome[];
}

async function changedFiles<T extends Target>(
  targets: readonly T[],
  plan: AlignmentPlan,
): Promise<ChangedFile<T>[]> {
  const found: ChangedFile<T>[] = [];
  let edited: readonly string[] | undefined;
  // A side's `suite` is the path of the benchmark file that declares the task, below that side's folder (`root`).
  const fileOf = ({ base, head }: T): string | undefined => head.suite ?? base.suite ?? undefined;
  for (const [file, fileTargets] of Map.groupBy(targets, fileOf)) {
    // hearsay's built-in benchmarks have no file, and a program that is timed as a whole declares no tasks.
    if (!file || isProgram(file)) continue;
    const roots = [fileTargets[0]!.base.root!, fileTargets[0]!.head.root!] as const;
    const baseBytes = bytesOf(roots[0], file);
    const isUnchanged = baseBytes !== null && bytesOf(roots[1], file)?.equals(baseBytes) === true;
    edited ??= (await Changes.between(...roots)).edited();
    const changed = [...(isUnchanged ? [] : [file]), ...(await inputsAmong(edited, roots, file))];
    if (changed.length === 0) continue;
    const [baseOwn, head] = await Promise.all([
      runEachTaskOnce(fileTargets, (target) => target.base, plan),
      runEachTaskOnce(fileTargets, (target) => target.head, plan),
    ]);
    found.push({
      file,
      changed,
      fileTargets,
      baseOwn: statusesOf(baseOwn),
      head: statusesOf(head),
    });
  }
  return found;
}

/**
 * Copies the head's version of a file and its inputs into the base, and tries its tasks there. The copy stays only if the base runs a
 * task from it, and no task that ran on both sides is lost.
 * @returns the outcome of each task on the base, and a function that undoes the copy, or null if the file is not shared
 */
async function shareFile(
  { file, changed, fileTargets, baseOwn, head: inHead }: ChangedFile<Target>,
  plan: AlignmentPlan,
): Promise<{ tried: readonly Tried[]; restore: (() => void) | null }> {
  const { base, head } = fileTargets[0]!;
  const headBytes = bytesOf(head.root!, file);
  if (!plan.sharesFiles || headBytes === null || !(await isShareable(head.root!, file, headBytes)))
    return { tried: [], restore: null };
  const restore = putFiles(
    base.root!,
    new Map(changed.map((each) => [each, bytesOf(head.root!, each)])),
  );
  const tried = await runEachTaskOnce(
    fileTargets,
    (target) => ({ ...target.base, suite: file }),
    plan,
  );
  const outcomes = statusesOf(tried);
  const losesTask = outcomes.some(
    (outcome, at) => outcome !== "done" && baseOwn[at] === "done" && inHead[at] === "done",
  );
  if (outcomes.includes("done") && !losesTask) return { tried, restore };
  restore();
  return { tried, restore: null };
}

/** Updates the targets of the changed files. The old name of a renamed task is dropped, unless the plan keeps it. */
function alignedTargets<T extends Target>(
  targets: readonly T[],
  changedTasks: readonly TaskOutcomes<T>[],
  { keepsOldNames }: AlignmentPlan,
): T[] {
  const predecessors = renamesOf(changedTasks);
  const dropped = new Set(keepsOldNames ? [] : [...predecessors.values()].map((old) => old.target));
  const updated = new Map(
    changedTasks.map((task) => [task.target, alignedTarget(task, predecessors.get(task))]),
  );
  return targets
    .filter((target) => !dropped.has(target))
    .map((target) => updated.get(target) ?? target);
}

/**
 * Replaces files below a side's folder. Null removes one.
 * @returns a function that puts the old ones back
 */
export function putFiles(root: string, files: ReadonlyMap<string, Buffer | null>): () => void {
  const write = (contents: Iterable<readonly [string, Buffer | null]>): void => {
    for (const [file, bytes] of contents) {
      const path = join(root, file);
      // Remove the file first. If it is a symbolic link, writing to it could change a file outside the folder.
      rmSync(path, { force: true });
      mkdirSync(dirname(path), { recursive: true });
      if (bytes !== null) writeFileSync(path, bytes);
    }
    // Modules that were loaded from the old files must not be reused.
    forgetModules(root);
  };
  for (const file of files.keys()) checkInside(root, file);
  const before = [...files.keys()].map((file) => [file, bytesOf(root, file)] as const);
  write(files);
  return () => write(before);
}

/** Throws if the file lies outside the side's repository. A parent folder may be a link to the user's own files. */
function checkInside(root: string, file: string): void {
  const folder = foldersUpFrom(dirname(join(root, file))).find(existsSync)!;
  const top = realpathSync(new SideFolder(root).top);
  if ((realpathSync(folder) + sep).startsWith(top + sep)) return;
  throw new InputError(
    `in an earlier commit, ${file} resolves to a path outside the repository, so hearsay cannot replace it: use --own-benches to run each commit's own benchmarks`,
  );
}

/**
 * Whether the base may run the head's version of this file. If the file contained the code under test, the head would
 * be compared with itself. That rules out built files (possibly bundles), Vitest's in-source benchmarks, and files that
 * import only tools, data, and helpers of benchmarks that do the same.
 */
export async function isShareable(root: string, file: string, bytes: Buffer): Promise<boolean> {
  if (SCENARIO_FILE.test(file)) return namesCode(file, bytes);
  const text = bytes.toString();
  if (text.includes("import.meta.vitest")) return false;
  if (!importsOtherCode(root, file, text)) return false;
  // A file that git ignores is probably build output.
  const listed = await sourceFiles(root, `:(literal)${file}`);
  return listed.length > 0 && !BUILD_OUTPUT.test(file);
}

/** @param seen the helpers that have been read */
function importsOtherCode(
  root: string,
  file: string,
  text: string,
  seen = new Set([file]),
): boolean {
  return importsIn(text).some((name) => {
    if (isBuiltin(name) || TOOL_OR_DATA.test(name)) return false;
    const path = posix.join(posix.dirname(file), name);
    if (!name.startsWith(".") || !BENCH_PART.test(path)) return true;
    const candidates = [
      path,
      path.replace(/js$/, "ts"),
      ...[".js", ".ts", "/index.js", "/index.ts"].map((end) => path + end),
    ];
    const helper = candidates.find((one) => isFile(join(root, one)));
    if (helper === undefined || seen.has(helper)) return false;
    return importsOtherCode(root, helper, bytesOf(root, helper)!.toString(), seen.add(helper));
  });
}

/**
 * Lists the helpers and input files of a benchmark that differ between the sides. They are recognised by a path such as
 * `bench/…` or `….bench.js`. Shared inputs no longer differ.
 * @param files the files that the benchmark used, relative to the repository root
 */
export function changedBenchParts({ base, head }: Target, files: Iterable<string>): string[] {
  const parts = [...files].filter((file) => BENCH_PART.test(file) && !BUILD_OUTPUT.test(file));
  if (parts.length === 0) return [];
  const [baseTop, headTop] = [base, head].map(({ root }) => new SideFolder(root!).top);
  return parts.filter((file) => {
    const before = bytesOf(baseTop!, file);
    const after = bytesOf(headTop!, file);
    if (before === null || after === null || before.equals(after)) return false;
    const isScript = MODULE.test(file);
    // In a script, changes to comments and layout do not count.
    return !isScript || !haveSameCode(file, before.toString(), after.toString());
  });
}

function bytesOf(root: string, file: string): Buffer | null {
  return isFile(join(root, file)) ? readFileSync(join(root, file)) : null;
}

/** Runs each task once, to learn whether the side has it and whether it works there. */
async function runEachTaskOnce<T>(
  fileTargets: readonly T[],
  sourceOf: (target: T) => VariantSource,
  { signal }: AlignmentPlan,
): Promise<readonly Tried[]> {
  const requests = fileTargets.map((target) => ({ ask: "try", source: sourceOf(target) }) as const);
  const outcomes = await Promise.all(inOneProcess(requests, signal));
  signal.throwIfAborted();
  return outcomes;
}

function statusesOf(tried: readonly Tried[]): Outcome[] {
  return tried.map(({ status }) => status);
}

/**
 * A task seems renamed when its file lost as many tasks as it gained, or when it reappears in another file.
 * @returns a map from each new task to its predecessor
 */
function renamesOf<T extends Target>(
  changedTasks: readonly TaskOutcomes<T>[],
): Map<TaskOutcomes<T>, TaskOutcomes<T>> {
  const renamed = new Map<TaskOutcomes<T>, TaskOutcomes<T>>();
  // Match tasks within the same benchmark, then within the same file, and last by the task's name (`variant`).
  const keys: readonly ((one: TaskOutcomes<T>) => string)[] = [
    ({ target }) => target.head.bench,
    ({ file }) => file,
    ({ target }) => target.head.variant,
  ];
  for (const keyOf of keys) {
    const matched = new Set([...renamed.keys(), ...renamed.values()]);
    for (const group of Map.groupBy(changedTasks, keyOf).values()) {
      const unmatched = group.filter((one) => !matched.has(one));
      const lost = unmatched.filter(
        ({ baseOwn, head }) => baseOwn === "done" && head === "missing",
      );
      const gained = unmatched.filter(
        ({ baseOwn, head }) => baseOwn === "missing" && head === "done",
      );
      if (lost.length !== gained.length) continue;
      for (const [at, one] of gained.entries()) renamed.set(one, lost[at]!);
    }
  }
  return renamed;
}

/**
 * Updates a target with what the outcomes show. `base` says where the base finds the task. `known` holds fields for the
 * target's row in the report:
 * - `status`: one side lacks the task, so it is not timed.
 * - `bench.shared`, `bench.sharedInputs`: both sides have the head's version of these files.
 * - `bench.differs`: each side runs its own version of these files.
 * @param predecessor the same task under its earlier name, if it seems renamed
 */
function alignedTarget<T extends Target>(
  { target, file, changed, baseOwn, head, baseShared, sharingFailure }: TaskOutcomes<T>,
  predecessor: TaskOutcomes<T> | undefined,
): T {
  const renamed: RowBench = predecessor === undefined ? {} : { renamedFrom: predecessor.target.id };
  if (head === "missing") {
    return { ...target, known: { status: "missing-head", note: "the head does not declare it" } };
  }
  const sharedInputs = changed.filter((each) => each !== file);
  const shared = {
    ...(changed.includes(file) && { shared: file }),
    ...(sharedInputs.length > 0 && { sharedInputs }),
  };
  if (head === "failed") {
    // The task may fail on the base only because of the head's files. That is no old failure.
    const isNewFailure = baseShared !== null && baseOwn !== "failed";
    return isNewFailure ? { ...target, known: { ...target.known, bench: shared } } : target;
  }

  // The head runs the task. The base runs it from the shared file, or from its own file, or not at all.
  if (baseShared === "done") {
    const base = { ...target.base, suite: file };
    return { ...target, base, known: { bench: { ...shared, ...renamed } } };
  }

  const baseKeepsOwnFile = baseShared === null;
  const baseHasSameName = baseOwn !== "missing";
  // The base still has a renamed task under its earlier name, unless sharing has overwritten the file that declared it.
  const baseHasEarlierName = predecessor !== undefined && predecessor.baseShared === null;
  if (baseKeepsOwnFile && (baseHasSameName || baseHasEarlierName)) {
    const { base } = predecessor?.target ?? target;
    return { ...target, base, known: { bench: { differs: [...changed], ...renamed } } };
  }

  const note =
    sharingFailure === undefined
      ? "the base does not declare it"
      : `it does not run on the base: ${sharingFailure}`;
  const bench = predecessor === undefined ? {} : { bench: renamed };
  const failure = baseOwn === "failed" && ({ failsInBase: true } as const);
  return {
    ...target,
    known: { ...target.known, status: "missing-base", note, ...bench, ...failure },
  };
}
