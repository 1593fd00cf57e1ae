/**
 * `hearsay bench --profile`: profiles each variant after it has been timed, and writes a separate page. A variant is
 * one implementation of a benchmark: the WASM or TypeScript version of a kernel, or a task in the user's files.
 */
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { artifact, packageRoot } from "../../shared/artifacts.js";
import type { VariantSource } from "../../harness/tasks/processes/messages.js";
import { storeProfile, type Profiled } from "../../harness/measures/profile/files.js";
import { callTree } from "../../harness/measures/profile/stacks.js";
import { trialProfile } from "../../harness/measures/profile/trial.js";
import { profileContent, type ShownProfile } from "../../report/documents/profile.js";
import { printable } from "../../report/escape.js";
import { renderBlocks, renderTerminal } from "../../report/formats/terminal.js";
import { BACKEND_LOOKS, BACKENDS } from "../../report/speedups.js";
import { freeBytes } from "../../shared/free-memory.js";
import { formatCount } from "../../shared/units.js";
import type { Context, Watched } from "../frame/context.js";
import type { Result } from "../frame/result.js";
import { EXIT } from "../terminal/exit.js";
import { chosenIds, type BenchFlags } from "./benches.js";
import { OVERVIEW } from "./filter.js";
import { wantedBenches, type Wanted, type CopiedFiles } from "./wanted.js";

/** A name with its profile, or with the reason why it has none. */
type Outcome = readonly [name: string, outcome: Profiled | string];

/** Profiles the timed variants, and adds the profile page and summary to the result of the timing. */
export async function withProfiles(
  timed: Result,
  wanted: Wanted<CopiedFiles>,
  flags: BenchFlags,
  context: Context,
): Promise<Result> {
  if (timed.exit === EXIT.interrupted || timed.exit instanceof Error) return timed;
  const sources =
    "files" in wanted
      ? await userTaskVariants(wanted, flags)
      : await kernelVariants(wanted.filter, flags);
  const variants = sources.map((source) => ({ name: `${source.bench}/${source.variant}`, source }));
  const { profileVariants } = await context.sampler();
  const folder = join(flags.out, `profile-${context.newId()}`);
  const isOverview = "filter" in wanted && wanted.filter === OVERVIEW;
  const { outcomes, isInterrupted } = await context.watch(async (watched) => {
    const { progress, signal } = watched;
    const onVariant = (name: string, done: number): void =>
      progress.step(`profiling ${name}`, done, variants.length);
    const warn = (line: string): void => progress.note(printable(line));
    const ofVariants = await profileVariants(variants, { folder, signal, onVariant, warn });
    const named = ofVariants.map((outcome, at): Outcome => [variants[at]!.name, outcome]);
    const ofRound = isOverview ? await profileRound(flags, folder, watched) : [];
    return { outcomes: [...ofRound, ...named], isInterrupted: signal.aborted };
  });
  const profiles: ShownProfile[] = [];
  for (const [name, outcome] of outcomes) {
    if (typeof outcome !== "string") profiles.push(shownProfile(name, outcome));
    else if (!isInterrupted) context.note(printable(`  ${name} has no profile: ${outcome}`));
  }
  const exit = isInterrupted ? { exit: EXIT.interrupted } : {};
  if (profiles.length === 0) return { ...timed, ...exit };
  const content = profileContent(profiles);
  const page = {
    file: `${folder}.html`,
    content: () => content,
    createdAt: context.now().toISOString(),
  };
  return {
    ...timed,
    ...exit,
    pages: [...(timed.pages ?? []), page],
    summary: async () =>
      [
        renderBlocks(content.terminal!(), context.stdout),
        (await timed.summary?.()) ?? "",
        renderTerminal({ ...content, status: [], terminal: () => [] }, context.stdout),
      ].join("\n\n"),
  };
}

/** Profiles the overview's whole round on both backends, at the largest size that it times. */
async function profileRound(
  { quick }: BenchFlags,
  folder: string,
  { progress, signal }: Watched,
): Promise<Outcome[]> {
  const { planRounds, roundScenario } = await import("./whole-round.js");
  const { sampleScenario } = await import("../run/sample-scenario.js");
  const machine = { cores: availableParallelism(), freeBytes: freeBytes() };
  const cell = planRounds(machine, quick === true).cells.at(-1)!;
  const scenario = await roundScenario(cell);
  const outcomes: Outcome[] = [];
  for (const [at, backend] of scenario.backends.entries()) {
    const name = `Whole round of ${formatCount(cell.nodes)} nodes, ${BACKEND_LOOKS[backend].label}`;
    progress.step(`profiling ${name}`, at, scenario.backends.length);
    const outcome = await sampleScenario(scenario, backend, [scenario.seed], signal)
      .then((sampled) => storeProfile(trialProfile(sampled), folder, `whole-round-${backend}`))
      .catch((error: Error) => error.message);
    outcomes.push([name, outcome]);
  }
  return outcomes;
}

function shownProfile(title: string, profile: Profiled): ShownProfile {
  const { threads, functions, callNs, sampleCount, files } = profile;
  const scaled = threads.map((stacks) =>
    stacks.map(({ frames, weight }) => ({ frames, weight: weight * (callNs ?? 1) })),
  );
  return {
    title,
    whole: callNs === undefined ? "the rounds" : "a call",
    isComparison: false,
    functions: functions.map(({ share, ...place }) => ({ ...place, shares: [share] })),
    ns: callNs === undefined ? undefined : [callNs],
    calls: callTree(scaled),
    sampleCount,
    files,
  };
}

async function userTaskVariants(wanted: CopiedFiles, flags: BenchFlags): Promise<VariantSource[]> {
  const common = { root: wanted.root, smallest: false, nodeFlags: flags.nodeFlag };
  // The notes about the files were already printed when the tasks were timed.
  const ignoreNote = (): void => undefined;
  const benches = await wantedBenches(wanted, flags, ignoreNote);
  // `suite` is the file that declares the benchmark, and `batches` holds lists of its task names.
  return benches.flatMap(({ id, suite, batches }) =>
    batches.flat().map((variant) => ({ ...common, suite, bench: id, variant })),
  );
}

async function kernelVariants(filter: string, { quick }: BenchFlags): Promise<VariantSource[]> {
  const url = pathToFileURL(artifact("bench", "kernels.js")).href;
  const { kernelBenches } = (await import(url)) as { kernelBenches: readonly { id: string }[] };
  const ids = kernelBenches.map(({ id }) => id);
  return chosenIds(filter, ids).flatMap((bench) =>
    BACKENDS.map((variant) => ({
      root: packageRoot,
      bench,
      variant,
      smallest: quick === true,
    })),
  );
}
