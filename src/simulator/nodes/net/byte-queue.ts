/** A FIFO of bytes that, like a kernel socket buffer, does not preserve the boundaries between writes. */

export class ByteQueue {
  length = 0;
  readonly #parts: Buffer[] = [];

  /** The queue owns the bytes from now on. */
  push(bytes: Buffer): void {
    if (bytes.length === 0) return;
    this.#parts.push(bytes);
    this.length += bytes.length;
  }

  /** Removes and returns up to `bytesMax` bytes. */
  take(bytesMax: number): Buffer {
    const parts = this.#parts;
    const length = Math.min(bytesMax, this.length);
    this.length -= length;
    if (parts[0]?.length === length) return parts.shift()!;
    const bytes = Buffer.alloc(length);
    let used = 0;
    for (let at = 0; at < length;) {
      const copied = parts[used]!.copy(bytes, at);
      at += copied;
      if (copied === parts[used]!.length) used++;
      else parts[used] = parts[used]!.subarray(copied);
    }
    parts.splice(0, used);
    return bytes;
  }
}
