/** The folder that `hearsay new filter` writes: a cache, one Bloom filter in TypeScript and in AssemblyScript, and a benchmark. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { isAbsolute, join, resolve } from "node:path";
import { findCompiler, installAssemblyScript } from "../../harness/tasks/wasm/assemblyscript.js";
import { commandText } from "../../report/command-text.js";
import { InputError } from "../../shared/errors.js";
import { nearestFile } from "../../shared/paths.js";

const CACHE = `// A filter that keeps its own state: each node remembers its last ids. Any code or npm package fits this form.
let seen: Set<number>[] = [];
let capacity = 0;

/** Called before each trial. It must drop all earlier state. \`bits\` is the parameter filterBits. */
export function create(nodes: number, bits: number): void {
  seen = Array.from({ length: nodes }, () => new Set());
  capacity = Math.ceil(bits / 32);
}

/** Adds an id, and returns whether it was new. A third argument has the round, for a cache that forgets by time. */
export function addUnseen(node: number, id: number): boolean {
  const ids = seen[node]!;
  if (ids.has(id)) return false;
  if (ids.size === capacity) ids.delete(ids.values().next().value!);
  ids.add(id);
  return true;
}

/** Only reads. hearsay measures the false positives with it. */
export function has(node: number, id: number): boolean {
  return seen[node]!.has(id);
}

/** Called when a node has lost its state in a crash. */
export function clear(node: number): void {
  seen[node]!.clear();
}
`;

const TYPESCRIPT = `// A filter that works in place: it has no state but its node's row of \`rowWords\` words, which begins as zeros.
// This one sets four bits of one word. Ids arrive hashed, so their bits can be used as they are.

/** Adds ids[i] to the row of nodes[i], in order. Sets unseen[i] to 1 if the id was new, and else to 0. */
export function addUnseen(
  rows: Uint32Array,
  rowWords: number,
  nodes: Uint32Array,
  ids: Uint32Array,
  count: number,
  unseen: Uint8Array,
): void {
  for (let i = 0; i < count; i++) {
    const id = ids[i]! | 0;
    const at = nodes[i]! * rowWords + (((id >>> 20) * rowWords) >>> 12);
    const mask = (1 << id) | (1 << (id >>> 5)) | (1 << (id >>> 10)) | (1 << (id >>> 15));
    const before = rows[at]! | 0;
    rows[at] = before | mask;
    unseen[i] = +((before & mask) !== mask);
  }
}
`;

const ASSEMBLYSCRIPT = `// The same filter in AssemblyScript, which hearsay compiles. It gets addresses instead of arrays.

export function addUnseen(rowsAt: u32, rowBytes: u32, nodesAt: u32, idsAt: u32, count: u32, unseenAt: u32): void {
  const rowWords = rowBytes >>> 2;
  for (let i: u32 = 0; i < count; i++) {
    const id = load<u32>(idsAt + 4 * i);
    const at = rowsAt + load<u32>(nodesAt + 4 * i) * rowBytes + 4 * (((id >>> 20) * rowWords) >>> 12);
    const mask: u32 = (1 << id) | (1 << (id >>> 5)) | (1 << (id >>> 10)) | (1 << (id >>> 15));
    const before = load<u32>(at);
    store<u32>(at, before | mask);
    store<u8>(unseenAt + i, u8((before & mask) != mask));
  }
}
`;

const SCENARIO_NAME = "round.bench.yaml";
const SCENARIO = `# A benchmark: hearsay gate fails if an edit makes this round slower, or its outcome worse.
name: round
protocol: replica-sync
nodes: 100000
parameters:
  filter: ./bloom.ts
  # These updates fill the filters, so that there are false positives to compare.
  filterBits: 256
  updates: 32
  updatesPerRound: 2
# A trial lasts about 6 simulated seconds. If your ids live longer, lengthen the rounds:
# clock: { kind: event, periodMs: 10000 }
`;

const FILES = { "bloom.ts": TYPESCRIPT, "bloom.as.ts": ASSEMBLYSCRIPT, "cache.ts": CACHE };

/** `npm init` writes "type": "commonjs", and Node then refuses `export` in a .ts file. */
function isInCommonJsPackage(folder: string): boolean {
  const manifest = nearestFile(folder, "package.json");
  return manifest !== undefined && /"type"\s*:\s*"commonjs"/.test(readFileSync(manifest, "utf8"));
}

/**
 * @returns what to type next.
 * @throws InputError for a folder that exists, or whose name would split a list of filters
 */
export function writeFilter(folder: string): string {
  if (existsSync(resolve(folder)))
    throw new InputError(`${folder} already exists: choose another NAME`);
  if (folder.includes(",")) throw new InputError(`NAME must have no comma, got ${folder}`);
  mkdirSync(folder, { recursive: true });
  for (const [file, text] of Object.entries(FILES)) writeFileSync(join(folder, file), text);
  writeFileSync(join(folder, SCENARIO_NAME), SCENARIO);
  const written = [...Object.keys(FILES), SCENARIO_NAME];
  if (isInCommonJsPackage(resolve(folder))) {
    writeFileSync(join(folder, "package.json"), `{ "type": "module" }\n`);
    written.push("package.json");
  }
  const hasCompiler = findCompiler(resolve(folder, "bloom.as.ts")) !== null;
  const path = (isAbsolute(folder) || /^\.\.?\//.test(folder) ? folder : `./${folder}`).replace(
    /\/$/,
    "",
  );
  const filters = ["split-block", ...Object.keys(FILES).map((file) => `${path}/${file}`)];
  const run = [
    "run",
    "replica-sync",
    "--nodes",
    "1e4",
    "--set",
    "updates=64",
    "--set",
    `filter=${filters.join(",")}`,
  ];
  return [
    `wrote ${folder}: ${written.join(", ")}\n`,
    ...(hasCompiler ? [] : [`Install the compiler, once per project: ${installAssemblyScript()}`]),
    "Once the folder is committed, hearsay gate checks each edit of bloom.ts.",
    `Then: ${commandText(run)}\n`,
  ].join("\n");
}
