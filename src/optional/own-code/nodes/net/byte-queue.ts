/** A FIFO of bytes that, like a kernel socket buffer, does not preserve the boundaries between writes. */

export class ByteQueue {
  length = 0;
  readonly #parts: Buffer[] = [];

  /** Appends the bytes without copying them, so the caller must not modify them afterwards. */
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
    let consumedParts = 0;
    for (let offset = 0; offset < length;) {
      const copied = parts[consumedParts]!.copy(bytes, offset);
      offset += copied;
      if (copied === parts[consumedParts]!.length) consumedParts++;
      else parts[consumedParts] = parts[consumedParts]!.subarray(copied);
    }
    parts.splice(0, consumedParts);
    return bytes;
  }
}
