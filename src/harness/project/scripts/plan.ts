/**
 * The plan: which of a user's files run, with which scripts, and which build may run for them. No copy of the project
 * protects a database or a remote, so every command decides that here. Nothing in this folder runs the user's code.
 */
import { shown } from "../../../shared/check.js";
import { firstInWords } from "../../../shared/words.js";
import { readingPackagesOnce } from "../manifests.js";
import { suiteFiles } from "../split.js";
import { automaticBuild, wholeBuild, type AutomaticBuild } from "./build.js";
import { chosenRuns } from "./choice.js";
import { findFiles, otherToolRefusal, type FileSearch, type FoundFiles } from "./files.js";
import { managerOf, missingManager, runnerOf } from "./manager.js";
import type { Run } from "./runs.js";
import { doubtOf, type StartFlags } from "./unknown.js";

export interface PlanFlags extends StartFlags {
  readonly suite?: readonly string[] | undefined;
  /** False with --no-build, and in a command that builds nothing. */
  readonly build?: string | false | undefined;
  /** Set for a generated CI job. It installs the project's package manager, and runs `wholeBuild` unasked. */
  readonly isForJob?: boolean;
}

/** The files among which the benchmarks are chosen without --suite. */
export interface Listing extends Pick<FileSearch, "listed" | "named"> {
  /** They come in addition to whatever else the project has. */
  readonly scenarios: readonly string[];
}

export interface Plan extends FoundFiles {
  /** Those of `suite` that hearsay has found itself, except scenarios. */
  readonly found: readonly string[];
  /** Why a changed benchmark cannot pass, each with the flag that settles it. */
  readonly doubts: readonly string[];
  /** Why none of the benchmark files can run, or null. */
  readonly refusal: string | null;
  /** The scripts' commands that run the files. */
  readonly runs: readonly Run[];
  /** It runs if a load fails, or no benchmark loads a changed file, unless there is an `obstacleToBuild`. */
  readonly automatic: AutomaticBuild | null;
  /** The value to pass with --build. It includes the one that was given. */
  readonly wholeBuild: string | null;
}

/** @param root the user's folder, or the same folder of a commit */
export function planOf(root: string, flags: PlanFlags, listing?: Listing): Plan {
  return readingPackagesOnce(() => readPlan(root, flags, listing));
}

function readPlan(root: string, flags: PlanFlags, listing?: Listing): Plan {
  const { script, build, isForJob } = flags;
  const given = { suite: flags.suite ?? [], added: [], found: [], leftOut: [], refusal: null };
  const found = listing ? filesAmong(root, flags, listing) : given;
  const runner = isForJob ? managerOf(root) : runnerOf(root);
  const runs = chosenRuns(root, suiteFiles(root, found.suite), script, runner);
  const files = found.suite.flatMap((pattern) => {
    const matches = suiteFiles(root, [pattern]);
    return matches.length > 0 ? matches : pattern;
  });
  const request = {
    root,
    files,
    runner,
    runs: runs.filter((run) => !(isForJob && run.isInferred)),
  };
  const automatic = build === undefined ? automaticBuild(request) : null;
  return {
    ...found,
    runs,
    automatic,
    get doubts() {
      return [...new Set(files.flatMap((file) => doubtOf(root, file, flags) ?? []))];
    },
    // It may search the whole repository for packages, and only advice and CI jobs need it.
    get wholeBuild() {
      return readingPackagesOnce(() => wholeBuild(request, build));
    },
  };
}

function filesAmong(root: string, { script, build, isForJob }: PlanFlags, listing: Listing) {
  const search = { ...listing, root, script, isBuilt: isForJob ?? typeof build === "string" };
  const found = findFiles(search);
  const refusal = otherToolRefusal(search, found);
  const { suite = [], added = [] } = refusal === null ? found : {};
  return { ...found, suite: [...suite, ...listing.scenarios], added, found: suite, refusal };
}

export const UNCONFINED =
  "writes would be real here, and the run for the second commit could overwrite a backup";

/** Why a build cannot run unasked, or null if it can. Confined as a benchmark is, any script is harmless. */
export function obstacleToBuild(
  { root, scripts }: AutomaticBuild,
  isConfined: boolean,
): string | null {
  const texts = scripts.map(({ text }) => text);
  const manager = missingManager(root, texts);
  if (manager !== null) return `it needs the package ${manager}`;
  return isConfined ? null : UNCONFINED;
}

/** The builds of many packages would fill the screen. The whole command is printed when it runs. */
function shortBuild(line: string): string {
  const parts = line.split(/ && (?=\(cd )/);
  return parts.length > 3
    ? `${parts[0]} and the builds of ${parts.length - 1} more packages`
    : line;
}

/** `plan: a.bench.js; script "bench"; if needed: npm run build` */
export function planText(
  { suite, runs, automatic }: Plan,
  build?: PlanFlags["build"],
  scenarios: readonly string[] = [],
  isConfined = false,
): string {
  const names = new Set(
    runs.map(
      ({ script, isInferred }) => shown(script) + (isInferred ? " (only Node's flags)" : ""),
    ),
  );
  const measured = [...suite, ...scenarios];
  const parts = [measured.length === 0 ? "protocols" : firstInWords(measured)];
  if (suite.length > 0 && names.size > 0) parts.push(`script ${[...names].join(", ")}`);
  if (automatic && obstacleToBuild(automatic, isConfined) === null)
    parts.push(`if needed: ${shortBuild(automatic.line)}`);
  // The value of --build may contain a password.
  else parts.push(build ? "your --build" : "no build");
  return `plan: ${parts.join("; ")}`;
}
