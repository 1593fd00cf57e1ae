/**
 * Applies the faults that affect the sockets and files of TypeScript nodes. The engine only schedules them. Its plan
 * lists each fault as an "outage", even one that takes no node down. These effects of an outage matter here:
 * - `crash` takes a node down: either its whole machine, or only its process (a kill).
 * - `reset` breaks open TCP connections.
 * - `split` makes a socket's reads return only a part of the waiting bytes.
 * - `slowdisk` delays file operations.
 */
import * as CONTEXT from "../../../../assembly/runtime/layout/context.js";
import { nextBeginning, ticksLeft } from "../../../simulator/engine/environment/environment.js";
import type { PlannedOutage } from "../../../simulator/engine/environment/planned-faults.js";
import type { ScriptHost } from "./scripts.js";
import type { EngineState } from "./engine-state.js";

/** Which effects the faults actually had during the trial. */
export interface FaultsOutput {
  readonly resetConnection?: true;
  readonly waitedForDisk?: true;
}

/** An outage, and the bit that stands for it in the engine's masks of outages. */
type MarkedOutage = PlannedOutage & { readonly bit: number };

export class NodeFaults {
  readonly output: { -readonly [Key in keyof FaultsOutput]: true } = {};
  readonly #engine: EngineState;
  /** Runs the TypeScript nodes. */
  readonly #scripts: ScriptHost;
  readonly #outagesByEffect: ReadonlyMap<PlannedOutage["effect"], readonly MarkedOutage[]>;

  constructor(engine: EngineState, scripts: ScriptHost) {
    this.#engine = engine;
    this.#scripts = scripts;
    const marked = engine.plan.environment.outages.map((each, index) => ({
      ...each,
      bit: 1 << index,
    }));
    this.#outagesByEffect = Map.groupBy(marked, ({ effect }) => effect);
    scripts.streams.splitsReads = (node) => this.#activeOutages("split", node).length > 0;
    scripts.diskDelayMs = (node) => this.#diskDelayMs(node);
  }

  /** Whether the node's process is down while its machine is still up. */
  isKilled(node: number): boolean {
    const crashes = this.#activeOutages("crash", node);
    return crashes.length > 0 && crashes.every(({ isKill }) => isKill);
  }

  /** True while one of the node's outages empties its disk. */
  losesDisk(node: number): boolean {
    const activeMask = this.#engine.at(CONTEXT.OUTAGES_NOW);
    const allOutages = [...this.#outagesByEffect.values()].flat();
    return allOutages.some((outage) => {
      const isActive = (activeMask & outage.bit) !== 0;
      return outage.diskLost && isActive && this.#targets(outage, node);
    });
  }

  /** Applies the `reset` outages that begin in this tick. */
  reset(): void {
    const engine = this.#engine;
    for (const outage of this.#outagesByEffect.get("reset") ?? []) {
      // An outage may repeat, so ask for its first beginning after the previous tick.
      const beginsNow = nextBeginning(outage, engine.tick - 1) === engine.tick;
      if (beginsNow) this.#breakConnections(outage);
    }
  }

  /** Breaks each connection between a target of the outage and a node in its range `others` (by default, any node). */
  #breakConnections(outage: MarkedOutage): void {
    const engine = this.#engine;
    const { first, end } = outage.others ?? { first: 0, end: engine.plan.nodes };
    const breaksBetween = (target: number, other: number): boolean =>
      this.#targets(outage, target) && other !== target && first <= other && other < end;
    // Visit only the nodes of the current shard, which are those in [FIRST, END).
    for (let node = engine.at(CONTEXT.FIRST); node < engine.at(CONTEXT.END); node++) {
      const breaksWith = (peer: number): boolean =>
        breaksBetween(node, peer) || breaksBetween(peer, node);
      const brokenCount = this.#scripts.reset(node, breaksWith);
      if (brokenCount > 0) this.output.resetConnection = true;
    }
  }

  /** The total delay of all `slowdisk` outages that are active on a node. Each one's `amount` is in ms. */
  #diskDelayMs(node: number): number {
    const ms = this.#activeOutages("slowdisk", node).reduce((sum, { amount }) => sum + amount!, 0);
    if (ms > 0) this.output.waitedForDisk = true;
    return ms;
  }

  #activeOutages(effect: PlannedOutage["effect"], node: number): MarkedOutage[] {
    const outages = this.#outagesByEffect.get(effect) ?? [];
    return outages.filter(
      (each) => this.#targets(each, node) && ticksLeft(each, this.#engine.tick) > 0,
    );
  }

  /** Whether an outage targets a node. The engine's array `outageHits` holds a mask of such outages for each node. */
  #targets({ bit }: MarkedOutage, node: number): boolean {
    const engine = this.#engine;
    const mask = engine.words[engine.fieldAt("outageHits")! + node]!;
    return (mask & bit) !== 0;
  }
}
