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

  /** In no particular order. */
  get all(): readonly Scheduled[] {
    return this.#heap;
  }

  get size(): number {
    return this.#heap.length;
  }

  /** Whether any timer keeps its process alive. */
  hasRef(): boolean {
    return this.#heap.some((timer) => timer.hasRef());
  }

  /** Schedules the timer, or reschedules it if it is already in the heap. */
  add(timer: Scheduled, dueMs: number): void {
    timer.dueMs = dueMs;
    timer.order = this.#nextOrder++;
    if (timer.index < 0) {
      timer.index = this.#heap.length;
      this.#heap.push(timer);
    }
    this.#settle(timer, timer.index);
  }

  remove(timer: Scheduled): void {
    if (timer.index < 0) return;
    const last = this.#heap.pop()!;
    if (last !== timer) this.#settle(last, timer.index);
    timer.index = -1;
  }

  /** @returns the timers, in the order in which they were scheduled */
  removeAll(): Scheduled[] {
    for (const timer of this.#heap) timer.index = -1;
    return this.#heap.splice(0).sort((one, other) => one.order - other.order);
  }

  /** Puts the timer into the heap's one vacant index, `from`, and sifts it up or down to where it belongs. */
  #settle(timer: Scheduled, from: number): void {
    const heap = this.#heap;
    let vacant = from;
    while (vacant > 0) {
      const parent = (vacant - 1) >> 1;
      if (!isBefore(timer, heap[parent]!)) break;
      this.#place(heap[parent]!, vacant);
      vacant = parent;
    }
    while (2 * vacant + 1 < heap.length) {
      const left = 2 * vacant + 1;
      const right = left + 1;
      const earlierChild =
        right < heap.length && isBefore(heap[right]!, heap[left]!) ? right : left;
      if (!isBefore(heap[earlierChild]!, timer)) break;
      this.#place(heap[earlierChild]!, vacant);
      vacant = earlierChild;
    }
    this.#place(timer, vacant);
  }

  #place(timer: Scheduled, index: number): void {
    this.#heap[index] = timer;
    timer.index = index;
  }
}
