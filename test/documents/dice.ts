/** Seeded choices for generated inputs. Values come from short lists, so that ties and limits are frequent. */
import { lcg } from "../report/fixture.js";

export class Dice {
  readonly #next: () => number;

  constructor(seed: number) {
    this.#next = lcg(Math.imul(seed + 1, 2654435761));
  }

  /** From `low` to `high`, both included. */
  int(low: number, high: number): number {
    return low + Math.floor(this.#next() * (high - low + 1));
  }

  pick<const T>(...choices: readonly T[]): T {
    return choices[this.int(0, choices.length - 1)]!;
  }

  chance(probability: number): boolean {
    return this.#next() < probability;
  }

  /** The fields with this probability, else no fields. */
  maybe<T extends object>(probability: number, fields: T): Partial<T> {
    return this.chance(probability) ? fields : {};
  }
}

export function times<T>(count: number, make: (index: number) => T): T[] {
  return Array.from({ length: count }, (_, index) => make(index));
}
