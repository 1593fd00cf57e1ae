/** Runs the build of a commit. Under namespaces, only its writes to the commit's side last. It keeps the network. */
import { isAbsolute } from "node:path";
import { isolatedCommand, usesNamespaces } from "../isolation.js";
import type { CommitSide } from "./side.js";
import { errorLineOf, runStep, type StepOptions } from "./step.js";

/** Such a variable moves a tool's cache, perhaps out of the home folder: npm_config_cache, CARGO_HOME, GOPATH. */
const CACHE_VARIABLE = /CACHE|_HOME$|_STORE_DIR$|^GOPATH$/i;
const REFUSED_WRITE = /EROFS|read-only file system/i;

/** An unconfined build may have put the user's data aside. This is its time to restore that after Ctrl-C. */
const GRACE_MS = 10_000;
let latestTurn: Promise<unknown> = Promise.resolve();

/** A second build at the same time could save its own sample over the user's data. */
function runInTurn(line: string, options: StepOptions): Promise<void> {
  const turn = latestTurn.then(() => runStep(line, { ...options, graceMs: GRACE_MS }));
  latestTurn = Promise.allSettled([turn]);
  return turn;
}

/** As `runStep`. */
export async function runBuildStep(
  side: CommitSide,
  program: string,
  options: StepOptions,
): Promise<void> {
  // Only hearsay's own build has `args`.
  if (!usesNamespaces()) return (options.args ? runStep : runInTurn)(program, options);
  const caches = Object.entries(options.env).flatMap(([name, value = ""]) =>
    CACHE_VARIABLE.test(name) && isAbsolute(value) ? value : [],
  );
  const [wrapper, ...args] = [
    ...isolatedCommand([side.scratch, side.mirror], { keepsNetwork: true, caches }),
    ...(options.args === undefined ? ["/bin/sh", "-c", program] : [program, ...options.args]),
  ];
  // What a compiler writes to the system's temporary folder would be held in memory.
  const env = { ...options.env, TMPDIR: side.scratch };
  await runStep(wrapper, { ...options, args, env }).catch((error: Error) => {
    const line = error.message.split("\n").find((each) => REFUSED_WRITE.test(each));
    if (line === undefined) throw error;
    throw new Error(
      `${errorLineOf(line)}; a build may write only to its copy of the project, unless you pass --no-isolate`,
    );
  });
}
