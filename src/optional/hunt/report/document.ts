/**
 * The report page of a hunt (a fault-injection search): the first failure or the verdict, then what was tested.
 * A "case" is a cluster with a schedule of faults, and a "law" is a property that the hunt checks. "Kept" cases are
 * earlier failures, saved with --keep. "Doubts" are the reasons why a hunt is inconclusive.
 */
import type { Failure, HuntResult } from "../records/record.js";
import { capitalised } from "../../../shared/capital.js";
import type { FaultKind } from "../../../shared/fault-kinds.js";
import { formatCount } from "../../../shared/units.js";
import { sum } from "../../../shared/statistics/sum.js";
import { commandText } from "../../../report/command-text.js";
import {
  table,
  text,
  type Block,
  type PageContent,
  type Section,
} from "../../../report/content.js";
import type { Fact } from "../../../report/facts.js";
import { plural } from "../../../report/format.js";
import type { Origin } from "../../../report/heading.js";
import { tableOf, type Table } from "../../../report/table.js";
import { SEQUENCE_MARKERS } from "../../microscope/report/sequence.js";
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
  // The first failure opens the page. Each later one gets a section.
  const failureSections = failures.flatMap((failure, index) =>
    index === 0 ? [] : [failureSection(failure, index, closeups[index]!)],
  );
  return {
    kind: "hunt",
    question: `Does ${subject} satisfy its properties under faults?`,
    ...topOfPage(result, closeups),
    goals: [],
    ...stateOf(result),
    origins: [origin],
    sections: [...failureSections, triedSection(result)],
    data: { records: [] },
    client: "client",
  };
}

/** The headline (`answer`) and what follows it: the first failure or, without one, the key figures. */
function topOfPage(
  result: HuntResult,
  closeups: readonly Closeup[],
): Pick<PageContent, "answer" | "facts" | "opening" | "notes"> {
  const [firstFailure] = result.failures;
  if (firstFailure === undefined) {
    return {
      answer: `${headline(result)}.`,
      facts: factsOf(result),
      notes: [...doubtLines(result), ...caveatLines(result), ...keptLines(result)],
    };
  }
  return {
    answer: `${capitalised(failureTitle(firstFailure))}.`,
    // SEQUENCE_MARKERS defines the SVG arrowheads that the diagrams of all failures share.
    opening: `${SEQUENCE_MARKERS}<div id="failure-1">${failureMarkup(firstFailure, closeups[0]!)}</div>\n`,
    notes: caveatLines(result),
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
  const { cases: randomCases, simulated, unit, faults } = tried;
  // A kept case is "refused" if it no longer applies to the system under test.
  const keptCasesRun = kept.filter(({ outcome }) => outcome !== "refused").length;
  return [
    { name: "Distinct failures", unit: "count", value: failures.length },
    { name: "Cases", unit: "count", value: randomCases + keptCasesRun },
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
  // The top of the page shows the verdict, unless a failure takes its place.
  const verdictLines =
    result.failures.length === 0
      ? []
      : [`${headline(result)}.`, ...doubtLines(result), ...keptLines(result)];
  // The later lines list the properties and faults, which the tables show here.
  const summaryLine = triedLines(result)[0]!;
  const blocks = [
    ...verdictLines.map((line) => text(line)),
    ...flappingBlocks(result),
    text(summaryLine),
    ...table(lawsTable(result)),
    ...table(faultsTable(result)),
    ...table(keptTable(result)),
  ];
  return { id: "tried", name: "What was tried", title: "What was tried", blocks };
}

/** The commands that repeat the cases in which a law was "lost again": it became true, but kept turning false. */
function flappingBlocks({ doubts }: HuntResult): Block[] {
  return doubts.flatMap((doubt) => {
    if (doubt.kind !== "lost again") return [];
    return [
      text(
        `This command reproduces the case in which ${JSON.stringify(doubt.law)} keeps becoming false:`,
        "note",
      ),
      text(commandText(doubt.repeat), "command"),
    ];
  });
}

/** A law must hold always, or eventually, or in at least some case ("sometimes"). */
function lawsTable({ laws, failures }: HuntResult): Table {
  const failuresText = (law: string): string => {
    const failedCases = sum(failures, (failure) => (failure.law === law ? failure.count : 0));
    return failedCases === 0 ? "no failure seen" : `failed in ${plural(failedCases, "case")}`;
  };
  const rows = [
    ...laws.always.map((law) => ({ law, kind: "always", outcome: failuresText(law) })),
    ...laws.eventually.map((law) => ({ law, kind: "eventually", outcome: failuresText(law) })),
    ...laws.sometimes.map(({ law, cases }) => ({
      law,
      kind: "sometimes",
      outcome: `happened in ${plural(cases, "case")}`,
    })),
  ];
  return tableOf("Properties", rows, [
    ["Property", ({ law, kind }) => `${kind}: ${law}`],
    ["Result", ({ outcome }) => outcome, "text"],
  ]);
}

function faultsTable({ tried }: HuntResult): Table {
  const countsByKind = Object.entries(tried.faults) as [FaultKind, number][];
  const rows = countsByKind.map(([kind, count]) => {
    const [, pluralName] = faultWords(kind);
    return { pluralName, count };
  });
  return tableOf("Faults injected across all cases, excluding shrinking", rows, [
    ["Fault", ({ pluralName }) => capitalised(pluralName)],
    ["Count", ({ count }) => formatCount(count)],
  ]);
}

/** Undefined if there is no file of kept cases (`keptIn`), or if the hunt only replayed a single case. */
function keptTable({ keptIn, kept }: HuntResult): Table | undefined {
  if (keptIn === undefined || keptIn.isReplay) return undefined;
  return tableOf(`Kept cases in ${keptIn.file}`, kept, [
    ["Case", (_, index) => String(index + 1)],
    ["Result", keptOutcomeText, "text"],
  ]);
}
