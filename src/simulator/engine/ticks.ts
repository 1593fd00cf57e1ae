/**
 * The general path: portable steps over a timing wheel of messages. In each tick a shard first receives what is due,
 * then acts. No message to another node takes fewer ticks than a stretch has: a worker runs one shard after the other
 * through all its ticks, and a barrier ends it. Serves round clocks (a round is roundTicks ticks, a stretch is one) and
 * event clocks (latency, phases, timers) alike. The clock of a single shard jumps over ticks without work.
 */
import * as CONTEXT from "../../../assembly/runtime/context.js";
import { BrokenLaw, MailboxesFull, TrialFailure } from "../../shared/errors.js";
import type { Steps } from "../../shared/kernels/backend.js";
import type { MeasureSettings, Protocol } from "../../protocols/protocol.js";
import { AwakeMarks } from "./awake.js";
import { Cells } from "./cells.js";
import { ChangingHits, type RoleReader } from "./changing-hits.js";
import { BLOCK_TICKS } from "./message-memory.js";
import { Overlay } from "./overlay.js";
import { COUNT_RING, stepTicksOf, type TrialPlan } from "./plan.js";
import { firstNodeOf, ownRange } from "./shards.js";
import { Surroundings } from "./surroundings.js";
import { clearState, prepareContext, prepareState } from "./tick-memory.js";
import { Totals } from "./totals.js";
import type { PackedResult, TrialResult, TrialRun } from "./trial-run.js";
import { COUNTERS } from "./bit-plan.js";

/** What a worker needs to run its shards. */
interface Stage {
  readonly run: TrialRun;
  readonly steps: Steps;
  /** Address of the worker's context. */
  readonly context: number;
  readonly stepTicks: number;
  readonly cells: Cells | undefined;
  readonly surroundings: Surroundings;
  readonly changing: ChangingHits;
  readonly marks: AwakeMarks;
  /** The first of this worker's shards, and the end of them. */
  readonly own: readonly [number, number];
  /** First node of each shard, and the end of the last. */
  readonly firstNodes: readonly number[];
  /** Addresses of this worker's counters, and of its tables of nodes informed in each tick of a step. */
  readonly counts: number;
  readonly gains: number;
  /** Which of these tables may have anything. */
  readonly hasGains: boolean[];
  readonly mendsLinks: boolean;
  /** true: ticks without work are left out. */
  readonly jumps: boolean;
  /** A shard that jumps is the only one and waits for no other, so its stretch is a whole step. */
  readonly stretchTicks: number;
  /** Then the next tick at which the shard has work beside its messages. */
  wake: number;
}

/** Ticks that are run without a barrier; `closing` when the last of them ends a step. */
interface Stretch {
  readonly from: number;
  readonly until: number;
  readonly closing: boolean;
}

export function runTicks(
  run: TrialRun,
  steps: Steps,
  protocol: Pick<Protocol, "measures" | "never"> & RoleReader,
): PackedResult {
  const { measures, never = {} } = protocol;
  const changing = new ChangingHits(run, protocol);
  const laws = Object.values(never);
  const { task, barrier } = run;
  const { plan, worker, seed, origin } = task;
  const overlay = plan.overlay && new Overlay(run, plan.overlay);
  clearState(run);
  barrier.wait();
  if (worker === 0) {
    prepareState(run, changing);
    overlay?.open();
  }
  barrier.wait();
  const context = prepareContext(run);
  barrier.wait();
  const isRound = plan.clock.kind === "round";
  const cells = measures && new Cells(run, measures, measuredSettings(run));
  const stage = stageOf(run, steps, context, cells, changing);
  const { stepTicks, stretchTicks } = stage;
  const totals = new Totals(run, stepTicks);
  const { kernels } = run.backend;
  if (plan.fields.phaseNodes !== undefined) eachShard(stage, () => kernels.sortPhases(context));
  barrier.wait();
  if (plan.linkWords > 0) eachShard(stage, () => kernels.clearLinks(context));
  if (cells !== undefined) startMeasured(stage, cells);
  overlay?.note();
  const start = task.now();
  let stopped: TrialResult["stopped"] | undefined;
  let last = 0;
  for (let from = 0; stopped === undefined;) {
    const step = Math.floor(from / stepTicks);
    const until = Math.min(from + stretchTicks, (step + 1) * stepTicks);
    // On a round clock the answers of a round arrive with the first tick of the next one, which closes it.
    const closing = isRound ? from > 0 && from % stepTicks === 0 : until % stepTicks === 0;
    runStretch(stage, { from, until, closing }, last);
    barrier.wait();
    checkMessages(run, context);
    checkLaws(run, context, laws);
    last = from;
    from = until;
    if (!closing) continue;
    const closed = isRound ? step - 1 : step;
    stopped = totals.close(closed, cells?.close(closed & 1, false));
    overlay?.note();
    if (overlay && stopped === undefined && endsRound(plan, until)) overlay.runTrial(until);
    // Worker 0 reads the state for its digest: the others must not go on changing it.
    if (task.digestEachRound) barrier.wait();
  }
  const elapsedMs = task.now() - start;
  const digest = worker === 0 ? run.digest() : "";
  const { rounds, lastInformedTick, spread } = totals;
  return {
    seed,
    origin,
    digest,
    digests: run.digests,
    rounds,
    stopped,
    elapsedMs,
    series: run.writer.packed,
    lastInformedTick,
    spread,
  };
}

