/** The trend of a team that uses github-action-benchmark, for `hearsay report data.js`. */
import {
  commitTimeOf,
  otherUnitsOf,
  readActionHistory,
  resultsOf,
} from "../../records/foreign/action-history.js";
import type { HistoryEntry, HistoryPoint } from "../../records/history/findings.js";
import { tablesOf } from "../../report/content.js";
import { trendContent } from "../../report/documents/history/document.js";
import { trendOf, type Trend, type TrendSeries } from "../../report/documents/history/trend.js";
import { plural } from "../../report/format.js";
import { renderMarkdown } from "../../report/formats/markdown.js";
import { renderPage } from "../../report/formats/render-page.js";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { median } from "../../shared/statistics/quantile.js";
import { firstInWords } from "../../shared/words.js";
import { jsonText } from "../frame/result.js";
import { briefSubject, webAddress } from "./subjects.js";

/** Unpaired times drift with their machine, so smaller changes are not reported. */
const FLOOR = 0.05;
/** There is no reference. This name stands for it, and is foreign, so that it is no level. */
const NO_REFERENCE = "";

const UNPAIRED_NOTE =
  "These times are unpaired: a step may come from the machine, and not from the code. Confirm it with hearsay gate.";

/** Each commit of a suite becomes a record, and each value a point relative to the benchmark's first. */
function readTrend(name: string, text: string) {
  const { repoUrl, entries: suites } = readActionHistory(name, text);
  const hasSeveral = Object.keys(suites).length > 1;
  // Reruns share one point, because a step between them could only come from the machine.
  const runs = Object.entries(suites)
    .flatMap(([suite, own]) =>
      [...Map.groupBy(own, ({ commit }) => commit.id).values()].map((reruns) => ({
        ...reruns[0]!,
        suite,
        madeAt: commitTimeOf(reruns[0]!),
        results: reruns.flatMap(resultsOf),
      })),
    )
    .sort((a, b) => a.madeAt - b.madeAt || a.date - b.date);
  const scales = new Map<string, NonNullable<TrendSeries["scale"]>>();
  const points: HistoryPoint[] = [];
  const entries = runs.map(({ suite, commit, madeAt, results }, at): HistoryEntry => {
    const key = String(at);
    const byName = Map.groupBy(results, (result) => result.name);
    for (const [title, own] of byName) {
      const row = hasSeveral ? `${suite}: ${title}` : title;
      const cost = median(own.map((result) => result.cost));
      const { atZero } = scales.getOrInsert(row, { atZero: cost, format: own[0]!.format });
      const delta = Math.log(cost / atZero);
      points.push({ key, row, delta, low: delta, high: delta, floor: FLOOR });
    }
    const createdAt = new Date(madeAt).toISOString();
    const sides = { base: NO_REFERENCE, head: commit.id };
    return { key, id: key, createdAt, purpose: "history", ...sides, class: "", rows: byName.size };
  });
  const otherUnits = otherUnitsOf(Object.values(suites).flat());
  if (points.length === 0) {
    const units = otherUnits.length === 0 ? "" : `, only ${shown(firstInWords(otherUnits))}`;
    throw new InputError(`${name} has no times, rates or sizes${units}`);
  }
  const commits = new Map(runs.map(({ commit }) => [commit.id, commit]));
  const dates = new Map<string, string>();
  for (const { id, timestamp } of commits.values())
    if (/^\d{4}-\d\d-\d\d/.test(timestamp ?? "")) dates.set(id, timestamp!);
  const branch = { ref: "", foreign: new Set([NO_REFERENCE]), dates };
  const ratios = trendOf({ entries, points, figures: [] }, () => undefined, branch);
  const series = ratios.series.map((each) => ({ ...each, scale: scales.get(each.row)! }));
  const trend: Trend = { ...ratios, references: [], series };
  return { trend, entries, commits, otherUnits, remote: webAddress(repoUrl ?? "") };
}

/** @returns the document, and its text in the format */
export function renderActionTrend(
  name: string,
  text: string,
  format: string,
  { title, now }: { readonly title: string | undefined; readonly now: Date },
) {
  if (!["html", "md", "json"].includes(format))
    throw new InputError(`a data.js can only be rendered with --html, --md or --json`);
  const { trend, entries, commits, otherUnits, remote } = readTrend(name, text);
  const ours = trendContent(trend, entries, {
    ...(title !== undefined && { title }),
    isUnpaired: true,
    remote,
    subjectOf: (commit) => briefSubject(commits.get(commit)?.message ?? ""),
  });
  const leftOut = `Left out the results in ${plural(otherUnits.length, "unit")} that hearsay cannot judge: ${firstInWords(otherUnits)}.`;
  const notes = [UNPAIRED_NOTE, ...ours.notes, ...(otherUnits.length > 0 ? [leftOut] : [])];
  const content = { ...ours, notes };
  if (format === "html") return { content, text: renderPage(content, now.toISOString()) };
  if (format === "json") return { content, text: jsonText({ ...trend, facts: content.facts }) };
  return { content, text: renderMarkdown({ ...content, tables: tablesOf(content.sections) }) };
}
