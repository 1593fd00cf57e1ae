/**
 * Runs a commit's build or install script. Under namespaces, only its writes to the commit's side last, and only the
 * command of --build has the network.
 */
import { isAbsolute, join } from "node:path";
import { InputError, invariant } from "../../../shared/errors.js";
import { hasRefusedConnection, isolatedCommand, usesNamespaces } from "../isolation.js";
import type { CommitSide } from "./side.js";
import { errorLineOf, runStep, type StepOptions } from "./step.js";

/** A comparison needs something that hearsay does not run, or does not allow, by itself. */
export class NeedsCommand extends InputError {
  /** What --build must run before the project's build, if anything. */
  readonly step: string;

  constructor(message: string, step = "") {
    super(message);
    this.step = step;
  }
}

/** Runs its arguments, and then copies the counters of its network, which ends with it, to the file $0. */
const KEEP_COUNTERS = '"$@"; code=$?; cat /proc/self/net/snmp > "$0"; exit $code';

/** Such a variable moves a tool's cache, perhaps out of the home folder: npm_config_cache, CARGO_HOME, GOPATH. */
const CACHE_VARIABLE = /CACHE|_HOME$|_STORE_DIR$|^GOPATH$/i;
const REFUSED_WRITE = /EROFS|read-only file system/i;

/** An unconfined build may have put the user's data aside. This is its time to restore that after Ctrl-C. */
const GRACE_MS = 10_000;
let latestRun: Promise<unknown> = Promise.resolve();

/** A second build at the same time could save its own sample over the user's data. */
function runOneAtATime(line: string, options: StepOptions): Promise<void> {
  const run = latestRun.then(() => runStep(line, { ...options, graceMs: GRACE_MS }));
  latestRun = Promise.allSettled([run]);
  return run;
}

/**
 * As `runStep`.
 * @param isAsked whether it is the command of --build
 * @throws NeedsCommand if it fails after a refused connection
 */
export async function runBuildStep(
  side: CommitSide,
  program: string,
  options: StepOptions,
  isAsked: boolean,
): Promise<void> {
  if (!usesNamespaces()) {
    // Only hearsay's own build has `args`.
    if (options.args) return runStep(program, options);
    invariant(isAsked, "a script that nobody asked for needs namespaces");
    return runOneAtATime(program, options);
  }
  const caches = Object.entries(options.env).flatMap(([name, value = ""]) =>
    CACHE_VARIABLE.test(name) && isAbsolute(value) ? value : [],
  );
  const counters = join(side.scratch, "network");
  const [wrapper, ...args] = [
    ...isolatedCommand([side.scratch, side.mirror], { keepsNetwork: isAsked, caches }),
    ...(isAsked ? [] : ["/bin/sh", "-c", KEEP_COUNTERS, counters]),
    ...(options.args === undefined ? ["/bin/sh", "-c", program] : [program, ...options.args]),
  ];
  // What a compiler writes to the system's temporary folder would be held in memory.
  const env = { ...options.env, TMPDIR: side.scratch, npm_config_update_notifier: "false" };
  await runStep(wrapper, { ...options, args, env }).catch((error: Error) => {
    const line = error.message.split("\n").find((each) => REFUSED_WRITE.test(each));
    if (line !== undefined)
      throw new Error(
        `${errorLineOf(line)}; a build may write only to its copy of the project, unless you pass --build and --no-isolate`,
      );
    // The kernel does not count a refused Unix socket.
    const isRefused = hasRefusedConnection(counters) || /ECONNREFUSED/.test(error.message);
    if (isAsked || !isRefused) throw error;
    throw new NeedsCommand(`${program} failed without the network: ${errorLineOf(error.message)}`);
  });
}
