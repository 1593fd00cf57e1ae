/** Asks a model for its limitations directly, with made-up facts. */
import type { LimitedRun } from "../src/protocols/limitations.js";
import type { Protocol } from "../src/protocols/protocol.js";

const CALM: Omit<LimitedRun, "nodes" | "parameters"> = {
  preset: undefined,
  faults: [],
  cutMs: 0,
  crashMs: 0,
  restartMs: 0,
  pauseMs: 0,
  restartsInFault: false,
  nodesHit: 0,
  lowestCrashed: Infinity,
  hasChurn: false,
  losesDisk: false,
  dcs: 1,
  lossRatio: 0,
  highestLoss: 0,
  farthestHops: () => 1,
  roundMs: 1000,
  uplinkKbps: Infinity,
  downlinkKbps: Infinity,
  measured: {},
  series: {},
};

/** The reasons of all that apply. Facts that are not given are those of a run without faults. */
export function reasonsOf<Name extends string>(
  { limitations }: Pick<Protocol<Name>, "limitations">,
  given: Partial<LimitedRun> & Pick<LimitedRun, "nodes" | "parameters">,
): string | undefined {
  const found = limitations?.({ ...CALM, ...given } as LimitedRun<Name>) ?? [];
  return found.flatMap((each) => (each ? each.why : [])).join("; also, ") || undefined;
}
