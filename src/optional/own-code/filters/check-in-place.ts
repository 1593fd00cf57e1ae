/** Checks a filter that works in place, in a small memory of its own, before it gets the memory of a trial. */
import { isDeepStrictEqual } from "node:util";
import type { FilterFile } from "../../../shared/filter-file.js";
import type { AddUnseen } from "../../../kernels/filter-slot.js";
import { FIELDS_START, layOut, type FieldSpec } from "../../../shared/memory/layout.js";
import { createMemory } from "../../../shared/memory/memory.js";
import { refusal, type Exports } from "./exports.js";
import { openInPlace } from "./in-place.js";
import { filterMachine } from "./machine.js";
import { BATCH, isActive, sampleLoad, type Batch, type Load } from "./sample-load.js";
import { SEE_BUILD_LINES } from "./wasm.js";

/** Fills all that the filter must leave alone. Setting bits changes it, and so does clearing them. */
const GUARD = 0xa5;
const GUARD_BYTES = 4096;

/**
 * Runs the sample load in batches, and then again one id at a time.
 * @throws InputError if the filter writes outside its rows, or if its results depend on more than its rows
 */
export function checkInPlace(filter: FilterFile, script: Exports | undefined, load: Load): void {
  const { file } = filter;
  const { nodes, batches } = sampleLoad(load);
  const singles = batches.flatMap((batch) =>
    batch.ids.map((id, at) => ({ round: batch.round, nodes: [batch.nodes[at]!], ids: [id] })),
  );
  const memory = new GuardedMemory(filter, script, nodes, load.rowBytes);
  filterMachine.restart(0);
  const inBatches = memory.run(batches);
  filterMachine.restart(1);
  const oneByOne = memory.run(singles);
  memory.checkGuards();
  if (inBatches.answers.some((answer) => answer > 1))
    throw refusal(file, "addUnseen must write an answer for each id: 1 if it is new, and else 0");
  if (!isDeepStrictEqual(inBatches, oneByOne)) {
    const advice = "a filter with state or random numbers must export create";
    throw refusal(
      file,
      `its results depend on more than its rows, or on where a batch ends; ${advice}`,
    );
  }
}

/** | guard | static data | stack | guard | rows, of which two in three are guards | guard | nodes | ids | answers | guard | */
class GuardedMemory {
  readonly #file: string;
  readonly #area: NonNullable<FilterFile["area"]>;
  readonly #nodes: number;
  readonly #rowBytes: number;
  readonly #at: Readonly<Record<"rows" | "nodes" | "ids" | "answers", number>>;
  readonly #bytes: Uint8Array;
  readonly #words: Uint32Array;
  readonly #addUnseen: AddUnseen;
  readonly #before: Buffer;

  constructor(filter: FilterFile, script: Exports | undefined, nodes: number, rowBytes: number) {
    const { file, area = { end: FIELDS_START, stackBytes: 0 } } = filter;
    this.#file = file;
    this.#area = area;
    this.#nodes = nodes;
    this.#rowBytes = rowBytes;
    const sizes = [nodes * rowBytes + GUARD_BYTES, 4 * BATCH, 4 * BATCH, BATCH + GUARD_BYTES];
    const specs = sizes.map((count): FieldSpec => ({ name: "", type: "u8", count, meaning: "" }));
    const { fields, end } = layOut(specs, area.end + area.stackBytes + GUARD_BYTES);
    this.#at = {
      rows: fields[0]!.at,
      nodes: fields[1]!.at,
      ids: fields[2]!.at,
      answers: fields[3]!.at,
    };
    const memory = createMemory(end);
    this.#bytes = new Uint8Array(memory.buffer);
    this.#words = new Uint32Array(memory.buffer);
    this.#addUnseen = openInPlace(filter, script, { memory, worker: 0, nodes });
    if (this.#bytes.subarray(0, FIELDS_START).some((byte) => byte !== 0))
      throw refusal(
        file,
        `its static data must begin at address ${FIELDS_START} or above; ${SEE_BUILD_LINES}`,
      );
    this.#before = Buffer.from(this.#bytes.fill(GUARD, 0, FIELDS_START).fill(GUARD, area.end));
  }

  /** The answers of filters that begin empty, and their rows at the end. An answer that was not written is GUARD. */
  run(batches: readonly Batch[]): { answers: number[]; rows: Uint8Array } {
    this.#fillActiveRows(0);
    const answers = batches.flatMap((batch) => this.#answersTo(batch));
    return { answers, rows: this.#bytes.slice(this.#at.rows, this.#at.nodes) };
  }

  checkGuards(): void {
    const { end, stackBytes } = this.#area;
    this.#fillActiveRows(GUARD);
    this.#bytes.fill(GUARD, end, end + stackBytes).fill(GUARD, this.#at.nodes, this.#at.answers);
    if (this.#before.equals(this.#bytes)) return;
    const at = this.#bytes.findIndex((byte, index) => byte !== this.#before[index]);
    throw refusal(
      this.#file,
      at >= FIELDS_START && at < end
        ? "addUnseen writes to its static data or its heap, which all workers share"
        : `addUnseen writes outside the node's row of ${this.#rowBytes} bytes`,
    );
  }

  #fillActiveRows(byte: number): void {
    for (let node = 0; node < this.#nodes; node++) {
      const row = this.#at.rows + node * this.#rowBytes;
      if (isActive(node)) this.#bytes.fill(byte, row, row + this.#rowBytes);
    }
  }

  #answersTo({ round, nodes, ids }: Batch): number[] {
    const at = this.#at;
    const count = ids.length;
    this.#words.set(nodes, at.nodes / 4);
    this.#words.set(ids, at.ids / 4);
    this.#addUnseen(at.rows, this.#rowBytes, at.nodes, at.ids, count, at.answers, round);
    const isKept = (list: readonly number[], address: number): boolean =>
      list.every((value, index) => this.#words[address / 4 + index] === value);
    if (!isKept(nodes, at.nodes) || !isKept(ids, at.ids))
      throw refusal(this.#file, "addUnseen changes its lists of nodes or ids");
    if (this.#bytes[at.answers + count] !== GUARD)
      throw refusal(this.#file, "addUnseen writes more answers than `count`");
    const answers = Array.from(this.#bytes.subarray(at.answers, at.answers + count));
    this.#bytes.fill(GUARD, at.answers, at.answers + count);
    return answers;
  }
}
