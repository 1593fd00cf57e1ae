/**
 * Evaluates what a TypeScript node's definition declares about the cluster, after each step:
 * - `always` lists invariants. A violated one ends the trial.
 * - `eventually` lists liveness properties. A counter records whether each holds, and
 *   src/protocols/shared/conditions.ts derives times from it.
 * - `gauges` lists numbers to plot over time. Each also has a counter.
 *
 * Each is a user's function of the nodes' "views": the state that they expose. Its `meaning` is the text under which
 * the user declared it, and its `name` is that of its counter. A "law" is an invariant or a liveness property.
 *
 * This file also counts the nodes that a rumor has reached, and answers a hunt's questions about the nodes.
 */
import * as CONTEXT from "../../../../../assembly/runtime/layout/context.js";
import type { LawKind, LawState } from "../../../../protocols/laws.js";
import type { Measures } from "../../../../protocols/protocol.js";
import type { DeclaredNode, NodeBundle } from "../../../../protocols/program.js";
import { livenessKind } from "../../../../protocols/shared/declared-laws.js";
import { ASKED } from "../../../../protocols/shared/conditions.js";
import { answerOf, assertionLines } from "../../../../shared/assertions.js";
import { TrialFailure, type Breach } from "../../../../shared/errors.js";
import { brokenAlways } from "../../../../shared/broken-always.js";
import { kindOf } from "../../nodes/check-definition.js";
import { describeThrown } from "../../nodes/stack.js";
import type { ScriptInspector } from "../script-inspector.js";
import type { EngineState } from "../engine-state.js";
import { UNINFORMED } from "./measures.js";

/** The nodes that have started and still run, and their views. */
interface Cluster {
  readonly ids: readonly number[];
  readonly views: readonly unknown[];
}

export class Laws {
  readonly #engine: EngineState;
  /** Reads the views, and runs the user's functions without affecting the trial. */
  readonly #inspector: ScriptInspector;
  readonly #declared: DeclaredNode;
  /** The position of each counter among the engine's counters ("cells"), by name. */
  readonly #cellIndexes: ReadonlyMap<string, number>;
  /** The engine's memory, in which the cells are. */
  readonly #doubles: Float64Array;
  readonly #isAlive: (node: number) => boolean;

  /** @param isAlive false for a node that is down, or has died */
  constructor(
    engine: EngineState,
    inspector: ScriptInspector,
    { cells }: Measures,
    isAlive: (node: number) => boolean,
  ) {
    this.#engine = engine;
    this.#inspector = inspector;
    this.#declared = engine.program.declared!;
    this.#cellIndexes = new Map(cells.map(({ name }, index) => [name, index]));
    this.#doubles = new Float64Array(engine.words.buffer);
    this.#isAlive = isAlive;
  }

  /** Call this after each step, once for each shard: the range of nodes from CONTEXT.FIRST up to CONTEXT.END. */
  measure(): void {
    const engine = this.#engine;
    const { always, eventually, gauges, reportsMembers } = this.#declared;
    // Nodes that report their members are failure detectors, for which beliefs.ts counts the covered nodes.
    if (!reportsMembers) this.#countCovered();
    const hasChecks = always.length + eventually.length + gauges.length > 0;
    // Wait for the last shard, so that every node has finished the step.
    const isLastShard = engine.at(CONTEXT.END) >= engine.plan.nodes;
    if (!isLastShard || !hasChecks) return;
    const viewsByNode = this.#inspector.views();
    const cluster = clusterOf(viewsByNode);
    for (const { name, meaning } of gauges) this.#addToCounter(name, this.#gauge(meaning, cluster));
    if (cluster.ids.length === 0) return;
    this.#checkInvariants(cluster);
    if (eventually.length > 0) this.#countLiveness(cluster, viewsByNode);
  }

  /** @throws BrokenLaw for the first invariant that does not hold */
  #checkInvariants(cluster: Cluster): void {
    const engine = this.#engine;
    for (const meaning of this.#declared.always) {
      const answer = evaluateProperty(engine, this.#inspector, "always", meaning, cluster);
      if (answer === true) continue;
      const breach = {
        law: meaning,
        at: endMs(engine),
        views: this.#inspector.stateTexts(),
        ...evidenceOf(engine, answer),
      };
      throw brokenAlways(breach, when(engine), cluster.ids);
    }
  }

  /** Adds 1 to the counter of each liveness property that holds now. */
  #countLiveness(cluster: Cluster, viewsByNode: readonly unknown[]): void {
    const engine = this.#engine;
    // A property's counter is later divided by ASKED, the number of tests. One test covers the whole cluster.
    this.#addToCounter(ASKED, 1);
    // Liveness properties count as false while any node is still starting.
    const isAnyStarting = viewsByNode.some(
      (view, node) => view === undefined && this.#isAlive(node),
    );
    if (isAnyStarting) return;
    for (const property of this.#declared.eventually) {
      const answer = evaluateLiveness(engine, this.#inspector, property, cluster);
      this.#addToCounter(property.name, Number(answer === true));
    }
  }

