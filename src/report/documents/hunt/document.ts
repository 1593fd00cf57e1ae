/**
 * The report page of a hunt (a fault-injection search): the first failure or the verdict, then what was tested.
 * A "case" is a cluster with a schedule of faults, and a "law" is a property that the hunt checks. "Kept" cases are
 * earlier failures, saved with --keep. "Doubts" are the reasons why a hunt is inconclusive.
 */
import type { Failure, HuntResult } from "../../../records/hunt/record.js";
import { capitalised } from "../../../shared/capital.js";
import type { FaultKind } from "../../../shared/fault-kinds.js";
import { formatCount } from "../../../shared/units.js";
import { sum } from "../../../shared/statistics/sum.js";
import { commandText } from "../../command-text.js";
import { table, text, type PageContent, type Section } from "../../content.js";
import type { Fact } from "../../facts.js";
import { plural } from "../../format.js";
import type { Origin } from "../../heading.js";
import { tableOf } from "../../table.js";
import { SEQUENCE_MARKERS } from "../microscope/sequence.js";
import { failureMarkup, type Closeup } from "./failure.js";
import {
  caveatLines,
  doubtLines,
  failureTitle,
  faultWords,
  headline,
  keptLines,
  spanText,
  triedLines,
} from "./words.js";

/** @param closeups for each failure, its recorded messages or the reason why there are none */
export function huntContent(
  result: HuntResult,
  closeups: readonly Closeup[],
  origin: Origin,
): PageContent {
  const { subject, failures } = result;
  const [first, ...others] = failures;
  return {
    kind: "hunt",
    question: `Does ${subject} satisfy its properties under faults?`,
    ...(first === undefined
      ? {
          answer: `${headline(result)}.`,
          facts: factsOf(result),
          notes: [...doubtLines(result), ...caveatLines(result), ...keptLines(result)],
        }
      : {
          answer: `${capitalised(failureTitle(first))}.`,
          opening: `${SEQUENCE_MARKERS}<div id="failure-1">${failureMarkup(first, closeups[0]!)}</div>\n`,
          notes: caveatLines(result),
        }),
    goals: [],
    ...stateOf(result),
    origins: [origin],
    sections: [
      ...others.map((failure, index) => failureSection(failure, index + 1, closeups[index + 1]!)),
      triedSection(result),
    ],
    data: { records: [] },
    client: "client",
  };
}

function stateOf(result: HuntResult): Pick<PageContent, "state" | "status"> {
  const { verdict, failures, ended } = result;
  if (verdict === "failed") {
    return { state: "wrong", status: `Failure 1 of ${failures.length}` };
  }
  if (ended === "interrupt") return { state: "partial", status: "The hunt was interrupted." };
  if (verdict === "undecided") return { state: "undecided", status: "The hunt is inconclusive." };
  return { state: "fine", status: "The hunt passed." };
}

function factsOf({ failures, tried, kept }: HuntResult): Fact[] {
  const { cases, simulated, unit, faults } = tried;
  return [
    { name: "Distinct failures", unit: "count", value: failures.length },
    {
      name: "Cases",
      unit: "count",
      value: cases + kept.filter(({ outcome }) => outcome !== "refused").length,
    },
    { name: "Faults", unit: "count", value: sum(Object.values(faults)) },
    { name: "Simulated time", unit: "count", value: spanText(simulated, unit) },
  ];
}

function failureSection(failure: Failure, index: number, closeup: Closeup): Section {
  return {
    id: `failure-${index + 1}`,
    name: `Failure ${index + 1}`,
    title: `${index + 1}. ${capitalised(failureTitle(failure))}`,
    blocks: [{ kind: "html", html: failureMarkup(failure, closeup) }],
  };
}

function keptOutcomeText(kept: HuntResult["kept"][number]): string {
  if (kept.outcome === "fails") return `reproduces failure ${kept.failure + 1}`;
  return kept.outcome === "passes" ? "passes" : `no longer applies: ${kept.reason}`;
}

function triedSection(result: HuntResult): Section {
  const { laws, tried, failures, kept } = result;
  const cases = (law: string): string => {
    const count = sum(failures, (failure) => (failure.law === law ? failure.count : 0));
    return count === 0 ? "no failure seen" : `failed in ${plural(count, "case")}`;
  };
  const rows = [
    ...laws.always.map((law) => [law, "always", cases(law)] as const),
    ...laws.eventually.map((law) => [law, "eventually", cases(law)] as const),
    ...laws.sometimes.map(
      ({ law, cases: count }) =>
        [law, "sometimes", `happened in ${plural(count, "case")}`] as const,
    ),
  ];
  const faults = Object.entries(tried.faults) as [FaultKind, number][];
  const blocks = [
    // The top of the page shows these lines, unless a failure takes their place.
    ...(failures.length === 0
      ? []
      : [`${headline(result)}.`, ...doubtLines(result), ...keptLines(result)]
    ).map((line) => text(line)),
    ...result.doubts.flatMap((doubt) =>
      doubt.kind === "lost again"
        ? [
            text(
              `This command reproduces the case that keeps violating ${JSON.stringify(doubt.law)}:`,
              "note",
            ),
            text(commandText(doubt.repeat), "command"),
          ]
        : [],
    ),
    // Only the summary line is needed, because the tables below list the properties and faults.
    text(triedLines(result)[0]!),
    ...table(
      tableOf("Properties", rows, [
        ["Property", ([law, kind]) => `${kind}: ${law}`],
        ["Result", ([, , outcome]) => outcome, "text"],
      ]),
    ),
    ...table(
      tableOf("Faults injected across all cases, excluding shrinking", faults, [
        ["Fault", ([kind]) => capitalised(faultWords(kind)[1])],
        ["Count", ([, count]) => formatCount(count)],
      ]),
    ),
    ...table(
      tableOf(
        `Kept cases in ${result.keptIn?.file}`,
        result.keptIn === undefined || result.keptIn.isReplay ? [] : kept,
        [
          ["Case", (_, index) => String(index + 1)],
          ["Result", keptOutcomeText, "text"],
        ],
      ),
    ),
  ];
  return { id: "tried", name: "What was tried", title: "What was tried", blocks };
}
