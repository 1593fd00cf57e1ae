/**
 * Converts the faults that a hunt injected into "marks": labelled rows in the sequence diagram of a recorded trial.
 * A fault lasts from the time `from` to `until`, and can have a mark at each end.
 */
import type { Case, Fault } from "../records/record.js";
import { faultName, FAULTS, whoText } from "../../../shared/fault-kinds.js";
import type { FaultMark } from "../../microscope/report/sequence.js";
import { faultText } from "./words.js";

/** Faults that already appear as events in a recording, and so need no mark. */
const RECORDED: readonly string[] = ["crash", "stop", "partition", "pause"];

/** A range of nodes with consecutive IDs. */
type Group = Pick<Fault, "first" | "count">;

const idsOf = ({ first, count }: Group): number[] =>
  Array.from({ length: count }, (_, index) => first + index);

export function faultMarks({ faults, unit }: Pick<Case, "faults" | "unit">): FaultMark[] {
  return faults
    .filter(({ kind }) => !RECORDED.includes(kind))
    .flatMap((fault) => marksOf(fault, { faults, unit }));
}

function marksOf(fault: Fault, { faults, unit }: Pick<Case, "faults" | "unit">): FaultMark[] {
  const { kind, from, until } = fault;
  const definition = FAULTS[faultName(kind)];
  const [singularName] = definition.words;
  // A fault that affects all of the network's links names no node.
  const who = definition.effect?.isOfLinks ? "" : `: node ${whoText(fault)}`;
  const mark = (at: number, label: string): FaultMark => ({
    at,
    label: `${label}${who}`,
    sentence: faultText(fault, unit),
    ...(kind === "partial" && { unlinked: partlyPartitionedNodes(faults, at) }),
  });
  const start = mark(from, singularName);
  // Some faults consist of crashes (`adds`), or end the process in another way. The recording shows their restart.
  const endsWithRestart = definition.adds === "crash" || definition.effect?.endsProcess;
  if (until === undefined || endsWithRestart) return [start];
  return [start, mark(until, `${singularName} ends`)];
}

/**
 * The nodes that have a cut link at a given time. A "partial" partition cuts the links between the fault's own group
 * and its `others`, while all remaining nodes still reach both.
 */
function partlyPartitionedNodes(faults: readonly Fault[], at: number): number[] {
  return faults
    .filter(({ kind, from, until = Infinity }) => kind === "partial" && from <= at && at < until)
    .flatMap((fault) => [...idsOf(fault), ...idsOf(fault.others!)]);
}
