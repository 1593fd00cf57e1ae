/** Writes the files of `hearsay new ci`: jobs that measure changes with the project's own `hearsay gate`, or hunt for bugs. */
import { lstatSync } from "node:fs";
import { join, relative } from "node:path";
import { sourceFiles } from "../../harness/project/git.js";
import { ownProtocols } from "../../harness/measures/exact/behaviour.js";
import { leftOutLines } from "../../harness/project/scripts/left-out.js";
import { planOf } from "../../harness/project/scripts/plan.js";
import { runsOwnCode, scenarioArguments } from "../../harness/project/simulated-files.js";
import {
  isHearsayRepository,
  scriptsIn,
  selectBenchFiles,
} from "../../harness/tasks/suites/find.js";
import { printable } from "../../report/escape.js";
import { runId } from "../../records/timing/record.js";
import { replaceWhole } from "../../records/whole-file.js";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { listingOf } from "../gate/plan.js";
import { forksFile, historyFile, huntFile, pullRequestFile } from "./ci/github.js";
import { gitlabFile, gitlabHistoryFile, gitlabHuntFile } from "./ci/gitlab.js";
import { readProject, type CiFile, type JobFlags, type Project } from "./ci/project.js";

export const SERVICES = ["github", "gitlab"] as const;
export type Service = (typeof SERVICES)[number];

export interface CiFlags extends JobFlags {
  /** The GitHub action that measures, as OWNER/REPO@REF. */
  readonly action?: string;
  /** Also comment on pull requests from forks. */
  readonly forks?: true;
  /** Also keep a history of the default branch. */
  readonly history?: true;
  /** The history job fails for a push that brings a slowdown. */
  readonly failOnSlowdown?: true;
}

interface Benches {
  readonly suite: readonly string[];
  readonly warnings: readonly string[];
}

const NO_BENCHES: Benches = { suite: [], warnings: [] };

/**
 * Writes the CI files. Existing files are not changed, so --forks and --history can be added later.
 * @param cwd folder of the package
 * @returns what to do next.
 * @throws InputError when all files exist
 */
export function writeCi(
  service: Service,
  flags: CiFlags,
  cwd = process.cwd(),
  found: Benches = NO_BENCHES,
): string {
  const githubOnly = (["action", "forks"] as const).find((name) => flags[name] !== undefined);
  if (githubOnly !== undefined && service !== "github") {
    throw new InputError(`--${githubOnly} can only be used with new ci github`);
  }
  if (flags.failOnSlowdown && !flags.history)
    throw new InputError("--fail-on-slowdown needs --history");
  if (flags.action !== undefined && !/^[\w.-]+\/[\w./-]+@[\w./-]+$/.test(flags.action)) {
    throw new InputError(`--action must be OWNER/REPO@REF, got ${shown(flags.action)}`);
  }
  const project = readProject(cwd, flags, found.suite);
  const repositoryRoot = project.top;
  const packageFolder = join(repositoryRoot, project.folder);
  const files = filesOf(service, project, flags).map((file) => {
    const path = join(repositoryRoot, file.path);
    const exists = lstatSync(path, { throwIfNoEntry: false }) !== undefined;
    return { ...file, path, exists, label: relative(packageFolder, path) };
  });
  const unchangedNote = ({ label }: { label: string }): string =>
    `${label} already exists and was not changed`;
  if (files.every(({ exists }) => exists)) throw new InputError(unchangedNote(files.at(-1)!));
  for (const { path, text, exists } of files) if (!exists) replaceWhole(path, text);
  const fileNotes = files.map(({ exists, label, next: nextSteps }) =>
    exists ? unchangedNote({ label }) : `wrote ${label}\n${nextSteps}`,
  );
  const suite = flags.suite ?? found.suite;
  const doubts = planOf(cwd, { suite, script: flags.script, isForJob: true }).doubts.map(
    (doubt) =>
      `Changed benchmarks will be inconclusive, since ${doubt}. Delete the job, and generate it again with that flag.`,
  );
  const warnings = [...project.warnings, ...[...found.warnings, ...doubts].map(printable)].map(
    (line) => `warning: ${line}`,
  );
  return `${[...fileNotes, ...warnings].join("\n\n")}\n`;
}

/** Refuses a --run that every job would refuse. The project's build may make a file that it names. */
export async function checkRuns({ run = [] }: CiFlags): Promise<void> {
  const { checkScenario } = await import("../gate/early-checks.js");
  for (const text of run) {
    const id = runId(text);
    await checkScenario(id, [], "HEAD", runsOwnCode(process.cwd(), scenarioArguments(id)));
  }
}

/** Looks for benchmarks as the gate's job will. */
export async function findBenches(flags: CiFlags, cwd = process.cwd()): Promise<Benches> {
  if (!wantsGate(flags) || (flags.suite ?? flags.run) !== undefined || isHearsayRepository(cwd))
    return NO_BENCHES;
  const warnings: string[] = [];
  const files = await sourceFiles(cwd).catch(() => scriptsIn(cwd));
  const listing = await listingOf(
    cwd,
    await selectBenchFiles(cwd, files, (line) => warnings.push(line)),
  );
  const { suite, refusal, leftOut } = planOf(
    cwd,
    { script: flags.script, isForJob: true },
    listing,
  );
  warnings.push(...leftOutLines(leftOut));
  if (refusal !== null) warnings.push(`${refusal}.`);
  else if (suite.length + ownProtocols(cwd).length === 0) {
    warnings.push(
      "The job will find no benchmarks. Give your benchmark files names like parse.bench.ts, or delete the job and generate it again with --suite FILE.",
    );
  }
  return { suite, warnings };
}

/** --hunt alone writes no job for the gate, which would fail in a project without benches. */
function wantsGate({ hunt, ...others }: CiFlags): boolean {
  return hunt === undefined || Object.keys(others).length > 0;
}

function filesOf(service: Service, project: Project, flags: CiFlags): CiFile[] {
  if (flags.hunt === undefined) return gateFiles(service, project, flags);
  return [
    ...(wantsGate(flags) ? gateFiles(service, project, flags) : []),
    service === "github" ? huntFile(project) : gitlabHuntFile(project),
  ];
}

function gateFiles(
  service: Service,
  project: Project,
  { action, forks, history, failOnSlowdown }: CiFlags,
): CiFile[] {
  if (service === "gitlab")
    return [gitlabFile(project), ...(history ? [gitlabHistoryFile(project, failOnSlowdown)] : [])];
  return [
    pullRequestFile(project, action),
    ...(forks === true ? [forksFile(project)] : []),
    ...(history === true ? [historyFile(project, failOnSlowdown)] : []),
  ];
}
