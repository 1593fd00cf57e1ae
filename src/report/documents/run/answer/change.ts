/** The headline for runs that differ in one setting: a pair of runs, or the points along one axis of a sweep. */
import { ratioOfMeans } from "../../../../shared/statistics/interval.js";
import { trimmed } from "../../../../shared/units.js";
import { listInWords } from "../../../../shared/words.js";
import { labelOf } from "../../../measure-words.js";
import { isCost, isFault, lacks, meanOf, textOf, valueText, type Measured } from "../values.js";
import { knownSummary, moreTrials, type Answer, type Effect } from "./certainty.js";
import { comparedFacts, isCutShort, tileNames, unseenRate, verdictOf } from "./run-facts.js";
import { exceptionOf, hidesResidue, isTooShort, lackText, LATE, statementOf } from "./statement.js";

export interface Change<T extends Measured> {
  /** In order, two or more. */
  readonly runs: readonly T[];
  /** What the headline names as the cause, in the singular: "going from fanout 1 to 8". */
  readonly cause: string;
  /** The short name of the setting that varies, if it has one: "fanout". */
  readonly setting?: string | undefined;
  /** Names some of the runs: "fanout 1 to 3". "" if they are all runs of the report. */
  readonly nameOf: (some: readonly T[]) => string;
  /** Conditions that distinguish these runs from the rest of the report: "5 % loss". */
  readonly conditions?: readonly string[];
}

/** Whether both runs have a value for the measure, and differ significantly in it. */
const isProven = (a: Measured, b: Measured, name: string): boolean =>
  meanOf(a, name) !== null &&
  meanOf(b, name) !== null &&
  ["better", "worse", "changed"].includes(verdictOf(a, b, name) ?? "");

/**
 * States how a measure changes from the first run to the last. If some runs have no value for the main measure, the
 * headline names those runs instead. The "residue" is the share of nodes that were not reached.
 * @param names the measures, the main one first
 */
export function changeAnswer<T extends Measured>(
  change: Change<T>,
  names: readonly string[],
): Answer<T> {
  const { runs, conditions = [] } = change;
  const first = runs[0]!;
  const last = runs.at(-1)!;
  const main = names[0]!;
  const facts = comparedFacts(first, last, names);
  const proven = tileNames([last, first], names).filter((name) => isProven(first, last, name));
  // Step 1: if values of the main measure are missing, report that. `valueless` runs have no value in any trial,
  // whereas `lacks` holds once a single trial misses an expected value.
  const valueless = runs.filter((run) => meanOf(run, main) === null);
  const unreachable = valueless.filter((run) => lacks(run, main) && !isTooShort(run, main));
  // Exception: if no run can reach a value but the residues differ, go on and compare the residues.
  const comparesResidues = unreachable.length === runs.length && proven.includes("residue");
  if (!comparesResidues && runs.some((run) => valueless.includes(run) || lacks(run, main))) {
    const namedRuns = runsToName(runs, main, { valueless, unreachable });
    // Describe the run with the shortest round limit, so that the headline holds for every run it names.
    const limitTime = ({ limit }: T): number => limit?.at ?? Number.MAX_VALUE;
    const described = namedRuns.reduce((a, b) => (limitTime(b) < limitTime(a) ? b : a));
    const where = listInWords([change.nameOf(namedRuns), ...conditions].filter(Boolean));
    const text = namedRuns.length === 1 ? statementOf(described, names) : lackText(described, main);
    return {
      sentence: `${where && `with ${where}: `}${text}`,
      facts,
      notes: [],
      lacking: namedRuns,
    };
  }
  // Step 2: choose the headline's measure, `name`. So that a speed-up cannot hide harm, the priority is: a changed
  // residue that the main measure would hide, a fault that got worse, the first proven change, the main measure.
  const isResidueHidden = comparesResidues || [first, last].some((run) => hidesResidue(run, names));
  const turningRun = comparesResidues ? undefined : turningPoint(runs, main);
  const isMainDecided =
    verdictOf(first, last, main) !== "undecided" ||
    largestPlausibleChange(first, last, main) <= NEGLIGIBLE_CHANGE;
  const hiddenResidue = proven.find((each) => each === "residue" && isResidueHidden);
  const isWorseFault = (each: string): boolean =>
    isFault(last, each) && verdictOf(first, last, each) === "worse";
  // A main measure that changes direction, or may have changed a lot, does not yield to the first proven change.
  const firstProven = turningRun === undefined && isMainDecided ? proven[0] : undefined;
  const name = hiddenResidue ?? proven.find(isWorseFault) ?? firstProven ?? main;
  // Step 3: word the change. If the trials ended before the fault began (`isLate`), the change is only a note.
  const isLate = runs.every((run) => run.isLate === true);
  const exception = isLate ? "" : exceptionOf(runs.toReversed(), [name, ...names]);
  const [text, ...notes] = headlineAndNotes(
    change,
    name,
    exception,
    name === main ? turningRun : undefined,
  );
  const condition = listInWords(conditions);
  const where = condition && `with ${condition}, `;
  if (isLate) return { sentence: where + LATE, facts, notes: [`without that fault, ${text}`] };
  // A sweep merges the `effect`s of several answers and drops their text, so a claim with a caveat gets none.
  const isUnqualified = exception === "" && notes.length === 0 && isProven(first, last, name);
  return {
    sentence: where + text,
    facts,
    notes,
    effect: isUnqualified ? effectOf(change, name) : undefined,
  };
}

