/** The content of a report as a short text: its sentences, and a line with a hash for each chart and table. */
import type { PageContent, ReportContent } from "../src/report/content.js";
import { hashOf, lineOf } from "./outcomes.js";

const TEXT_CHARS = 70;

/** Charts, tables and texts within a value, at any depth. */
export function partLines(value: unknown): string[] {
  if (typeof value !== "object" || value === null) return [];
  const { model, rows, caption, kind, text } = value as Record<string, unknown>;
  const hash = (): string => `#${hashOf(lineOf(value))}`;
  if (model !== undefined) {
    const { id, summary } = model as Record<string, string>;
    return [`chart ${id}: ${summary} ${hash()}`];
  }
  if (caption !== undefined && Array.isArray(rows)) {
    return [`table of ${rows.length}: ${(rows as string[][]).at(-1)?.join(" | ")} ${hash()}`];
  }
  if (kind === "text") return [`${String(text).slice(0, TEXT_CHARS)} ${hash()}`];
  return Object.values(value).flatMap(partLines);
}

/** @param isBrief without the lines of the sections, which then count only in the hash */
export function contentLines(content: PageContent | ReportContent, isBrief = false): string {
  const { question, answer, state, status, notes, chart, sections, data } = content;
  const exported = "csv" in content ? [content.csv(), content.cases(), content.families()] : [];
  const labels = "labels" in data ? data.labels : [];
  // Packed times depend on the version of zlib, so only the labels of the data count.
  const hashes = [[question, chart, sections, labels], ...exported].map((part) =>
    hashOf(lineOf(part)),
  );
  const parts = isBrief ? [] : partLines([chart, sections]);
  return [answer, `${state}: ${status}`, ...notes, ...parts, hashes.join(" ")].join("\n");
}
