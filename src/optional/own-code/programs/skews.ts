/** Applies clock skew faults to each node's wall clock. Timers and monotonic clocks are unaffected. */
import { US_PER_MS } from "../../../shared/units.js";
import { ticksLeft } from "../../../simulator/engine/environment/environment.js";
import type { EngineState } from "./engine-state.js";

export class Skews {
  /** True once a node has read a clock that was off. */
  isSeen = false;
  readonly #engine: EngineState;
  /** The indexes of the skew faults in `outages`, the plan's list of faults. */
  readonly #indexes: readonly number[];
  /** The last result of `nowOf` for each node. */
  readonly #shownUs = new Map<number, number>();

  constructor(engine: EngineState) {
    const { outages } = engine.plan.environment;
    this.#engine = engine;
    this.#indexes = [...outages.keys()].filter((index) => outages[index]!.effect === "skew");
  }

  /** The sum of a node's active skews. Negative if its clock is behind. */
  aheadMs(node: number): number {
    const engine = this.#engine;
    let ms = 0;
    for (const index of this.#indexes) {
      const skew = engine.plan.environment.outages[index]!;
      const isActive = this.#targets(index, node) && ticksLeft(skew, engine.tick) > 0;
      if (isActive) ms += skew.amount!;
    }
    if (ms !== 0) this.isSeen = true;
    return ms;
  }

  /**
   * The time on a node's wall clock, in microseconds. When a skew would set the clock back, it stalls instead, because
   * many programs have no other clock.
   */
  nowOf(node: number): number {
    const { now } = this.#engine;
    if (this.#indexes.length === 0) return now;
    const shown = Math.max(this.#shownUs.get(node) ?? 0, now + US_PER_MS * this.aheadMs(node));
    this.#shownUs.set(node, shown);
    return shown;
  }

  /** The engine's field `outageHits` has one word per node, in which bit i is set if fault i targets that node. */
  #targets(faultIndex: number, node: number): boolean {
    const engine = this.#engine;
    const faultMask = engine.words[engine.fieldAt("outageHits")! + node]!;
    return (faultMask & (1 << faultIndex)) !== 0;
  }
}
