/** Wording for the two kinds of validation: against published figures, and against real systems run locally. */
import type { ValidatedCase, ValidateRecord } from "../../../records/validate/record.js";

/** The kinds of cases in records, and their names for readers. */
export const CASE_KINDS = {
  hard: "strict",
  soft: "approximate",
  "reference-only": "reference-only",
} as const;

export interface Words {
  readonly title: string;
  /** The labels of the reference value and of the model's value. */
  readonly expected: string;
  readonly measured: string;
  /** The description of the tolerance. */
  readonly within: string;
  readonly method: string;
}

const WORDS: Readonly<Record<ValidateRecord["kind"], Words>> = {
  validate: {
    title: "Published figures, reproduced",
    expected: "Published",
    measured: "Measured",
    within: "the published tolerance",
    method:
      "A measure passes when its difference from the published figure is within the tolerance: the source's own tolerance plus a few standard errors of the measured mean. If the tolerance is so wide that half the published figure would also pass, the measure is open and needs more trials. A strict case must pass. An approximate case that does not pass is marked as off, and fails only if the difference exceeds three times the tolerance.",
  },
  fidelity: {
    title: "Real systems compared with their models",
    expected: "Real",
    measured: "Modelled",
    within: "a tenth of the real figure plus three standard errors",
    method:
      "The real systems ran on this machine, on loopback, with as many processes as the model has nodes. A measure passes when the two means differ by at most a tenth of the real mean plus three combined standard errors. It is open (undecided) if this tolerance is so wide that half the real mean would also pass. It fails if the difference exceeds three times the tolerance.",
  },
};

/** The terms for the records of one page. Mixed records use the terms for published figures. */
export function wordsOf(records: readonly Pick<ValidateRecord, "kind">[]): Words {
  return WORDS[records.every(({ kind }) => kind === "fidelity") ? "fidelity" : "validate"];
}

/** "pittel-1987-push" -> "Pittel 1987, push": a reader need not know the names of files. */
export function sourceTitle(id: string): string {
  const [, authors, year, rest] = /^(.+?)-(\d{4})(?:-(.+))?$/.exec(id) ?? [];
  const text =
    year === undefined ? id : `${authors} ${year}${rest === undefined ? "" : `, ${rest}`}`;
  return text.charAt(0).toUpperCase() + text.slice(1).replaceAll("-", " ");
}

/** Makes a case's keys readable: "mean_rounds" becomes "mean rounds". */
export function inWords(given: ValidatedCase): ValidatedCase {
  const words = (text: string): string =>
    text
      .replaceAll("_", " ")
      .replace(/^sd\b/, "standard deviation,")
      .replace(/\bfpr\b/, "false positive rate");
  return {
    ...given,
    label: words(given.label),
    parameters: Object.fromEntries(
      Object.entries(given.parameters).map(([name, value]) => [words(name), value]),
    ),
    measures: given.measures.map((measure) => ({ ...measure, name: words(measure.name) })),
  };
}
