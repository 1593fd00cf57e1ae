/** Converts a hunt case's faults into labelled rows for the sequence diagram. */
import type { Case, Fault } from "../../../records/hunt/record.js";
import { faultName, FAULTS, whoText } from "../../../shared/fault-kinds.js";
import type { FaultMark } from "../microscope/sequence.js";
import { faultText } from "./words.js";

/** Faults that already appear as events in a recording, and so need no mark. */
const RECORDED: readonly string[] = ["crash", "stop", "partition", "pause"];

/** A range of nodes with consecutive IDs. */
type Group = Pick<Fault, "first" | "count">;

const idsOf = ({ first, count }: Group): number[] =>
  Array.from({ length: count }, (_, index) => first + index);

export function faultMarks({ faults, unit }: Pick<Case, "faults" | "unit">): FaultMark[] {
  // A "partial" partition separates two groups, which all other nodes still reach. This lists the nodes of both groups,
  // for every such partition that is active at a given time.
  const unlinkedAt = (at: number): number[] =>
    faults
      .filter(({ kind, from, until = Infinity }) => kind === "partial" && from <= at && at < until)
      .flatMap((fault) => [...idsOf(fault), ...idsOf(fault.others!)]);
  return faults
    .filter(({ kind }) => !RECORDED.includes(kind))
    .flatMap((fault) => {
      const { kind, from, until } = fault;
      const { words, adds, effect } = FAULTS[faultName(kind)];
      const [singularName] = words;
      // A fault of the network's links names no node.
      const who = effect?.isOfLinks ? "" : `: node ${whoText(fault)}`;
      const mark = (at: number, label: string): FaultMark => ({
        at,
        label: `${label}${who}`,
        sentence: faultText(fault, unit),
        ...(kind === "partial" && { unlinked: unlinkedAt(at) }),
      });
      // A fault that ends with a restart needs no end mark, because the recording already shows the restart.
      const hasEnd = until !== undefined && adds !== "crash" && !effect?.endsProcess;
      return [mark(from, singularName), ...(hasEnd ? [mark(until, `${singularName} ends`)] : [])];
    });
}
