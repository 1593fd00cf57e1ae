/** Copies bytes to and from the memory of WebAssembly programs, with a fast path for small, aligned copies. */

/** One range of memory, as bytes and as words. */
export interface Bytes {
  readonly bytes: Uint8Array;
  readonly words: Uint32Array;
}

export const WORD_BYTES = 4;
/** Up to this many bytes, a loop is faster than `TypedArray.set` (measured). */
const LOOP_BYTES_MAX = 128;

/** @param buffer its length must be a multiple of 4 */
export function bytesOf(buffer: ArrayBufferLike): Bytes {
  return { bytes: new Uint8Array(buffer), words: new Uint32Array(buffer) };
}

/** Copies `length` bytes from offset `start` in `from` to offset `at` in `to`. */
export function copy(to: Bytes, at: number, from: Bytes, start: number, length: number): void {
  if (length > LOOP_BYTES_MAX) {
    to.bytes.set(from.bytes.subarray(start, start + length), at);
    return;
  }
  let done = 0;
  // Copy whole words if both offsets are aligned. Shifts replace division, which would use floating point.
  if (((at | start) & 3) === 0) {
    const toWords = to.words;
    const fromWords = from.words;
    const wordCount = length >>> 2;
    let toIndex = at >>> 2;
    let fromIndex = start >>> 2;
    for (const end = fromIndex + wordCount; fromIndex < end; fromIndex++, toIndex++)
      toWords[toIndex] = fromWords[fromIndex]!;
    done = wordCount << 2;
  }
  for (; done < length; done++) to.bytes[at + done] = from.bytes[start + done]!;
}
