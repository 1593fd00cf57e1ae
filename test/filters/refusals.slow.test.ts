/** A filter that cannot give a right result ends the command with one line that names its file. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { EXACT, hearsay, projectWith } from "./project.js";

const inPlace = (body: string, top = ""): string => `${top}
export function addUnseen(rows, words, nodes, ids, count, unseen, round) { for (let i = 0; i < count; i++) { ${body} } }`;
const inAssemblyScript = (body: string, top = ""): string => `${top}
export function addUnseen(rows: u32, bytes: u32, nodes: u32, ids: u32, count: u32, unseen: u32): void {
  for (let i: u32 = 0; i < count; i++) { store<u8>(unseen + i, 1); ${body} } }`;
const alsoRunning = (call: string, top = ""): string =>
  top + EXACT.replace("!sets[node].has(id) &&", `!sets[node].has(id) && ${call} &&`);
const rust = readFileSync(join(import.meta.dirname, "rust.wasm"));
const renamed = (from: string, to: string): Uint8Array =>
  Buffer.from(rust.toString("latin1").replaceAll(from, to), "latin1");

const CASES: readonly (readonly [
  name: string,
  content: string | Uint8Array,
  cause: RegExp,
  flags?: string,
])[] = [
  ["empty.mjs", "", /must export addUnseen/],
  ["no-has.mjs", EXACT.replace("export const has", "const has"), /must export has/],
  [
    "no-create.mjs",
    EXACT.replace("export function create", "function create"),
    /must export create/,
  ],
  ["syntax.ts", "export function (", /syntax\.ts:1: Expected identifier/],
  ["import.mjs", `import "no-such-package";\n${EXACT}`, /no-such-package/],
  ["assembly.ts", "export const addUnseen = (at: u32) => <u32>at;", /must end in \.as\.ts/],
  [
    "throws.mjs",
    EXACT.replace("!sets[node].has(id) &&", "sets.none[0] &&"),
    /:4: addUnseen failed/,
  ],
  ["async.mjs", EXACT.replace("addUnseen = (", "addUnseen = async ("), /got a promise/],
  [
    "inverted.mjs",
    EXACT.replace(
      "!sets[node].has(id) && Boolean(sets[node].add(id))",
      "sets[node].has(id) || !sets[node].add(id)",
    ),
    /true for a new id/,
  ],
  [
    "stale.mjs",
    EXACT.replace("sets = Array.from", "if (sets.length === 0) sets = Array.from"),
    /must drop all earlier state/,
  ],
  [
    "adds.mjs",
    EXACT.replace("=> sets[node].has(id)", "=> sets[node].has(id) || Boolean(sets[node].add(id))"),
    /has changes later answers/,
  ],
  ["timer-throws.mjs", alsoRunning("setTimeout(() => sets.none[0], 1)"), /:4: addUnseen failed/],
  ["promise.mjs", alsoRunning("new Promise((done) => setTimeout(done, 1))"), /no async code/],
  [
    "one-timer.mjs",
    alsoRunning("(timer ??= setInterval(() => {}, 1e5))", "let timer;"),
    /must start them again/,
  ],
  [
    "random-rows.mjs",
    inPlace("rows[nodes[i] * words] = Math.random() * 99; unseen[i] = 1;"),
    /more than its rows/,
  ],
  ["no-clear.mjs", EXACT, /must export clear/, "--with-crash"],
  [
    "next-row.mjs",
    inPlace("rows[nodes[i] * words + (ids[i] % 17)] |= 2; unseen[i] = 1;"),
    /outside the node's row of 64 bytes/,
  ],
  ["changes-ids.mjs", inPlace("ids[i] ^= 1; unseen[i] = 1;"), /changes its lists/],
  ["changes-nodes.mjs", inPlace("nodes[i] ^= 1; unseen[i] = 1;"), /changes its lists/],
  ["silent.mjs", inPlace("if (ids[i] & 1) unseen[i] = 1;"), /an answer for each id/],
  [
    "state.mjs",
    inPlace("unseen[i] = +!all.has(ids[i]); all.add(ids[i]);", "const all = new Set();"),
    /more than its rows/,
  ],
  [
    "late.mjs",
    inPlace("if (nodes[i] > 69000 && round > 2) throw new Error('late'); unseen[i] = 1;"),
    /failed in round \d+: late/,
    "--nodes 70000 --workers 2",
  ],
  [
    "low.as.ts",
    inAssemblyScript("store<u32>(load<u32>(nodes + 4 * i) * bytes, 0);"),
    /outside the node's row/,
  ],
  [
    "static.as.ts",
    inAssemblyScript("store<u32>(SCRATCH, load<u32>(ids));", "const SCRATCH = memory.data(4);"),
    /static data/,
  ],
  ["trap.as.ts", inAssemblyScript("unreachable();"), /addUnseen failed in round 0: unreachable/],
  ["type.as.ts", inAssemblyScript("nothing();"), /type\.as\.ts:3: Cannot find name/],
  ["text.wasm", "not a module", /is not a WebAssembly module/],
  ["one-stack.wasm", renamed("__stack_pointer", "__stack_POINTER"), /must export __stack_pointer/],
  ["imports.wasm", renamed("env", "wnv"), /imports wnv\.memory/],
  [
    "queue.mjs",
    EXACT,
    /only run and tune/,
    "--set filterBits=256,512 --queue postgres://localhost/none",
  ],
  ["link.mjs", EXACT, /only run and tune/, "--link playground.html"],
  ["microscope.mjs", EXACT, /only run and tune/, "--microscope"],
];

const CRASH =
  "name: crash\nprotocol: replica-sync\nenvironment:\n  outages: [{ share: 0.5, from: 5, until: 6, state: lost }]";

it.for(CASES)("%s", async ([name, content, cause, flags = ""]) => {
  const folder = projectWith({ [name]: content, "crash.yaml": CRASH });
  const scenario = flags === "--with-crash" ? "crash.yaml" : `replica-sync ${flags}`.trim();
  const nodes = flags.includes("--nodes") ? "" : " --nodes 50";
  const { code, stdout, stderr } = await hearsay(
    folder,
    `run ${scenario}${nodes} --quiet --set filter=./${name}`,
  );
  expect({ code, stdout }, stderr).toEqual({ code: 2, stdout: "" });
  expect(stderr.trimEnd().split("\n")).toEqual([expect.stringMatching(cause)]);
  expect(stderr).toContain(name);
});

it.each([
  ["replica-sync", "./missing.ts", /missing\.ts cannot be read/],
  ["rumor-stream", "./lru.mjs", /only replica-sync takes a file/],
])("%s refuses %s", async (model, path, cause) => {
  const { code, stderr } = await hearsay(projectWith(), `run ${model} --set filter=${path}`);
  expect([code, stderr]).toEqual([2, expect.stringMatching(cause)]);
});
