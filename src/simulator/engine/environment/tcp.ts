/**
 * Plans how loss and partitions affect TCP connections. A connection resends a message that is lost, or that a
 * partition blocks. Until a resend gets through, the message is "held". A connection "breaks" when no acknowledgement
 * arrives before its timeout. In names, "cut" is short for partition.
 *
 * The rules are in resends.ts, stalls.ts and breaks.ts of assembly/runtime/network.
 */
import * as CONTEXT from "../../../../assembly/runtime/layout/context.js";
import { PACKET } from "../../../../assembly/runtime/layout/message.js";
import {
  PASSES_CONNECTIONS,
  PASSES_IN,
  PASSES_OUT,
  PLANNED_CUT_WORDS,
} from "../../../../assembly/runtime/layout/network.js";
import { lettersOf } from "../../../protocols/model.js";
import { connectedKinds, type Protocol } from "../../../protocols/protocol.js";
import { checkNumber, shown } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";
import type { FieldSpec } from "../../../shared/memory/layout.js";
import { field } from "../../../protocols/shared/fields.js";
import { inTicks } from "../../network/duration.js";
import type { Partition } from "../../network/network.js";
import type { TrialSettings } from "../../scenario/scenario.js";
import { has, maskOf } from "./effects.js";
import { highestRatio, unackedBelow } from "./lossy.js";
import type { PlannedOutage, PlannedPartition } from "./planned-faults.js";

/** Linux's minimum retransmission timeout (TCP_RTO_MIN, include/net/tcp.h). Round trips are assumed to be shorter. */
const FIRST_RESEND_MS = 200;
/** The message pool is planned for this many resends. Even at 20 % loss, only 0.03 % of the segments need that many. */
export const RESENDS_MAX = 5;
/** The default connection timeout. Linux waits 15 minutes, but most applications give up after 5 to 60 s. */
const DEFAULT_BREAK_AFTER = { ms: 30_000, rounds: 30 };
/** Leaves room to add several timeouts to a tick within 31 bits. */
const BREAK_TICKS_MAX = 2 ** 28;
/** The message pool is initially sized for holds of this many ticks, and grows if necessary. */
const PLANNED_HOLD_MAX = { event: 8192, round: 4 };
/** Messages and timers have a number, their kind, from 1 on. This value stands for no kind. */
const NO_KIND = 0;

/** The delays that resends add to a message, in ticks; all 0 if nothing is resent. */
export interface Resends {
  /** The wait before the first resend. Each further wait is twice as long. */
  readonly first: number;
  /** The sum of all waits, for a message that needs every resend. */
  readonly longest: number;
  /** The expected sum of the waits of a message. */
  readonly mean: number;
}

/** Estimates the delay that resends add, to size the message pool. */
export function planResends(settings: TrialSettings): Resends {
  const { network, clock } = settings;
  const lossRatio = highestRatio(network, "lossy");
  if (!usesConnections(settings) || clock.kind === "round" || lossRatio === 0) {
    return { first: 0, longest: 0, mean: 0 };
  }
  const first = Math.max(1, Math.round(FIRST_RESEND_MS / clock.tickMs));
  const waits = Array.from({ length: RESENDS_MAX }, (_, resend) => first * 2 ** resend);
  return {
    first,
    longest: waits.reduce((sum, wait) => sum + wait),
    // A message needs the n-th wait only if its first n transmissions are all lost.
    mean: waits.reduce((sum, wait, resend) => sum + wait * lossRatio ** (resend + 1), 0),
  };
}

/** Whether the protocol sends any kind of message over a connection, and not only datagrams. */
export function usesConnections({ protocol, parameters }: TrialSettings): boolean {
  return connectedKinds(protocol, parameters) !== false;
}

/** When connections break, and what the runtime must track for that. Plain data, to be sent between threads. */
export interface BreakPlan {
  /** Ticks without an acknowledgement after which a connection breaks. */
  readonly ticks: number;
  /** The kind of the timer or message that tells a node of a break, or NO_KIND. */
  readonly kind: number;
  /** Whether partitions cut connections. */
  readonly hasCuts: boolean;
  /** Whether a held message may be lost before it arrives. */
  readonly checksHeld: boolean;
  /** Whether the engine records when each node was last down, because a crash loses the messages in its connections. */
  readonly recordsOutages: boolean;
}

/** The part of the environment's plan that the memory for breaks depends on. */
interface CutPlan {
  readonly breaks?: BreakPlan;
  readonly partitions: readonly PlannedPartition[];
  readonly outages: readonly PlannedOutage[];
}

