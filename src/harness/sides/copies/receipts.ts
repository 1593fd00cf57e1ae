/**
 * A receipt says that a file was copied, with the stamps that the original and the copy had then. Any later change to
 * either one voids it. So receipts that are outdated, or lost with a killed run, only cause more copying.
 */
import fs, { type Stats } from "node:fs";
import { remove, statsOf } from "../../project/disk.js";

/**
 * Size and modification time, and what no program can set back: the inode and the time of its last change. So an edit
 * shows even if it keeps the size and restores the modification time.
 */
export type Stamp = readonly [inode: number, bytes: number, mtimeMs: number, ctimeMs: number];

export const stampOf = ({ ino, size, mtimeMs, ctimeMs }: Stats): Stamp => [
  ino,
  size,
  mtimeMs,
  ctimeMs,
];

/** A receipt is the copy's stamp, and then the original's. They are stored as numbers, since text takes twice as long. */
const STAMP_LENGTH = 4;
const RECEIPT_LENGTH = 2 * STAMP_LENGTH;

export class Receipts {
  readonly #file: string;
  readonly #numbers: number[] = [];
  /** Where each receipt begins in `#numbers`, by the inode of the copy. */
  readonly #starts = new Map<number, number>();
  /** The receipts that were confirmed or added in this run. */
  readonly #valid = new Set<number>();

  constructor(file: string) {
    this.#file = file;
    if (statsOf(file)?.isFile() !== true) return;
    const { buffer } = new Uint8Array(fs.readFileSync(file));
    const count = Math.floor(buffer.byteLength / Float64Array.BYTES_PER_ELEMENT);
    this.#numbers = Array.from(new Float64Array(buffer, 0, count));
    for (let start = 0; start < count; start += RECEIPT_LENGTH)
      this.#starts.set(this.#numbers[start]!, start);
  }

  /** Whether the copy was made from this original, and neither has changed since. */
  confirm(copy: Stamp, original: Stamp): boolean {
    const start = this.#starts.get(copy[0]);
    if (start === undefined) return false;
    for (let at = 0; at < STAMP_LENGTH; at++) {
      if (this.#numbers[start + at] !== copy[at]) return false;
      if (this.#numbers[start + STAMP_LENGTH + at] !== original[at]) return false;
    }
    this.#valid.add(start);
    return true;
  }

  add(copy: Stamp, original: Stamp): void {
    const start = this.#numbers.push(...copy, ...original) - RECEIPT_LENGTH;
    this.#starts.set(copy[0], start);
    this.#valid.add(start);
  }

  save(): void {
    const stored = new Float64Array(this.#valid.size * RECEIPT_LENGTH);
    for (const [index, start] of [...this.#valid].entries())
      stored.set(this.#numbers.slice(start, start + RECEIPT_LENGTH), index * RECEIPT_LENGTH);
    remove(this.#file);
    fs.writeFileSync(this.#file, stored, { flag: "wx" });
  }
}
