/** Finds out whether the script `node FILE`, which loads the benchmark files that were found, is itself the suite. */
import { protection } from "../../harness/project/protection.js";
import { applyScripts } from "../../harness/project/scripts/applied.js";
import { chooseScript } from "../../harness/project/scripts/choice.js";
import { namedFiles } from "../../harness/project/scripts/runs.js";
import { unknownLaunch, type StartFlags } from "../../harness/project/scripts/unknown.js";
import { suiteReader } from "../../harness/tasks/suites/list.js";
import { printable } from "../../report/escape.js";
import { shown } from "../../shared/check.js";
import { relativePath } from "../../shared/paths.js";
import type { Context } from "../frame/context.js";
import type { ReadySides } from "./stage-data.js";

/**
 * A runner may give its files settings that hearsay cannot read from a script. So it replaces them, if it declares tasks.
 * That takes a run of it, which must not happen unasked with the user's real data.
 */
export async function withRunners(
  ready: ReadySides,
  flags: StartFlags,
  context: Context,
): Promise<ReadySides> {
  if (protection.wanted === "in turns") return ready;
  const { base, head } = ready.sides;
  const runnerOf = (file: string): string | undefined => {
    const { run } = chooseScript(head.root, file, flags.script);
    const [runner] = run?.isIndirect && !run.isInferred ? namedFiles(run) : [];
    return runner && relativePath(head.root, runner);
  };
  const { script, nodeFlag } = flags;
  const tasksOf = async (file: string): Promise<string[]> => {
    applyScripts([base.root, head.root], [file], { script, nodeFlag });
    const listing = await suiteReader(nodeFlag)(head.root, file).catch(() => null);
    return listing?.benches.flatMap(({ batches }) => batches.flat()) ?? [];
  };
  let { plan } = ready;
  for (const [runner, files] of Map.groupBy(plan.found, runnerOf)) {
    if (runner === undefined || unknownLaunch(head.root, runner, flags) !== null) continue;
    const declared = await tasksOf(runner);
    // One that fails, or starts processes of its own, leaves its files as they are.
    if (declared.length === 0) continue;
    // A runner may search folders for other reasons, so a file with further tasks stays.
    const replaced = [runner];
    for (const file of files)
      if ((await tasksOf(file)).every((task) => declared.includes(task))) replaced.push(file);
    if (replaced.length === 1) continue;
    context.note(`  ${printable(shown(runner))} is measured in place of the files that it loads`);
    const without = (all: readonly string[]) => all.filter((file) => !replaced.includes(file));
    const suite = [...without(plan.suite ?? []), runner];
    const chosen = plan.chosen && { chosen: { ...plan.chosen, suites: suite } };
    const found = [...without(plan.found), runner];
    plan = { ...plan, ...chosen, suite, found, added: without(plan.added) };
  }
  return { ...ready, plan };
}
