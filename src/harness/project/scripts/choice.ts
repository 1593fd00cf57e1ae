/**
 * Decides which script applies to a benchmark file. Variants such as "bench:local" and "bench:prod" may lead to
 * different data, so scripts that disagree are never ranked.
 */
import { isFile } from "../../../shared/paths.js";
import { protection } from "../protection.js";
import { argumentsOf, settingsOf } from "./launch.js";
import {
  BENCH_SCRIPT,
  benchRuns,
  MAIN_SCRIPT,
  namedFiles,
  opaqueScripts,
  otherEngineOf,
  runsOf,
  type Run,
} from "./runs.js";

/** The name from --script, or false for --no-script. */
export type ScriptFlag = string | false | undefined;

export interface Choice {
  readonly run: Run | null;
  /** One run for each script that runs the file. Empty with --no-script. */
  readonly candidates: readonly Run[];
}

/** @param suite relative to `root` */
export function chooseScript(
  root: string,
  suite: string,
  flag: ScriptFlag,
  manager = "npm",
): Choice {
  const candidates = flag === false ? [] : likelyRuns(runsOf(root, suite, manager), flag);
  const run = chooseAmong(candidates, flag);
  // A script that cannot be followed may disagree with its variant.
  const isGuess = run?.isInferred && opaqueScripts(root, suite).length > 0;
  return { run: isGuess ? null : run, candidates };
}

/**
 * A script that names the file goes before one that may load it. The runner of a script that nobody chose is never run to
 * find that out, so it counts only where a lost setting could select real data.
 */
function likelyRuns(runs: readonly Run[], flag: ScriptFlag): Run[] {
  const direct = runs.filter((run) => !run.isIndirect);
  if (direct.some((run) => isChosen(run, flag))) return direct;
  const countsAll = direct.length === 0 && protection.wanted === "one at a time";
  return runs.filter((run) => !run.isIndirect || isChosen(run, flag) || countsAll);
}

/** Whether the user has chosen a script. No other one may give variables, env files, preloads or arguments. */
export function isChosen({ script }: Run, flag: ScriptFlag): boolean {
  return flag ? script === flag : MAIN_SCRIPT.test(script);
}

/** The chosen runs of these files. Without files, those of all that the package's scripts run, even if not yet built. */
export function chosenRuns(
  root: string,
  suites: readonly string[],
  flag: ScriptFlag,
  manager = "npm",
): Run[] {
  const runOf = (suite: string) => chooseScript(root, suite, flag, manager).run ?? [];
  if (suites.length > 0) return withoutOwnSteps(suites.flatMap(runOf));
  const byFile = Map.groupBy(benchRuns(root, manager), (run) => namedFiles(run).join());
  return [...byFile].flatMap(([file, runs]) =>
    isFile(file) ? runOf(file) : (chooseAmong(runs, flag) ?? []),
  );
}

/** A file of the plan is never the build step of another, even if its text does not show its tool. */
function withoutOwnSteps(runs: readonly Run[]): Run[] {
  const lines = new Set(runs.map(({ line }) => line));
  return runs.map((run) => {
    const steps = run.build?.split(" && ").filter((step) => !lines.has(step)) ?? [];
    return { ...run, build: steps.join(" && ") || null };
  });
}

/** @param runs those of the nearest package.json come first */
function chooseAmong(runs: readonly Run[], flag: ScriptFlag): Run | null {
  if (flag !== undefined) return runs.find(({ script }) => script === flag) ?? null;
  const named = runs.filter(({ script }) => BENCH_SCRIPT.test(script));
  const nearest = named.filter(({ folder }) => folder === named[0]!.folder);
  const main = nearest.filter((run) => isChosen(run, flag));
  // hearsay measures in Node, so the variants for Bun and Deno come last.
  const rank = (run: Run): number => Number(otherEngineOf(run) !== undefined);
  const [first, ...rest] = (main.length > 0 ? main : nearest).sort((a, b) => rank(a) - rank(b));
  if (first === undefined) return null;
  const others = rest.filter(({ script }) => script !== first.script);
  if (others.some((run) => settingsOf(run) !== settingsOf(first))) return null;
  const build = others.every((run) => run.build === first.build) ? first.build : null;
  const isDisputed = others.some(
    (run) => run.cwd !== first.cwd || argumentsOf(run) !== argumentsOf(first),
  );
  return { ...first, build, isDisputed, isInferred: main.length === 0 };
}
