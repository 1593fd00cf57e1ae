/** The formats of each kind of record, in one table. Each renderer is loaded at its first use. */
import type { AdviceRecord } from "../../records/advice/record.js";
import type { BenchRecord } from "../../records/bench/record.js";
import type { ForeignRun } from "../../records/foreign/record.js";
import type { TimingOptions } from "../../records/timing/ending.js";
import type { TimingRecord } from "../../records/timing/record.js";
import type { RunRecord } from "../../records/run/record.js";
import type { Recording } from "../../records/microscope/record.js";
import type { SweepRecord } from "../../records/sweep/record.js";
import type { ValidateRecord } from "../../records/validate/record.js";
import type { ViewsRecord } from "../../records/views/record.js";
import type { WasmRecord } from "../../records/wasm/record.js";
import type { ReportContent } from "../../report/content.js";
import { ownModules } from "./own-modules.js";

export const FORMATS = ["html", "md", "csv", "json", "junit", "openmetrics"] as const;

export type Format = (typeof FORMATS)[number];

/** The title, and options that timing records do not store: accepted slowdowns and strictness. */
export interface RenderOptions extends TimingOptions {
  /** The page's date, in ISO 8601. */
  readonly generatedAt: string;
}

/** Returns a text, or its pieces if it may exceed the maximum length of a string. */
type Renderer<R> = (
  records: readonly R[],
  options: RenderOptions,
) => Promise<string | Iterable<string>>;

interface Records {
  readonly run: RunRecord;
  readonly sweep: SweepRecord;
  readonly advise: AdviceRecord;
  readonly bench: BenchRecord;
  readonly validate: ValidateRecord;
  readonly measure: TimingRecord;
  readonly views: ViewsRecord;
  readonly wasm: WasmRecord;
  readonly import: ForeignRun;
  readonly messages: Recording;
}

export type Kind = keyof Records;

/** A record with its kind. */
export type Found = { [K in Kind]: { readonly kind: K; readonly record: Records[K] } }[Kind];

type Renderers = { readonly [K in Kind]: Readonly<Partial<Record<Format, Renderer<Records[K]>>>> };

const json: Renderer<object> = async (records) =>
  (await import("../../records/record-text.js")).recordText(records);

/** Derives all formats of a kind from its document. */
function byContent<R extends object>(
  make: (records: readonly R[], options: RenderOptions) => Promise<ReportContent>,
): Record<Format, Renderer<R>> {
  return {
    html: async (records, options) =>
      (await import("../../report/formats/render-page.js")).renderPage(
        await make(records, options),
        options.generatedAt,
      ),
    md: async (records, options) =>
      (await import("../../report/formats/markdown.js")).renderMarkdown(
        await make(records, options),
      ),
    csv: async (records, options) =>
      (await import("../../report/formats/csv.js")).csvText((await make(records, options)).csv()),
    json,
    junit: async (records, options) => {
      const content = await make(records, options);
      const { renderJunit } = await import("../../report/formats/junit.js");
      return renderJunit(`hearsay ${content.kind}`, content.cases());
    },
    openmetrics: async (records, options) =>
      (await import("../../report/formats/openmetrics.js")).renderOpenMetrics(
        (await make(records, options)).families(),
      ),
  };
}

type Documents = {
  readonly [K in Exclude<Kind, "messages">]: (
    records: readonly Records[K][],
    options: RenderOptions,
  ) => Promise<ReportContent>;
};

const DOCUMENTS: Documents = {
  run: async (records, options) => {
    const { runContent } = await import("../../report/documents/run/document.js");
    return runContent(records, { own: ownModules(records), ...options });
  },
  sweep: async (records, options) =>
    (await import("../../report/documents/sweep/document.js")).sweepContent(records, options),
  advise: async (records, options) =>
    (await import("../../report/documents/advice/document.js")).adviceContent(records, options),
  bench: async (records, options) =>
    (await import("../../report/documents/bench/document.js")).benchContent(records, options),
  validate: async (records, options) =>
    (await import("../../report/documents/validate/document.js")).validateContent(records, options),
  views: async (records, options) =>
    (await import("../../report/documents/views/document.js")).viewsContent(records, options),
  wasm: async (records, options) =>
    (await import("../../report/documents/wasm/document.js")).wasmContent(records, options),
  import: async (records, options) =>
    (await import("../../report/documents/foreign/document.js")).importContent(records, options),
  measure: async (records, options) =>
    (await import("../../report/documents/tasks/document.js")).timingContent(records, options),
};

/** The document that all formats render. @param found records of one kind, other than messages */
export function contentOf(found: readonly Found[], options: RenderOptions): Promise<ReportContent> {
  const make = DOCUMENTS[found[0]!.kind as keyof Documents];
  return make(
    found.map(({ record }) => record as never),
    options,
  );
}

const RENDERERS: Renderers = {
  run: byContent(DOCUMENTS.run),
  sweep: byContent(DOCUMENTS.sweep),
  advise: byContent(DOCUMENTS.advise),
  bench: byContent(DOCUMENTS.bench),
  validate: byContent(DOCUMENTS.validate),
  views: byContent(DOCUMENTS.views),
  wasm: byContent(DOCUMENTS.wasm),
  import: byContent(DOCUMENTS.import),
  messages: {
    // A page shows only one recording.
    html: async ([recording], { generatedAt }) =>
      (await import("../../report/documents/microscope/page.js")).renderMicroscope(
        recording!,
        generatedAt,
      ),
    json: async (recordings) => {
      const { recordingLines } = await import("../../report/documents/microscope/lines.js");
      return recordings.flatMap((recording) => [...recordingLines(recording)]);
    },
  },
  measure: {
    ...byContent(DOCUMENTS.measure),
    // A comment for a pull request, whose length is limited.
    md: async (records, options) => {
      const { isOfTasks } = await import("../../report/documents/tasks/document.js");
      if (isOfTasks(records)) return byContent(DOCUMENTS.measure).md(records, options);
      const { renderTimingComment } = await import("../../report/documents/timing/comment.js");
      return renderTimingComment(records, options);
    },
    // JSON Lines, as the commands write them, so that report and explain can read them.
    json: async (records) => {
      const { renderTimingRecord } = await import("../../records/timing/record.js");
      return records.map(renderTimingRecord).join("");
    },
  },
};

export function formatsOf(kind: Kind): Format[] {
  return FORMATS.filter((format) => RENDERERS[kind][format] !== undefined);
}

/**
 * @param found records of one kind
 * @returns undefined for a format that this kind does not have
 */
export function rendererOf(
  kind: Kind,
  format: Format,
):
  | ((found: readonly Found[], options: RenderOptions) => Promise<string | Iterable<string>>)
  | undefined {
  const renderer = RENDERERS[kind][format] as Renderer<unknown> | undefined;
  return (
    renderer &&
    ((found, options) =>
      renderer(
        found.map(({ record }) => record),
        options,
      ))
  );
}

/** The one page that shows two kinds: runs, and the overlays that such runs may sample their peers from. */
export async function renderRunsWithViews(
  found: readonly Found[],
  options: RenderOptions,
): Promise<string> {
  const { renderReport } = await import("../../report/documents/run/page.js");
  const runs = found.flatMap((each) => (each.kind === "run" ? [each.record] : []));
  const views = found.flatMap((each) => (each.kind === "views" ? [each.record] : []));
  return renderReport(runs, { ...options, views, own: ownModules(runs) });
}
