/** A scratch buffer in kernel memory that grows on demand. Growing discards its contents. */
import type { Workspace } from "../kernels/backend/workspace.js";

export class GrowingBuffer {
  readonly #space: Workspace;
  #bytes = 0;
  #at = 0;

  constructor(space: Workspace) {
    this.#space = space;
  }

  /** Ensures a capacity of at least `bytes`, and returns the buffer's address. */
  reserve(bytes: number): number {
    if (bytes > this.#bytes) {
      this.release();
      this.#at = this.#space.allocate(this, bytes);
      this.#bytes = bytes;
    }
    return this.#at;
  }

  release(): void {
    this.#space.release(this);
    this.#bytes = 0;
  }
}