/** @returns undefined when no connection can hold a message or report a break */
export function planBreaks(settings: TrialSettings): BreakPlan | undefined {
  const { protocol, network } = settings;
  if (!usesConnections(settings)) return undefined;
  const { partitions = [], outages = [] } = network.environment ?? {};
  const ticks = breakTicks(settings);
  const kind = breakKind(protocol);
  const hasCuts = partitions.some(cutsConnections);
  const hasResends = planResends(settings).first > 0;
  const reportsBreaks = kind !== NO_KIND;
  if (!hasCuts && !hasResends && !reportsBreaks && !stopsTransfers(settings)) return undefined;
  const hasCrashes = outages.some((each) => has(each, "endsProcess"));
  const checksHeld = mayLoseHeld(settings, hasResends, hasCrashes);
  return { ticks, kind, hasCuts, checksHeld, recordsOutages: hasCrashes };
}

/** Whether a held message may be lost before it arrives. */
function mayLoseHeld(
  { network, clock }: TrialSettings,
  hasResends: boolean,
  hasCrashes: boolean,
): boolean {
  const { partitions = [], churn, bandwidth, connections } = network.environment ?? {};
  const cutCount = partitions.filter(cutsConnections).length;
  const nodesMayGoDown = hasCrashes || churn !== undefined;
  // With two or more faults, a message that one of them holds may be lost to another.
  if (cutCount + Number(hasResends) + Number(nodesMayGoDown) > 1) return true;
  // A single partition is enough on a round clock, or if limits on bandwidth or windows make a message leave so slowly
  // that the partition may begin in the middle of it.
  const leavesSlowly = bandwidth !== undefined || connections !== undefined;
  return cutCount > 0 && (clock.kind === "round" || leavesSlowly);
}

/** Whether a crash may stop a transfer: a message over a connection that waits for a link, a window or a handshake. */
export function stopsTransfers(settings: TrialSettings): boolean {
  const { network, clock } = settings;
  const { outages = [], churn, bandwidth, connections } = network.environment ?? {};
  const { state = "warm", windowBytes = 0 } = connections ?? {};
  // A "warm" connection is already open, so it needs no handshake.
  const messagesMayWait = bandwidth !== undefined || state !== "warm" || windowBytes > 0;
  const nodesMayCrash = churn !== undefined || outages.some((each) => has(each, "endsProcess"));
  return messagesMayWait && nodesMayCrash && clock.kind === "event" && usesConnections(settings);
}

/** The longest time for which a connection can hold a message, after which it breaks. 0 if none is ever held. */
export function heldTicksMax(settings: TrialSettings): number {
  const holds = planBreaks(settings)?.hasCuts === true || planResends(settings).first > 0;
  return holds ? breakTicks(settings) : 0;
}

/** A partition blocks connections unless it is limited to datagrams. */
export function cutsConnections({ isOfDatagrams }: Pick<Partition, "isOfDatagrams">): boolean {
  return isOfDatagrams !== true;
}

/** Ticks without an acknowledgement after which a connection breaks. The scenario's value overrides the protocol's. */
export function breakTicks({ protocol, parameters, network, clock }: TrialSettings): number {
  const { breakAfterMs = DEFAULT_BREAK_AFTER.ms } = protocol;
  const declared = typeof breakAfterMs === "function" ? breakAfterMs(parameters) : breakAfterMs;
  const ms = checkNumber(`${protocol.id}: breakAfterMs`, declared, { min: 0, max: 1e12 });
  const defaultTimeout = clock.kind === "round" ? { rounds: DEFAULT_BREAK_AFTER.rounds } : { ms };
  const ticks = Math.round(inTicks(network.environment?.breakAfter ?? defaultTimeout, clock));
  return Math.min(Math.max(1, ticks), BREAK_TICKS_MAX);
}

/**
 * The kind that tells a node of a broken connection: the protocol's timer `onBreak`, whose only member is the peer.
 * A node that runs as a real program gets a packet instead.
 * @throws InputError when `onBreak` names no timer with one node
 */
