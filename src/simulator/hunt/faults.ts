/** Converts between the faults of a case and the settings of `hearsay run`. */
import type { Case, Fault, TimeUnit } from "../../records/hunt/record.js";
import {
  FAULT_KINDS,
  faultKind,
  faultName,
  FAULTS,
  whoText,
  type FaultRow,
} from "../../shared/fault-kinds.js";
import { quantityIn } from "../../shared/units.js";
import type { DurationText } from "../network/duration.js";
import type { PlainSettings } from "../scenario/schema.js";
import { parseFault } from "../scenario/short-faults.js";
import { FAULT_NAMES, type FaultFlag } from "../settings/faults.js";

/** The row of this kind in the table of faults. */
export const rowOf = ({ kind }: Pick<Fault, "kind">): FaultRow => FAULTS[faultName(kind)];

export const hitsAllLinks = (fault: Pick<Fault, "kind">): boolean =>
  rowOf(fault).effect?.isOfLinks === true;

/** Whether this kind of fault has an `until` time. */
export const hasEnd = (fault: Pick<Fault, "kind">): boolean =>
  fault.kind !== "stop" && rowOf(fault).effect?.isInstant !== true;

export const endOf = ({ kind, from, until }: Fault): number =>
  until ?? (kind === "stop" ? Infinity : from);

export const inOrder = (faults: readonly Fault[]): Fault[] =>
  faults.toSorted((a, b) => a.from - b.from);

const msText = (ms: number): string => (ms % 1000 === 0 ? `${ms / 1000}s` : `${ms}ms`);

/** A fault as the value of its flag, in the form WHO@FROM..UNTIL. An amount follows WHO, or replaces it if a ratio. */
function textOf(fault: Fault, unit: TimeUnit): string {
  const { from, until, amount = 0, direction } = fault;
  const times = (until === undefined ? [from] : [from, until]).map(unit === "ms" ? msText : String);
  const who = whoText(fault);
  const head = {
    none: direction === undefined ? who : `${who}:${direction}`,
    delay: `${who}:${msText(amount)}`,
    offset: `${who}:${amount > 0 ? "+" : ""}${msText(amount)}`,
    ratio: `${amount}%`,
  }[rowOf(fault).amount ?? "none"];
  return `${head}@${times.join("..")}`;
}

/** All settings of a case but its subject. */
export function settingsOf({ nodes, seed, unit, faults, settings }: Case): PlainSettings {
  let all: PlainSettings = { ...settings, nodes, seed };
  for (const fault of faults) {
    const { flag, adds } = rowOf(fault);
    // A kind without a flag of its own uses the flag of the fault that it adds.
    const field = (flag === undefined ? adds : faultName(fault.kind)) as FaultFlag;
    all = { ...all, [field]: [...(all[field] ?? []), textOf(fault, unit)] };
  }
  return all;
}

/** Builds a case from flags. Faults that a hunt never generates, such as leader@5s, stay in its settings. */
export function caseOf(
  { nodes, seed, ...given }: PlainSettings & Pick<Case, "nodes" | "seed">,
  unit: TimeUnit,
): Case {
  const settings: Record<string, unknown> = { ...given };
  const faults: Fault[] = [];
  for (const flag of FAULT_NAMES) {
    const parsed = (given[flag] ?? []).map((text) => faultOf(flag, text, nodes, unit));
    const areAllHuntFaults = parsed.every((each) => each !== undefined);
    if (!areAllHuntFaults) continue;
    // The order of the flags affects the trial, so faults that sorting would reorder stay in the settings too.
    const isSorted = inOrder(parsed).every((each, index) => each === parsed[index]);
    if (!isSorted) continue;
    faults.push(...parsed);
    delete settings[flag];
  }
  return { nodes, seed, unit, faults: inOrder(faults), settings };
}

/** Parses the value of a fault flag. Returns undefined for a fault that a hunt could not have generated. */
function faultOf(flag: FaultFlag, text: string, nodes: number, unit: TimeUnit): Fault | undefined {
  // Roles, hosts and zones begin with a letter.
  const hasNamedTarget = /(^|\/)\D/.test(text);
  const spec = hasNamedTarget ? undefined : parseFault(flag, text, { nodes });
  if (spec === undefined) return undefined;
  // A case cannot express a fault that hits a share of the nodes, or only one transport.
  if (spec.share !== undefined || spec.transport !== undefined) return undefined;
  const { first = 0, count = 1, from, until, ratio, direction, otherFirst, otherCount = 1 } = spec;
  // NaN marks a time that a case cannot express. It rejects the fault at the end of this function.
  const timeOf = (time: DurationText): number => {
    if (typeof time === "string") return quantityIn("ms", time) ?? NaN;
    return unit === "rounds" ? time : NaN;
  };
  const delayOrOffset = spec.delay ?? spec.offset;
  const isPermanentCrash = flag === "crash" && until === undefined;
  const isOneWay = direction !== undefined;
  const kindUnlessPermanent = isOneWay ? "cut" : faultKind(flag);
  const kind: Fault["kind"] = isPermanentCrash ? "stop" : kindUnlessPermanent;
  // Hunts never generate one-way partial partitions.
  if (kind === "cut" && otherFirst !== undefined) return undefined;
  const fault: Fault = {
    kind,
    first: Number(first),
    count,
    from: timeOf(from),
    ...(hasEnd({ kind }) && { until: timeOf(until ?? NaN) }),
    ...(ratio !== undefined && { amount: Number((100 * ratio).toPrecision(12)) }),
    ...(delayOrOffset !== undefined && { amount: timeOf(delayOrOffset) }),
    ...(direction !== undefined && { direction: direction as "in" | "out" }),
    ...(otherFirst !== undefined && { others: { first: Number(otherFirst), count: otherCount } }),
  };
  const isKnown = FAULT_KINDS.includes(fault.kind) && !Object.values(fault).some(Number.isNaN);
  return isKnown ? fault : undefined;
}
