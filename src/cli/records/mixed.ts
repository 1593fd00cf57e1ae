/** One report from records of different kinds. */
import { FIRST_TASK } from "../../records/timing/estimate.js";
import { contentOf, type TaggedRecord, type RenderOptions } from "./kinds.js";

/**
 * Splits records into parts, each of which becomes one document. Records of the same kind share a part, except that
 * each sweep, and each record of `bench --run`, is alone in its part.
 * @param isPage whether the parts are for an overview page. There, each record of `hearsay bench FILE` is alone too.
 */
export function partsOf(records: readonly TaggedRecord[], isPage: boolean): TaggedRecord[][] {
  const parts = Map.groupBy(records, (tagged, index) => {
    const isAlone = ["sweep", "round"].includes(tagged.kind) || (isPage && isOfBenchFile(tagged));
    // No other record has the same index, so this key makes a part of one record.
    return isAlone ? index : tagged.kind;
  });
  return [...parts.values()];
}

/**
 * Whether the record is from `hearsay bench FILE`, which compares the functions of one file instead of two commits.
 * Such a record has the marker FIRST_TASK in place of a base commit.
 */
function isOfBenchFile({ kind, record }: TaggedRecord): boolean {
  return kind === "measure" && record.header.commits.base === FIRST_TASK;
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

/** Joins the JUnit test cases or the OpenMetrics metric families of all parts into one file. */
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
  // OpenMetrics allows each family name only once, so families of the same name are merged.
  const byName = Map.groupBy(
    contents.flatMap((content) => content.families()),
    ({ name }) => name,
  );
  return renderOpenMetrics(
    [...byName.values()].map((sameNameFamilies) => ({
      ...sameNameFamilies[0]!,
      samples: sameNameFamilies.flatMap(({ samples }) => samples),
    })),
  );
}
