/** The page of a hunt: its verdict, each failure with a link to its microscope, and what was tried. */
import type { Failure, HuntResult } from "../../../records/hunt/record.js";
import type { SeenLog } from "../../../records/microscope/record.js";
import { capitalised } from "../../../shared/capital.js";
import type { FaultKind } from "../../../shared/fault-kinds.js";
import { formatCount } from "../../../shared/units.js";
import { sum } from "../../../shared/statistics/sum.js";
import { commandText } from "../../command-text.js";
import { table, text, type Block, type PageContent, type Section } from "../../content.js";
import { escape } from "../../escape.js";
import type { Fact } from "../../facts.js";
import { plural } from "../../format.js";
import type { Origin } from "../../heading.js";
import { tableOf } from "../../table.js";
import { logLine } from "../microscope/words.js";
import {
  brokeLines,
  doneLines,
  doubtLines,
  failureTitle,
  faultWords,
  foundLines,
  headline,
  keptLines,
  spanText,
  timeText,
  triedLines,
} from "./words.js";

/** The microscope of a failure, or why it has none. */
export type Closeup =
  | {
      /** The name of its page, in the same folder. */
      readonly page: string;
      readonly log: readonly SeenLog[];
    }
  | { readonly missing: string };

/** The microscope has all lines. */
const LOG_LINES = 12;

/** @param closeups one for each failure */
export function huntContent(
  result: HuntResult,
  closeups: readonly Closeup[],
  origin: Origin,
): PageContent {
  const { subject, failures } = result;
  return {
    kind: "hunt",
    question: `Does ${subject} keep its laws under faults?`,
    answer: `${headline(result)}.`,
    facts: factsOf(result),
    notes: [...doubtLines(result), ...keptLines(result)],
    goals: [],
    ...stateOf(result),
    origins: [origin],
    sections: [
      ...failures.map((failure, index) => failureSection(failure, index + 1, closeups[index]!)),
      triedSection(result),
    ],
    data: { records: [] },
    client: "client",
  };
}

function stateOf(result: HuntResult): Pick<PageContent, "state" | "status"> {
  const { verdict, failures, ended } = result;
  if (verdict === "failed") {
    const titles = failures.map((failure) => `${capitalised(failureTitle(failure))}.`);
    return { state: "wrong", status: titles.join(" ") };
  }
  if (ended === "interrupt") return { state: "partial", status: "The hunt was interrupted." };
  if (verdict === "undecided") return { state: "undecided", status: "The hunt is undecided." };
  return { state: "fine", status: "The hunt has passed." };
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

function failureSection(failure: Failure, number: number, closeup: Closeup): Section {
  const { views = [], at, message } = failure;
  const { unit } = failure.case;
  const broke = brokeLines(failure);
  const when = at === undefined ? "" : ` at ${timeText(at, unit)}`;
  const viewLines = views.some(Boolean)
    ? views.map((view, node) => `node ${node}  ${view ?? "down"}`)
    : [];
  const log = "log" in closeup ? closeup.log.slice(-LOG_LINES) : [];
  return {
    id: `failure-${number}`,
    name: `Failure ${number}`,
    title: `${number}. ${capitalised(failureTitle(failure))}`,
    blocks: [
      ...[...doneLines(failure), broke[0] ?? message].map((line) => text(line)),
      ...listing("Stack", broke.slice(1)),
      "page" in closeup
        ? link(closeup.page, `Open the microscope${when}`)
        : text(`There is no microscope: ${closeup.missing}.`, "note"),
      ...listing(`The views${when}`, viewLines),
      ...listing(
        "The last lines of the log",
        log.map((line) => logLine(line, unit)),
      ),
      text("This command repeats it:", "note"),
      text(commandText(failure.repeat), "command"),
      ...foundLines(failure).map((line) => text(line, "note")),
    ],
  };
}

function link(page: string, words: string): Block {
  const target = escape(encodeURIComponent(page));
  return { kind: "html", html: `<p><a href="${target}"><b>${escape(words)}</b></a></p>` };
}

function listing(title: string, lines: readonly string[]): Block[] {
  if (lines.length === 0) return [];
  const same = lines.map((line) => ({ kind: "same", text: line }) as const);
  return [text(`${title}:`, "note"), { kind: "diff", lines: same }];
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
    text(triedLines(result)[0]!),
    ...table(
      tableOf("Laws", rows, [
        ["Law", ([law, kind]) => `${kind}: ${law}`],
        ["Result", ([, , outcome]) => outcome, "text"],
      ]),
    ),
    ...table(
      tableOf("Faults in all cases, without those of shrinking", faults, [
        ["Fault", ([kind]) => capitalised(faultWords(kind)[1])],
        ["Number", ([, count]) => formatCount(count)],
      ]),
    ),
    ...table(
      tableOf(
        `Kept cases of ${result.keptIn?.file}`,
        result.keptIn === undefined || result.keptIn.isReplay ? [] : kept,
        [
          ["Case", (_, index) => String(index + 1)],
          [
            "Result",
            (each) =>
              each.outcome === "fails"
                ? `has failure ${each.failure + 1}`
                : each.outcome === "passes"
                  ? "passes"
                  : `no longer applies: ${each.reason}`,
            "text",
          ],
        ],
      ),
    ),
  ];
  return { id: "tried", name: "What was tried", title: "What was tried", blocks };
}
