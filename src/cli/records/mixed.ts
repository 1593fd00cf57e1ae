/** One report from records of different kinds. */
import { FIRST_TASK } from "../../records/timing/estimate.js";
import { contentOf, type TaggedRecord, type RenderOptions } from "./kinds.js";

/**
 * Splits records into parts, each of which becomes a document: one per kind of record, but one for each sweep.
 * @param isPage if true, there is also one document for each record of `bench FILE`, whose rows compare tasks, not
 *   commits
 */
export function partsOf(records: readonly TaggedRecord[], isPage: boolean): TaggedRecord[][] {
  const isAlone = ({ kind, record }: TaggedRecord): boolean =>
    kind === "sweep" || (isPage && kind === "measure" && record.header.commits.base === FIRST_TASK);
  // Its index is a unique key, which gives a record a group of its own.
  return [...Map.groupBy(records, (each, index) => (isAlone(each) ? index : each.kind)).values()];
}

/** Renders all parts on one page. */
export async function renderOverview(
  parts: readonly TaggedRecord[][],
  format: "html" | "md",
  { generatedAt, title }: { readonly generatedAt: string; readonly title?: string },
): Promise<string> {
  const { overviewContent } = await import("../../report/documents/overview.js");
  const content = overviewContent(
    await Promise.all(parts.map((part) => contentOf(part, { generatedAt }))),
    title,
  );
  return format === "md"
    ? (await import("../../report/formats/markdown.js")).renderMarkdown(content)
    : (await import("../../report/formats/render-page.js")).renderPage(content, generatedAt);
}

/** Joins the JUnit cases or OpenMetrics gauges of all parts into one file. */
export async function renderJoined(
  parts: readonly TaggedRecord[][],
  format: "junit" | "openmetrics",
  options: RenderOptions,
): Promise<string> {
  const contents = await Promise.all(parts.map((part) => contentOf(part, options)));
  if (format === "junit") {
    const { renderJunit } = await import("../../report/formats/junit.js");
    return renderJunit(
      "hearsay",
      contents.flatMap((content) => content.cases()),
    );
  }
  const { renderOpenMetrics } = await import("../../report/formats/openmetrics.js");
  const byName = Map.groupBy(
    contents.flatMap((content) => content.families()),
    ({ name }) => name,
  );
  return renderOpenMetrics(
    [...byName.values()].map((same) => ({
      ...same[0]!,
      samples: same.flatMap(({ samples }) => samples),
    })),
  );
}
