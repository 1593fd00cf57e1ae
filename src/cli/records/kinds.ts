/**
 * Finds the renderer for each kind of record and output format. Most records first become a format-neutral document
 * (`ReportContent`), from which the formats are derived. Each renderer is loaded at its first use.
 */
import type { AdviceRecord } from "../../optional/advice/records/record.js";
import type { BenchRecord } from "../../records/bench/record.js";
import type { ForeignRun } from "../../records/foreign/record.js";
import type { TimingOptions } from "../../records/timing/ending.js";
import type { TimingRecord } from "../../records/timing/record.js";
import type { RoundRecord } from "../../records/round/record.js";
import type { RunRecord } from "../../records/run/record.js";
import type { Recording } from "../../optional/microscope/records/record.js";
import type { SweepRecord } from "../../records/sweep/record.js";
import type { ValidateRecord } from "../../records/validate/record.js";
import type { ViewsRecord } from "../../records/views/record.js";
import type { WasmRecord } from "../../records/wasm/record.js";
import type { ReportContent } from "../../report/content.js";
import { tryOptions } from "./try-options.js";

export const FORMATS = ["html", "md", "csv", "json", "junit", "openmetrics"] as const;

export type Format = (typeof FORMATS)[number];

/** The inherited options are the report's title, and how to judge timings: accepted slowdowns and strictness. */
export interface RenderOptions extends TimingOptions {
  /** The page's date, in ISO 8601. */
  readonly generatedAt: string;
}

/** Returns a text, or its pieces if it may exceed the maximum length of a string. */
type Renderer = (
  tagged: readonly TaggedRecord[],
  options: RenderOptions,
) => Promise<string | Iterable<string>>;

/** The type of each kind of record. */
interface Records {
  readonly run: RunRecord;
  readonly sweep: SweepRecord;
  readonly advise: AdviceRecord;
  readonly bench: BenchRecord;
  /** The times of `hearsay bench --run`. */
  readonly round: RoundRecord;
  readonly validate: ValidateRecord;
  /** Timings that compare two commits, or the functions ("tasks") of one benchmark file. */
  readonly measure: TimingRecord;
  readonly views: ViewsRecord;
  readonly wasm: WasmRecord;
  /** The results of another tool. */
  readonly import: ForeignRun;
  /** Every message of one trial, from `hearsay run --microscope`. It has no document. */
  readonly messages: Recording;
}

export type Kind = keyof Records;

/** A record with its kind. `original` is the record as its file has it, before any upgrade. */
export type TaggedRecord = {
  [K in Kind]: { readonly kind: K; readonly record: Records[K]; readonly original?: object };
}[Kind];

/** Unwraps records whose kind the caller already knows. */
const recordsIn = <K extends Kind>(tagged: readonly TaggedRecord[]): Records[K][] =>
  tagged.map(({ record }) => record as Records[K]);

/** The default renderers, which derive each format from the record's document. */
const DEFAULT_RENDERERS: Readonly<Record<Format, Renderer>> = {
  html: async (tagged, options) =>
    (await import("../../report/formats/render-page.js")).renderPage(
      await contentOf(tagged, options),
      options.generatedAt,
    ),
  md: async (tagged, options) =>
    (await import("../../report/formats/markdown.js")).renderMarkdown(
      await contentOf(tagged, options),
    ),
  csv: async (tagged, options) =>
    (await import("../../report/formats/csv.js")).csvText((await contentOf(tagged, options)).csv()),
  json: async (tagged) =>
    (await import("../../records/record-text.js")).recordText(
      tagged.map(({ original, record }) => original ?? record),
    ),
  junit: async (tagged, options) => {
    const content = await contentOf(tagged, options);
    const { renderJunit } = await import("../../report/formats/junit.js");
    return renderJunit(`hearsay ${content.kind}`, content.cases());
  },
  openmetrics: async (tagged, options) =>
    (await import("../../report/formats/openmetrics.js")).renderOpenMetrics(
      (await contentOf(tagged, options)).families(),
    ),
};

