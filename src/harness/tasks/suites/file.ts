/**
 * Runs a suite, written for a tool such as tinybench or Vitest. hearsay's adapters stand in for the tool. Whenever the
 * file is about to time some of its tasks together (a batch), they report the batch instead, and give the file
 * placeholder timings. hearsay can pause the file at that point to time a task itself, so the file's own setup and
 * cleanup run as usual.
 *
 * A file can run only once per process: to list its benchmarks (`listSuite`), to open one batch (`openBatch`), or to
 * visit all batches (`walkSuite`).
 */
import { existsSync, realpathSync } from "node:fs";
import { setSourceMapsSupport } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { setFlagsFromString } from "node:v8";
import { missedData, watchMissedData } from "../../sides/copies/reads.js";
import { BENCH_FILE } from "../../project/tools.js";
import { loadedFiles } from "./loaded.js";
import { terminalOnly } from "../../../shared/terminal-only.js";
import { firstLineOf } from "../../../shared/errors.js";
import { collectOnlyWhenFull } from "../timer/garbage.js";
import { SourceError } from "../../../shared/loader/compile.js";
import { importScript, registerLoader } from "../../../shared/loader/hooks.js";
import { enterSide } from "../../sides/copies/enter.js";
import { inspection } from "../../project/inspection.js";
import type { Listing, Reply, SuiteLoader, VariantSource } from "../processes/messages.js";
import { finishFile, replyAndExit } from "../processes/answering.js";
import { halt, installGuard, isOneAtATime, report, restrict } from "../processes/guard.js";
import { endQuickStart } from "../processes/quick-start.js";
import type { Batch, Collector } from "./collector.js";
import { collectMitata } from "./tools/mitata.js";
import { collectNodeBench } from "./tools/node-bench.js";
import { loadAsMain, preload } from "./modules.js";
import { benchId, isWasmInputs, withoutLogin } from "../../project/names.js";
import { exit, QUIET_MS, refuseSynchronousRun, Script } from "./script.js";
import { collectBenchmarkJs } from "./tools/benchmark.js";
import { OtherTool, refuseOtherTools, toolOf } from "../../project/tools.js";
import { collectTinybench } from "./tools/tinybench.js";
import { costlyTaskNotes, expectTimedTask, forgetUntimedCalls } from "./untimed-calls.js";
import type { TestSettings } from "./vite/messages.js";

export interface SuiteFile {
  /** The working directory of the process, so that each side reads its own files. */
  readonly root: string;
  /** When two tasks of the file are compared, the working directory of the second task. */
  readonly headRoot?: string | undefined;
  /** The file's path relative to `root`. */
  readonly suite: string;
}

export interface OpenBatch extends Batch {
  /** The notes about the file so far. */
  notes(): string[];
  /** Lets the file continue, and waits for its end. */
  close(): Promise<void>;
}

/**
 * Maglev, V8's mid-tier compiler, may inline a hot function, which then runs several times slower than its own optimised
 * code for seconds. Some warm-ups would end in that state. This flag does not affect top-tier code.
 */
const NO_MIDDLE_TIER_INLINING = "--no-maglev-inlining";

/** The ignored options of Vitest that may select a benchmark's data. */
const GIVES_SETTINGS = ["globalSetup", "provide", "--project"];

/** With --no-isolate, the time that a script gets after its last line. Its work there may restore the user's data. */
const END_MS_MAX = 60_000;

const RUNS_NO_TASK =
  "runs none of its tasks, so --no-isolate times none: add await bench.run(), or name the script that runs them";

/** The " (2)" that `uniqueNames` adds to a repeated group. */
const REPEAT_SUFFIX = /[ /]\(\d+\)$/;

/**
 * What a caller of `runFile` provides. `visit` gets each batch, and may pause the file by returning a promise. `note`
 * gets lines for the user. `wants` singles out task groups, so that Vitest skips the others.
 */
type Listener = Omit<Collector, "touch"> & {
  /** The reply to the parent if the file ends the process. */
  readonly replyAtExit?: () => Reply;
  /** Set if the file must not end without a task after a sign of failure. */
  readonly expectsTask?: true;
};

/** If no group is singled out, all groups run. */
const SINGLE_OUT_NONE: Listener["wants"] = () => false;

