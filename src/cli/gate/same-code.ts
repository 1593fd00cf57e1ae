/** Finds those of hearsay's own benchmarks whose code and data are the same in base and head. They need no timing. */
import type { Pair } from "../../gate/tasks/processes/pair.js";
import { ALL_PROTOCOLS } from "../../gate/measures/same/pair.js";
import type { Target } from "../../gate/measures/timing/row.js";
import { isSameCode, type TimingRow } from "../../records/timing/record.js";
import { printable } from "../../report/escape.js";
import { Interrupted } from "../../shared/errors.js";
import type { Context } from "../frame/context.js";
import { showElapsed } from "./elapsed.js";
import type { Sides } from "./targets.js";

export interface ComparedCode {
  /** The digests of each target's code. A target that a side cannot run has none. */
  readonly codeById: ReadonlyMap<string, TimingRow["code"]>;
  /** Whether all protocols have the same code and data on both sides. */
  readonly hasSameProtocols: boolean;
}

export const NOT_COMPARED: ComparedCode = { codeById: new Map(), hasSameProtocols: false };

export async function compareCode(
  targets: readonly Target[],
  { base, head }: Sides,
  context: Context,
): Promise<ComparedCode> {
  const { digestPrograms } = await context.sampler();
  // Any protocol would do: a trial finds it in the list of all protocols.
  const scenario = { protocol: "push", nodes: 0 };
  const trial = { bench: ALL_PROTOCOLS, variant: "wasm", smallest: true, isTrial: true, scenario };
  const protocols: Pair = {
    base: { ...trial, root: base.root },
    head: { ...trial, root: head.root },
  };
  const digests = await context.watch(async ({ signal }) => {
    const comparing = digestPrograms([...targets.map(atSmallestSize), protocols], signal);
    return showElapsed("comparing the code", comparing, context).catch((error: Error) => {
      if (signal.aborted) throw new Interrupted("stopped before anything was measured");
      context.stderr.write(
        `  cannot compare the code, so all is measured: ${printable(error.message)}\n`,
      );
      return [];
    });
  });
  return {
    codeById: new Map(targets.map(({ id }, at) => [id, digests[at]])),
    hasSameProtocols: isSameCode({ code: digests[targets.length] }),
  };
}

/** V8 does not optimise code while it is observed, so the timed sizes would take minutes. */
function atSmallestSize({ base, head }: Pair): Pair {
  return { base: { ...base, smallest: true }, head: { ...head, smallest: true } };
}
