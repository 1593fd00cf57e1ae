/** Finds those of hearsay's own benchmarks whose code and data are the same in base and head. They need no timing. */
import type { Pair } from "../../harness/tasks/processes/pair.js";
import { ALL_PROTOCOLS, type ComparedPrograms } from "../../harness/measures/same/pair.js";
import { modelOfBench, type Target } from "../../harness/measures/timing/row.js";
import { isSameCode } from "../../records/timing/record.js";
import { printable } from "../../report/escape.js";
import { Interrupted } from "../../shared/errors.js";
import type { Context } from "../frame/context.js";
import { showElapsed } from "./elapsed.js";
import type { Sides } from "./targets.js";

export interface ComparedCode {
  /** Each target with the digests of its code. A target that a side cannot run has none. */
  readonly targetById: ReadonlyMap<string, Target>;
  /** Whether all protocols have the same code and data on both sides. */
  readonly hasSameProtocols: boolean;
  readonly sameModels: readonly string[];
  /** The edited sources with a change that no target runs. */
  readonly editsNotRun: readonly string[];
}

export const NOT_COMPARED: ComparedCode = {
  targetById: new Map(),
  hasSameProtocols: false,
  sameModels: [],
  editsNotRun: [],
};

export async function compareCode(
  targets: readonly Target[],
  { base, head }: Sides,
  context: Context,
): Promise<ComparedCode> {
  const { digestPrograms } = await context.sampler();
  // Any protocol would do: a trial finds it in the list of all protocols.
  const scenario = { protocol: "push", nodes: 128 };
  const trial = { bench: ALL_PROTOCOLS, variant: "wasm", smallest: true, isTrial: true, scenario };
  const protocols: Pair = {
    base: { ...trial, root: base.root },
    head: { ...trial, root: head.root },
  };
  const compared = await context.watch(async ({ signal }): Promise<ComparedPrograms> => {
    const comparing = digestPrograms([...targets.map(atSmallestSize), protocols], signal);
    return showElapsed("comparing the code", comparing, context).catch((error: Error) => {
      if (signal.aborted) throw new Interrupted("stopped before anything was measured");
      context.stderr.write(
        `  cannot compare the code, so all is measured: ${printable(error.message)}\n`,
      );
      return { digests: [] };
    });
  });
  const { digests, growths = [], runsEdits = [], editedModels = [], editsNotRun = [] } = compared;
  const withCode = targets.map((target, at): Target => {
    const code = digests[at];
    const firstGrowth = code && target.head.isTrial === true ? (growths[at] ?? 0) : 0;
    const isAtRisk =
      editedModels.includes(modelOfBench(target.head) ?? "") ||
      firstGrowth > Math.log1p(target.floor);
    const mayLeak = runsEdits[at] && target.head.isTrial !== true && !isSameCode({ code });
    return {
      ...target,
      ...(mayLeak && { mayLeak }),
      ...(firstGrowth !== 0 && { firstGrowth }),
      ...(code && { known: { ...target.known, code } }),
      ...(isAtRisk && { isOptional: false }),
    };
  });
  return {
    targetById: new Map(withCode.map((target) => [target.id, target])),
    hasSameProtocols: isSameCode({ code: digests[targets.length] }),
    sameModels: withCode
      .filter(({ known = {} }) => isSameCode(known))
      .flatMap((target) => modelOfBench(target.head) ?? []),
    editsNotRun,
  };
}

/** V8 does not optimise code while it is observed, so the timed sizes would take minutes. */
function atSmallestSize({ base, head }: Pair): Pair {
  return { base: { ...base, smallest: true }, head: { ...head, smallest: true } };
}