/**
 * The runs to name when some have no value for the main measure: the most serious cases that exist.
 * `valueless` have no value in any trial. `unreachable` are those of them that a higher round limit would not help.
 */
function runsToName<T extends Measured>(
  runs: readonly T[],
  main: string,
  {
    valueless,
    unreachable,
  }: { readonly valueless: readonly T[]; readonly unreachable: readonly T[] },
): readonly T[] {
  if (unreachable.length > 0) return unreachable;
  const lacking = runs.filter((run) => lacks(run, main));
  const lackingInAllTrials = lacking.filter((run) => valueless.includes(run));
  if (lackingInAllTrials.length > 0) return lackingInAllTrials;
  if (lacking.length > 0) return lacking.slice(0, 1);
  return valueless.length === runs.length ? runs : runs.slice(-1);
}

/** A run in the middle that is clearly above or below both ends. */
function turningPoint<T extends Measured>(runs: readonly T[], name: string): T | undefined {
  const byMean = runs.toSorted((a, b) => meanOf(a, name)! - meanOf(b, name)!);
  return [byMean[0]!, byMean.at(-1)!].find((run) =>
    [runs[0]!, runs.at(-1)!].every((end) => isProven(end, run, name)),
  );
}

/** A relative change up to this size counts as negligible. */
const NEGLIGIBLE_CHANGE = 0.15;

/**
 * The headline for one measure, followed by its notes.
 * @param exception a caveat appended to the claim
 * @param turningRun the run at which the measure changes direction, if any
 */