  /** @returns NaN while no node is up */
  #gauge(meaning: string, { ids, views }: Cluster): number {
    if (ids.length === 0) return NaN;
    const gauge = this.#inspector.definition().gauges![meaning]!;
    const what = (): string => `the gauge ${JSON.stringify(meaning)}`;
    const value: unknown = this.#inspector.evaluateOn(views, (own) => gauge(own, [...ids]), what);
    if (typeof value === "number") return value;
    throw new TrialFailure(
      `${what()} must return a number, got ${kindOf(value)} ${when(this.#engine)}`,
    );
  }

  /** Counts the shard's live nodes as informed ("covered") or not. Without a rumor, all count as covered. */
  #countCovered(): void {
    const engine = this.#engine;
    // The field holds the time at which each node was informed, or 0. It exists only if there is a rumor.
    const informedTimesAt = engine.fieldAt("since");
    for (let node = engine.at(CONTEXT.FIRST); node < engine.at(CONTEXT.END); node++) {
      if (engine.kernels.isUp(engine.context, node) === 0) continue;
      const isCovered = informedTimesAt === undefined || engine.words[informedTimesAt + node] !== 0;
      this.#addToCounter(isCovered ? "covered" : UNINFORMED, 1);
    }
  }

  #addToCounter(cell: string, count: number): void {
    const firstCell = this.#engine.at(CONTEXT.CELLS_AT) / Float64Array.BYTES_PER_ELEMENT;
    this.#doubles[firstCell + this.#cellIndexes.get(cell)!]! += count;
  }
}

/** Returns the functions with which a hunt (a randomised search for bugs) asks about the nodes at the current step. */
export function askedNodes(engine: EngineState, inspector: ScriptInspector): LawState["nodes"] {
  return {
    haveStarted: () => !inspector.isAnyStarting(),
    /** Whether a `sometimes` property holds now. Such a property must hold at least once in a hunt. */
    happens(meaning) {
      const cluster = clusterOf(inspector.views());
      if (cluster.ids.length === 0) return false;
      return evaluateProperty(engine, inspector, "sometimes", meaning, cluster) === true;
    },
    /** The text of the failed assertion, if any, that makes a liveness property false now. */
    assertionOf(meaning) {
      const cluster = clusterOf(inspector.views());
      const property = engine.program.declared!.eventually.find((each) => each.meaning === meaning);
      if (property === undefined || cluster.ids.length === 0 || inspector.isAnyStarting())
        return undefined;
      const answer = evaluateLiveness(engine, inspector, property, cluster);
      return evidenceOf(engine, answer).assertion;
    },
  };
}

/** @param viewsByNode has undefined for a node that is down or still starting */
function clusterOf(viewsByNode: readonly unknown[]): Cluster {
  const ids: number[] = [];
  for (let node = 0; node < viewsByNode.length; node++)
    if (viewsByNode[node] !== undefined) ids.push(node);
  return {
    ids,
    views: ids.length === viewsByNode.length ? viewsByNode : ids.map((node) => viewsByNode[node]),
  };
}

function evaluateLiveness(
  engine: EngineState,
  inspector: ScriptInspector,
  property: DeclaredNode["eventually"][number],
  cluster: Cluster,
): boolean | Error {
  // The kind is "eventually", or "eventuallyAlways" for a property that must then stay true.
  const kind = livenessKind(property);
  return evaluateProperty(engine, inspector, kind, property.meaning, cluster);
}

/**
 * Evaluates one property.
 * @returns true, false, or an assertion error
 * @throws TrialFailure for any other result, such as a promise, which would always be truthy
 */
function evaluateProperty(
  engine: EngineState,
  inspector: ScriptInspector,
  kind: LawKind,
  meaning: string,
  { ids, views }: Cluster,
): boolean | Error {
  const predicate = inspector.definition()[kind]![meaning]!;
  const what = (): string => `${kind} ${JSON.stringify(meaning)}`;
  const answer = inspector.evaluateOn(views, (own) => answerOf(predicate, own, [...ids]), what);
  if (typeof answer === "boolean" || answer instanceof Error) return answer;
  // `answerOf` wraps any other result as `{ other }`.
  throw new TrialFailure(
    `${what()} must return true or false, or call assert or expect; got ${kindOf(answer.other)} ${when(engine)}`,
  );
}

/** For a failed assertion, its message and its innermost location outside node_modules. */
function evidenceOf({ program }: EngineState, answer: boolean | Error): Pick<Breach, "assertion"> {
  if (typeof answer === "boolean") return {};
  const { stack } = describeThrown(program.module as NodeBundle, answer);
  const frame = stack.find((each) => !each.includes("node_modules"));
  const locationLines = frame === undefined ? [] : [`at ${locationOf(frame)}`];
  return { assertion: [...assertionLines(answer), ...locationLines] };
}

/** Returns "file:line" from a stack frame, which is either "name (file:line)" or just "file:line". */
function locationOf(frame: string): string {
  return /\(([^(]*)\)$/.exec(frame)?.[1] ?? frame;
}

/** The time at which the current step ends. The measures use the same time for it. */
function endMs({ tick, plan }: EngineState): number {
  return Number(((tick + 1) * plan.clock.tickMs).toFixed(3));
}

function when(engine: EngineState): string {
  return `after ${Number((endMs(engine) / 1000).toFixed(6))} s (seed ${engine.seed})`;
}
