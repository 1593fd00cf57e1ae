/** Finds out whether the script `node FILE`, which loads the benchmark files that were found, is itself the suite. */
import { protection } from "../../gate/project/protection.js";
import { applyScripts } from "../../gate/project/scripts/applied.js";
import { chooseScript } from "../../gate/project/scripts/choice.js";
import { namedFiles } from "../../gate/project/scripts/runs.js";
import { unknownLaunch, type StartFlags } from "../../gate/project/scripts/unknown.js";
import { suiteReader } from "../../gate/tasks/suites/list.js";
import { printable } from "../../report/escape.js";
import { shown } from "../../shared/check.js";
import { relativePath } from "../../shared/paths.js";
import type { Context } from "../frame/context.js";
import type { ReadySides } from "./run.js";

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
  let { plan } = ready;
  for (const [runner, files] of Map.groupBy(plan.found, runnerOf)) {
    if (runner === undefined || unknownLaunch(head.root, runner, flags) !== null) continue;
    applyScripts([base.root, head.root], [runner], {
      script: flags.script,
      nodeFlag: flags.nodeFlag,
    });
    // One that fails, or starts processes of its own, leaves its files as they are.
    const listing = await suiteReader(flags.nodeFlag)(head.root, runner).catch(() => null);
    if (!listing?.benches.length) continue;
    context.note(
      `  ${printable(shown(runner))} declares the tasks, so it is measured in place of the files that it loads`,
    );
    const without = (all: readonly string[]) =>
      all.filter((file) => file !== runner && !files.includes(file));
    const suite = [...without(plan.suite ?? []), runner];
    const chosen = plan.chosen && { chosen: { ...plan.chosen, suites: suite } };
    plan = {
      ...plan,
      ...chosen,
      suite,
      found: [...without(plan.found), runner],
      added: without(plan.added),
    };
  }
  return { ...ready, plan };
}
