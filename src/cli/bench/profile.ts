/**
 * `hearsay bench --profile`: profiles each task or variant after timing it, and writes a separate
 * page.
 */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { artifact, packageRoot } from "../../shared/artifacts.js";
import type { VariantSource } from "../../gate/processes/messages.js";
import { profileContent } from "../../report/documents/timing/profiles.js";
import { printable } from "../../report/escape.js";
import { renderBlocks } from "../../report/formats/terminal.js";
import type { Context } from "../frame/context.js";
import type { Result } from "../frame/result.js";
import { EXIT } from "../terminal/exit.js";
import { chosenIds, type BenchFlags } from "./benches.js";
import { wantedBenches, type Wanted, type CopiedFiles } from "./wanted.js";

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
  const { found, isInterrupted } = await context.watch(async ({ progress, signal }) => {
    const onVariant = (name: string, done: number): void =>
      progress.step(`profiling ${name}`, done, variants.length);
    return {
      found: await profileVariants(variants, { folder, signal, onVariant }),
      isInterrupted: signal.aborted,
    };
  });
  const profiles = found.flatMap((profile, at) => {
    const { name } = variants[at]!;
    // A string is the reason why there is no profile.
    if (typeof profile !== "string") {
      // The page can compare several "sides" in columns, with one time and file each. Here there is only one.
      const functions = profile.functions.map((each) => ({ ...each, ns: [each.ns] }));
      return [{ name, sides: ["Time"], functions, files: [profile.file] }];
    }
    if (!isInterrupted) context.note(printable(`  ${name} has no profile: ${profile}`));
    return [];
  });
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
      `${(await timed.summary?.()) ?? ""}\n\n${renderBlocks(content.terminal!(), context.stdout)}`,
  };
}

async function userTaskVariants(wanted: CopiedFiles, flags: BenchFlags): Promise<VariantSource[]> {
  const common = { root: wanted.root, smallest: false, nodeFlags: flags.nodeFlag };
  return (await wantedBenches(wanted, flags, () => undefined)).flatMap(({ id, suite, batches }) =>
    batches.flat().map((variant) => ({ ...common, suite, bench: id, variant })),
  );
}

async function kernelVariants(filter: string, { quick }: BenchFlags): Promise<VariantSource[]> {
  const url = pathToFileURL(artifact("bench", "kernels.js")).href;
  const { kernelBenches } = (await import(url)) as { kernelBenches: readonly { id: string }[] };
  const ids = kernelBenches.map(({ id }) => id);
  return chosenIds(filter, ids).flatMap((bench) =>
    ["wasm", "ts"].map((variant) => ({
      root: packageRoot,
      bench,
      variant,
      smallest: quick === true,
    })),
  );
}