/** Small trials have few messages in a tick, so all that can be is worked out once. */
function stageOf(
  run: TrialRun,
  steps: Steps,
  context: number,
  cells: Cells | undefined,
  changing: ChangingHits,
): Stage {
  const { plan, worker } = run.task;
  const stepTicks = stepTicksOf(plan);
  const jumps = plan.clock.kind === "event" && plan.shards === 1 && steps.nextWork !== undefined;
  return {
    run,
    steps,
    context,
    stepTicks,
    cells,
    changing,
    surroundings: new Surroundings(run, context),
    marks: new AwakeMarks(run, context),
    own: ownRange(plan.shards, worker, plan.workers),
    firstNodes: Array.from({ length: plan.shards + 1 }, (_, shard) =>
      firstNodeOf(plan, plan.nodes, shard),
    ),
    counts: run.at("counts") + worker * COUNT_RING * COUNTERS * 8,
    gains: run.at("gains") + worker * COUNT_RING * stepTicks * 8,
    hasGains: new Array<boolean>(COUNT_RING).fill(plan.clock.kind === "event"),
    mendsLinks: plan.fields.firstLinks !== undefined,
    jumps,
    stretchTicks: jumps ? stepTicks : plan.stretchTicks,
    wake: 0,
  };
}

/** true where a round, or a period of an event clock, ends with the step that ends at `tick`. */
function endsRound({ clock, windowTicks }: TrialPlan, tick: number): boolean {
  const periods = (ticks: number): number => Math.floor(ticks / clock.periodTicks);
  return clock.kind === "round" || periods(tick) > periods(tick - windowTicks);
}

/** Runs a stretch of all shards of this worker. @param last first tick of the stretch before */
function runStretch(stage: Stage, stretch: Stretch, last: number): void {
  const { run, context, stepTicks, counts } = stage;
  const { words } = run;
  const { plan } = run.task;
  const { from, until } = stretch;
  const c = context >>> 2;
  const step = Math.floor(from / stepTicks);
  const event = plan.clock.kind === "event";
  const arrival = event ? step : Math.max(0, Math.floor((from - 1) / stepTicks));
  if (from % stepTicks === 0) {
    const fresh = (counts + ((step + 1) % COUNT_RING) * COUNTERS * 8) / 8;
    clear(run.doubles, fresh, COUNTERS);
    if (stage.hasGains[step % COUNT_RING]) clear(run.doubles, gainsOf(stage, step), stepTicks);
    stage.hasGains[step % COUNT_RING] = false;
  }
  words[c + CONTEXT.TICK] = from;
  words[c + CONTEXT.STRETCH_END] = until;
  words[c + CONTEXT.ROUND] = event ? 0 : step;
  words[c + CONTEXT.ARRIVAL_ROUND] = event ? 0 : arrival;
  words[c + CONTEXT.SENT_COUNTS_AT] = counts + (step % COUNT_RING) * COUNTERS * 8;
  words[c + CONTEXT.ARRIVED_COUNTS_AT] = counts + (arrival % COUNT_RING) * COUNTERS * 8;
  run.backend.kernels.openStretch(context, last);
  // A long stretch may reach into the block of ticks that was just dealt out: others must not read it before.
  if (plan.stretchTicks > BLOCK_TICKS / 2) run.barrier.wait();
  if (plan.shards > 1 && stage.changing.due < until) {
    stage.changing.pass(until, run.task.worker === 0 ? context : 0);
    run.barrier.wait();
  }
  eachShard(stage, (shard) => runShard(stage, stretch, shard));
  if (stretch.closing && plan.linkWords > 0) {
    // Signed: what this worker read may be more than what it wrote.
    run.doubles[words[c + CONTEXT.SENT_COUNTS_AT]! / 8 + CONTEXT.WAITING] =
      words[c + CONTEXT.WAITING_BYTES]! | 0;
  }
}

