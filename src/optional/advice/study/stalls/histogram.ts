/**
 * Reads stalls (measured pauses of a node) from a histogram in the Prometheus text format: a /metrics response, or an
 * excerpt. Each line is a cumulative bucket, and the result has one bin for the range between each two buckets:
 *
 *     pause_seconds_bucket{le="0.5"} 90     ->  90 stalls of 0 to 500 ms
 *     pause_seconds_bucket{le="+Inf"} 100   ->  10 stalls of more than 500 ms
 */
import { unitMs } from "../../../../shared/units.js";
import { InputError } from "../../../../shared/errors.js";
import { sum } from "../../../../shared/statistics/sum.js";
import { NODE_NAME, numberOf, unitOfName, type Bin, type Counted, type Line } from "./bins.js";

/** The etcd histogram to use if there are several. WAL fsyncs are the writes that block a leader. */
const PREFERRED_HISTOGRAM = "etcd_disk_wal_fsync_duration_seconds";
/** etcd adds no labels to these metrics, so each distinct series comes from a different node. */
const ONE_SERIES_PER_NODE = /^etcd_(?:disk|wal)_/;
/** Labels that identify the scraper. Two Prometheus servers or jobs may have scraped the same series. */
const SCRAPER = /^(?:job|service|endpoint|prometheus|(?:prometheus_|__)?replica(?:__)?)$/;
/** Captures a sample's labels and value. promtool writes "=>" before the value; a timestamp or exemplar may follow. */
const SAMPLE = /^[\w:]* ?\{((?:[^"}]|"(?:[^"\\]|\\.)*")*)\}\s*(?:=>\s*)?(\S+)/;
const LABEL = /\b(\w+) ?= ?"((?:[^"\\]|\\.)*)"/g;

/** Counts that differ by less than this share are taken as equal, as Prometheus does in histogram_quantile(). */
const ROUNDING = 1e-12;

/** The name of a histogram whose lines start with "{", as in the result of a query such as increase(). */
const UNNAMED = "";

/** One line of a histogram. `scrape`, `series` and `node` are keys by which the buckets are grouped. */
interface Bucket {
  /** All labels except `le`. Buckets that share this key are one scraper's copy of a series. */
  readonly scrape: string;
  /** All labels except `le` and the scraper's. All copies of a series share this key. */
  readonly series: string;
  /** Only the labels that identify a node. */
  readonly node: string;
  /** The bucket's upper bound: its `le` label. */
  readonly edge: number;
  readonly count: number;
  /** "FILE:LINE". */
  readonly place: string;
}

