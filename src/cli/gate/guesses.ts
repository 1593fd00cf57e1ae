/** Keeps a row from passing on a guess: its code has changed, and the project may start or build it in another way. */
import { Changes } from "../../harness/sides/changes/suspects.js";
import { isSourceCode, isCodeFile } from "../../harness/project/built.js";
import { appliedLaunch } from "../../harness/project/scripts/applied.js";
import { isAutomaticStep } from "../../harness/project/scripts/build.js";
import { chooseScript } from "../../harness/project/scripts/choice.js";
import type { Target } from "../../harness/measures/timing/row.js";
import type { Flaw } from "../../records/timing/flaw-schema.js";
import { shown } from "../../shared/check.js";
import type { Comparison } from "./stage-data.js";

/** Adds a flaw of the head alone, so that a regression still fails the gate. */
export async function withScriptFlaws(
  targets: readonly Target[],
  { sides, scripts }: Comparison,
): Promise<readonly Target[]> {
  // Two tasks of one folder have no change between them.
  if (sides.base.variant !== null) return targets;
  const doubts = targets.map(
    (target) => appliedLaunch(target.head).doubt ?? buildDoubt(target, scripts),
  );
  if (doubts.every((doubt) => doubt === null)) return targets;
  const changes = await Changes.between(sides.base.root, sides.head.root);
  const hasEditedCode = changes.edited().some((file) => isSourceCode(file) || isCodeFile(file));
  return targets.map((target, at) => {
    const { work, flaws = [] } = target.known ?? {};
    // With the script's settings, the row might load a changed file that no row loads now.
    const hasChanged = work
      ? !work.isEqual || work.changedFileCount > 0 || work.unloaded !== undefined
      : hasEditedCode;
    const detail = doubts[at];
    if (!detail || !hasChanged) return target;
    const flaw: Flaw = { side: "head", kind: "script", detail };
    return { ...target, known: { ...target.known, flaws: [...flaws, flaw] } };
  });
}

/** The build that hearsay chose may give other output than the script's own build step. */
function buildDoubt(
  { head: { root, suite } }: Target,
  { chosen, script }: Comparison["scripts"],
): string | null {
  if (chosen?.build === undefined || !root || !suite) return null;
  const { run } = chooseScript(root, suite, script);
  if (run === null || isAutomaticStep(run)) return null;
  return `the build step of script ${shown(run.script)} was not run. Pass the whole build with --build`;
}
