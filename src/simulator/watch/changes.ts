/**
 * Records when the views of nodes changed. Each field is downsampled separately once it has too
 * many changes, so that a busy counter does not crowd out the rare changes of a role.
 */

export interface Change {
  readonly at: number;
  readonly node: number;
  /** The name of the changed field, or "" if the view is not split into fields. */
  readonly part: string;
}

/** The most changes kept per field: enough for a hunt to time its faults by, and cheap to send between threads. */
const CHANGES_MAX = 200;
const PARTS_MAX = 32;

interface Part {
  kept: Change[];
  count: number;
  /** Only every `stride`-th change is kept. */
  stride: number;
}

export class Changes {
  readonly #parts = new Map<string, Part>();

  /** All kept changes, in time order. */
  get all(): Change[] {
    return [...this.#parts.values()].flatMap(({ kept }) => kept).sort((a, b) => a.at - b.at);
  }

  add(at: number, node: number, name: string): void {
    const part = this.#parts.get(name) ?? { kept: [], count: 0, stride: 1 };
    if (part.count === 0 && this.#parts.size < PARTS_MAX) this.#parts.set(name, part);
    if (part.count++ % part.stride !== 0) return;
    if (part.kept.length === CHANGES_MAX) {
      part.kept = part.kept.filter((_, index) => index % 2 === 0);
      part.stride *= 2;
    }
    part.kept.push({ at, node, part: name });
  }
}
