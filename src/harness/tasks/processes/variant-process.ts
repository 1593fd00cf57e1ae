/** The parent's handle on a timing process (child.ts). The child holds one variant. */
import type { ChildProcess } from "node:child_process";
import { announceWarnings } from "../../../shared/step-findings.js";
import { untilChanged } from "../../sides/caches.js";
import { AskedProcess, forkChild, type Fork } from "./asked-process.js";
import { guardOf, writableIn } from "../../sides/copies/origins.js";
import { compileLogFlags, withCompileLog } from "../timer/compile-log.js";
import {
  isProgram,
  type VariantSource,
  type Reply,
  type Request,
  type SuiteLoader,
} from "./messages.js";
import { quickStartEnv } from "./quick-start.js";
import { throwIfStopped } from "./stops.js";
import { appliedLaunch, isGuardedFile, userGivesSettings } from "../../project/scripts/applied.js";
import { benchrcPaths } from "../../project/scripts/benchrc.js";
import { viteSocket } from "../suites/vite/process.js";

type StartedFor = Pick<VariantSource, "root" | "suite" | "nodeFlags"> & {
  readonly variant?: string;
};

export interface VariantProcessOptions {
  /** The length of a dummy environment variable, which shifts the stack so that its alignment varies between processes. */
  readonly padding?: number;
  /** Seeds Math.random, which stays V8's own function. */
  readonly seed?: number;
  /** Whether the process only finds out which of V8's compiler tiers run the variant. Its times do not count. */
  readonly isProbe?: boolean;
  /** The file that the process will load. It decides the flags and variables. */
  readonly source?: StartedFor | undefined;
}

/**
 * Suites that keep Node running after their last line, as an open server does. The child that lists a suite's
 * benchmarks finds that out, and later children are told, so that they do not wait for the suite to end.
 */
const neverEndingFiles = new Set<string>();

export class VariantProcess extends AskedProcess<Request & SuiteLoader, Reply> {
  /** The name of the suite's task that the child has opened, and may need to clean up. */
  #openTask: string | undefined;

  constructor(options: VariantProcessOptions = {}, fork?: Fork) {
    super(startChild(options, fork));
  }

  /** Sends a request. If it names a suite, the fields that tell the child how to load that file are added. */
  override async ask(request: Request): Promise<Reply> {
    // A request that opens a variant names the file in `source`. "benches", which lists a suite, names it directly.
    const opensVariant = "source" in request;
    if (!opensVariant && request.ask !== "benches") return super.ask(request);
    if (opensVariant) throwIfStopped();
    const location = opensVariant ? request.source : request;
    const loader = await suiteLoader(location);
    // The loader has the field `vite` for every suite, and is empty for anything else.
    const isSuite = "vite" in loader;
    const task = "variant" in location ? `${location.variant} in ` : "";
    this.#openTask = opensVariant && isSuite ? `${task}${location.suite}` : undefined;
    const reply = await super.ask({ ...request, ...loader });
    if (reply.listing?.neverEnds === true) {
      const file = `${location.root}/${location.suite}`;
      neverEndingFiles.add(file);
      untilChanged(location.root!, () => neverEndingFiles.delete(file));
    }
    return reply;
  }

  /** Lets a user's suite clean up, as with `afterAll`. Resolves to the hook's error, and never rejects. */
  async cleanUp(): Promise<string | undefined> {
    const task = this.#openTask;
    if (task === undefined) return undefined;
    this.#openTask = undefined;
    // A process that has failed or was stopped cannot clean up.
    const error = (await super.ask({ ask: "close" }).catch(() => undefined))?.cleanUpError;
    if (error === undefined) return undefined;
    announceWarnings({ [`clean-up ${task}`]: `the clean-up of ${task} fails: ${error}` });
    return error;
  }

  /** Cleans up, and ends the process. Never rejects. */
  async close(): Promise<void> {
    await this.cleanUp();
    this.stop();
  }
}

/** The flag only makes the module node:bench available. Node has it since 26.9. */
const NODE_BENCH_FLAGS = ["--experimental-bench"].filter((flag) =>
  process.allowedNodeEnvironmentFlags.has(flag),
);

/** How any process that loads a benchmark starts. Its flags and variables are those of the project's script, then the user's. */
export function startOf(source: StartedFor | undefined): {
  flags: string[];
  env: NodeJS.ProcessEnv;
  writable: string[] | undefined;
} {
  const { root = null, suite } = source ?? {};
  const isSuite = root !== null && typeof suite === "string" && !isProgram(suite);
  const { flags, env } = appliedLaunch(source);
  return {
    flags: [...NODE_BENCH_FLAGS, ...flags, ...(source?.nodeFlags ?? [])],
    env: { ...process.env, ...env },
    writable: isSuite ? writableIn(root) : undefined,
  };
}

function startChild(
  { padding = 0, isProbe = false, seed, source }: VariantProcessOptions,
  fork: Fork | undefined,
): ChildProcess {
  const file = ["measure", "child.js"];
  const { flags, env: variables, writable } = startOf(source);
  // V8 takes 31 bits, and 0 means no seed. The user's own flag comes later, and wins.
  if (seed !== undefined) flags.unshift(`--random-seed=${1 + (seed % 2 ** 30)}`);
  const env = {
    ...variables,
    ...quickStartEnv(),
    HEARSAY_PADDING: "x".repeat(padding),
    ...(isProbe && { HEARSAY_PROBE: "1" }),
  };
  if (!isProbe) return forkChild({ file, env, flags, writable }, fork);
  // A probe calls V8's internal functions, and gets a file descriptor to which V8 logs what it compiles.
  const probeFlags = [...flags, "--allow-natives-syntax", ...compileLogFlags];
  return withCompileLog((descriptors) =>
    forkChild({ file, env, flags: probeFlags, descriptors, writable }, fork),
  );
}

/**
 * How a child should load a suite. Empty for anything else: a built-in benchmark, or a WASM node program.
 * `vite` is the socket of the Vite server that transforms the suite's modules, or null if Node loads them itself.
 * `guard` keeps the suite inside its side.
 */
export async function suiteLoader({
  root,
  suite,
}: Pick<VariantSource, "root" | "suite">): Promise<SuiteLoader> {
  if (root === null || typeof suite !== "string" || isProgram(suite)) return {};
  const launch = appliedLaunch({ root, suite });
  const { env, config, projects, preloads, needsNode, hidesNodeEnv, folder, args = [] } = launch;
  const setupFiles = benchrcPaths("setupFiles", root, suite, launch);
  const isGuarded = isGuardedFile(suite);
  return {
    vite: needsNode ? null : await viteSocket(root, suite, { env, config, projects, isGuarded }),
    ...(preloads.length > 0 && { preloads }),
    ...(folder && { folder }),
    ...(args.length > 0 && { args }),
    ...(setupFiles.length > 0 && { setupFiles }),
    ...(isGuarded && { isGuarded }),
    ...(userGivesSettings() && { omitsGlobalSetup: true }),
    ...(hidesNodeEnv && { hidesNodeEnv }),
    neverEnds: neverEndingFiles.has(`${root}/${suite}`),
    guard: await guardOf(root, env),
  };
}
