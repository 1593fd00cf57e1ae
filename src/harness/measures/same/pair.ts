/** Digests the programs of hearsay's own benchmarks in base and head, in one process for each side. */
import { isSameCode } from "../../../records/timing/record.js";
import { AskedProcess, forkChild } from "../../tasks/processes/asked-process.js";
import type { VariantSource } from "../../tasks/processes/messages.js";
import type { Pair } from "../../tasks/processes/pair.js";
import type { Sides } from "../../project/names.js";
import { editsBetween, modelOf, NO_EDITS, unrunSources, type EditedSources } from "./edits.js";
import { areSameBuilds } from "./files.js";
import type { BuiltStatement } from "./statements.js";

/** The `bench` of a trial that stands for all protocols: its program has every function of the module. */
export const ALL_PROTOCOLS = "protocol/";

export interface DigestRequest {
  readonly root: string;
  readonly sources: readonly VariantSource[];
  /** If the builds have the same bytes, their code need not be parsed. What a benchmark reads and returns still counts. */
  readonly areBuildsSame: boolean;
  readonly edits: EditedSources;
}

export interface DigestReply {
  /**
   * For each source, the digests of its program and of its result, joined by a hyphen. Null if the benchmark is missing,
   * fails, or does something that cannot be observed.
   */
  readonly digests?: readonly (string | null)[];
  /** For each source, the WebAssembly instructions of a call. They are counted only if compiled code was edited. */
  readonly steps?: readonly number[];
  /** For each source, whether it has run a function of an edited script, also to prepare its input. */
  readonly runsEdits?: readonly boolean[];
  /** The statements of the edited scripts. */
  readonly statements?: readonly BuiltStatement[];
  readonly failure?: string;
}

export interface ComparedPrograms {
  /** The digests of each pair, or undefined if a side has none. */
  readonly digests: readonly (Sides<string> | undefined)[];
  /** For each pair, ln(head / base) of its WebAssembly instructions. */
  readonly growths?: readonly number[];
  /** For each pair, whether its head has run a function of an edited script. */
  readonly runsEdits?: readonly boolean[];
  readonly editedModels?: readonly string[];
  /** The edited sources with a change that none of the pairs has run. */
  readonly editsNotRun?: readonly string[];
}

/**
 * @param pairs benchmarks that share one folder on each side
 * @throws Error if a process fails, or the signal aborts
 */
export async function digestPrograms(
  pairs: readonly Pair[],
  signal: AbortSignal,
): Promise<ComparedPrograms> {
  const roots = { base: pairs[0]!.base.root!, head: pairs[0]!.head.root! };
  const areBuildsSame = areSameBuilds(roots.base, roots.head);
  const edits = areBuildsSame ? NO_EDITS : await editsBetween(roots);
  signal.throwIfAborted();
  const digestSide = async (side: keyof Pair): Promise<DigestReply> => {
    const sources = pairs.map((pair) => pair[side]);
    const child = new AskedProcess<DigestRequest, DigestReply>(
      forkChild({ file: ["measure", "digester.js"], flags: [] }),
    );
    const stop = (): void => child.stop();
    signal.addEventListener("abort", stop);
    try {
      return await child.ask({ root: roots[side], sources, areBuildsSame, edits });
    } finally {
      signal.removeEventListener("abort", stop);
      stop();
    }
  };
  const [inBase, inHead] = await Promise.all([digestSide("base"), digestSide("head")]);
  const digests = pairs.map((_, at) => {
    const base = inBase.digests![at];
    const head = inHead.digests![at];
    return base && head ? { base, head } : undefined;
  });
  const growths = inHead.steps!.map((steps, at) =>
    Math.log((steps || 1) / (inBase.steps![at] || 1)),
  );
  const changed = pairs.flatMap(({ head: { bench, scenario } }, at) =>
    bench === ALL_PROTOCOLS || isSameCode({ code: digests[at] })
      ? []
      : { model: scenario?.protocol, growth: growths[at]! },
  );
  return {
    digests,
    growths,
    runsEdits: inHead.runsEdits!,
    editedModels: [...edits.compiled, ...edits.scripts].flatMap((file) => modelOf(file) ?? []),
    editsNotRun: unrunSources(edits, changed, {
      base: inBase.statements!,
      head: inHead.statements!,
    }),
  };
}