/** `fill` is a call into the runtime, which costs more than a short loop. */
function clear(doubles: Float64Array, first: number, count: number): void {
  for (let index = first; index < first + count; index++) doubles[index] = 0;
}

/** One shard through the ticks of a stretch. */
function runShard(stage: Stage, { from, until, closing }: Stretch, shard: number): void {
  const { run, steps, context, stepTicks, cells, surroundings, mendsLinks } = stage;
  const { words, doubles } = run;
  const { environment, clock, overlay, posts } = run.task.plan;
  const { mortal } = environment;
  const c = context >>> 2;
  const step = Math.floor(from / stepTicks);
  const isEvent = clock.kind === "event";
  const gains = isEvent ? gainsOf(stage, step) : 0;
  const informed = words[c + CONTEXT.ARRIVED_COUNTS_AT]! / 8 + CONTEXT.INFORMED;
  for (let tick = from; tick < until; tick++) {
    // The last tick of a step is always run: it measures.
    if (stage.jumps) {
      tick = run.backend.kernels.skipToMessages(context, tick, Math.min(stage.wake, until - 1));
    }
    words[c + CONTEXT.TICK] = tick;
    words[c + CONTEXT.DRAWN_BLOCK] = 0xffffffff;
    words[c + CONTEXT.POSTED] = 0;
    if (tick >= stage.changing.due) stage.changing.pass(tick + 1, context);
    words[c + CONTEXT.STAGING] = posts.isStaged ? CONTEXT.BATCH : 0;
    words[c + CONTEXT.REPLY_STAGING] = posts.stagesReplies ? CONTEXT.BATCH : 0;
    words[c + CONTEXT.STAGED_SLOTS] = posts.stagedSlots;
    words[c + CONTEXT.PEER_STAGING] = posts.stagedSlots === 1 ? CONTEXT.BATCH : 0;
    const forgetting = surroundings.write(tick);
    stage.marks.update(shard, tick, surroundings.until);
    if (forgetting !== 0) run.backend.kernels.forgetHit(context, forgetting);
    if (mendsLinks && tick % clock.periodTicks === 0) run.backend.kernels.mendLinks(context);
    const before = doubles[informed]!;
    steps.receive(context);
    sendPosted(stage);
    if (closing && tick === until - 1) {
      if (mortal) run.backend.kernels.countLive(context, Number(run.isRumor));
      if (mortal && overlay) run.backend.kernels.noteAwake(context, run.at("overlayAwake"));
      if (cells !== undefined) {
        cells.open(context, shard, (clock.kind === "round" ? step - 1 : step) & 1);
        steps.measure?.(context);
      }
    }
    steps.act(context);
    sendPosted(stage);
    if (words[c + CONTEXT.OBSTRUCTED] !== 0) run.backend.kernels.endDepartures(context);
    steps.never?.(context);
    if (isEvent && doubles[informed] !== before) {
      doubles[gains + tick - step * stepTicks]! += doubles[informed]! - before;
      stage.hasGains[step % COUNT_RING] = true;
    }
    if (stage.jumps) stage.wake = nextWork(stage, tick);
  }
}

function sendPosted({ run, context }: Stage): void {
  if (run.words[(context >>> 2) + CONTEXT.OUTBOX_COUNT] !== 0)
    run.backend.kernels.sendPosted(context);
}