type Documents = {
  readonly [K in Exclude<Kind, "messages">]: (
    records: readonly Records[K][],
    options: RenderOptions,
  ) => Promise<ReportContent>;
};

/** Builds the document for each kind of record. */
const DOCUMENTS: Documents = {
  run: async (records, options) => {
    const { runContent } = await import("../../report/documents/run/document.js");
    // `own` holds the user's compiled protocols, so that the page can run them.
    return runContent(records, { ...tryOptions(records), ...options });
  },
  sweep: async (records, options) =>
    (await import("../../report/documents/sweep/document.js")).sweepContent(records, options),
  advise: async (records, options) =>
    (await import("../../optional/advice/report/document.js")).adviceContent(records, options),
  bench: async (records, options) =>
    (await import("../../report/documents/bench/document.js")).benchContent(records, options),
  round: async (records, options) =>
    (await import("../../report/documents/round/bench/document.js")).roundContent(records, options),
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

/**
 * The document that all formats render.
 * @param tagged records of one kind, other than messages
 */
export function contentOf(
  tagged: readonly TaggedRecord[],
  options: RenderOptions,
): Promise<ReportContent> {
  const make = DOCUMENTS[tagged[0]!.kind as keyof Documents];
  // TypeScript cannot tell that `make` and the records are of the same kind. Every builder accepts `never[]`.
  return make(recordsIn<never>(tagged), options);
}

/** The kinds of record whose renderers differ from the default. Such a kind has only the formats listed here. */
const SPECIAL_RENDERERS: Readonly<Partial<Record<Kind, Partial<Record<Format, Renderer>>>>> = {
  messages: {
    // A page shows only one recording.
    html: async (tagged, { generatedAt }) =>
      (await import("../../optional/microscope/report/page.js")).renderMicroscope(
        recordsIn<"messages">(tagged)[0]!,
        generatedAt,
      ),
    json: async (tagged) => {
      const { recordingLines } = await import("../../optional/microscope/report/lines.js");
      return recordsIn<"messages">(tagged).flatMap((recording) => [...recordingLines(recording)]);
    },
  },
  measure: {
    ...DEFAULT_RENDERERS,
    // A comment for a pull request, whose length is limited.
    md: async (tagged, options) => {
      const records = recordsIn<"measure">(tagged);
      const { isOfTasks } = await import("../../report/documents/tasks/document.js");
      // Records that compare tasks, not commits, get the ordinary Markdown.
      if (isOfTasks(records)) return DEFAULT_RENDERERS.md(tagged, options);
      const { renderTimingComment } = await import("../../report/documents/timing/comment.js");
      return renderTimingComment(records, options);
    },
    // JSON Lines, as the commands write them, so that report and explain can read them.
    json: async (tagged) => {
      const { renderTimingRecord } = await import("../../records/timing/record.js");
      return recordsIn<"measure">(tagged).map(renderTimingRecord).join("");
    },
  },
};

export function formatsOf(kind: Kind): Format[] {
  return FORMATS.filter((format) => rendererOf(kind, format) !== undefined);
}

/** @returns undefined for a format that this kind does not have */
export function rendererOf(kind: Kind, format: Format): Renderer | undefined {
  return (SPECIAL_RENDERERS[kind] ?? DEFAULT_RENDERERS)[format];
}

/** The only page that combines two kinds of record: runs, and the peer-sampling overlays from `hearsay views`. */
export async function renderRunsWithViews(
  tagged: readonly TaggedRecord[],
  options: RenderOptions,
): Promise<string> {
  const { renderReport } = await import("../../report/documents/run/page.js");
  const runs = tagged.flatMap((each) => (each.kind === "run" ? [each.record] : []));
  const views = tagged.flatMap((each) => (each.kind === "views" ? [each.record] : []));
  return renderReport(runs, { ...options, views, ...tryOptions(runs) });
}
