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
import { ALL_PROTOCOLS, type DigestReply, type DigestRequest } from "./pair.js";
import { Programs, type Observed } from "./program.js";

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

async function digestAll({ root, sources, areBuildsSame }: DigestRequest): Promise<DigestReply> {
  let kind = KERNELS;
  // Work in another thread would go unseen. A trial's pool gets idle threads, and any other benchmark fails.
  threads.Worker = class extends threads.Worker {
    constructor() {
      if (kind !== TRIALS) throw new Error("it starts a thread");
      super("setInterval(() => {}, 1e9)", { eval: true });
    }
  };
  const observer = new Observer(root);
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
    const result = await kind.run(source, loaded.get(kind)!).catch(() => null);
    const subject = {
      entries,
      backend: source.variant,
      usesAllKernels: source.bench === ALL_PROTOCOLS,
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
  return { digests };
}

interface Kind {
  /** The scripts in dist/ that a timing of such a benchmark loads by their path. */
  readonly entries: readonly string[];
  /** @returns a text that identifies the benchmark's result, or null if it has not run */
  run(source: VariantSource, modules: readonly unknown[]): Promise<string | null>;
}

const KERNELS: Kind = {
  entries: ["bench/kernels.js"],
  async run(source) {
    const opened = await openVariant(source, {});
    if (opened === null) return null;
    const result = `${opened.headlineSize} ${opened.variant.digest?.()}`;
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
  run: ({ scenario, variant: backend }, modules) =>
    new Promise((resolve, reject) => {
      const [library, { WorkerPool }, { work }] = modules as TrialModules;
      WorkerPool.prototype.send = async (job) => {
        const outcome = await work(job);
        if (outcome.needsSetup) return outcome;
        resolve(outcome.result?.digest ?? null);
        return new Promise(() => undefined);
      };
      const small = { nodes: TRIAL_NODES, workers: 1, trials: 1, observe: false };
      library.runScenario({ ...scenario, ...small, backend }).then(() => resolve(null), reject);
    }),
};

class Observer {
  readonly #folder: SideFolder;
  readonly #files: FileLog;
  readonly #session = new Session();
  #kernels = new Set<string>();

  constructor(root: string) {
    this.#folder = new SideFolder(root);
    this.#files = new FileLog(this.#folder);
    this.#files.watch();
    watchExports((name) => this.#kernels.add(name));
    // Finalizers run whenever V8 collects, so they would appear in any benchmark.
    Object.assign(FinalizationRegistry.prototype, { register: () => undefined });
    this.#session.connect();
    post(this.#session, "Profiler.enable");
    post(this.#session, "Profiler.startPreciseCoverage", { callCount: true, detailed: false });
  }

  /** What has happened since the last call. Null if work or files may have been missed. */
  take(): Observed | null {
    const { result } = post<Profiler.TakePreciseCoverageReturnType>(
      this.#session,
      "Profiler.takePreciseCoverage",
    );
    const ran = new Map<string, number[]>();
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
      ran.set(
        file,
        called.map(({ startOffset }) => startOffset),
      );
    }
    const kernels = this.#kernels;
    this.#kernels = new Set();
    const { files, unseen } = this.#files.take();
    if (unseen !== null || ran.size === 0) return null;
    const data = files.filter(([name]) => !BUILT_SCRIPT.test(name));
    return { ran, files: data, kernels };
  }

  stop(): void {
    post(this.#session, "Profiler.stopPreciseCoverage");
  }
}

/** Reports each export of a WebAssembly instance that is looked up or called. Some have computed names. */
function watchExports(onUse: (name: string) => void): void {
  const { prototype } = WebAssembly.Instance;
  const real = Object.getOwnPropertyDescriptor(prototype, "exports")!;
  const watched = ([name, value]: [string, unknown]): [string, PropertyDescriptor] => {
    const call = (...args: unknown[]): unknown => {
      onUse(name);
      return Reflect.apply(value as () => unknown, undefined, args);
    };
    const get = (): unknown => {
      onUse(name);
      return typeof value === "function" ? call : value;
    };
    return [name, { get, enumerable: true }];
  };
  Object.defineProperty(prototype, "exports", {
    get(this: WebAssembly.Instance) {
      const exports = Object.entries(real.get!.call(this) as WebAssembly.Exports);
      return Object.defineProperties({}, Object.fromEntries(exports.map(watched)));
    },
  });
}
