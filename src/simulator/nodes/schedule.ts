/** A binary heap of one node's timers, ordered by due time. Ties go to the timer that was scheduled first. */

export interface Scheduled {
  dueMs: number;
  /** A sequence number that breaks ties between equal due times. */
  order: number;
  /** The index in the heap, or -1 if not scheduled. */
  index: number;
  hasRef(): boolean;
  run(): void;
}

const isBefore = (one: Scheduled, other: Scheduled): boolean =>
  one.dueMs < other.dueMs || (one.dueMs === other.dueMs && one.order < other.order);

export class Schedule {
  readonly #heap: Scheduled[] = [];
  #nextOrder = 0;

  get first(): Scheduled | undefined {
    return this.#heap[0];
  }

  /** Whether any timer keeps its process alive. */
  hasRef(): boolean {
    return this.#heap.some((entry) => entry.hasRef());
  }

  /** Schedules the entry, or reschedules it if it is already in the heap. */
  add(entry: Scheduled, dueMs: number): void {
    entry.dueMs = dueMs;
    entry.order = this.#nextOrder++;
    this.#settle(entry, entry.index < 0 ? this.#heap.push(entry) - 1 : entry.index);
  }

  remove(entry: Scheduled): void {
    if (entry.index < 0) return;
    const last = this.#heap.pop()!;
    if (last !== entry) this.#settle(last, entry.index);
    entry.index = -1;
  }

  /** Sifts an entry up or down, starting from the vacant index `from`. */
  #settle(entry: Scheduled, from: number): void {
    const heap = this.#heap;
    let vacant = from;
    while (vacant > 0 && isBefore(entry, heap[(vacant - 1) >> 1]!))
      vacant = this.#move((vacant - 1) >> 1, vacant);
    for (let child = 2 * vacant + 1; child < heap.length; child = 2 * vacant + 1) {
      if (child + 1 < heap.length && isBefore(heap[child + 1]!, heap[child]!)) child++;
      if (!isBefore(heap[child]!, entry)) break;
      vacant = this.#move(child, vacant);
    }
    heap[vacant] = entry;
    entry.index = vacant;
  }

  /** @returns the vacated index */
  #move(from: number, to: number): number {
    const entry = this.#heap[from]!;
    this.#heap[to] = entry;
    entry.index = to;
    return from;
  }
}
