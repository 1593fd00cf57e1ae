/**
 * Runs the rounds of a peer-sampling overlay on a team, both to build it and during a trial. The views end as if one
 * thread had run all turns in order; assembly/views/windows.ts explains why.
 */
import * as VIEWS from "../../../../assembly/views/context.js";
import type { ContextWords } from "../../../library/views/memory.js";
import type { LiveViews } from "../../../library/views/overlay.js";
import { RULES, inSlices } from "../../../library/views/turns.js";
import { field } from "../../../protocols/shared/fields.js";
import type { Kernels } from "../../../kernels/functions.js";
import type { FieldSpec, PlacedField } from "../../../shared/memory/layout.js";
import { ownRange } from "../plan/shards.js";
import type { Job, Team } from "../team.js";

const CONTEXT_BYTES = 4 * VIEWS.CONTEXT_WORDS;
/** A worker's context and scratch space. */
const STATE_BYTES = CONTEXT_BYTES + VIEWS.SCRATCH_BYTES;
/** BATCH in assembly/views/rows.ts. */
const BATCH_TURNS = 64;
/** The share of a round's time that sharing may lose, before the rest of the round runs in order. */
const LOSS_SHARE_MAX = 0.05;

export function rowsField(rowBytes: number, nodes: number): FieldSpec {
  return field("overlayRows", "u32", (nodes * rowBytes) / 4, "views of all nodes");
}

/** What a round needs besides the rows. With one worker there is no window. */
export function roundFields(nodes: number, workers: number): FieldSpec[] {
  const fields = [
    field("overlayState", "u8", workers * STATE_BYTES, "context and scratch of the views"),
    field("overlayAwake", "bits", nodes, "nodes that take part"),
  ];
  if (workers === 1) return fields;
  return [
    ...fields,
    field("overlayWindow", "u32", 3 * VIEWS.WINDOW_TURNS_MAX, "turns that the workers share"),
    field("overlayClaims", "bits", nodes, "rows of those turns"),
  ];
}

export interface ViewSetup {
  readonly views: Pick<LiveViews, "protocol" | "words">;
  readonly nodes: number;
  readonly seed: number;
  /** Includes `rowsField` and `roundFields`. */
  readonly fields: Readonly<Record<string, PlacedField | undefined>>;
  readonly team: Pick<Team, "defineUncounted" | "share" | "isAlone">;
  readonly kernels: Kernels;
  /** Milliseconds, monotonic. It affects no result. */
  readonly now: () => number;
  /** The whole memory. */
  readonly words: Uint32Array;
}

export class ViewRounds {
  /** For each worker that takes part, the address of the words that its kernels read and write (VIEWS). */
  readonly contexts: readonly number[];
  readonly #setup: ViewSetup;
  readonly #rule: number;
  readonly #windowTurns: number;
  readonly #plan: Job;
  readonly #run: Job;

  /** Defines jobs, so each thread calls it. */
  constructor(setup: ViewSetup) {
    const { nodes, fields, team, kernels } = setup;
    const state = fields.overlayState!;
    const workers = state.count / STATE_BYTES;
    const rule = RULES[setup.views.protocol];
    this.#setup = setup;
    this.#rule = rule;
    this.contexts = Array.from({ length: workers }, (_, worker) => state.at + worker * STATE_BYTES);
    // Among 2 √nodes turns, about eight pairs have a row in common.
    const batches = workers * Math.ceil((2 * Math.sqrt(nodes)) / (BATCH_TURNS * workers));
    this.#windowTurns = Math.min(VIEWS.WINDOW_TURNS_MAX, batches * BATCH_TURNS);
    const inBatches = (kernel: Kernels["planTurns"]): Job =>
      team.defineUncounted((worker, count, first) => {
        const parts = Math.ceil(count / BATCH_TURNS);
        team.share(parts, ownRange(parts, worker, workers)[0], (part) => {
          const before = part * BATCH_TURNS;
          const turnsAt = fields.overlayWindow!.at + 4 * before;
          const length = Math.min(BATCH_TURNS, count - before);
          kernel(this.contexts[worker]!, rule, turnsAt, length, first + before);
        });
      });
    this.#plan = inBatches(kernels.planTurns);
    this.#run = inBatches(kernels.runTurns);
  }

