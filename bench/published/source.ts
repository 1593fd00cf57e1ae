/**
 * Published figures as data (bench/oracle/*.json) and the rule by which ours are judged against them.
 * A source measures any settings of its parameters; no row of a table is special.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../src/shared/artifacts.js";
import type { ValidatedCase, ValidatedMeasure } from "../../src/records/validate/record.js";
import { quantile } from "../../src/shared/statistics/quantile.js";
import { sum } from "../../src/shared/statistics/sum.js";

export type Parameters = Readonly<Record<string, unknown>>;

/** quick: all sources in under a minute; normal: what fits into CI; full: as the tolerances need. */
export type Effort = "quick" | "normal" | "full";

export interface Estimate {
  readonly value: number;
  readonly standardError: number;
  readonly runs: number;
  /**
   * true: the error is proportional to the true value. The judgement uses the expected value for
   * that.
   */
  readonly isScale?: boolean;
}

/** A figure that the case states as a formula, or an exact run gives; its tolerance has the formula's name. */
export interface Formula {
  readonly name: string;
  readonly expected: number;
  /** Standard error of `expected`, where it was measured too. */
  readonly expectedError?: number;
  readonly estimate: Estimate;
  /** The largest difference that passes, if the test has its own limit. */
  readonly reach?: number;
  /**
   * The largest possible value, for a figure that is expected to be 0. For a distance of two
   * distributions it is 1.
   */
  readonly most?: number;
}

export type Outcome =
  | {
      /** Estimates by the names in the case's `expected`. Others are not judged. */
      readonly measures?: Readonly<Record<string, Estimate>>;
      readonly formulas?: readonly Formula[];
      /** How the measurement differs from the settings of the case. */
      readonly note?: string;
    }
  | { readonly skipped: string }
  /** It could not be measured: a failure, whatever the case expects. */
  | { readonly failed: string };

export interface PublishedSource {
  /** Name of the file in bench/oracle, without .json. */
  readonly id: string;
  /** true: cases for reference are measured too, and shown beside their published values. */
  readonly showsReferences?: boolean;
  measure(parameters: Parameters, effort: Effort): Promise<Outcome>;
}

export interface PublishedCase {
  /** Name of the case. Default: the parameters that differ from the other cases. */
  readonly title?: string;
  readonly parameters: Parameters;
  readonly expected: Readonly<Record<string, unknown>>;
  readonly tolerance: Readonly<Record<string, unknown>> | null;
  readonly acceptance: "hard" | "soft" | "reference-only";
  /** For each figure to which something was fitted: what was fitted. Such a figure can be off, but it never passes. */
  readonly fitted?: Readonly<Record<string, string>>;
  /** What is known about why the case is off. */
  readonly cause?: string;
}

export interface PublishedFile {
  readonly source: Readonly<Record<string, unknown>>;
  /** Values of each parameter that the source can measure. Without it any parameters are measured. */
  readonly settings?: Readonly<Record<string, readonly unknown[]>>;
  /** Parameters that only name a case, each with what it names. No source reads them. */
  readonly labels?: Readonly<Record<string, string>>;
  /** Parameters that the measurement lacks, each with the reason. A case that has one prints the reason as its note. */
  readonly unmodelled?: Readonly<Record<string, string>>;
  /** Protocols that the cases compare with published figures or formulas; docs/simulate/validation.md lists them. */
  readonly models?: readonly string[];
  readonly cases: readonly PublishedCase[];
}

/** Tolerance of one measure; all parts add up. */
interface Tolerance {
  readonly abs?: number;
  readonly rel?: number;
  /** expected / factor .. expected * factor */
  readonly factor?: number;
  readonly plus_standard_errors?: number;
  /** Standard error of the expected value itself. */
  readonly oracle_se?: number;
}

/** If a source gives no number of standard errors, this many of our own are allowed. */
const STANDARD_ERRORS = 3;
/** A soft case fails beyond this many times its tolerance. */
const GROSS = 3;

export function readPublished(id: string): PublishedFile {
  const file = join(packageRoot, "bench", "oracle", `${id}.json`);
  return JSON.parse(readFileSync(file, "utf8")) as PublishedFile;
}

/** "Pittel: On Spreading a Rumor, SIAM J. Appl. Math. 1987", or the parts of it that the file contains. */
export function citation({ source }: PublishedFile): string {
  const { authors, title, venue, year } = source;
  const text = [authors, title, venue, year].filter((part) => part !== undefined);
  return text.map(String).join("; ");
}

