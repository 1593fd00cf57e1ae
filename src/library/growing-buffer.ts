/** A buffer in a workspace that grows as needed. It loses its content when it grows. */
import type { Workspace } from "../shared/kernels/workspace.js";

export class GrowingBuffer {
  readonly #space: Workspace;
  #bytes = 0;
  #at = 0;

  constructor(space: Workspace) {
    this.#space = space;
  }

  /** Address of at least `bytes` bytes. */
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
