/** Applies the faults that affect the sockets and files of TypeScript nodes. The engine only schedules them. */
import * as CONTEXT from "../../../assembly/runtime/layout/context.js";
import { nextBeginning, ticksLeft } from "../engine/environment/environment.js";
import type { PlannedOutage } from "../engine/environment/planned-faults.js";
import type { ScriptHost } from "./scripts.js";
import type { EngineState } from "./engine-state.js";

/** Which effects the faults actually had during the trial. */
export interface FaultsOutput {
  readonly resetConnection?: true;
  readonly waitedForDisk?: true;
}

/** A planned fault, and its bit in `outageHits`, the engine's per-node mask of the faults that target the node. */
type MarkedOutage = PlannedOutage & { readonly bit: number };

export class NodeFaults {
  readonly output: { -readonly [Key in keyof FaultsOutput]: true } = {};
  readonly #engine: EngineState;
  readonly #scripts: ScriptHost;
  readonly #outages: ReadonlyMap<PlannedOutage["effect"], readonly MarkedOutage[]>;

  constructor(engine: EngineState, scripts: ScriptHost) {
    this.#engine = engine;
    this.#scripts = scripts;
    const marked = engine.plan.environment.outages.map((each, index) => ({
      ...each,
      bit: 1 << index,
    }));
    this.#outages = Map.groupBy(marked, ({ effect }) => effect);
    scripts.streams.splitsReads = (node) => this.#activeFaults("split", node).length > 0;
    scripts.diskDelayMs = (node) => this.#diskDelayMs(node);
  }

  /** Whether the node's process is down while its machine is still up. */
  isKilled(node: number): boolean {
    const crashes = this.#activeFaults("crash", node);
    return crashes.length > 0 && crashes.every(({ isKill }) => isKill);
  }

  /** True while one of the node's outages empties its disk. */
  losesDisk(node: number): boolean {
    const activeBits = this.#engine.at(CONTEXT.OUTAGES_NOW);
    return [...this.#outages.values()]
      .flat()
      .some((each) => each.diskLost && (activeBits & each.bit) !== 0 && this.#targets(each, node));
  }

  /** Applies the `reset` faults that start in this tick to the current shard's connections. */
  reset(): void {
    const engine = this.#engine;
    for (const outage of this.#outages.get("reset") ?? []) {
      // A fault may repeat, so ask for its first beginning after the previous tick.
      const beginsNow = nextBeginning(outage, engine.tick - 1) === engine.tick;
      if (!beginsNow) continue;
      // A connection breaks if one end is a target of the fault and the other is in `others` (by default, any node).
      const { first, end } = outage.others ?? { first: 0, end: engine.plan.nodes };
      const isTargetAndOther = (node: number, peer: number): boolean =>
        this.#targets(outage, node) && peer !== node && first <= peer && peer < end;
      for (let node = engine.at(CONTEXT.FIRST); node < engine.at(CONTEXT.END); node++) {
        const isPeer = (peer: number): boolean =>
          isTargetAndOther(node, peer) || isTargetAndOther(peer, node);
        if (this.#scripts.reset(node, isPeer) > 0) this.output.resetConnection = true;
      }
    }
  }

  /** The total delay of all `slowdisk` faults that are active on a node. Each one's `amount` is in ms. */
  #diskDelayMs(node: number): number {
    const ms = this.#activeFaults("slowdisk", node).reduce((sum, { amount }) => sum + amount!, 0);
    if (ms > 0) this.output.waitedForDisk = true;
    return ms;
  }

  #activeFaults(effect: PlannedOutage["effect"], node: number): MarkedOutage[] {
    const outages = this.#outages.get(effect) ?? [];
    return outages.filter(
      (each) => this.#targets(each, node) && ticksLeft(each, this.#engine.tick) > 0,
    );
  }

  #targets({ bit }: MarkedOutage, node: number): boolean {
    const engine = this.#engine;
    return (engine.words[engine.fieldAt("outageHits")! + node]! & bit) !== 0;
  }
}
