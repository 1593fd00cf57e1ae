/**
 * Asks the conditions of TypeScript nodes at the end of each step. One of `always` that is false ends the trial. Those
 * of `eventually` fill their cells, from which the times follow; see src/protocols/shared/conditions.ts.
 */
import * as CONTEXT from "../../../../assembly/runtime/layout/context.js";
import type { LawKind, LawState } from "../../../protocols/laws.js";
import type { Measures } from "../../../protocols/protocol.js";
import type { DeclaredNode } from "../../../protocols/program.js";
import { ASKED } from "../../../protocols/shared/conditions.js";
import { BrokenLaw, TrialFailure } from "../../../shared/errors.js";
import { kindOf } from "../../nodes/check-definition.js";
import type { ScriptHost } from "../scripts.js";
import type { Stage } from "../stage.js";
import { UNINFORMED } from "./measures.js";

/** The views in a message are only a first hint. */
const VIEWS_CHARS_MAX = 240;

/** The nodes that have started and still run, and their views. */
interface Cluster {
  readonly ids: readonly number[];
  readonly views: readonly unknown[];
}

export class Laws {
  readonly #stage: Stage;
  readonly #scripts: ScriptHost;
  readonly #declared: DeclaredNode;
  readonly #places: ReadonlyMap<string, number>;
  readonly #doubles: Float64Array;
  readonly #isAlive: (node: number) => boolean;

  /** @param isAlive false for a node that is down, or has died */
  constructor(
    stage: Stage,
    scripts: ScriptHost,
    { cells }: Measures,
    isAlive: (node: number) => boolean,
  ) {
    this.#stage = stage;
    this.#scripts = scripts;
    this.#declared = stage.program.declared!;
    this.#places = new Map(cells.map(({ name }, index) => [name, index]));
    this.#doubles = new Float64Array(stage.words.buffer);
    this.#isAlive = isAlive;
  }

  /** Fills the cells of the shard that runs. */
  measure(): void {
    const stage = this.#stage;
    const { always, eventually, reportsMembers } = this.#declared;
    // A detector counts its own observers.
    if (!reportsMembers) this.#countCovered();
    // When the last shard has reached the end of a step, all nodes have.
    if (stage.at(CONTEXT.END) < stage.plan.nodes || always.length + eventually.length === 0) return;
    const all = this.#scripts.views();
    const cluster = clusterOf(all);
    if (cluster.ids.length === 0) return;
    for (const law of always) {
      if (holds(stage, this.#scripts, "always", law, cluster)) continue;
      throw brokenAlways(
        { law, at: endMs(stage), views: this.#scripts.viewTexts() },
        when(stage),
        cluster.ids,
      );
    }
    if (eventually.length === 0) return;
    this.#add(ASKED, 1);
    // A node that is still starting has not done its part.
    if (all.some((view, node) => view === undefined && this.#isAlive(node))) return;
    for (const { name, meaning } of eventually)
      this.#add(name, Number(holds(stage, this.#scripts, "eventually", meaning, cluster)));
  }

  #countCovered(): void {
    const stage = this.#stage;
    const since = stage.fieldAt("since");
    for (let node = stage.at(CONTEXT.FIRST); node < stage.at(CONTEXT.END); node++) {
      if (stage.kernels.isUp(stage.context, node) === 0) continue;
      const isCovered = since === undefined || stage.words[since + node] !== 0;
      this.#add(isCovered ? "covered" : UNINFORMED, 1);
    }
  }

  #add(cell: string, count: number): void {
    this.#doubles[this.#stage.at(CONTEXT.CELLS_AT) / 8 + this.#places.get(cell)!]! += count;
  }
}

/** The nodes, for the laws that only a hunt asks. */
export function askedNodes(stage: Stage, scripts: ScriptHost): LawState["nodes"] {
  return {
    haveStarted: () => !scripts.isAnyStarting(),
    happens(law) {
      const cluster = clusterOf(scripts.views());
      return cluster.ids.length > 0 && holds(stage, scripts, "sometimes", law, cluster);
    },
  };
}

/** @param when such as "after 5 s (seed 1)" @param ids the nodes that the law saw */
export function brokenAlways(
  breach: { law: string; at: number; views: (string | null)[] },
  when: string,
  ids: readonly number[],
): BrokenLaw {
  const text = ids.map((node) => `; node ${node}: ${breach.views[node]}`).join("");
  const hint = text.length > VIEWS_CHARS_MAX ? `${text.slice(0, VIEWS_CHARS_MAX)}…` : text;
  return new BrokenLaw(`always ${JSON.stringify(breach.law)} is broken ${when}${hint}`, breach);
}

function clusterOf(all: readonly unknown[]): Cluster {
  const ids = [...all.keys()].filter((node) => all[node] !== undefined);
  return { ids, views: ids.map((node) => all[node]) };
}

/** @throws TrialFailure for any answer but true or false: a promise, for one, would always count as true */
function holds(
  stage: Stage,
  scripts: ScriptHost,
  kind: LawKind,
  meaning: string,
  { ids, views }: Cluster,
): boolean {
  const law = scripts.definition()[kind]?.[meaning];
  const answer: unknown = scripts.look(() => law?.([...views], [...ids]));
  if (typeof answer === "boolean") return answer;
  throw new TrialFailure(
    `${kind} ${JSON.stringify(meaning)} must return true or false, got ${kindOf(answer)} ${when(stage)}`,
  );
}

/** The end of the step, as in the measures. */
function endMs({ tick, plan }: Stage): number {
  return Number(((tick + 1) * plan.clock.tickMs).toFixed(3));
}

function when(stage: Stage): string {
  return `after ${Number((endMs(stage) / 1000).toFixed(6))} s (seed ${stage.seed})`;
}
