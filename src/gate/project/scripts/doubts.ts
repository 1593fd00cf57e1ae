/** Tells when a benchmark file that does run may take another time than in the project, and what the user can pass. */
import { shown } from "../../../shared/check.js";
import { shellWord } from "../../../shared/shell.js";
import type { Choice } from "./choice.js";
import { argumentsOf, launchOf, settingsOf } from "./launch.js";
import { commandsOfScript, memberScriptOf } from "./plain.js";
import { opaqueScripts, PREPARING, otherEngineOf, type Run } from "./runs.js";
import { isAssignment, lineOf, wordsOf } from "./words.js";

const OMITS = "--no-script omits all settings of scripts";

/** The `opaqueScripts`, except one such as `pnpm -r bench` or `cd bench && npm start`, which only starts one of `candidates`. */
export function unfollowedScripts(root: string, suite: string, candidates: readonly Run[]) {
  return opaqueScripts(root, suite).filter(([name, , folder]) =>
    commandsOfScript(folder, name)
      .filter(({ words }) => !PREPARING.test(lineOf(words)))
      .some((each) => candidates.every(({ script }) => script !== memberScriptOf(each, folder))),
  );
}

/**
 * The cause and the remedy, or null if nothing was guessed. This goes into records, so it quotes no part of a script.
 * @param script the value of --script
 */
export function doubtOf(
  root: string,
  suite: string,
  { run, candidates }: Choice,
  nodeFlags: readonly string[],
  script: string | undefined,
): string | null {
  const flagFor = (name: string): string => `--script ${shellWord(name)}`;
  const unfollowed = (name: string, flag: string): string =>
    `script ${shown(name)} could not be followed. Set its variables in your shell, and pass ${flag}`;
  const launch = run && launchOf(run, root, nodeFlags, script !== undefined);
  const runtime = run && otherEngineOf(run);
  if (run && runtime)
    return `script ${shown(run.script)} uses ${runtime}, but hearsay measures in Node. To accept that, pass --no-script`;
  if (run && launch!.unfollowed.length > 0) return unfollowed(run.script, "--no-script");

  // --script may name both a package's script, and the one that starts it from the workspace's root.
  const lacksVariable = (line: string): boolean =>
    wordsOf(line).some((word) => isAssignment(word) && !(word.text.split("=")[0]! in process.env));
  const opaque = unfollowedScripts(root, suite, candidates).find(
    ([name, line]) => script === undefined || (name === script && (!run || lacksVariable(line))),
  );
  if (opaque) return unfollowed(opaque[0], run ? flagFor(run.script) : "--no-script");

  const hasEffect = (each: Run): boolean =>
    settingsOf(each) + argumentsOf(each) !== "" ||
    launchOf(each, root, nodeFlags, false).unfollowed.length > 0;
  if (run ? run.isDisputed : candidates.some(hasEffect)) {
    const flags = [...new Set(candidates.map((each) => flagFor(each.script)))];
    return `no script was chosen. Pass ${flags.join(" or ")}; ${OMITS}`;
  }
  if (!run || launch!.withheld.length === 0) return null;
  return `a part of script ${shown(run.script)} was not applied. Pass ${flagFor(run.script)} to apply it; ${OMITS}`;
}