function breakKind({ id, onBreak, model, program }: Protocol): number {
  if (program !== undefined) return PACKET;
  if (onBreak === undefined) return NO_KIND;
  const messagesAndTimers = model === undefined ? [] : lettersOf(model);
  const timer = messagesAndTimers.find(({ name, isTimer }) => isTimer && name === onBreak);
  const memberTypes = Object.values(timer?.members ?? {}).join();
  if (timer !== undefined && memberTypes === "Node") return timer.kind;
  throw new InputError(
    `${id}: onBreak must name a timer whose only member is a Node, such as ` +
      `timers: { broken: { peer: "Node" } }, got ${shown(onBreak)}`,
  );
}

/** For each partition that holds messages: the share of messages that cross it, and the ticks they stay in the pool. */
export function plannedHolds(settings: TrialSettings): { share: number; ticks: number }[] {
  const { network, clock, nodes } = settings;
  const breaks = planBreaks(settings);
  if (breaks?.hasCuts !== true) return [];
  return network.environment!.partitions.filter(cutsConnections).flatMap((cut) => {
    // A permanent partition delivers nothing later.
    if (cut.until === null) return [];
    const length = Math.max(0, inTicks(cut.until, clock) - inTicks(cut.from, clock));
    // The share of nodes that are cut off. If they are the `holders` of a role, it is not known yet, so assume the
    // worst case.
    const inside = cut.holders === undefined ? (cut.end - cut.first) / nodes : 0.5;
    // With exponential backoff, the successful retry may come after twice the partition's length.
    const ticks = Math.min(Math.ceil(2 * length), breaks.ticks, PLANNED_HOLD_MAX[clock.kind]);
    // A message crosses if exactly one of its two nodes is inside.
    const crossingShare = 2 * inside * (1 - inside);
    return [{ share: crossingShare, ticks }];
  });
}

/** Flags for the traffic that a partition lets through. `direction` names the only direction that it blocks, if any. */
export function passesOf({ direction, isOfDatagrams }: PlannedPartition): number {
  return (
    (direction === "in" ? PASSES_OUT : 0) |
    (direction === "out" ? PASSES_IN : 0) |
    (isOfDatagrams === true ? PASSES_CONNECTIONS : 0)
  );
}

/** The table at ALL_CUTS_AT: each partition that cuts connections, with its start and end tick, sorted by start. */
export function cutTable({ breaks, partitions }: CutPlan): number[] {
  return (breaks?.hasCuts === true ? partitions : [])
    .filter(cutsConnections)
    .toSorted((one, other) => one.from - other.from)
    .flatMap((cut) => [...cutWords(cut), cut.from, Math.max(cut.from, cut.until)]);
}

/**
 * Encodes a partition for the runtime. The nodes inside are the ids [first, end). For a partition by role, they are
 * those that outage number `outage` hits. They are cut off from the id range `others`, or without it from all the rest.
 */
export function cutWords(cut: PlannedPartition): number[] {
  const { first, end, outage, others } = cut;
  const outageMask = outage === undefined ? 0 : 2 ** outage;
  return [first, end, outageMask, passesOf(cut), others?.first ?? 0, others?.end ?? 0];
}

/** The arrays to allocate in the trial's memory for breaks. Empty ones are left out. */
export function breakFields(plan: CutPlan, nodes: number): FieldSpec[] {
  const { recordsOutages = false } = plan.breaks ?? {};
  return [
    field("allCuts", "u32", cutTable(plan).length, "partitions that cut connections"),
    field("downSpans", "u32", recordsOutages ? 2 * nodes : 0, "the last outage of each node"),
  ].filter(({ count }) => count > 0);
}

/**
 * The context words for breaks, as (index, value) pairs.
 * @param lossBelow a packet is lost if a random u32 is below this threshold
 */
export function breakContext(
  plan: CutPlan,
  lossBelow: number,
  address: (name: string) => number,
): (readonly [number, number])[] {
  const { ticks = 0, kind = NO_KIND, checksHeld = false } = plan.breaks ?? {};
  return [
    [CONTEXT.BREAK_TICKS, ticks],
    [CONTEXT.BREAK_KIND, kind],
    [CONTEXT.KILLING_OUTAGES, maskOf(plan.outages, ({ isKill }) => isKill === true)],
    [CONTEXT.CHECKS_HELD, Number(checksHeld)],
    // Like `lossBelow`, for the loss of either a packet or its acknowledgement.
    [CONTEXT.UNACKED_BELOW, unackedBelow(lossBelow)],
    [CONTEXT.ALL_CUTS, cutTable(plan).length / PLANNED_CUT_WORDS],
    [CONTEXT.ALL_CUTS_AT, address("allCuts")],
    [CONTEXT.DOWN_SPANS_AT, address("downSpans")],
  ];
}