  /** Marks every node as awake, and writes the kernels' settings. It leaves the rows to the caller. */
  open(): void {
    const { views, nodes, seed, fields, words } = this.#setup;
    const fill = ({ at, bytes }: PlacedField, word: number) =>
      words.fill(word, at / 4, (at + bytes) / 4);
    fill(fields.overlayAwake!, 0xffffffff);
    fill(fields.overlayState!, 0);
    if (fields.overlayClaims) fill(fields.overlayClaims, 0);
    for (const context of this.contexts)
      words[context / 4 + VIEWS.SCRATCH_AT] = context + CONTEXT_BYTES;
    this.#write([
      [VIEWS.NODES, nodes],
      [VIEWS.SEED, seed],
      [VIEWS.ALIVE_AT, fields.overlayAwake!.at],
      [VIEWS.ROWS_AT, fields.overlayRows!.at],
      ...views.words,
    ]);
  }

  /**
   * Runs one round, with these further words in the context.
   * @returns its messages, and the view entries in them
   */
  run(round: number, conditions: ContextWords = []): [messages: number, entries: number] {
    const { nodes, words } = this.#setup;
    this.#write([[VIEWS.ROUND, round], [VIEWS.MESSAGES, 0], [VIEWS.ENTRIES, 0], ...conditions]);
    if (this.contexts.length === 1) this.#runInOrder(0, nodes);
    else this.#runWindows();
    const total = (word: number): number =>
      this.contexts.reduce((sum, context) => sum + words[context / 4 + word]!, 0) >>> 0;
    return [total(VIEWS.MESSAGES), total(VIEWS.ENTRIES)];
  }

  #runWindows(): void {
    const { nodes, team, now } = this.#setup;
    // On busy cores a helper may take thread 0's core, which the team counts as help. So the first window runs in order,
    // and sets the pace that the shared ones must keep.
    const startMs = now();
    const paced = Math.min(this.#windowTurns, nodes);
    this.#runInOrder(0, paced);
    const turnMs = (now() - startMs) / paced;
    // A window that ends early wastes its plan. Each time in a row that this happens, twice as many turns run in order.
    let span = this.#windowTurns;
    for (let first = paced; first < nodes;) {
      const isBehind = now() - startMs > turnMs * (first + LOSS_SHARE_MAX * nodes);
      if (isBehind) return this.#runInOrder(first, nodes);
      const count = Math.min(this.#windowTurns, nodes - first);
      const isAlone = team.isAlone;
      const shared = isAlone ? 0 : this.#share(first, count);
      const isWasted = !isAlone && 2 * shared < count;
      const end = isWasted ? Math.min(nodes, first + span) : first + count;
      span = isWasted ? 2 * span : this.#windowTurns;
      this.#runInOrder(first + shared, end);
      first = end;
    }
  }

  /** @returns how many of the turns have run */
  #share(first: number, count: number): number {
    const { fields, kernels } = this.#setup;
    const windowAt = fields.overlayWindow!.at;
    const claimsAt = fields.overlayClaims!.at;
    this.#plan(count, first);
    const shared = kernels.separateTurns(this.contexts[0]!, this.#rule, windowAt, count, claimsAt);
    this.#run(shared);
    return shared;
  }

  #runInOrder(first: number, end: number): void {
    const { kernels } = this.#setup;
    inSlices(first, end, (from, to) => kernels.runInOrder(this.contexts[0]!, this.#rule, from, to));
  }

  #write(values: ContextWords): void {
    for (const context of this.contexts)
      for (const [word, value] of values) this.#setup.words[context / 4 + word] = value;
  }
}
