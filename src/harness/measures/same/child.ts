/**
 * Entry of the process that digests the programs of hearsay's own benchmarks in one built commit. It runs each
 * benchmark once at a small size, and observes which functions run, and which kernels and files they use.
 */
import { realpathSync } from "node:fs";
import { Session, type Profiler } from "node:inspector";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import threads from "node:worker_threads";
import { sha256 } from "../../../shared/sha256.js";
import { FileLog } from "../count/files.js";
import { fileOf, SideFolder } from "../../project/folder.js";
import { post } from "../count/scripts.js";
import type { VariantSource } from "../../tasks/processes/messages.js";
import { openVariant } from "../../tasks/processes/variants.js";
import type { EditedSources } from "./edits.js";
import { hasRunAny, statementsOf, type Coverage } from "./statements.js";
import { ALL_PROTOCOLS, type DigestReply, type DigestRequest } from "./pair.js";
import { Programs, type Observed } from "./program.js";
import { WasmWatch } from "./wasm-watch.js";

const TRIAL_NODES = 2048;
const BUILT_SCRIPT = /^dist\/.*\.js$/;

// Asking for huge pages calls native code, after which no benchmark of this process would get a digest.
process.env["HEARSAY_HUGE_PAGES"] = "0";

process.on("message", (request: DigestRequest) => {
  digestAll(request).then(
    (reply) => process.send!(reply),
    (error: unknown) => process.send!({ failure: String(error) }),
  );
});
process.on("disconnect", () => process.exit(0));

async function digestAll(request: DigestRequest): Promise<DigestReply> {
  const { root, sources, areBuildsSame, edits } = request;
  let kind = KERNELS;
  // Work in another thread would go unseen. A trial's pool gets idle threads, and any other benchmark fails.
  threads.Worker = class extends threads.Worker {
    constructor() {
      if (kind !== TRIALS) throw new Error("it starts a thread");
      super("setInterval(() => {}, 1e9)", { eval: true });
    }
  };
  const observer = new Observer(root, edits);
  const loaded = new Map<Kind, unknown[]>();
  const runs = [];
  for (const source of sources) {
    kind = source.isTrial === true ? TRIALS : KERNELS;
    const entries = kind.entries.map((file) => realpathSync(join(root, "dist", file)));
    if (!loaded.has(kind)) {
      loaded.set(kind, await Promise.all(entries.map((file) => import(pathToFileURL(file).href))));
      // What ran while the scripts were loaded does not belong to the first benchmark.
      observer.take();
    }
    // A benchmark that fails gets no digest, so its timing reports the problem.
    const result = await kind.run(source, loaded.get(kind)!, observer).catch(() => null);
    const subject = {
      entries,
      backend: source.variant,
      usesAllKernels: source.bench === ALL_PROTOCOLS,
      model: source.bench === ALL_PROTOCOLS ? undefined : source.scenario?.protocol,
    };
    runs.push({ result, observed: observer.take(), subject });
  }
  // V8 does not optimise while it observes, so the parsing comes last.
  observer.stop();
  const programs = areBuildsSame ? undefined : new Programs(root);
  const filesDigest = ({ files }: Observed): string =>
    sha256(JSON.stringify(files.toSorted(([a], [b]) => (a < b ? -1 : 1))), 16);
  const digests = runs.map(({ result, observed, subject }) =>
    result === null || observed === null
      ? null
      : `${programs?.digest(observed, subject) ?? filesDigest(observed)}-${sha256(result, 8)}`,
  );
  const steps = runs.map(({ observed }) => observed?.timedSteps ?? 0);
  const runsEdits = runs.map(({ observed }) => hasRunAny(edits.scripts, observed?.ran ?? []));
  const statements = statementsOf(root, edits.scripts, observer.coverages);
  return { digests, steps, runsEdits, statements };
}

interface Kind {
  /** The scripts in dist/ that a timing of such a benchmark loads by their path. */
  readonly entries: readonly string[];
  /** @returns a text that identifies the benchmark's result, or null if it has not run */
  run(
    source: VariantSource,
    modules: readonly unknown[],
    observer: Observer,
  ): Promise<string | null>;
}

const KERNELS: Kind = {
  entries: ["bench/kernels.js"],
  async run(source, _, observer) {
    const opened = await openVariant(source, {});
    if (opened === null) return null;
    const result = `${opened.headlineSize} ${opened.variant.digest?.()}`;
    await observer.timed(() => opened.variant.run());
    await opened.close();
    return result;
  },
};

