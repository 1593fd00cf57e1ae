/** Keeps how each side starts each benchmark file, for every process that loads the file later. */
import { join, relative, resolve } from "node:path";
import type { TimingHeader } from "../../../records/timing/record.js";
import { firstNames, shown } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";
import { relativePath } from "../../../shared/paths.js";
import { mayHavePassword } from "../../../shared/postgres/address.js";
import { shellWord } from "../../../shared/shell.js";
import { isAutomaticStep } from "./build.js";
import { chooseScript, type Choice, type ScriptFlag } from "./choice.js";
import { argumentsOf, launchOf, settingsOf, type Launch } from "./launch.js";
import { opaqueScripts, packageOf, type Run } from "./runs.js";
import { doubtOf } from "./unknown.js";

export interface SuiteLocation {
  readonly root: string | null;
  readonly suite?: string | null;
}

const NO_SCRIPT: Launch = {
  env: {},
  flags: [],
  preloads: [],
  needsNode: false,
  hidesNodeEnv: false,
  taken: [],
  skipped: [],
  unfollowed: [],
  withheld: [],
};

interface Applied extends Launch {
  readonly script?: string;
  /** Why the project may start the file in another way, and what to pass. */
  readonly doubt?: string | null;
}

/** By the side's folder, and then by the file. */
const launches = new Map<string, Map<string, Applied>>();

/** The sides that have loaded no file yet. `bench` lists its files on only one of its two. */
let unlistedRoots = new Set<string>();

/** The files that the guard stops when they lack a setting, whichever folder they run in. */
let guardedFiles: readonly string[] = [];
let isWithoutScripts = false;

export const isGuardedFile = (suite: string): boolean => guardedFiles.includes(suite);

/** With --no-script, the user gives the settings in place of the project's scripts and global setup. */
export const userGivesSettings = (): boolean => isWithoutScripts;

export function appliedLaunch(file: SuiteLocation | undefined): Applied {
  return launches.get(file?.root ?? "")?.get(file?.suite ?? "") ?? NO_SCRIPT;
}

/**
 * Loads a file. If that misses a path, tries the other working directory: the package's in place of the side's folder,
 * or the reverse. Later processes use the one that worked.
 */
export async function inWorkingFolder<T>(
  root: string,
  suite: string,
  load: () => Promise<T>,
): Promise<T> {
  unlistedRoots.delete(root);
  return load().catch((error: Error) => {
    const launch = appliedLaunch({ root, suite });
    const folder = launch.folder ? "" : relativePath(root, packageOf(root, suite));
    if (!error.message.includes("ENOENT") || folder === (launch.folder ?? "")) throw error;
    const enter = (path: string | undefined): void => {
      for (const each of [root, ...unlistedRoots])
        launches.get(each)?.set(suite, { ...appliedLaunch({ root: each, suite }), folder: path });
    };
    enter(folder);
    return load().catch(() => {
      enter(launch.folder);
      throw error;
    });
  });
}

type Roots = readonly [base: string, head: string];

/** The field of a record's header that names what `applyScripts` has applied. */
export function appliedScripts(roots: Roots): Pick<TimingHeader, "scripts"> {
  const redacted = (part: string): string =>
    mayHavePassword(part) ? `${/^[\w-]+=/.exec(part)?.[0] ?? ""}…` : part;
  const scripts = (["base", "head"] as const).flatMap((side, at) =>
    [...(launches.get(roots[at]!) ?? [])].flatMap(([file, { script, taken }]) =>
      script === undefined ? [] : { side, file, name: script, applied: taken.map(redacted) },
    ),
  );
  return scripts.length === 0 ? {} : { scripts };
}

export interface ScriptOptions {
  readonly script?: ScriptFlag;
  /** The values of --node-flag. */
  readonly nodeFlag?: readonly string[] | undefined;
  /** The value of --build, which replaces the script's build step. False with --no-build. */
  readonly build?: string | false | undefined;
  readonly chosen?: TimingHeader["chosen"];
  /** The benchmark files that must not stop a run of the others. */
  readonly added?: readonly string[];
  readonly guarded?: readonly string[] | undefined;
  /** Whether the plan's build may still run. */
  readonly mayBuild?: boolean;
}

/**
 * Reads the scripts that run the files.
 * @returns a line for each script that has anything to apply, and for those among which the user must choose
 * @throws InputError if the script of --script runs none of the files
 */
