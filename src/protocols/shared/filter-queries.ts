/**
 * Asks the filters of a running trial for ids, through the very kernel that handles its messages. That kernel adds
 * what it is asked for, so the filters are saved before a query, and restored after it.
 *
 * A model keeps its filters in the fields "filters" and, for a second generation, "otherFilters". The id of item
 * number n is a hash of seed, node and n, as in replica-sync/steps/filters.ts. For one node, no two numbers have the
 * same id.
 */
import type { InspectedTrial } from "../inspection.js";
import { BLOCK_WORDS, type Filter } from "./filters.js";

/** How many of some queries were answered with "seen". */
export interface Count {
  readonly hits: number;
  readonly queries: number;
}

const BATCH = 512;
/** No item has this number, or a higher one. */
const FIRST_UNSEEN = 2 ** 30;
/** Filters differ by chance, so queries are spread over up to this many nodes. */
const NODES_MAX = 8192;
/** Restoring a larger filter takes longer than a query, so it gets fewer of them. */
const USUAL_WORDS = 32;
const QUERIES_MIN = 256;
/** Its multiples, modulo 1, are evenly spread and follow no period. */
const GOLDEN_RATIO = (1 + Math.sqrt(5)) / 2;

/** Distinct nodes: one from each of `wanted` equal parts of the cluster, if it is awake. */
export function sampleOf({ nodes, isAwake }: InspectedTrial, wanted: number): number[] {
  const parts = Math.min(nodes, wanted);
  const sample: number[] = [];
  for (let part = 0; part < parts; part++) {
    // At a varying place in its part, because roles often go by id modulo a number.
    const node = Math.floor(((part + ((part * GOLDEN_RATIO) % 1)) * nodes) / parts);
    // A node on the border of two parts may be chosen twice.
    if (isAwake(node) && node !== sample.at(-1)) sample.push(node);
  }
  return sample;
}

export class FilterQueries {
  /** The round that a user's filter is told. */
  round = 0;
  readonly #filter: Filter;
  readonly #trial: InspectedTrial;
  readonly #rows: Int32Array;
  readonly #nodes: Int32Array;
  readonly #numbers: Int32Array;
  readonly #ids: Int32Array;
  readonly #hashesAt: number;
  readonly #answersAt: number;

  constructor(filter: Filter, trial: InspectedTrial) {
    this.#filter = filter;
    this.#trial = trial;
    this.#rows = trial.words("filters");
    const scratch = trial.words("inspection");
    const list = (index: number) => scratch.subarray(index * BATCH, (index + 1) * BATCH);
    this.#nodes = list(0);
    this.#numbers = list(1);
    this.#ids = list(2);
    // A hash has two words.
    this.#hashesAt = list(3).byteOffset;
    this.#answersAt = list(5).byteOffset;
  }