/** Lists the benchmarks that a file declares. The list is empty if the file does not exist. */
export function listSuite(source: SuiteFile, loader: SuiteLoader): Promise<Listing> {
  // An error's stack then has the lines of the sources.
  setSourceMapsSupport(true);
  if (loader.guard?.ignored.length) watchMissedData(loader.guard);
  return listBenches(source, loader).catch((error: unknown) => {
    if (!(error instanceof OtherTool)) throw error;
    return { benches: [], notes: [], neverEnds: false, refusal: error.message };
  });
}

async function listBenches(source: SuiteFile, loader: SuiteLoader): Promise<Listing> {
  const benches = new Map<string, { path: readonly string[]; batches: string[][] }>();
  const notes = new Set<string>();
  const listingOf = (neverEnds: boolean): Listing => ({
    benches: [...benches].map(([id, bench]) => ({ id, ...bench })),
    notes: [...notes],
    neverEnds,
    missed: missedData(),
    ...(!BENCH_FILE.test(source.suite) && { loaded: loadedFiles(source.root) }),
  });
  const neverEnds = await runFile(source, loader, {
    replyAtExit: () => ({ listing: listingOf(false) }),
    expectsTask: true,
    visit({ path, tasks }) {
      for (const line of costlyTaskNotes()) notes.add(line);
      const id = benchId(source.suite, path);
      benches.getOrInsert(id, { path, batches: [] }).batches.push(tasks.map(({ name }) => name));
      return undefined;
    },
    wants: SINGLE_OUT_NONE,
    note: (line) => void notes.add(line),
  });
  return listingOf(neverEnds);
}

/**
 * Runs the file up to the batch that contains the task `source.variant` of the benchmark `source.bench`, and pauses it.
 * @returns null when the file does not declare it
 */
export function openBatch(
  source: SuiteFile & Pick<VariantSource, "bench" | "variant" | "watchesData">,
  loader: SuiteLoader,
): Promise<OpenBatch | null> {
  if (source.watchesData && loader.guard) watchMissedData(loader.guard);
  const { suite, bench, variant } = source;
  const opened = Promise.withResolvers<OpenBatch | null>();
  const released = Promise.withResolvers<void>();
  const notes = new Set<string>();
  let state: "looking" | "open" | "closed" = "looking";
  const close = (): Promise<void> =>
    finishFile(() => {
      state = "closed";
      released.resolve();
      return finished;
    });
  // The file calls its earlier tasks on the way, which must not affect how V8 optimises this one. So the compilers are
  // off for those calls, until `forgetUntimedCalls` discards what V8 has learnt from them.
  expectTimedTask();
  const finished = runFile(source, loader, {
    visit(batch) {
      const hasTask = batch.tasks.some(({ name }) => name === variant);
      // Returning undefined lets the file go on. Returning a promise pauses it at this batch.
      if (state !== "looking" || !hasTask || benchId(suite, batch.path) !== bench) return undefined;
      state = "open";
      for (const line of [...costlyTaskNotes(), ...forgetUntimedCalls()]) notes.add(line);
      setFlagsFromString(NO_MIDDLE_TIER_INLINING);
      collectOnlyWhenFull();
      opened.resolve({ ...batch, notes: () => [...notes], close });
      return released.promise;
    },
    // Vitest knows a repeated group by its declared name, without the suffix. With --no-isolate, any test may restore data.
    wants: (path) =>
      !isOneAtATime &&
      [bench, bench.replace(REPEAT_SUFFIX, "")].includes(benchId(suite, path.map(withoutLogin))),
    note: (line) => void notes.add(line),
  }).then(
    () => opened.resolve(null),
    // An uncaught error ends the process, as it does in plain Node.
    (error: unknown) => (state === "open" ? exit(1) : opened.reject(error)),
  );
  return opened.promise;
}

/**
 * Runs the whole file, and lets `work` use each batch when the file reaches it. A file that calls
 * tinybench's `runSync` cannot wait, so it ends at that batch.
 */
export async function walkSuite(
  source: SuiteFile,
  loader: SuiteLoader,
  work: (bench: string, batch: Batch) => Promise<void>,
): Promise<void> {
  let workQueue = Promise.resolve();
  await runFile(source, loader, {
    visit(batch) {
      workQueue = workQueue.then(() => work(benchId(source.suite, batch.path), batch));
      return workQueue;
    },
    wants: SINGLE_OUT_NONE,
    note: () => undefined,
  });
  await workQueue;
}

