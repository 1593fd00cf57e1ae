/**
 * Converts between the faults of a hunt's case and the settings of `hearsay run`, where a fault is the text of a flag:
 *
 *     { kind: "slow", first: 3, count: 2, amount: 500, from: 10000, until: 22000 }   --slow 3..4:500ms@10s..22s
 *
 * A fault's kind is mostly the name of its flag. `faultName` and `faultKind` translate the few that are spelled
 * differently. The kind "stop" has no flag: it is a permanent crash, written as --crash without an end.
 */
import type { Case, Fault, TimeUnit } from "../records/record.js";
import {
  FAULT_KINDS,
  faultKind,
  faultName,
  FAULTS,
  whoText,
  type FaultRow,
} from "../../../shared/fault-kinds.js";
import { quantityIn } from "../../../shared/units.js";
import type { DurationText } from "../../../simulator/network/duration.js";
import type { PlainSettings } from "../../../simulator/scenario/schema.js";
import { parseFault } from "../../../simulator/scenario/short-faults.js";
import { FAULT_FLAGS, type FaultFlag } from "../../../simulator/settings/faults.js";

/** What the table of all faults says about this kind: its flag, its effect and what its `amount` means. */
export const rowOf = ({ kind }: Pick<Fault, "kind">): FaultRow => FAULTS[faultName(kind)];

export const hitsAllLinks = (fault: Pick<Fault, "kind">): boolean =>
  rowOf(fault).effect?.isOfLinks === true;

/** Whether this kind of fault has an `until` time. */
export const hasEnd = (fault: Pick<Fault, "kind">): boolean =>
  fault.kind !== "stop" && rowOf(fault).effect?.isInstant !== true;

/** When a fault ends. A "stop" never does, and an instant fault ends when it begins. */
export const endOf = ({ kind, from, until }: Fault): number =>
  until ?? (kind === "stop" ? Infinity : from);

export const inOrder = (faults: readonly Fault[]): Fault[] =>
  faults.toSorted((a, b) => a.from - b.from);

const msText = (ms: number): string => (ms % 1000 === 0 ? `${ms / 1000}s` : `${ms}ms`);

/** A fault as the value of its flag, such as "3..4:500ms@10s..22s". */
function textOf(fault: Fault, unit: TimeUnit): string {
  const { from, until } = fault;
  const times = (until === undefined ? [from] : [from, until]).map(unit === "ms" ? msText : String);
  return `${textBeforeTimes(fault)}@${times.join("..")}`;
}

/** The nodes and the amount of a fault, such as "3..4", "3:out", "3:500ms", "3:+5s" or "30%". */
function textBeforeTimes(fault: Fault): string {
  const { amount = 0, direction } = fault;
  const who = whoText(fault);
  const amountMeaning = rowOf(fault).amount;
  if (amountMeaning === "delay") return `${who}:${msText(amount)}`;
  if (amountMeaning === "offset") return `${who}:${amount > 0 ? "+" : ""}${msText(amount)}`;
  // A ratio applies to all links, so no nodes are named.
  if (amountMeaning === "ratio") return `${amount}%`;
  return direction === undefined ? who : `${who}:${direction}`;
}

/** All settings of a case, except for the code under test. Each fault is appended to the list of its flag. */
export function settingsOf({ nodes, seed, unit, faults, settings }: Case): PlainSettings {
  let all: PlainSettings = { ...settings, nodes, seed };
  for (const fault of faults) {
    const { flag: ownFlag, adds } = rowOf(fault);
    // A kind without a flag of its own is written with the flag that `adds` names: "stop" goes into the list `crash`.
    const flagName = (ownFlag === undefined ? adds : faultName(fault.kind)) as FaultFlag;
    all = { ...all, [flagName]: [...(all[flagName] ?? []), textOf(fault, unit)] };
  }
  return all;
}

/**
 * Builds a case from the settings of a run. If a flag has a fault that a hunt never generates, such as leader@5s, all
 * of that flag's faults stay in the case's settings.
 */
export function caseOf(
  { nodes, seed, ...given }: PlainSettings & Pick<Case, "nodes" | "seed">,
  unit: TimeUnit,
): Case {
  const settings: Record<string, unknown> = { ...given };
  const faults: Fault[] = [];
  for (const flag of FAULT_FLAGS) {
    const parsed = (given[flag] ?? []).map((text) => faultOf(flag, text, nodes, unit));
    const areAllHuntFaults = parsed.every((each) => each !== undefined);
    if (!areAllHuntFaults) continue;
    // A case sorts its faults by time. Their order affects the trial, so unsorted ones stay in the settings too.
    const isSorted = inOrder(parsed).every((each, index) => each === parsed[index]);
    if (!isSorted) continue;
    faults.push(...parsed);
    delete settings[flag];
  }
  return { nodes, seed, unit, faults: inOrder(faults), settings };
}

/** Stands for a time that a case cannot express, or that is missing. `faultOf` rejects a fault that contains it. */
const INEXPRESSIBLE = NaN;

/** Parses the value of a fault flag. Returns undefined for a fault that a hunt could not have generated. */
function faultOf(flag: FaultFlag, text: string, nodes: number, unit: TimeUnit): Fault | undefined {
  // The text starts with one group of nodes, or two separated by "/". A case has only groups of ids, such as "3..4".
  // A group that does not begin with a digit is a name: a role such as "leader", a host or a zone.
  const hasNamedTarget = /(^|\/)\D/.test(text);
  const spec = hasNamedTarget ? undefined : parseFault(flag, text, { nodes });
  if (spec === undefined) return undefined;
  // A case cannot express a fault that hits a share of the nodes, or only one transport.
  if (spec.share !== undefined || spec.transport !== undefined) return undefined;
  const { first = 0, count = 1, from, until, ratio, direction, otherFirst, otherCount = 1 } = spec;
  const kind = kindOf(flag, { isEndless: until === undefined, isOneWay: direction !== undefined });
  // Hunts never generate a one-way cut between two groups.
  if (kind === "cut" && otherFirst !== undefined) return undefined;

  const fault: { -readonly [Field in keyof Fault]: Fault[Field] } = {
    kind,
    first: Number(first),
    count,
    from: timeOf(from, unit),
  };
  if (hasEnd({ kind })) fault.until = timeOf(until ?? INEXPRESSIBLE, unit);
  // The rounding turns 100 * 0.07 into exactly 7.
  if (ratio !== undefined) fault.amount = Number((100 * ratio).toPrecision(12));
  const delayOrOffset = spec.delay ?? spec.offset;
  if (delayOrOffset !== undefined) fault.amount = timeOf(delayOrOffset, unit);
  if (direction !== undefined) fault.direction = direction as "in" | "out";
  if (otherFirst !== undefined) fault.others = { first: Number(otherFirst), count: otherCount };

  const isExpressible = !Object.values(fault).some(Number.isNaN);
  return FAULT_KINDS.includes(kind) && isExpressible ? fault : undefined;
}

function kindOf(
  flag: FaultFlag,
  { isEndless, isOneWay }: { isEndless: boolean; isOneWay: boolean },
): Fault["kind"] {
  if (flag === "crash" && isEndless) return "stop";
  if (isOneWay) return "cut";
  return faultKind(flag);
}

/** Converts text such as "10s" to ms. A bare number counts rounds, so it is valid only in a case that uses rounds. */
function timeOf(time: DurationText, unit: TimeUnit): number {
  if (typeof time === "string") return quantityIn("ms", time) ?? INEXPRESSIBLE;
  return unit === "rounds" ? time : INEXPRESSIBLE;
}