type Work = (job: object) => Promise<{ needsSetup?: true; result?: { digest: string } }>;
type TrialModules = [
  { runScenario(settings: object): Promise<unknown> },
  { WorkerPool: { prototype: { send: Work } } },
  { work: Work },
];

/** The pool runs its job in this thread, where it can be observed. The run is abandoned when that job is done. */
const TRIALS: Kind = {
  entries: ["index.js", "workers/pool.js", "workers/worker.js"],
  async run(source, modules, observer) {
    const settings = await settingsOf(source);
    return observer.timed(
      () =>
        new Promise((resolve, reject) => {
          const [library, { WorkerPool }, { work }] = modules as TrialModules;
          WorkerPool.prototype.send = async (job) => {
            const outcome = await work(job);
            if (outcome.needsSetup) return outcome;
            resolve(outcome.result?.digest ?? null);
            return new Promise(() => undefined);
          };
          library.runScenario(settings).then(() => resolve(null), reject);
        }),
    );
  },
};

async function settingsOf(source: VariantSource): Promise<object> {
  const { root, scenario, args, smallest, variant: backend } = source;
  const nodes = Math.min(smallest ? TRIAL_NODES : Infinity, scenario!.nodes);
  if (args === undefined)
    return { ...scenario, nodes, workers: 1, trials: 1, observe: false, backend };
  process.chdir(root!);
  const entry = pathToFileURL(join(root!, "dist", "measure", "run-side.js")).href;
  const side = (await import(entry)) as {
    openOneTrial(args: readonly string[], nodes: number): Promise<object>;
  };
  return side.openOneTrial(args, nodes);
}

const nothingSeen = () => ({
  ran: new Map<string, number[]>(),
  kernels: new Set<string>(),
  timedSteps: 0,
});

class Observer {
  readonly #folder: SideFolder;
  readonly #files: FileLog;
  readonly #session = new Session();
  readonly #wasm: WasmWatch;
  #seen = nothingSeen();
  /** For each built script, what each timed call has run. */
  readonly coverages = new Map<string, Coverage[]>();

  constructor(root: string, { compiled, scripts }: EditedSources) {
    this.#folder = new SideFolder(root);
    this.#files = new FileLog(this.#folder);
    this.#files.watch();
    this.#wasm = new WasmWatch(compiled.length > 0);
    // Finalizers run whenever V8 collects, so they would appear in any benchmark.
    Object.assign(FinalizationRegistry.prototype, { register: () => undefined });
    this.#session.connect();
    post(this.#session, "Profiler.enable");
    const detailed = scripts.length > 0;
    post(this.#session, "Profiler.startPreciseCoverage", { callCount: true, detailed });
  }

  /** Runs the part of a benchmark that a timing would measure. */
  async timed<T>(call: () => T | Promise<T>): Promise<T> {
    this.#collect(false);
    const result = await call();
    this.#collect(true);
    return result;
  }

  /** What has happened since the last call. Null if work or files may have been missed. */
  take(): (Observed & { readonly timedSteps: number }) | null {
    this.#collect(false);
    const seen = this.#seen;
    this.#seen = nothingSeen();
    const { files, unseen } = this.#files.take();
    if (unseen !== null || seen.ran.size === 0) return null;
    return { ...seen, files: files.filter(([name]) => !BUILT_SCRIPT.test(name)) };
  }

  #collect(isTimed: boolean): void {
    const { result } = post<Profiler.TakePreciseCoverageReturnType>(
      this.#session,
      "Profiler.takePreciseCoverage",
    );
    const { ran } = this.#seen;
    for (const { url, functions } of result) {
      const file = fileOf(url);
      const name = file === null ? null : this.#folder.nameOf(file);
      if (file === null || name === null) continue;
      if (!BUILT_SCRIPT.test(name)) {
        this.#files.note(file);
        continue;
      }
      // The range at offset 0 is the script itself.
      const ranges = functions.map(({ ranges: [whole] }) => whole!);
      const called = ranges.filter(({ count, startOffset }) => count > 0 && startOffset > 0);
      ran.set(file, [...(ran.get(file) ?? []), ...called.map(({ startOffset }) => startOffset)]);
      if (!isTimed) continue;
      const coverage = functions.flatMap((one) => one.ranges);
      this.coverages.set(file, [...(this.coverages.get(file) ?? []), coverage]);
    }
    const { kernels, steps } = this.#wasm.take();
    for (const name of kernels) this.#seen.kernels.add(name);
    if (isTimed) this.#seen.timedSteps += steps;
  }

  stop(): void {
    post(this.#session, "Profiler.stopPreciseCoverage");
  }
}