/**
 * Runs the file, and reports each batch to `listener`, which may pause the file there by returning a promise.
 * @returns whether the file never ends: it keeps Node running after its last line, but declares nothing more. Later
 * processes get this answer as `loader.neverEnds`, so that they need not wait to find it out.
 */
async function runFile(
  source: SuiteFile,
  loader: SuiteLoader,
  listener: Listener,
): Promise<boolean> {
  if (!existsSync(join(source.root, source.suite))) return false;
  enterSide(join(source.root, loader.folder ?? ""), loader.guard);
  installGuard(() => source.suite, loader);
  if (isWasmInputs(source.suite)) return visitWasmInputs(source, loader, listener);
  // `script` watches for the file's end or failure. It also counts "touches", which are signs of activity: the file has
  // declared something, or reached a batch.
  // A tool with hooks runs them after a failure, and decides when a file has ended. A script has only its last lines.
  const mustEnd = isOneAtATime && toolOf(join(source.root, source.suite)).host === "node";
  if (mustEnd) refuseSynchronousRun(join(source.root, source.suite));
  const reallyExit = (failure: string | undefined): never => {
    if (failure !== undefined) report("end", `it failed: ${terminalOnly(failure)}`);
    else if (progress.isPaused) report("end", "it called process.exit() while a task was timed");
    return replyAndExit(listener.replyAtExit?.());
  };
  const script = mustEnd ? new Script(END_MS_MAX, reallyExit) : new Script(QUIET_MS);
  const { collector, progress } = trackProgress(script, listener);
  const isKnownToNeverEnd = loader.neverEnds === true;
  const { loading, unrunBatches } = await startFile(source, loader, collector);
  const noteLateFailure = (error: unknown): void => listener.note(lateFailureNote(error));
  let neverEnds: boolean;
  try {
    await script.load(loading);
    neverEnds = await waitForEnd(script, progress, listener, isKnownToNeverEnd);
    if (script.beforeExit()) await waitForEnd(script, progress, listener, false);
  } catch (error) {
    script.end(true, noteLateFailure);
    if (mustEnd && !isLinkError(error))
      report("end", `it failed: ${terminalOnly(firstLineOf(error))}`);
    // An error after the last batch gets only a note: the file may have failed on its placeholder timings.
    const isAfterLastBatch =
      progress.touchesAfterBatch === script.touches &&
      unrunBatches().every(({ tasks }) => tasks.length === 0);
    // Vitest's adapter has already turned such errors into notes, so any error that it throws is a real failure.
    // A file for ChainSafe's tool never sees timings.
    const file = join(source.root, source.suite);
    if (!isAfterLastBatch || toolOf(file).host !== "node") throw error;
    noteLateFailure(error);
    return false;
  }
  if (mustEnd && !script.isIdle)
    report("end", `it keeps Node running for more than ${END_MS_MAX / 1000} s`);
  // Tasks that the file has declared but never run are reported too, unless they would get real data.
  const unrun = unrunBatches();
  if (!isOneAtATime)
    for (const batch of unrun) await Promise.race([script.failed, collector.visit(batch)]);
  else if (unrun.some(({ tasks }) => tasks.length > 0)) {
    if (progress.touchesAfterBatch === undefined) throw new OtherTool(RUNS_NO_TASK);
    listener.note("with --no-isolate, tasks that the file does not run are left out");
  }
  script.end(false, noteLateFailure);
  // Many scripts end with `main().catch(console.error)`.
  if (listener.expectsTask && progress.touchesAfterBatch === undefined) {
    if (script.printedError) throw script.printedError;
    if (process.exitCode) throw new Error(`it set the exit code ${process.exitCode}`);
  }
  return neverEnds;
}

/**
 * Waits for the work that a file does after its last line, such as batches that it starts from a timer.
 * @returns whether the file never ends, as for `runFile`
 */
