/**
 * Stores edges in growing typed arrays. While all nodes are whole numbers, the arrays hold these ids. When the first
 * other name appears, the store switches: it keeps a list of names, and the arrays hold indexes into that list.
 * Earlier ids become names too, so the edges (7, 9) and (9, "x") are stored as (0, 1) and (1, 2) with ["7", "9", "x"].
 */
import { shown } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";
import { normalName } from "../../../shared/text/decode.js";
import { formatCount } from "../../../shared/units.js";

/** The edges of a file, in file order. */
export interface FoundEdges {
  readonly sources: Uint32Array;
  readonly targets: Uint32Array;
  /** One-way ms, where they were asked for. */
  readonly latencyMs: Float32Array | undefined;
  /** If set, `sources` and `targets` are indexes into this list. Otherwise they are numeric ids. */
  readonly names: readonly string[] | undefined;
  /** Number of nodes, where the file lists or counts them. Some may have no edge. */
  readonly nodes?: number | undefined;
  /** Assumptions that were made, each with a way to correct it. */
  readonly notes: readonly string[];
}

/** Largest node id: 2^32 - 1 stands for "no node" elsewhere. */
export const NODE_ID_MAX = 2 ** 32 - 2;
/** This many edges, stored in both directions, fill WebAssembly's 4 GiB of memory. */
const EDGES_MAX = 2 ** 29;
/** The maximum size of a Map in V8. */
const NAMES_MAX = 2 ** 24;

const WHOLE_NUMBER = /^(0|[1-9]\d{0,9})$/;

export class EdgeStore {
  readonly #label: string;
  #sources = new Uint32Array(1024);
  #targets = new Uint32Array(1024);
  #latencies: Float32Array | undefined;
  /** The index of each name, in order of appearance; undefined while all endpoints are numeric ids. */
  #indexByName: Map<string, number> | undefined;
  /** The number of edges. */
  size = 0;
  /** The line of the first non-numeric name, for a note to the user. A parser may set it; 0 means unknown. */
  namedLine = 0;

  /** @param label the file's name in messages */
  constructor(label: string, hasLatency: boolean) {
    this.#label = label;
    if (hasLatency) this.#latencies = new Float32Array(this.#sources.length);
  }

  get isNamed(): boolean {
    return this.#indexByName !== undefined;
  }

  /** Stores two numbers as they are. Once `isNamed` is true they would be read as indexes, so use `addNamed` then. */
  add(source: number, target: number, latencyMs: number): void {
    const edge = this.size;
    if (edge === this.#sources.length) this.#grow();
    this.#sources[edge] = source;
    this.#targets[edge] = target;
    if (this.#latencies !== undefined) this.#latencies[edge] = latencyMs;
    this.size++;
  }

  /** Adds an edge whose endpoints are given as text, which may be numeric. */
  addNamed(source: string, target: string, latencyMs: number): void {
    if (this.#indexByName === undefined) {
      const from = idOf(source);
      const to = idOf(target);
      if (from !== undefined && to !== undefined) {
        this.add(from, to, latencyMs);
        return;
      }
      // This is the first name, so convert the ids stored so far to names too.
      this.#indexByName = new Map();
      for (const list of [this.#sources, this.#targets]) {
        for (let edge = 0; edge < this.size; edge++)
          list[edge] = this.#indexOfName(`${list[edge]!}`);
      }
    }
    this.add(this.#indexOfName(source), this.#indexOfName(target), latencyMs);
  }

  /** @throws InputError when there is no edge */
  finish(notes: readonly string[], nodes?: number): FoundEdges {
    if (this.size === 0) throw new InputError(`${this.#label} has no edges`);
    return {
      sources: this.#sources.slice(0, this.size),
      targets: this.#targets.slice(0, this.size),
      latencyMs: this.#latencies?.slice(0, this.size),
      names: this.#indexByName === undefined ? undefined : [...this.#indexByName.keys()],
      nodes,
      notes: [...notes, ...this.#notesOnOddNames()],
    };
  }

  /** A few names among many numbers may be typing errors: "n.a.", "1O". */
  #notesOnOddNames(): string[] {
    const names = [...(this.#indexByName?.keys() ?? [])];
    const nonNumeric = names.filter((name) => !/^\d+$/.test(name));
    const areOverAThird = nonNumeric.length * 3 > names.length;
    if (nonNumeric.length === 0 || areOverAThird) return [];
    const place = this.namedLine > 0 ? ` (line ${this.namedLine})` : "";
    return [`node id ${shown(nonNumeric[0])}${place} is not a number, unlike most other ids`];
  }

  /** The index of a name. A new name is added. */
  #indexOfName(spelling: string): number {
    const indexes = this.#indexByName!;
    const exact = indexes.get(spelling);
    if (exact !== undefined) return exact;
    // Unicode can spell "ü" in two ways, so names are stored in normal form. The lookup above mostly saves this step.
    const name = normalName(spelling);
    const known = indexes.get(name);
    if (known !== undefined) return known;
    if (indexes.size === NAMES_MAX) {
      const limit = `at most ${formatCount(NAMES_MAX)} nodes may have names`;
      throw new InputError(`${this.#label}: ${limit}; use whole numbers as ids`);
    }
    indexes.set(name, indexes.size);
    return indexes.size - 1;
  }

  #grow(): void {
    const { size } = this;
    if (size === EDGES_MAX) {
      throw new InputError(`${this.#label}: at most ${formatCount(EDGES_MAX)} edges are supported`);
    }
    this.#sources = grown(this.#sources, new Uint32Array(size * 2));
    this.#targets = grown(this.#targets, new Uint32Array(size * 2));
    this.#latencies &&= grown(this.#latencies, new Float32Array(size * 2));
  }
}

function idOf(name: string): number | undefined {
  const id = WHOLE_NUMBER.test(name) ? Number(name) : undefined;
  return id !== undefined && id <= NODE_ID_MAX ? id : undefined;
}

/** Copies `list` to the start of `larger`. */
function grown<T extends Uint32Array | Float32Array>(list: T, larger: T): T {
  larger.set(list);
  return larger;
}
