/**
 * Records when the state of nodes changed, so that a hunt (a search for faults that break a protocol) can inject its
 * faults at those moments. A node's state has named parts, such as "role" or "term". Each part is downsampled
 * separately, so that a busy counter does not crowd out the rare changes of a role.
 */

export interface Change {
  /** The time of the change: in ms on an event clock, and in rounds on a round clock. */
  readonly at: number;
  readonly node: number;
  /** The name of the changed part, or "" if the state has no named parts. */
  readonly part: string;
}

/** The most changes kept per part: enough for a hunt to time its faults by, and cheap to send between threads. */
const CHANGES_MAX = 200;
/** The most parts that are recorded. Changes to further parts are ignored. */
const PARTS_MAX = 32;

/** An evenly spaced sample of the changes to one part, over all nodes. */
interface Sample {
  kept: Change[];
  /** The number of changes so far, kept or not. */
  seen: number;
  /** Only every `stride`-th change is kept. */
  stride: number;
}

export class Changes {
  readonly #samplesByPart = new Map<string, Sample>();

  /** All kept changes, in time order. */
  get all(): Change[] {
    return [...this.#samplesByPart.values()]
      .flatMap(({ kept }) => kept)
      .sort((a, b) => a.at - b.at);
  }

  add(at: number, node: number, part: string): void {
    let sample = this.#samplesByPart.get(part);
    if (sample === undefined) {
      if (this.#samplesByPart.size >= PARTS_MAX) return;
      sample = { kept: [], seen: 0, stride: 1 };
      this.#samplesByPart.set(part, sample);
    }
    const isSampled = sample.seen % sample.stride === 0;
    sample.seen++;
    if (!isSampled) return;
    if (sample.kept.length === CHANGES_MAX) {
      // The sample is full. Drop every second change, and keep half as many from now on.
      sample.kept = sample.kept.filter((_, index) => index % 2 === 0);
      sample.stride *= 2;
    }
    sample.kept.push({ at, node, part });
  }
}
