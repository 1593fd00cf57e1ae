/** Runs the build of a commit. Under namespaces, only its writes to the commit's side last. It keeps the network. */
import { isAbsolute } from "node:path";
import { InputError } from "../../../shared/errors.js";
import { protection } from "../../project/protection.js";
import { isolatedCommand, usesNamespaces } from "../isolation.js";
import type { CommitSide } from "./side.js";
import { errorLineOf, runStep, type StepOptions } from "./step.js";

/** Such a variable moves a tool's cache, perhaps out of the home folder: npm_config_cache, CARGO_HOME, GOPATH. */
const CACHE_VARIABLE = /CACHE|_HOME$|_STORE_DIR$|^GOPATH$/i;
const REFUSED_WRITE = /EROFS|read-only file system/i;

/** An unconfined build may have put the user's data aside. This is its time to restore that after Ctrl-C. */
const GRACE_MS = 10_000;
let latestTurn: Promise<unknown> = Promise.resolve();

export const NO_FURTHER_BUILD =
  "It was not confined, and may have left your data aside, so no other build follows unless you name it with --build";

interface BuildStepOptions extends StepOptions {
  /** Whether the user has named this command with --build, and so wants it to run for every commit. */
  readonly isAsked: boolean;
}

/** A second build could save its own sample over the user's data: while the first runs, or after that has failed. */
function runInTurn(line: string, { isAsked, ...options }: BuildStepOptions): Promise<void> {
  const turn = latestTurn.then(async () => {
    if (protection.failedBuild !== undefined)
      throw new InputError(`a build has failed (${protection.failedBuild}). ${NO_FURTHER_BUILD}`);
    await runStep(line, { ...options, graceMs: GRACE_MS }).catch((error: Error) => {
      if (!isAsked) protection.failedBuild = errorLineOf(error.message);
      throw error;
    });
  });
  latestTurn = Promise.allSettled([turn]);
  return turn;
}

/** As `runStep`. */
export async function runBuildStep(
  side: CommitSide,
  program: string,
  options: BuildStepOptions,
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