async function waitForEnd(
  script: Script,
  progress: Readonly<Progress>,
  listener: Listener,
  isKnownToNeverEnd: boolean,
): Promise<boolean> {
  /** Waits until Node would exit. False if the file keeps it running for QUIET_MS without a touch. */
  const waitForIdle = async (): Promise<boolean> => !isKnownToNeverEnd && (await script.idle());
  const touchesAtLastLine = script.touches;
  const isIdle = await waitForIdle();
  const neverEnds = !isIdle && script.touches === touchesAtLastLine;
  if (!isIdle && !isKnownToNeverEnd) {
    listener.note(
      `the file keeps Node running, so tasks declared after a pause of more than ${QUIET_MS / 1000} s are ignored`,
    );
  }
  // Wait for the latest pause to end. The file may then reach another batch and be paused again, so repeat.
  let awaitedPause: Promise<void> | undefined;
  while (awaitedPause !== progress.latestPause) {
    awaitedPause = progress.latestPause;
    await Promise.race([script.failed, awaitedPause]);
    await waitForIdle();
  }
  return neverEnds;
}

/** How far a running file has got. */
interface Progress {
  /** Resolves when the listener releases the latest batch at which it has paused the file. */
  latestPause?: Promise<void>;
  isPaused?: boolean;
  /** The value of `script.touches` when the file went on after its latest batch. */
  touchesAfterBatch?: number;
}

/** Makes the collector to which the adapters report. It passes each batch on to `listener`, and updates `progress`. */
function trackProgress(
  script: Script,
  listener: Listener,
): { readonly collector: Collector; readonly progress: Readonly<Progress> } {
  const progress: Progress = {};
  const withUniqueNames = uniqueNames();
  const finishBatch = (): void => {
    progress.touchesAfterBatch = script.touches;
  };
  const collector: Collector = {
    ...listener,
    touch: () => script.touch(),
    visit(batch) {
      script.touch();
      if (batch.tasks.length === 0) return undefined;
      const pause = listener.visit(withUniqueNames(batch));
      if (pause === undefined) {
        finishBatch();
        return undefined;
      }
      progress.isPaused = true;
      progress.latestPause = pause.then(() => {
        progress.isPaused = false;
        finishBatch();
      });
      return progress.latestPause;
    },
  };
  return { collector, progress };
}

/** Such an error comes before the first line of an ES module runs. */
function isLinkError(error: unknown): boolean {
  const isMissing = /^Cannot find (module|package)|does not provide an export/;
  return error instanceof SourceError || isMissing.test(firstLineOf(error));
}

function lateFailureNote(error: unknown): string {
  const reason = terminalOnly(firstLineOf(error));
  return `the file failed after running its tasks (${reason}). The cause may be the placeholder timings that hearsay gives it. Any tasks declared after the failure are left out.`;
}

/**
 * Visits the batches of a wasm-inputs file, which declares inputs on which to compare WASM with TypeScript. Such a file
 * runs nothing itself, so one process can open its tasks repeatedly.
 */
async function visitWasmInputs(
  { root, suite, variant }: SuiteFile & { readonly variant?: string },
  loader: SuiteLoader,
  listener: Pick<Collector, "visit">,
): Promise<false> {
  const { batchesOf, readInputs } = await import("../wasm/inputs.js");
  endQuickStart();
  wasmInputsHooks ??= startLoader(suite, loader);
  const { urlOf } = await wasmInputsHooks;
  const inputs = await readInputs(join(root, suite), (file) => importScript(urlOf(file)));
  for (const batch of batchesOf(inputs, variant)) await listener.visit(batch);
  return false;
}

/** The module hooks of `visitWasmInputs`, which are installed only once per process. */
let wasmInputsHooks: ReturnType<typeof startLoader> | undefined;

/** The Vitest settings of a file that is loaded without Vite. */
const NO_SETTINGS: TestSettings = {
  env: {},
  setupFiles: [],
  environment: "node",
  environmentOptions: {},
  hookOrder: "stack",
  ignored: [],
};

/**
 * Installs the module hooks that load the user's files, through the Vite server at the socket `vite` if there is one.
 * @param hasInterop whether all properties of a CommonJS package can be imported by name, as in Vitest
 * @returns the project's Vitest settings, and `urlOf`, which gives the URL by which to import a file
 */
