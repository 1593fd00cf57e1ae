/**
 * Compares the sizes of built files: raw, gzip and brotli bytes, and for a WebAssembly module the sections and
 * functions that changed. Sizes are exact, so each file is measured only once.
 */
import { existsSync, globSync, readFileSync } from "node:fs";
import { dirname, isAbsolute, join } from "node:path";
import { promisify } from "node:util";
import { brotliCompress, gzip } from "node:zlib";
import { shown } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";
import { SIZE_PREFIX, type TimingRow } from "../../../records/timing/record.js";
import { moversOf } from "../../../records/wasm/movers.js";
import type { ModuleSize } from "../../../records/wasm/record.js";
import { isFile } from "../../../shared/paths.js";
import { sha256 } from "../../../shared/sha256.js";
import { sum } from "../../../shared/statistics/sum.js";
import { moduleSize } from "../binary/size.js";
import { emptyRow } from "../timing/row.js";
import { isSelected } from "../../project/names.js";

/** The files of hearsay's own build that are compared by default. */
export const HEARSAY_BUILD_FILES = [
  "dist/hearsay.wasm",
  "dist/backend-ts.js",
  "dist/index.js",
] as const;

/** Changes up to this ratio count as equivalent. */
const FLOOR = 0.005;
/** At most this many changed functions of a module get a row. */
const FUNCTIONS_MAX = 20;

export interface SizePlan {
  /** Patterns of files below either root. The files of one pattern are summed. */
  readonly files: readonly string[];
  /** Growth above this ratio (0.05 is 5 %) is a regression. If null, growth is only reported. */
  readonly limit: number | null;
  /** Selects the rows whose id contains one of these texts. */
  readonly only?: readonly string[] | undefined;
}

type Sizes = Pick<ModuleSize, "rawBytes" | "gzipBytes" | "brotliBytes"> & {
  /** The sizes of sections and functions. Set only when the pattern matches a single WebAssembly module. */
  readonly module?: ModuleSize;
};

/**
 * The rows for each pattern of the plan. `base` and `head` are the root folders of the two builds.
 * @throws InputError if a pattern is absolute, or matches no file on either side
 */
export async function sizeRows(
  base: string,
  head: string,
  { files, limit, only }: SizePlan,
): Promise<readonly TimingRow[]> {
  const rows: TimingRow[] = [];
  const cache: CompressedSizeCache = new Map();
  for (const pattern of new Set(files)) {
    if (isAbsolute(pattern)) {
      throw new InputError(`--size must be a relative path, got ${shown(pattern)}`);
    }
    const id = `${SIZE_PREFIX}${pattern}`;
    if (!isSelected(id, only)) continue;
    const sides = [base, head].map((root) => readSizes(root, pattern, cache));
    const [before = null, after = null] = await Promise.all(sides);
    if (before === null && after === null) {
      throw new InputError(`--size ${shown(pattern)} matches no built file`);
    }
    for (const [metric, key] of METRICS) {
      rows.push(sizeRow(id, metric, before?.[key] ?? null, after?.[key] ?? null, limit));
    }
    if (before?.module && after?.module)
      rows.push(...changedPartRows(id, before.module, after.module));
  }
  return rows;
}

const METRICS = [
  ["raw", "rawBytes"],
  ["gzip", "gzipBytes"],
  ["brotli", "brotliBytes"],
] as const;
/** The metrics of a whole file. Sections and functions of a module get rows only if their size changed. */
export const SIZE_METRICS: readonly string[] = METRICS.map(([metric]) => metric);

type CompressedSizes = Pick<Sizes, "gzipBytes" | "brotliBytes">;
/** The key is the hash of a file's content, because most files are the same on both sides. */
type CompressedSizeCache = Map<string, Promise<CompressedSizes>>;

/** The total sizes of the files that match the pattern and of the files that they import. Null if none matches. */
async function readSizes(
  root: string,
  pattern: string,
  cache: CompressedSizeCache,
): Promise<Sizes | null> {
  const files = globSync(pattern, { cwd: root, exclude: ["**/node_modules/**"] })
    .map((name) => join(root, name))
    .filter(isFile);
  const [first, ...others] = files;
  if (first === undefined) return null;
  const isSingleWasmFile = others.length === 0 && first.endsWith(".wasm");
  const module = isSingleWasmFile ? moduleOf(pattern, first) : null;
  if (module !== null) {
    const { rawBytes, gzipBytes, brotliBytes } = module;
    return { rawBytes, gzipBytes, brotliBytes, module };
  }
  const contents = [...withImports(files)].map((file) => readFileSync(file));
  const compressed = await Promise.all(
    contents.map((bytes) => cachedCompressedSizes(bytes, cache)),
  );
  return {
    rawBytes: sum(contents.map(({ length }) => length)),
    gzipBytes: sum(compressed.map(({ gzipBytes }) => gzipBytes)),
    brotliBytes: sum(compressed.map(({ brotliBytes }) => brotliBytes)),
  };
}