/** Values of the parameters that differ between the cases of one source. */
export function caseLabel(
  cases: readonly PublishedCase[],
  { title, parameters }: PublishedCase,
): string {
  if (title !== undefined) return title;
  const isDistinguishing = (name: string): boolean => {
    const values = cases.map((each) => each.parameters[name]);
    const given = values.filter((value) => value !== undefined);
    return new Set(given.map((value) => JSON.stringify(value))).size > 1;
  };
  const names = Object.keys(parameters);
  const distinguishing = names.filter(isDistinguishing);
  const isAlone = (name: string): boolean =>
    cases.filter((each) => each.parameters[name] !== undefined).length === 1;
  // A parameter that only this case has also distinguishes it.
  const isAmbiguous =
    cases.filter((each) => hasSame(each.parameters, parameters, distinguishing)).length > 1;
  const own = isAmbiguous
    ? names.filter((name) => isAlone(name) && !distinguishing.includes(name))
    : [];
  const chosen = distinguishing.length > 0 ? [...own, ...distinguishing] : names;
  // Numbers first: they distinguish the cases even when a narrow table cuts the text.
  const numbers = chosen.filter((name) => typeof parameters[name] !== "string");
  const texts = chosen.filter((name) => typeof parameters[name] === "string");
  return [
    ...numbers.map((name) => `${name} ${JSON.stringify(parameters[name])}`),
    ...texts.map((name) => String(parameters[name])),
  ].join(", ");
}

function hasSame(a: Parameters, b: Parameters, names: readonly string[]): boolean {
  return names.every((name) => JSON.stringify(a[name]) === JSON.stringify(b[name]));
}

/** Mean of the samples, as an estimate. */
export function meanOf(samples: readonly number[]): Estimate {
  const { mean, sd } = moments(samples);
  return { value: mean, standardError: sd / Math.sqrt(samples.length), runs: samples.length };
}

/** Standard deviation of the samples; its own error is that of a normal sample. */
export function spreadOf(samples: readonly number[]): Estimate {
  const { sd } = moments(samples);
  const runs = samples.length;
  return { value: sd, standardError: sd / Math.sqrt(2 * runs), runs, isScale: true };
}

/** Share of runs in which something happened; its error stays above zero at 0 and 1 (Agresti, Coull). */
export function shareOf(happened: number, runs: number): Estimate {
  const likely = (happened + 2) / (runs + 4);
  const standardError = Math.sqrt((likely * (1 - likely)) / (runs + 4));
  return { value: happened / runs, standardError, runs };
}

/**
 * A quantile of the samples. Its error is half the distance between the quantiles one binomial error below and above.
 * With too few samples to expect one beyond it, the error is their whole range.
 */
export function quantileOf(samples: readonly number[], share: number): Estimate {
  const sorted = samples.toSorted((a, b) => a - b);
  const runs = sorted.length;
  const error = Math.sqrt((share * (1 - share)) / runs);
  const at = (place: number): number => quantile(sorted, Math.min(1, Math.max(0, place)));
  const isReached = runs * Math.min(share, 1 - share) >= 1;
  const standardError = isReached ? (at(share + error) - at(share - error)) / 2 : at(1) - at(0);
  return { value: at(share), standardError, runs };
}

/** A value without sampling error. */
export function exactly(value: number): Estimate {
  return { value, standardError: 0, runs: 1 };
}

function moments(samples: readonly number[]): { mean: number; sd: number } {
  const mean = sum(samples) / samples.length;
  const squares = sum(samples, (value) => (value - mean) ** 2);
  return { mean, sd: samples.length < 2 ? 0 : Math.sqrt(squares / (samples.length - 1)) };
}

/** Judges what was measured of one case. */
export function judge(
  source: string,
  file: PublishedFile,
  index: number,
  outcome: Outcome,
  elapsedMs: number,
): ValidatedCase {
  const published = file.cases[index]!;
  const { parameters, acceptance } = published;
  const label = caseLabel(file.cases, published);
  const shared = { source, index, label, parameters: { ...parameters }, acceptance, elapsedMs };
  if ("skipped" in outcome) {
    return { ...shared, measures: [], verdict: "skipped", note: outcome.skipped };
  }
  if ("failed" in outcome)
    return { ...shared, measures: [], verdict: "fail", note: outcome.failed };
  const figures = expectedValues(published).flatMap(({ name, value, tolerance }) => {
    const estimate = outcome.measures?.[name];
    if (estimate === undefined) return [];
    const measure = judged({ name, expected: value, estimate }, tolerance, acceptance);
    const isWithin = measure.verdict === "pass" || measure.verdict === "open";
    const isNoProof = isWithin && published.fitted?.[name] !== undefined;
    return [isNoProof ? { ...measure, verdict: "shown" as const } : measure];
  });
  const formulas = (outcome.formulas ?? []).map((formula) =>
    judged(formula, toleranceOf(published, formula.name), acceptance),
  );
  const measures = [...figures, ...formulas];
  const verdict = verdictOf(measures);
  const remarks = remarksOf(published, verdict);
  const note = outcome.note ?? null;
  return { ...shared, measures, verdict, note, ...(remarks.length === 0 ? {} : { remarks }) };
}

