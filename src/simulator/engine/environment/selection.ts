/** Converts the rule by which nodes choose peers to the numbers that assembly/runtime/peers/selection.ts reads. */
import type { Selection } from "../../network/network.js";

const KINDS = {
  /** All peers are equally likely. */
  uniform: 0,
  /** Each neighbour has its own probability. */
  weighted: 1,
  /** Given shares of the peers are outside the node's data centre or rack. */
  zones: 2,
  /** The nearest of several random candidates is chosen. */
  nearest: 3,
  /** The nodes lie on a grid, and a peer's probability depends on its distance. */
  spatial: 4,
} as const;

/** As a tick, this is never reached. */
const NEVER = 0xffffffff;
/** As a threshold, this tells the runtime that the event is certain. */
const ALWAYS = 0xffffffff;

/** A field that belongs to one rule is 0 under the other rules. */
export interface SelectionPlan {
  /** One of KINDS. */
  readonly kind: number;
  /** The tick from which the rule no longer applies, and peers are chosen uniformly. */
  readonly untilTick: number;
  /** For the spatial rule: the nodes per row of the grid. */
  readonly rowNodes: number;
  /** For the zones rule: a peer is chosen outside the data centre, or rack, if a random u32 is below the threshold. */
  readonly outsideDcBelow: number;
  readonly outsideRackBelow: number;
  /** For the nearest rule: the number of candidates. */
  readonly candidates: number;
}

/** @param periodTicks ticks of a round, or of a period on an event clock */
export function planSelection(
  selection: Selection | undefined,
  periodTicks: number,
): SelectionPlan {
  const rule = selection?.rule;
  // The rule applies for the first `directedRounds` rounds, or for the whole trial if that is 0.
  const rounds = selection?.directedRounds ?? 0;
  return {
    kind: rule === undefined ? KINDS.uniform : KINDS[rule.kind],
    untilTick: rounds === 0 ? NEVER : Math.min(NEVER, rounds * periodTicks),
    rowNodes: rule?.kind === "spatial" ? rule.rowNodes : 0,
    outsideDcBelow: rule?.kind === "zones" ? thresholdOf(rule.outsideDc) : 0,
    outsideRackBelow: rule?.kind === "zones" ? thresholdOf(rule.outsideRack) : 0,
    candidates: rule?.kind === "nearest" ? rule.candidates : 0,
  };
}

/** The threshold below which a random u32 falls with this probability. */
function thresholdOf(probability: number): number {
  return probability === 1 ? ALWAYS : Math.min(ALWAYS - 1, Math.round(probability * 2 ** 32));
}
