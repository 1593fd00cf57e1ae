/** Builds and measures the commits of a gate. A base that does not build or install must not block its own repair. */
import { BuildFailure } from "../../gate/sides/commits/checkout.js";
import { printable } from "../../report/escape.js";
import type { Context } from "../frame/context.js";
import { withBuilds } from "./commits.js";
import type { StoredTiming } from "./timing.js";
import type { TimingFlags } from "./timing-flags.js";

/** After such a failure the head stands in for the base. It must still build and run, but gets no verdict. */
export async function gateCommits(
  commits: readonly [base: string, head: string],
  flags: TimingFlags,
  context: Context,
): Promise<StoredTiming> {
  const [base, head] = commits;
  const start = context.clock();
  let lateBuild: string | undefined;
  const run = (settings: TimingFlags, within: Context) =>
    withBuilds(settings, within, async ({ build, measure }) => {
      const sides = await build(commits);
      lateBuild = sides[1]!.lateBuild?.line;
      return measure("gate", [sides[0]!, sides[1]!], settings, start);
    });
  try {
    return await run(flags, context);
  } catch (error) {
    if (!(error instanceof BuildFailure) || error.commit !== base || base === head) throw error;
    context.stderr.write(`  ${printable(error.message)}; checking the head alone\n`);
    const git = await context.git();
    const buildCommit: typeof git.buildCommit = async (folder, commit, ...rest) => ({
      ...(await git.buildCommit(folder, head, ...rest)),
      commit,
    });
    // Equal sides have no stale output that would ask for the build again, and need no timing.
    const { count, ...others } = flags;
    return run(
      {
        ...others,
        ...(count && { count }),
        ...(lateBuild && { build: lateBuild }),
        baseFailure: error.message,
      },
      { ...context, git: () => Promise.resolve({ ...git, buildCommit }) },
    );
  }
}