function cachedCompressedSizes(
  bytes: Buffer,
  cache: CompressedSizeCache,
): Promise<CompressedSizes> {
  const key = sha256(bytes);
  return cache.getOrInsertComputed(key, () => compressedSizes(bytes));
}

async function compressedSizes(bytes: Buffer): Promise<CompressedSizes> {
  const [gzipped, brotlied] = await Promise.all([
    promisify(gzip)(bytes, { level: 9 }),
    promisify(brotliCompress)(bytes),
  ]);
  return { gzipBytes: gzipped.length, brotliBytes: brotlied.length };
}

/**
 * The sizes of a module's parts. Null if the file is not a core module (a WASM component, for example). Such a file is
 * measured only as a whole.
 */
function moduleOf(pattern: string, file: string): ModuleSize | null {
  // A copy of the module that still has its function names.
  const named = file.replace(/\.wasm$/, ".named.wasm");
  const withNames = existsSync(named) ? readFileSync(named) : undefined;
  try {
    return moduleSize(pattern, readFileSync(file), withNames);
  } catch (error) {
    if (error instanceof InputError) return null;
    throw error;
  }
}

/** Adds the files' relative imports. Bundlers name chunks by content hash, so a chunk is counted with its importer. */
function withImports(files: readonly string[]): ReadonlySet<string> {
  const all = new Set(files);
  // A loop over a set also visits elements that are added during the loop.
  for (const file of all) {
    if (!/\.[cm]?js$/.test(file)) continue;
    const text = readFileSync(file, "utf8");
    for (const [, name] of text.matchAll(/\b(?:from|import)\s*["'](\.{1,2}\/[^"'\n]+)["']/g)) {
      const imported = join(dirname(file), name!);
      if (isFile(imported)) all.add(imported);
    }
  }
  return all;
}

/**
 * Rows for the sections and functions whose size changed. The size limit does not apply to them.
 */
function changedPartRows(id: string, before: ModuleSize, after: ModuleSize): readonly TimingRow[] {
  const sections = (module: ModuleSize): ReadonlyMap<string, number> =>
    new Map(module.sections.map(({ name, bytes }) => [name, bytes]));
  const baseSections = sections(before);
  const headSections = sections(after);
  const changedSections = [...new Set([...baseSections.keys(), ...headSections.keys()])]
    .map((name) => ({
      name,
      before: baseSections.get(name) ?? 0,
      after: headSections.get(name) ?? 0,
    }))
    .filter((section) => section.before !== section.after);
  // `moversOf` lists the functions whose size changed, the largest change first.
  const changedFunctions = moversOf(before, after).slice(0, FUNCTIONS_MAX);
  const noLimit = null;
  return [
    ...changedSections.map((part) =>
      sizeRow(id, `section ${part.name}`, part.before, part.after, noLimit),
    ),
    ...changedFunctions.map((part) =>
      sizeRow(id, `function ${part.name}`, part.before, part.after, noLimit),
    ),
  ];
}

function sizeRow(
  id: string,
  metric: string,
  base: number | null,
  head: number | null,
  limit: number | null,
): TimingRow {
  const isOnBoth = base !== null && head !== null;
  const missingStatus = head === null ? "missing-head" : "missing-base";
  const status = isOnBoth ? "measured" : missingStatus;
  return {
    ...emptyRow({ id, scope: "end-to-end", floor: FLOOR }),
    metric,
    unit: "bytes",
    kind: "size",
    status,
    exact: isOnBoth ? { base, head } : null,
    verdict: {
      ...(isOnBoth ? judgeSizeChange(base, head, limit) : { state: "inconclusive", note: null }),
      delta: isOnBoth && base > 0 && head > 0 ? Math.log(head / base) : null,
      // The statistics of a timed row do not apply to an exact size.
      standardError: null,
      ci95: null,
      floor: FLOOR,
      detectable: null,
      pRegressed: null,
      pImproved: null,
      pEquivalent: null,
      rounds: 0,
      look: 0,
    },
  };
}

/** Growth that is above FLOOR but not over a limit is "advisory": it is shown, but fails nothing. */
function judgeSizeChange(
  base: number,
  head: number,
  limit: number | null,
): Pick<TimingRow["verdict"], "state" | "note"> {
  if (base === head) return { state: "same", note: null };
  const limitText = limit === null ? "" : `the limit of ${Number((100 * limit).toFixed(3))} %`;
  // The user's limit may be below the change that counts as equivalent.
  if (limit !== null && head - base > limit * base) {
    return { state: "regressed", note: `over ${limitText}` };
  }
  if (Math.abs(head - base) <= FLOOR * base) return { state: "equivalent", note: null };
  if (head < base) return { state: "improved", note: null };
  return { state: "advisory", note: limit === null ? null : `within ${limitText}` };
}