function headlineAndNotes<T extends Measured>(
  change: Change<T>,
  name: string,
  exception: string,
  turningRun: T | undefined,
): string[] {
  const { runs, cause, setting = cause, nameOf } = change;
  const first = runs[0]!;
  const last = runs.at(-1)!;
  const label = `the ${labelOf(textOf(last.record, name))}`;
  const a = knownSummary(first, name);
  const b = knownSummary(last, name);
  const isSingleTrial = runs.some((run) => knownSummary(run, name).count < 2);
  const lead = isSingleTrial ? "in one trial, " : "";
  const claim = (verb: string, rest = ""): string =>
    `${lead}${cause} ${verb} ${label}${rest}${exception}`;
  if (turningRun !== undefined) {
    const isLow = meanOf(turningRun, name)! < a.mean;
    const note = `The ${isLow ? "lowest" : "highest"} mean is ${valueText(turningRun, name)}, with ${nameOf([turningRun])}`;
    return [claim(isLow ? "first lowers, then raises" : "first raises, then lowers"), note];
  }
  if (a.mean !== b.mean && (isSingleTrial || isProven(first, last, name))) {
    const effect = effectOf(change, name);
    if (effect !== undefined) return [lead + effectText([effect]) + exception];
    // Observing no events does not prove that the rate is 0.
    const sawNoEvents = unseenRate(last, name) !== undefined;
    return [
      claim(
        b.mean > a.mean ? "raises" : "lowers",
        sawNoEvents ? "" : ` to ${valueText(last, name)}`,
      ),
    ];
  }
  // No change is proven: say why, or how small the change must be.
  const question = `whether ${setting} changes ${label}`;
  if (runs.some((run) => isCutShort(run, name)))
    return [`the round limit is too short to tell ${question}`];
  if (runs.every((run) => verdictOf(first, run, name) === "same"))
    return [claim("leaves", ` at ${valueText(last, name)}`)];
  const largestChange = Math.max(
    ...runs.slice(1).map((run) => largestPlausibleChange(first, run, name)),
  );
  if (largestChange > NEGLIGIBLE_CHANGE)
    return [`the trials cannot tell ${question}`, moreTrials(a, b)];
  return [claim("changes", ` by at most ${Math.max(1, Math.ceil(100 * largestChange))} %`)];
}

/** The largest relative change within the ratio's confidence interval, or Infinity if that is unbounded. */
function largestPlausibleChange(base: Measured, run: Measured, name: string): number {
  const a = knownSummary(base, name);
  const b = knownSummary(run, name);
  if (!(a.mean > 0 && b.mean > 0)) return Infinity;
  const [low, high] = ratioOfMeans(b, a).ci95;
  return low === null || high === null || low <= 0 ? Infinity : Math.max(high, 1 / low) - 1;
}

/** The ratio of the last run to the first. Undefined for shares, where a percentage change would be ambiguous. */
function effectOf<T extends Measured>(
  { runs, cause }: Change<T>,
  name: string,
): Effect | undefined {
  const measure = textOf(runs.at(-1)!.record, name);
  const a = meanOf(runs[0]!, name)!;
  const b = meanOf(runs.at(-1)!, name)!;
  return measure.unit !== "share" && a > 0 && b > 0 ? { cause, measure, ratio: b / a } : undefined;
}

/** Ratios beyond these limits are stated as factors, and those between them as percentages. */
const MULTIPLIES_FROM = 1.5;
const DIVIDES_UP_TO = 0.1;

/**
 * "going from fanout 1 to 4 saves 56 to 63 % of the time until 99 % know". Large changes are given as factors.
 * @param effects must share a measure and a direction
 */
export function effectText(effects: readonly Effect[]): string {
  const { cause, measure } = effects[0]!;
  const ratios = effects.map(({ ratio }) => ratio);
  const range = (of: (ratio: number) => number): string => {
    const values = ratios.map((ratio) => Number(of(ratio).toPrecision(2)));
    return [...new Set([Math.min(...values), Math.max(...values)])].map(trimmed).join(" to ");
  };
  const label = `the ${labelOf(measure)}`;
  const percent = range((ratio) => 100 * Math.abs(ratio - 1));
  if (ratios.every((ratio) => ratio >= MULTIPLIES_FROM))
    return `${cause} multiplies ${label} by ${range((ratio) => ratio)}`;
  if (ratios.every((ratio) => ratio <= DIVIDES_UP_TO))
    return `${cause} divides ${label} by ${range((ratio) => 1 / ratio)}`;
  if (ratios[0]! > 1) return `${cause} adds ${percent} % to ${label}`;
  const isSaved =
    measure.better === "lower" && (isCost(measure) || ["ms", "rounds"].includes(measure.unit));
  return `${cause} ${isSaved ? `saves ${percent} % of ${label}` : `lowers ${label} by ${percent} %`}`;
}