function remarksOf(
  { fitted = {}, cause }: PublishedCase,
  verdict: ValidatedCase["verdict"],
): string[] {
  const fits = Object.entries(fitted).map(
    ([name, what]) =>
      `A match of ${name.replaceAll("_", " ")} proves nothing, because this was fitted to it: ${what}.`,
  );
  return verdict === "off" && cause !== undefined ? [...fits, cause] : fits;
}

/** The verdict of a case: the worst of its measures. */
export function verdictOf(measures: readonly ValidatedMeasure[]): ValidatedMeasure["verdict"] {
  const worst = (["fail", "off", "open", "pass"] as const).find((each) =>
    measures.some(({ verdict }) => verdict === each),
  );
  return worst ?? "shown";
}

/**
 * The verdict of a measure that lies within `reach`. It is "open" if the tolerance also accepts
 * half of the value, or 0. More trials make the tolerance smaller.
 * @param value the expected value; for a figure that should be 0, its largest possible value. 0:
 * always pass
 */
export function passOrOpen(value: number, reach: number): "pass" | "open" {
  return value !== 0 && reach >= Math.abs(value) / 2 ? "open" : "pass";
}

/** A tolerance called "all" is for every measure without one of its own. */
function toleranceOf({ tolerance }: PublishedCase, name: string): Tolerance | undefined {
  const own = tolerance?.[name] ?? tolerance?.all;
  return typeof own === "object" && own !== null ? own : undefined;
}

/** Every number a case expects, with its tolerance; those of a series are numbered. */
function expectedValues(published: PublishedCase): {
  readonly name: string;
  readonly value: number;
  readonly tolerance: Tolerance | undefined;
}[] {
  return Object.entries(published.expected).flatMap(([name, value]) => {
    const rule = toleranceOf(published, name);
    const values: unknown[] = Array.isArray(value) ? value : [value];
    return values.flatMap((each, position) =>
      typeof each === "number"
        ? [
            {
              name: Array.isArray(value) ? `${name}.${position}` : name,
              value: each,
              tolerance: rule,
            },
          ]
        : [],
    );
  });
}

function judged(
  formula: Formula,
  tolerance: Tolerance | undefined,
  acceptance: PublishedCase["acceptance"],
): ValidatedMeasure {
  const { name, expected, expectedError, estimate } = formula;
  const { value, standardError, runs } = estimate;
  const shared = {
    name,
    expected,
    measured: value,
    standardError,
    runs,
    ...(expectedError === undefined ? {} : { expectedError }),
  };
  if (tolerance === undefined || acceptance === "reference-only") {
    return { ...shared, reach: null, verdict: "shown" };
  }
  const reach = formula.reach ?? reachOf(formula, tolerance, value < expected);
  const distance = Math.abs(value - expected);
  // 1 - 0.98 is more than 0.02 by a rounding error.
  if (distance <= reach * (1 + Number.EPSILON * 8)) {
    const below = formula.reach ?? reachOf(formula, tolerance, true);
    return { ...shared, reach, verdict: passOrOpen(expected || (formula.most ?? 0), below) };
  }
  const isGross = !(distance <= GROSS * reach);
  return { ...shared, reach, verdict: acceptance === "hard" || isGross ? "fail" : "off" };
}

function reachOf(
  { expected, expectedError = 0, estimate }: Formula,
  tolerance: Tolerance,
  isBelow: boolean,
): number {
  const { value, standardError, isScale = false } = estimate;
  const { abs = 0, rel = 0, factor = 1, oracle_se: oracleError = expectedError } = tolerance;
  const errors = tolerance.plus_standard_errors ?? STANDARD_ERRORS;
  const ownError = isScale && value > 0 ? (standardError * expected) / value : standardError;
  return (
    abs +
    Math.max(rel, isBelow ? 1 - 1 / factor : factor - 1) * Math.abs(expected) +
    errors * Math.hypot(ownError, oracleError)
  );
}
