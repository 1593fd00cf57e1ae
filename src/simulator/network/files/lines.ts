/** Splits chunks of bytes into lines, without copying each line, and decodes the text of a line. */
import { InputError } from "../../../shared/errors.js";
import { decoderOf } from "../../../shared/text/decode.js";

const NEWLINE = 10;
/** Enough for a line that lists a million neighbours. */
export const LONG_LINE_BYTES = 1 << 26;

/** Receives a line as text[start .. end). It excludes the "\n", but may end in "\r". */
export type LineReader = (text: Buffer, start: number, end: number) => void;

export class LineSplitter {
  readonly #label: string;
  readonly #bytesMax: number;
  readonly #read: LineReader;
  /** Start of a line whose end is in a later chunk. */
  #pending: Buffer = Buffer.alloc(0);
  /** Number of the line that is being read, from 1. */
  line = 0;

  /**
   * @param label the file's name in messages
   * @param bytesMax a longer line is refused, because such a file is not a table
   */
  constructor(label: string, bytesMax: number, read: LineReader) {
    this.#label = label;
    this.#bytesMax = bytesMax;
    this.#read = read;
  }

  push(chunk: Buffer): void {
    const text = this.#pending.length === 0 ? chunk : Buffer.concat([this.#pending, chunk]);
    let start = 0;
    for (;;) {
      // Skip the indexOf call for an empty line, where it would dominate the cost.
      const end = text[start] === NEWLINE ? start : text.indexOf(NEWLINE, start);
      if (end < 0) break;
      this.#readLine(text, start, end);
      start = end + 1;
    }
    this.#pending = text.subarray(start);
    if (this.#pending.length > this.#bytesMax) this.#failTooLong(this.line + 1);
  }

  /** Reads a last line without a line end. */
  finish(): void {
    const text = this.#pending;
    if (text.length > 0) this.#readLine(text, 0, text.length);
  }

  /** "FILE:LINE" of the line that is being read. */
  readonly place = (): string => `${this.#label}:${this.line}`;

  /** Decodes the line that is being read. */
  readonly decode = decoderOf("utf-8", this.place);

  #readLine(text: Buffer, start: number, end: number): void {
    this.line++;
    if (end - start > this.#bytesMax) this.#failTooLong(this.line);
    this.#read(text, start, end);
  }

  #failTooLong(line: number): never {
    throw new InputError(
      `${this.#label}:${line}: a line is longer than ${this.#bytesMax} bytes, so this is not a table`,
    );
  }
}
