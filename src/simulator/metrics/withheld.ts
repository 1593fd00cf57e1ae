/** Spells out the measures of a limitation (src/protocols/limitations.ts): its groups, and what each name takes along. */
import { ALL_MEASURES, REACH, SPREAD_TIMES, TIMES, TRAFFIC } from "../../protocols/limitations.js";
import { MACHINE_TIMES, type Measure, type MeasuredRun } from "./common.js";
import { kindTexts } from "./kinds.js";
import { countedIn, measuresOf } from "./measures.js";

/** These describe the trial and its faults, and not the real system. */
const NEVER_WITHHELD = ["rounds", "live", "subjectsDown", ...MACHINE_TIMES];
const REACH_NAME = /^(coverage|residue|diedOut|joulesPerReached)$/;
const SPREAD_TIME_NAME = /^(timeTo|deliveredMsTo)\d/;
const TRAFFIC_NAME = /^(messages|messagesPerNode|requests|lost|redundancy|cross(Dc|Rack)Share)$/;
/** The endings of the measures that a condition or a fault adds to another. */
const VARIANT = /(Lasting|AfterFault\d*|Lost|Holds)$/;

/** On Linux, a mean delay was a fifth above the model's when 13 % of the messages lost a segment. */
const MOVES_MEAN = 0.1;

/** The share of its samples that must be wrong to move a measure: 0.01 for a 99th percentile, and 0 for a maximum. */
function shareThatMoves(name: string): number {
  if (/Max|All|^slow/.test(name)) return 0;
  const percent = /(?:To|P)(\d+(?:_\d)?)/.exec(name)?.[1];
  return percent === undefined ? MOVES_MEAN : 1 - Number(percent.replace("_", ".")) / 100;
}

/**
 * @param listed names and groups
 * @param storedNames the raw values and series of a trial
 * @param wrongShare the share of the samples that is wrong
 */
export function withheldNames(
  run: MeasuredRun,
  listed: readonly string[],
  storedNames: readonly string[],
  wrongShare = 1,
): string[] {
  const { measures: { coverageTimes = {} } = {}, kinds = {} } = run.protocol;
  const isListed = ({ name, from = name, unit, total }: Partial<Measure> & { name: string }) => {
    const root = name.replace(VARIANT, "");
    const isSpreadTime = SPREAD_TIME_NAME.test(name) || root in coverageTimes;
    const isTime = unit === "ms" || unit === "rounds" || countedIn(name) !== undefined;
    const isCost = unit === "bytes/s" || unit === "joules" || (unit === "bytes" && total === true);
    const groups = [
      ALL_MEASURES,
      REACH_NAME.test(name) && REACH,
      isSpreadTime && SPREAD_TIMES,
      (isSpreadTime || isTime) && TIMES,
      (isCost || TRAFFIC_NAME.test(name) || name in kindTexts(kinds)) && TRAFFIC,
    ];
    return listed.some((each) => [name, root, from, ...groups].includes(each));
  };
  const candidates = [...measuresOf(run), ...storedNames.map((name) => ({ name, from: name }))];
  const wrong = candidates.filter(
    (each) => isListed(each) && wrongShare >= shareThatMoves(each.name),
  );
  const names = wrong.flatMap(({ name, from = name }) => [name, from]);
  return [...new Set(names)].filter((name) => !NEVER_WITHHELD.includes(name));
}

/** Whether the coverage over time would show this measure. */
export const isReadFromCoverage = (name: string): boolean =>
  REACH_NAME.test(name) || /^(timeTo|deliveredMsTo)/.test(name);
