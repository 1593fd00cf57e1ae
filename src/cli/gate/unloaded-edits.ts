/**
 * Finds the changed files that no benchmark loads. They may be the input of a build, so they lead to one if the project
 * has one. Otherwise the answer names them.
 */
import type { FileUse } from "../../harness/sides/changes/log.js";
import { ownProtocols } from "../../harness/measures/exact/behaviour.js";
import type { Target } from "../../harness/measures/timing/row.js";
import { isBinary, isCodeFile, isNativeSource } from "../../harness/project/built.js";
import type { Sides } from "../../harness/project/names.js";
import { planOf } from "../../harness/project/scripts/plan.js";
import { pathsNamedBy, scenarioArguments } from "../../harness/project/simulated-files.js";
import { Changes, isBenchmarkOf } from "../../harness/sides/changes/suspects.js";
import { untouchedByBuild } from "../../harness/sides/changes/untouched.js";
import { LoadFailure } from "../../harness/tasks/suites/list.js";
import type { TimingRow } from "../../records/timing/record.js";
import { FILES_MAX, type RowWork } from "../../records/timing/work.js";
import { printable } from "../../report/escape.js";
import { firstInWords } from "../../shared/words.js";
import { clusterFiles } from "./exact.js";
import { isSelection, type Comparison } from "./stage-data.js";

/** A build that has not run may turn a changed file into one that the benchmarks load. */
export class NeedsBuild extends LoadFailure {}

/** The fields that the rows get. */
export interface UnloadedEdits {
  readonly unloaded?: RowWork["unloaded"];
  readonly unmeasured?: TimingRow["unmeasured"];
}

/** Whether the comparison must know what the benchmarks load, which only a count shows. */
export async function needsLoadedFiles(comparison: Comparison): Promise<boolean> {
  if (!comparison.scripts.mayBuild && !comparison.options.stages.reviewsOneChange) return false;
  return (await changesIn(comparison)).buildInputs(isBenchmarkIn(comparison)).length > 0;
}

/**
 * @param targets those of this shard, after they were counted
 * @throws NeedsBuild
 */
export async function findUnloadedEdits(
  targets: readonly Target[],
  comparison: Comparison,
): Promise<UnloadedEdits> {
  const { mayBuild, hasMoreSteps, build } = comparison.built!;
  const changes = await changesIn(comparison);
  const isBench = isBenchmarkIn(comparison);
  const compared = targets.filter(({ known }) => known?.status === undefined);
  const { root } = comparison.sides.head;
  const uses = [
    ...compared.flatMap(({ use }) => use ?? []),
    ...simulations(comparison).map((args) => useOfSimulated(changes, root, args)),
  ];
  const loaded = new Set(uses.flatMap((use) => [...use.loaded]));
  const inputs = changes.buildInputs(isBench);
  // AssemblyScript that is loaded as TypeScript may be the source of a module too.
  const unbuilt = inputs.filter((file) => !loaded.has(file) || isNativeSource(file));
  if (mayBuild && unbuilt.length > 0) throw needsBuild(unbuilt, compared);

  // A row that was not counted, or that starts another process, may load any file.
  const isComplete = compared.every(({ use }) => use?.isComplete) && uses.length > 0;
  const edits = build === false ? inputs : changes.sources(isBench);
  const files = edits.filter(
    (file) => !loaded.has(file) && !uses.some(({ later }) => later.has(file)),
  );
  if (!isComplete || files.length === 0) return {};

  const isOwnCode = (file: string): boolean =>
    isBinary(file) || (isCodeFile(file) && changes.isProjectFile(file, isBench));
  const changedCode = uses
    .flatMap((use) => [...use.loaded.difference(new Set(use.unchanged))])
    .filter(isOwnCode);
  const untouched = untouchedByBuild(changes.tops.head);
  const isOutput = (file: string): boolean => isOwnCode(file) && untouched?.has(file) === false;
  const isBuilt = typeof build === "string" && !hasMoreSteps;
  // Which of the sources have gone into this output is unknown.
  if (isBuilt && changedCode.some(isOutput)) return {};

  const unloaded = { files: files.slice(0, FILES_MAX), count: files.length };
  const output = [...loaded].filter((file) => isOutput(file) && !file.includes("node_modules/"));
  if (isBuilt && files.every(isNativeSource) && output.some((file) => file.endsWith(".wasm")))
    return { unloaded: { ...unloaded, isModuleUnchanged: true } };
  const isPartial = files.length < edits.length || changedCode.length > 0;
  if (hasMoreSteps && !isPartial) throw needsBuild(files, compared);
  if (isPartial && (isBuilt || isSelection(comparison.options))) return { unloaded };
  const unmeasured = {
    ...unloaded,
    build: isBuilt ? null : publicBuild(comparison),
    ...((!isBuilt || output.length === 0) && { isUnbuilt: true as const }),
    ...(isPartial && { isPartial }),
  };
  return { unloaded, unmeasured };
}

function needsBuild(files: readonly string[], targets: readonly Target[]): NeedsBuild {
  const counted = targets.filter(({ use }) => use !== undefined).length;
  const subject =
    counted === targets.length
      ? "no benchmark"
      : `only ${counted} of ${targets.length} benchmarks could be counted, and none of those`;
  return new NeedsBuild(printable(`${subject} loads the changed ${firstInWords(files)}`));
}

/** The scenarios, clusters and programs of the comparison, as arguments of `hearsay run`. */
function simulations({ sides: { base, head }, scenarios, options }: Comparison): string[][] {
  const files = [
    ...clusterFiles({ base: base.root, head: head.root }, options),
    ...ownProtocols(head.root),
  ];
  return [...scenarios.map(scenarioArguments), ...files.map((file) => [file])];
}

/** A file that is simulated has no log of what it loads. So the files that it names stand for those. */
function useOfSimulated(changes: Changes, root: string, args: readonly string[]): FileUse {
  const { reached, suspects, mayLoadAnyScript } = changes.reachedFrom(pathsNamedBy(root, args));
  const unchanged = changes.unchangedFiles().filter((each) => reached.has(each));
  const later = new Set(mayLoadAnyScript ? suspects : []);
  return { loaded: reached, unchanged, later, isComplete: true };
}

/** Whether a changed file may reach this scenario. */
export async function isScenarioAffected(
  roots: Sides<string>,
  args: readonly string[],
): Promise<boolean> {
  const changes = await Changes.between(roots.base, roots.head);
  return changes.reachedFrom(pathsNamedBy(roots.head, args)).suspects.length > 0;
}

/** The build for a record. It leaves out --build and the steps of scripts, which may contain a password. */
function publicBuild({ sides, options: { suite } }: Comparison): string | null {
  return planOf(sides.head.root, { suite, script: false }).wholeBuild;
}

function isBenchmarkIn({ allTargets }: Comparison): (file: string) => boolean {
  return isBenchmarkOf([...new Set(allTargets.flatMap(({ head }) => head.suite ?? []))]);
}

function changesIn({ sides }: Comparison): Promise<Changes> {
  return Changes.between(sides.base.root, sides.head.root);
}
