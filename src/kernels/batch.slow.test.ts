/** Cases of assembly/kernels/batch.ts that trials seldom reach. The module does not export these kernels. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { ANY_PEER, CONTROL, COPY, MESSAGE_INFO } from "../../assembly/runtime/layout/message.js";
import {
  POST_FROM,
  POST_KIND,
  POST_RANDOM,
  POST_ROW,
  POST_TO,
} from "../../assembly/runtime/layout/outbox.js";
import { Random, grid } from "../../test/random.js";
import { packageRoot } from "../shared/artifacts.js";
import * as twin from "./batch.js";
import { bindMemory } from "./memory.js";

type Loop = (first: number, end: number, bound: number) => number;
let kernels: {
  memory: WebAssembly.Memory;
  takeAnyPeers: Loop;
  roundExponentials: Loop;
  takeZonePeers: typeof twin.takeZonePeers;
  dropMarked: typeof twin.dropMarked;
};

beforeAll(() => {
  const cwd = mkdtempSync(join(tmpdir(), "hearsay-batch-"));
  const file = join(cwd, "batch.wasm");
  const paths = ["node_modules/assemblyscript/bin/asc.js", "assembly/kernels/batch.ts"];
  const flags = "--runtime stub --enable simd --initialMemory 2 --noAssert -o".split(" ");
  const args = [...paths.map((path) => join(packageRoot, path)), ...flags, file];
  execFileSync(process.execPath, args, { cwd });
  const module = new WebAssembly.Module(readFileSync(file));
  kernels = new WebAssembly.Instance(module).exports as typeof kernels;
  rmSync(cwd, { recursive: true });
});

it("takes peers up to the first group of four that has a biased word", () => {
  const { memory, takeAnyPeers } = kernels;
  const first = 65_536;
  const count = 12;
  const others = 1000;
  const column = (offset: number): Uint32Array =>
    new Uint32Array(memory.buffer, first + offset, count);
  // -1: no word is biased.
  for (let biased = -1; biased < count; biased++) {
    // The middle of the words that give the number 100 + index. The word 0 is biased.
    column(POST_RANDOM).set(
      Array.from({ length: count }, (_, index) =>
        index === biased ? 0 : ((100.5 + index) / others) * 2 ** 32,
      ),
    );
    column(POST_FROM).fill(102);
    column(POST_KIND).fill(ANY_PEER);
    column(POST_TO).fill(0);
    const taken = biased < 0 ? count : biased - (biased % 4);
    expect(takeAnyPeers(first, first + 4 * count, others)).toBe(first + 4 * taken);
    const peers = [100, 101, 103, 104, 105, 106, 107, 108, 109, 110, 111, 112];
    expect([...column(POST_TO).subarray(0, taken)]).toEqual(peers.slice(0, taken));
  }
});

it.each(["wasm", "ts"])("drops the plain messages to marked nodes in %s", (backend) => {
  const { buffer } = kernels.memory;
  bindMemory(buffer);
  const { dropMarked } = backend === "ts" ? twin : kernels;
  const marksAt = 65_536;
  const first = 66_560;
  const random = new Random(1);
  // Few marks leave long ranges of messages to move.
  const markWords = [0, 0x0001_0000, 0xa5a5_5a5a, 0xffff_ffff];
  const sizes = [4, 5, 6, 8, 10, 12];
  for (const [length, [count, mark]] of grid(sizes, grid([0, 1, 2, 300], markWords))) {
    const marks = new Uint32Array(buffer, marksAt, 3);
    marks.set([mark, mark >>> 1, mark << 1]);
    const flagWord = length === 4 ? MESSAGE_INFO : length - 1;
    const messages = Array.from({ length: count }, () => [
      random.below(96),
      ...random.words(length - 1),
    ]);
    // A word on each side of the run must stay as it is.
    const memory = new Uint32Array(buffer, first - 4, count * length + 2);
    memory.set([7, ...messages.flat(), 9]);
    const kindOf = (message: number[]): number => message[MESSAGE_INFO]! & (COPY | CONTROL);
    const isDropped = (message: number[]): boolean =>
      ((marks[message[0]! >>> 5]! >>> message[0]!) & 1) === 1 &&
      [COPY, CONTROL].includes(kindOf(message)) &&
      Math.max(message[MESSAGE_INFO]!, message[flagWord]!) < 2 ** 31;
    const dropped = messages.filter(isDropped).map(kindOf);
    const copies = dropped.filter((kind) => kind === COPY).length;

    const counts = dropMarked(first, first + 4 * length * count, 4 * length, marksAt, 4 * flagWord);
    expect([counts >>> 16, counts & 0xffff]).toEqual([copies, dropped.length - copies]);
    const kept = messages.filter((message) => !isDropped(message)).flat();
    expect([memory[0], ...memory.subarray(1 + dropped.length * length)]).toEqual([7, ...kept, 9]);
  }
});

it.each(["wasm", "ts"])("takes peers by zone up to the end of a rack in %s", (backend) => {
  const { buffer } = kernels.memory;
  bindMemory(buffer);
  const choices = 65_536;
  const first = 66_560;
  const apart = 64;
  // The rack 30 to 39, in the data centre 20 to 59, of 100 nodes: the five lists, the rack, and the two thresholds.
  const record = [
    [30, 20, 0, 0],
    [0, 30, 20, 20],
    [1, 10, 40, 40],
    [9, 30, 60, 60],
    [4, 16, 16, 16],
    [30, 10, 1, 1],
  ];
  new Uint32Array(buffer, choices).set(record.flat());
  const list = (index: number) => new Uint32Array(buffer, first + index * apart, 6);
  list(0).set([31, 38, 31, 31, 31, 40]);
  list(1).set([1, 1, 1, 0, 1, 1]);
  list(2).set([1, 1, 0, 1, 1, 1]);
  // The word 0 is biased.
  list(3)
    .fill(0.51 * 2 ** 32)
    .fill(0, 4);
  const { takeZonePeers } = backend === "ts" ? twin : kernels;
  expect(takeZonePeers(first, first + 24, apart, choices)).toBe(first + 20);
  expect([...list(4).subarray(0, 5)]).toEqual([35, 34, 45, 70, 2 ** 32 - 1]);
});

describe.each(["wasm", "ts"])("roundExponentials in %s", (backend) => {
  const first = 65_536;
  const count = 256;

  /** The results that are not 0, each beside the exact one. */
  function results(words: readonly number[], mean: number): [number, number][] {
    const { buffer } = kernels.memory;
    bindMemory(buffer);
    new Uint32Array(buffer, first + POST_RANDOM, count).set(words);
    (backend === "ts" ? twin : kernels).roundExponentials(first, first + 4 * count, mean);
    return [...new Uint32Array(buffer, first + POST_ROW, count)]
      .map((ticks, i): [number, number] => [
        ticks,
        Math.floor(0.5 - Math.log((words[i]! + 0.5) / 2 ** 32) * mean),
      ])
      .filter(([ticks]) => ticks !== 0);
  }

  it.each([1, 3, 200, 1000, 30_000, 124_000, 2 ** 22])(
    "is exact or 0 with a mean of %i",
    (mean) => {
      for (let step = 0; step < 400; step++) {
        // Words on both sides of a value where the rounding changes, near and far.
        const edge = Math.exp(-(Math.floor((step / 40) * mean) + 0.5) / mean) * 2 ** 32;
        const words = Array.from(
          { length: count },
          (_, i) => (edge * (1 + (i - 128) ** 3 * 1e-11)) >>> 0,
        );
        expect(results(words, mean).filter(([ticks, exact]) => ticks !== exact)).toEqual([]);
      }
    },
  );

  it("gives a result for nearly all words", () => {
    const words = Array.from({ length: count }, (_, i) => Math.imul(i + 1, 0x9e3779b1) >>> 0);
    expect(results(words, 200).length).toBeGreaterThan(250);
  });
});