export function applyScripts(
  roots: Roots,
  suites: readonly string[],
  { nodeFlag = [], build, script, chosen, guarded = [] }: ScriptOptions,
): string[] {
  for (const root of roots) launches.set(root, new Map());
  unlistedRoots = new Set(roots);
  guardedFiles = guarded;
  isWithoutScripts = script === false;
  if (script === false) return [];
  const choices = suites.map((suite) => ({ suite, ...chooseForBoth(roots, suite, script) }));
  if (script !== undefined && suites.length > 0 && choices.every(({ runs }) => runs.length === 0)) {
    const names = namesOf(choices.flatMap(({ candidates }) => candidates));
    throw new InputError(
      `--script must name a script that runs a benchmark file (${names || "none was found"}), got ${shown(script)}`,
    );
  }
  const lines = choices.flatMap(({ suite, runs, candidates }) => {
    const doubt =
      roots
        .toReversed()
        .map((root) => doubtOf(root, suite, { script, nodeFlag }))
        .find(Boolean) ?? null;
    if (runs.length === 0) {
      for (const root of roots) launches.get(root)!.set(suite, { ...NO_SCRIPT, doubt });
      if (candidates.every((run) => settingsOf(run) === "" && run.build === null)) return [];
      return script === undefined
        ? `no script applied: pass --script with one of ${namesOf(candidates)}, or --no-script to omit their settings`
        : `no script applied to ${suite}: ${shown(script)} does not run it`;
    }
    const [base, head] = runs.map((run, side) => {
      const root = roots[side]!;
      const launch = launchOf(run, root, nodeFlag, script !== undefined);
      launches.get(root)!.set(suite, { ...launch, script: run.script, doubt });
      return describe(run, launch, chosen?.build ? !isAutomaticStep(run) : !build);
    });
    if (base === head) return head === "" ? [] : [head!];
    return [`base: ${base || "nothing to apply"}`, `head: ${head || "nothing to apply"}`];
  });
  const opaque = (script === undefined ? suites : [])
    .filter((suite) => appliedLaunch({ root: roots[1], suite }).doubt)
    .flatMap((suite) => opaqueScripts(roots[1], suite))
    .map(([name, text]) => `script ${shown(name)}: not applied: ${text}`);
  return [...new Set([...lines, ...opaque])];
}

/**
 * The head chooses, unless none of its scripts runs the file. The other side takes its script of that name, or else
 * the same command, so that a new script or file does not look like a change of speed.
 * @returns the runs of base and head, or none
 */
function chooseForBoth(
  roots: Roots,
  suite: string,
  flag: ScriptFlag,
): Pick<Choice, "candidates"> & { runs: Run[] } {
  const choices = roots.map((root) => chooseScript(root, suite, flag));
  const chooser = choices[1]!.candidates.length > 0 ? 1 : 0;
  const { run, candidates } = choices[chooser]!;
  if (run === null) return { runs: [], candidates };
  const runs = roots.map((root, side) => {
    const inSide = (path: string): string => resolve(join(root, relative(roots[chooser], path)));
    const own = choices[side]!.candidates.find(({ script }) => script === run.script);
    // Arguments often set the size of the input, which must be the same on both sides.
    return own && argumentsOf(own) === argumentsOf(run)
      ? { ...own, isInferred: run.isInferred, isDisputed: run.isDisputed }
      : { ...run, cwd: inSide(run.cwd), folder: inSide(run.folder) };
  });
  return { runs, candidates };
}

function namesOf(runs: readonly Run[]): string {
  return firstNames([...new Set(runs.map(({ script }) => shown(script)))]);
}

/** `script "bench": applied NODE_ENV=production; not run: npm run asbuild`, or "" if there is nothing to say. */
function describe(
  { script, build }: Run,
  { taken, skipped, withheld }: Launch,
  lacksBuild: boolean,
): string {
  const parts = [
    taken.length > 0 && `applied ${taken.join(" ")}`,
    skipped.length > 0 && `not applied: ${skipped.join(", ")}`,
    withheld.length > 0 &&
      `not applied without --script ${shellWord(script)}: ${withheld.join(" ")}`,
    build !== null && lacksBuild && `not run: ${build}`,
  ].filter((part) => part !== false);
  return parts.length === 0 ? "" : `script ${shown(script)}: ${parts.join("; ")}`;
}