export function isPrometheus({ text }: Line): boolean {
  return /^[\w:]* ?\{(?:.*[, ])?(?:le|quantile)="/.test(text);
}

/** @throws InputError "FILE:LINE: …" */
export function readHistogram(fileLabel: string, lines: readonly Line[]): Counted {
  const [name, bucketLines] = histogramIn(fileLabel, lines);
  // A name ends with its unit. For an unnamed histogram, the user writes the unit on the file's first line.
  const msPerUnit = name === UNNAMED ? unitMs(lines[0]!.text) : unitOfName(name);
  if (msPerUnit === undefined) {
    throw new InputError(
      name === UNNAMED
        ? `${bucketLines[0]!.place}: these buckets have no name, so their unit is unknown; add a first line "seconds" or "ms"`
        : `${bucketLines[0]!.place}: the metric name must end with the unit, as in NAME_seconds_bucket`,
    );
  }
  const buckets = bucketLines.map(bucketOf);
  const bucketsBySeries = Map.groupBy(buckets, ({ series }) => series);
  const bins = [...bucketsBySeries.values()].flatMap((ofOneSeries) =>
    binsOfLatestScrape(ofOneSeries, msPerUnit),
  );
  const nodeKeys = new Set(buckets.map(({ node }) => node));
  return { bins, nodes: ONE_SERIES_PER_NODE.test(name) ? bucketsBySeries.size : nodeKeys.size };
}

/** A series may have been scraped more than once. Counts only grow, so the latest scrape has the highest total. */
function binsOfLatestScrape(ofOneSeries: readonly Bucket[], msPerUnit: number): Bin[] {
  const total = (bins: readonly Bin[]): number => sum(bins, ({ count }) => count);
  return [...Map.groupBy(ofOneSeries, ({ scrape }) => scrape).values()]
    .map((ofOneScrape) => binsOf(ofOneScrape, msPerUnit))
    .reduce((latest, bins) => (total(bins) > total(latest) ? bins : latest));
}

/** Picks the file's only histogram, or the preferred one. */
function histogramIn(fileLabel: string, lines: readonly Line[]): [name: string, buckets: Line[]] {
  const byName = Map.groupBy(
    lines.filter((line) => histogramNameOf(line) !== undefined),
    (line) => histogramNameOf(line)!,
  );
  if (byName.has(PREFERRED_HISTOGRAM))
    return [PREFERRED_HISTOGRAM, byName.get(PREFERRED_HISTOGRAM)!];
  if (byName.size === 1) return [...byName][0]!;
  throw new InputError(
    byName.size === 0
      ? `${fileLabel}: the file has no NAME_bucket{le="…"} lines; pass a histogram, because the quantiles of a summary do not show how many long stalls occurred`
      : `${fileLabel}: the file has ${byName.size} histograms; keep only one, for example with grep`,
  );
}

/** The histogram to which a line belongs, or undefined if the line is not a bucket. */
function histogramNameOf({ text }: Line): string | undefined {
  if (/^\{.*\ble="/.test(text)) return UNNAMED;
  return /^([\w:]+)_bucket(?![\w:])/.exec(text)?.[1];
}

function bucketOf({ text, place }: Line): Bucket {
  const [, inner = "", value = ""] = SAMPLE.exec(text) ?? [];
  const labels = [...inner.matchAll(LABEL)].map(([, key, content]) => [key!, content!] as const);
  const le = labels.find(([key]) => key === "le")?.[1] ?? "";
  const edge = /^\+?inf$/i.test(le) ? Infinity : numberOf(le);
  const count = numberOf(value);
  if (edge === undefined || count === undefined) {
    throw new InputError(`${place}: a bucket must have the form NAME_bucket{le="0.5"} COUNT`);
  }
  const keyFromLabels = (fits: (key: string) => boolean): string =>
    labels
      .filter(([key]) => fits(key))
      .map((pair) => JSON.stringify(pair))
      .sort()
      .join();
  return {
    scrape: keyFromLabels((key) => key !== "le"),
    series: keyFromLabels((key) => key !== "le" && !SCRAPER.test(key)),
    node: keyFromLabels((key) => NODE_NAME.test(key)),
    edge,
    count,
    place,
  };
}

/** Converts cumulative buckets to bins. */
function binsOf(buckets: readonly Bucket[], msPerUnit: number): Bin[] {
  // Ascending by edge. Subtraction would give NaN for two infinite edges.
  const sorted = buckets.toSorted((a, b) => Number(a.edge > b.edge) - Number(a.edge < b.edge));
  if (sorted.at(-1)!.edge !== Infinity) {
    throw new InputError(
      `${sorted.at(-1)!.place}: the bucket le="+Inf" is missing, so the longest stalls are not counted`,
    );
  }
  const inMs = (edge: number): number => Number((edge * msPerUnit).toPrecision(12));
  return sorted.map(({ edge, count, place }, index) => {
    const before = sorted[index - 1];
    if (before?.edge === edge) {
      throw new InputError(
        `${place}: duplicate bucket; pass a single scrape, or give each node an instance label`,
      );
    }
    const inBin = count - (before?.count ?? 0);
    // Query results can contain rounding errors.
    const isRounding = Math.abs(inBin) < count * ROUNDING;
    if (inBin < 0 && !isRounding) {
      throw new InputError(
        `${place}: bucket counts must be cumulative, but this count is lower than the previous one`,
      );
    }
    return {
      fromMs: inMs(before?.edge ?? 0),
      toMs: inMs(edge),
      count: isRounding ? 0 : inBin,
    };
  });
}
