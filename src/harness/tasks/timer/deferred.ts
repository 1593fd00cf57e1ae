/** Decides whether work that a timed block defers to the event loop is added to the block's time. */

/** Less deferred time than this may be only the overhead of the event loop. */
const DEFERRED_MS_MIN = 0.5;
/** Deferred work stops counting below this share of a block's own time. */
const SHARE_MIN = 0.25;
/** Consecutive blocks required to switch. The garbage collector also runs between blocks, but not every time. */
const BLOCKS_IN_A_ROW = 3;

/** Deferred work counts once it takes longer than the blocks themselves, several times in a row. */
export class DeferredTime {
  #isCounted = false;
  /** The number of consecutive blocks that contradict `#isCounted`. */
  #contrary = 0;

  /**
   * @param deferredMs the time of the work that a block left behind
   * @param blockMs the time of the block
   * @returns the milliseconds to add to the block
   */
  counted(deferredMs: number, blockMs: number): number {
    const isContrary = this.#isCounted
      ? deferredMs < SHARE_MIN * blockMs
      : deferredMs > Math.max(DEFERRED_MS_MIN, blockMs);
    this.#contrary = isContrary ? this.#contrary + 1 : 0;
    if (this.#contrary === BLOCKS_IN_A_ROW) {
      this.#isCounted = !this.#isCounted;
      this.#contrary = 0;
    }
    return this.#isCounted ? deferredMs : 0;
  }
}