/** The first tick after this one at which the model, its surroundings or its links have work. */
function nextWork({ run, steps, context, surroundings, mendsLinks }: Stage, tick: number): number {
  const { periodTicks } = run.task.plan.clock;
  const mending = mendsLinks ? tick + periodTicks - (tick % periodTicks) : Infinity;
  return Math.min(steps.nextWork!(context) >>> 0, surroundings.until, mending);
}

/** Index of this worker's table of nodes informed in each tick of a step. */
function gainsOf({ gains, stepTicks }: Stage, step: number): number {
  return gains / 8 + (step % COUNT_RING) * stepTicks;
}

function openShard({ run: { words }, context, firstNodes }: Stage, shard: number): void {
  const c = context >>> 2;
  words[c + CONTEXT.SHARD] = shard;
  words[c + CONTEXT.FIRST] = firstNodes[shard]!;
  words[c + CONTEXT.END] = firstNodes[shard + 1]!;
  words[c + CONTEXT.DRAWN_BLOCK] = 0xffffffff;
}

/** Opens each shard of this worker in turn. Shards of contacts belong to no worker: all must wait after this. */
function eachShard(stage: Stage, visit: (shard: number) => void): void {
  const { run, own } = stage;
  const runTrial = (shard: number): void => {
    openShard(stage, shard);
    visit(shard);
  };
  if (run.task.plan.path === "contacts") run.barrier.share(run.task.plan.shards, own[0], runTrial);
  else for (let shard = own[0]; shard < own[1]; shard++) runTrial(shard);
}

/** Sets up the state of a model with measures and takes its first figures. */
function startMeasured(stage: Stage, cells: Cells): void {
  const { run, steps, context, surroundings } = stage;
  cells.clear();
  surroundings.write(0);
  // Parity 1: the first step that closes has 0, and slow readers come before another does.
  eachShard(stage, (shard) => {
    steps.start?.(context);
    sendPosted(stage);
    run.backend.kernels.endDepartures(context);
    cells.open(context, shard, 1);
    steps.measure?.(context);
  });
  run.barrier.wait();
  run.informed = cells.close(1, true);
  run.barrier.wait();
}

/** The values of the plan that derived values may use. */
function measuredSettings({ task: { plan } }: TrialRun): MeasureSettings {
  return { nodes: plan.nodes, parameters: plan.parameters };
}

/** @throws TrialFailure when a node of this worker broke a law of the declaration */
function checkLaws({ task, words }: TrialRun, context: number, laws: readonly string[]): void {
  const at = (context >>> 2) + CONTEXT.BROKEN_LAW;
  const number = words[at]!;
  if (number === 0) return;
  const [node, tick] = [words[at + 1], words[at + 2]];
  throw new BrokenLaw(
    `never: ${laws[number - 1]}; node ${node} did it in tick ${tick} (seed ${task.seed})`,
  );
}

/** @throws TrialFailure when a message of this worker was not taken; the values are those of wheel.ts */
function checkMessages({ task, words }: TrialRun, context: number): void {
  const reason = words[(context >>> 2) + CONTEXT.OVERFLOW]!;
  if (reason === 0) return;
  const { plan, seed, worker } = task;
  const where = `worker ${worker}, seed ${seed}`;
  if (reason === 2) {
    throw new TrialFailure(
      `${plan.protocolId} sent a message that takes more than a tick, on a round clock (${where})`,
    );
  }
  if (reason === 3) {
    throw new TrialFailure(
      `${plan.protocolId} sent a message that takes fewer ticks than the network's shortest latency (${where})`,
    );
  }
  if (plan.fields["calls"] !== undefined) {
    throw new MailboxesFull(
      `the nodes of ${plan.protocolId} have too many messages and timers under way (${where}): ` +
        "does each cause more than one other?",
    );
  }
  throw new MailboxesFull(
    `mailboxes full (${plan.fields.messagePool?.bytes ?? 0} bytes, ${where}): ${plan.protocolId} has ` +
      `too many messages under way for ${plan.nodes} nodes; use fewer nodes or a smaller fanout`,
  );
}