export async function startLoader(
  suite: string,
  { vite = null, preloads = [] }: SuiteLoader,
  hasInterop = false,
): Promise<{ readonly settings: TestSettings; readonly urlOf: (file: string) => string }> {
  restrict();
  registerLoader({
    isForVitest: hasInterop && vite === null,
    hasOwnHooks: preloads.length > 0,
    unnoted: (work) => inspection.asHarnessWork(work),
  });
  if (vite === null) {
    return { settings: NO_SETTINGS, urlOf: (file) => pathToFileURL(realpathSync(file)).href };
  }
  const client = await (await import("./vite/client.js")).connectVite(vite, suite, hasInterop);
  Object.assign(process.env, client.settings.env);
  return client;
}

/**
 * Installs the adapters of the benchmarking tools, and starts importing the file.
 * @returns `loading`, the import; and `unrunBatches`, which gives the tasks that the file has declared and never run
 */
async function startFile(
  { root, suite }: SuiteFile,
  loader: SuiteLoader,
  collector: Collector,
): Promise<{ readonly loading: Promise<unknown>; readonly unrunBatches: () => Batch[] }> {
  const file = join(root, suite);
  const { host } = toolOf(file);
  const usesVitest = host === "vitest";
  if (!usesVitest || loader.preloads !== undefined) endQuickStart();
  await preload(loader.preloads ?? []);
  const { settings, urlOf } = await startLoader(suite, loader, usesVitest);
  refuseOtherTools(file);
  for (const name of usesVitest ? settings.ignored : []) {
    const changesState = name === "globalSetup" && !loader.omitsGlobalSetup;
    if (changesState || (loader.isGuarded && GIVES_SETTINGS.includes(name))) halt("option", name);
  }
  const importFile = async (path: string): Promise<unknown> => importScript(urlOf(path));
  // Each call installs an adapter, and returns a function that takes its unrun batches.
  const unrunTakers = [
    collectTinybench(collector),
    collectMitata(collector),
    collectBenchmarkJs(collector),
  ];
  const load = async (): Promise<unknown> => {
    if (usesVitest) {
      const { runVitestFile } = await import("./tools/vitest-file.js");
      return runVitestFile({ file, settings, importFile }, collector);
    }
    if (host === "chainsafe") {
      const { runChainsafeFile } = await import("./tools/chainsafe.js");
      return runChainsafeFile({ file, importFile }, loader.setupFiles ?? [], collector);
    }
    loadAsMain(urlOf(file), loader.args);
    const runDeclared = collectNodeBench(collector);
    await importFile(file);
    return runDeclared();
  };
  return { loading: load(), unrunBatches: () => unrunTakers.flatMap((takeUnrun) => takeUnrun()) };
}

/** The group to which the batches with one path are being added. */
interface Group {
  /** 1 for the first group with this path, 2 for its first repetition, and so on. */
  readonly number: number;
  readonly taskNames: Set<string>;
}

/**
 * Returns a function that renames successive batches, so that a path and a name identify one task:
 * - Within a batch, the tasks "a" and "a" become "a" and "a (2)".
 * - Batches with the same path "sort" form one group, until a batch repeats the name of an earlier task. That batch
 *   starts the group "sort (2)".
 */
export function uniqueNames(): (batch: Batch) => Batch {
  const groupsByPath = new Map<string, Group>();
  return (batch) => {
    const path = batch.path.map(withoutLogin);
    const tasks = batch.tasks.map((task) => ({ ...task, name: withoutLogin(task.name) }));
    const key = path.join("/");
    const latest = groupsByPath.get(key) ?? { number: 1, taskNames: new Set<string>() };
    const repeatsTask = tasks.some(({ name }) => latest.taskNames.has(name));
    const group: Group = repeatsTask ? { number: latest.number + 1, taskNames: new Set() } : latest;
    groupsByPath.set(key, group);
    const renamed = tasks.map((task) => ({
      ...task,
      name: reserveName(task.name, group.taskNames),
    }));
    if (group.number === 1) return { path, tasks: renamed };
    const groupName = numbered(path.at(-1) ?? "", group.number);
    return { path: [...path.slice(0, -1), groupName], tasks: renamed };
  };
}

/** Finds the first of "name", "name (2)", "name (3)" … that is not in `taken`, and adds it. */
function reserveName(name: string, taken: Set<string>): string {
  let number = 1;
  while (taken.has(numbered(name, number))) number++;
  const unique = numbered(name, number);
  taken.add(unique);
  return unique;
}

function numbered(name: string, number: number): string {
  return number === 1 ? name : `${name} (${number})`.trim();
}