  /** Asks awake nodes for about `wanted` ids that they have never seen. */
  unseen(wanted: number, nodes?: readonly number[]): Count {
    const queries = this.#affordable(wanted);
    const sample = nodes ?? sampleOf(this.#trial, Math.min(queries, NODES_MAX));
    const each = Math.ceil(queries / Math.max(1, sample.length));
    const hits = this.#ask(sample, each, (index) => FIRST_UNSEEN + index);
    return { hits, queries: each * sample.length };
  }

  /** Estimates how many of the items [0, items) a node remembers, from about `wanted` queries. */
  remembered(items: number, wanted: number): number {
    const queries = this.#affordable(wanted);
    const each = Math.min(items, queries);
    const sample = sampleOf(this.#trial, Math.min(BATCH, Math.ceil(queries / each)));
    const hits = this.#ask(sample, each, (index) => Math.floor((index * items) / each));
    return (hits * items) / (each * sample.length);
  }

  /** Calls `look` while the filters of these nodes hold `ids` ids each, and nothing else. */
  withFilled<T>(nodes: readonly number[], ids: number, look: () => T): T {
    const { kind, words } = this.#filter;
    const fields = [
      this.#rows,
      ...(kind === "rotating" ? [this.#trial.words("otherFilters")] : []),
    ];
    const rows = fields.flatMap((field) =>
      nodes.map((node) => field.subarray(node * words, (node + 1) * words)),
    );
    const saved = rows.map((row) => row.slice());
    for (const row of rows) row.fill(0);
    for (const node of nodes) {
      this.#nodes.fill(node);
      for (let first = 0; first < ids; first += BATCH) {
        for (let at = 0; at < BATCH; at++) this.#numbers[at] = first + at;
        this.#countSeen(Math.min(BATCH, ids - first));
      }
    }
    const result = look();
    for (const [at, row] of rows.entries()) row.set(saved[at]!);
    return result;
  }

  #affordable(queries: number): number {
    const share = Math.min(1, USUAL_WORDS / this.#filter.words);
    return Math.max(QUERIES_MIN, Math.floor(queries * share));
  }

  /** Asks each of these distinct nodes for `each` items, and returns the number of hits. */
  #ask(sample: readonly number[], each: number, numberAt: (index: number) => number): number {
    const rows = this.#rows;
    const nodes = this.#nodes;
    const words = this.#trial.ownFilter?.state ? 0 : this.#filter.words;
    const saved = new Int32Array(Math.min(BATCH, sample.length) * words);
    let hits = 0;
    for (let first = 0; first < sample.length; first += BATCH) {
      const count = Math.min(BATCH, sample.length - first);
      for (let at = 0; at < count; at++) {
        const node = (nodes[at] = sample[first + at]!);
        copyWords(rows, node * words, saved, at * words, words);
      }
      for (let index = 0; index < each; index++) {
        this.#numbers.fill(numberAt(index), 0, count);
        hits += this.#countSeen(count);
        for (let at = 0; at < count; at++)
          copyWords(saved, at * words, rows, nodes[at]! * words, words);
      }
    }
    return hits;
  }

  /** Passes the first `count` pairs of a node and a number through the filters. */
  #countSeen(count: number): number {
    const { kernels, ownFilter, seed } = this.#trial;
    const { kind, words } = this.#filter;
    const rowsAt = this.#rows.byteOffset;
    const nodesAt = this.#nodes.byteOffset;
    const idsAt = this.#ids.byteOffset;
    kernels.mixWords(idsAt, nodesAt, this.#numbers.byteOffset, count, seedKey(seed), 0);
    if (ownFilter?.state) return this.#countKept(count, ownFilter.state.has);
    if (kind === "classic") return this.#countClassic(count);
    if (ownFilter)
      return (
        count -
        kernels.ownAddUnseen(rowsAt, 4 * words, nodesAt, idsAt, count, this.#answersAt, this.round)
      );
    const otherAt = kind === "rotating" ? this.#trial.words("otherFilters").byteOffset : 0;
    const blocks = words / BLOCK_WORDS;
    const batch = [rowsAt, otherAt, blocks, nodesAt, idsAt, count, this.#answersAt] as const;
    if (this.#filter.takesHashes) return count - kernels.populationAddHashes(...batch, 0, 0);
    return count - kernels.populationAddUnseen(...batch);
  }

  #countKept(count: number, has: (node: number, id: number, round: number) => boolean): number {
    let hits = 0;
    for (let at = 0; at < count; at++)
      hits += +has(this.#nodes[at]!, this.#ids[at]! >>> 0, this.round);
    return hits;
  }

  #countClassic(count: number): number {
    const { kernels } = this.#trial;
    const { words, probes } = this.#filter;
    const rowsAt = this.#rows.byteOffset;
    kernels.hashKeys32(this.#ids.byteOffset, count, this.#hashesAt);
    let hits = 0;
    for (let at = 0; at < count; at++) {
      const rowAt = rowsAt + 4 * words * this.#nodes[at]!;
      const hashAt = this.#hashesAt + 8 * at;
      hits += kernels.classicQuery(rowAt, 32 * words, probes, hashAt, 1, this.#answersAt);
      kernels.classicInsert(rowAt, 32 * words, probes, hashAt, 1);
    }
    return hits;
  }
}

/** As in assembly/runtime/numbers/short-random.ts. */
function seedKey(seed: number): number {
  return (Math.imul(seed ^ 1, 0xc2b2ae35) ^ 1) >>> 0;
}

/** Faster than `set` and `subarray` for the few words of a usual filter. */
function copyWords(
  from: Int32Array,
  first: number,
  to: Int32Array,
  at: number,
  count: number,
): void {
  for (let word = 0; word < count; word++) to[at + word] = from[first + word]!;
}
