/**
 * The probes that each test reaches. All tests run once over sources with probes. The result is stored for each file of
 * tests, until this file changes. An old result can hide a test that would notice an error, but never a survivor.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { deserialize, serialize } from "node:v8";
import { probedText } from "./lowered.ts";
import { allProbes, keyOf, withProbes, type Source } from "./probes.ts";
import type { Outcome, Sandbox } from "./sandbox.ts";

export interface TestReach {
  readonly name: string;
  readonly ms: number;
  /** Sorted keys of the probes, and of their files. */
  readonly keys: Uint32Array;
}

export interface FileReach {
  readonly file: string;
  /** The tests that passed. */
  readonly tests: readonly TestReach[];
  /** Reached and spent outside the tests: while the file loads, and in hooks. */
  readonly outside: TestReach;
}

const STORE = "node_modules/.cache/hearsay-mutants";
/** Files for one start of vitest. */
const BATCH = 8;
const BATCH_MS_MAX = 1_800_000;
/** These tests read how code is written, not what it does. */
const READS_SOURCES = /architecture|promises\/surface|^tools\//;
/** These tests need the real module, or take too long without it. */
export const NEEDS_WASM = /^test\/(published|report|bench|ci|programs)\/|^src\/harness\/wasm\//;

/** Code that is built into the WASM module. */
export function isPortable(file: string): boolean {
  return file.startsWith("assembly/") || /^src\/protocols\/[^/]+\/steps[./]/.test(file);
}

/** Code that only the WASM module has. The TypeScript backend has its twin. */
export function twinOf(file: string): string | undefined {
  const twin = file.replace(/^assembly\/(kernels\/)?/, "src/kernels/");
  return twin !== file && existsSync(twin) ? twin : undefined;
}

export function hasKey(keys: Uint32Array, key: number): boolean {
  let low = 0;
  let high = keys.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (keys[middle]! < key) low = middle + 1;
    else high = middle;
  }
  return keys[low] === key;
}

/** @param sandboxes run side by side the files of tests that have no stored result */
export async function readReach(
  testFiles: readonly string[],
  sources: readonly Source[],
  sandboxes: readonly Sandbox[],
): Promise<FileReach[]> {
  mkdirSync(STORE, { recursive: true });
  const files = testFiles.filter((file) => !READS_SOURCES.test(file));
  const stores = new Map(files.map((file) => [file, storeOf(file)]));
  const missing = files.filter((file) => !existsSync(stores.get(file)!)).sort();
  const texts = sources
    .filter(({ file }) => twinOf(file) === undefined)
    .map((each) => probedText(each));
  const probed = texts.map(({ source }) => source);
  const keys = texts.flatMap(({ source, keys: own }) => {
    const ofFile = keyOf(source.file);
    return own.map((each) => [...each, ofFile]);
  });
  const slot = async (sandbox: Sandbox): Promise<void> => {
    if (missing.length > 0) await putProbes(sandbox, probed, keys.length);
    while (missing.length > 0) {
      process.stderr.write(`recording the code that tests reach: ${missing.length} files left\n`);
      const isForBoth = !NEEDS_WASM.test(missing.at(-1)!);
      const batch = missing.filter((file) => NEEDS_WASM.test(file) !== isForBoth).slice(-BATCH);
      for (const file of batch) missing.splice(missing.indexOf(file), 1);
      const run = { files: batch, isForBoth, bails: false, msMax: BATCH_MS_MAX };
      const { log } = await sandbox.test(run);
      for (const reach of reachesOf(log, keys)) {
        writeFileSync(stores.get(reach.file)!, serialize(reach));
      }
    }
  };
  await Promise.all(sandboxes.map(slot));
  return [...stores].flatMap(([file, store]) => {
    if (existsSync(store)) return deserialize(readFileSync(store)) as FileReach;
    process.stderr.write(`did not run with probes, and is left out: ${file}\n`);
    return [];
  });
}

function storeOf(file: string): string {
  return join(STORE, `${file.replaceAll("/", "_")}-${keyOf(readFileSync(file, "utf8"))}`);
}

async function putProbes(
  sandbox: Sandbox,
  sources: readonly Source[],
  count: number,
): Promise<void> {
  const texts = new Map<string, string>();
  let first = 0;
  for (const source of sources) {
    texts.set(source.file, withProbes(source, first, count, sandbox.log));
    first += allProbes(source).length;
  }
  sandbox.put(texts);
  await sandbox.build();
  // Tests compile protocols of users with asc, which does not accept probes.
  sandbox.put(new Map([...texts].filter(([file]) => !isPortable(file))));
}

/** @param keys by the number of a probe */
function reachesOf(log: Outcome["log"], keys: readonly (readonly number[])[]): FileReach[] {
  const files: { file: string; tests: TestReach[]; outside: Set<number>; ms: number }[] = [];
  let reached = new Set<number>();
  let last = 0;
  for (const line of log) {
    if (typeof line === "number") {
      for (const key of keys[line]!) reached.add(key);
      continue;
    }
    const { state, file, name, at } = line;
    if (state === "loads") files.push({ file, tests: [], outside: new Set(), ms: 0 });
    const own = files.at(-1)!;
    if (state === "begins") own.ms += at - last;
    if (state === "pass") own.tests.push({ name, ms: at - last, keys: sorted(reached) });
    if (state === "fail")
      process.stderr.write(`fails with probes, and is left out: ${file}: ${name}\n`);
    reached = state === "begins" ? new Set() : own.outside;
    last = at;
  }
  return files.map(({ file, tests, outside, ms }) => {
    return { file, tests, outside: { name: "", ms, keys: sorted(outside) } };
  });
}

function sorted(keys: ReadonlySet<number>): Uint32Array {
  return Uint32Array.from(keys).sort();
}
