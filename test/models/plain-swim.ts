/**
 * SWIM in plain loops, with the defaults of `swim-basic`. Every node tracks every other, and messages take no time.
 * It shares no code with the model, which tracks only a sample.
 */
import { seededStream } from "../../src/shared/seeded.js";

export interface PlainSwim {
  readonly nodes: number;
  readonly periods: number;
  readonly suspicionPeriods: number;
  readonly lossRatio: number;
  /** How many of the first nodes crash, and how many are cut off. */
  readonly crashed: number;
  readonly cutOff: number;
}
/** The periods in which the faults begin, and in which a partition ends. */
export const FAULT_FROM = 10;
export const CUT_UNTIL = 30;

const HELPERS = 3;
const UPDATES_PER_PACKET = 6;
const BYTES = { datagram: 41, update: 12, pingRequest: 8 };

type Status = "alive" | "suspect" | "dead";
interface Belief {
  readonly about: number;
  readonly status: Status;
  readonly incarnation: number;
  readonly since: number;
  transmitsLeft: number;
}

export function plainSwim(cluster: PlainSwim) {
  const { nodes, periods, suspicionPeriods, lossRatio, crashed, cutOff } = cluster;
  const random = seededStream(1, 0);
  const transmits = 4 * Math.ceil(Math.log10(nodes + 1));
  // A node has no entry for a member of which it has heard nothing.
  const beliefs = Array.from({ length: nodes }, () => new Map<number, Belief>());
  const queues = Array.from({ length: nodes }, (): Belief[] => []);
  const failedTargets = new Map<number, number>();
  let now = 0;
  let bytes = 0;
  let falseAlarms = 0;

  const isDown = (node: number): boolean => node < crashed && now >= FAULT_FROM;
  const areApart = (one: number, other: number): boolean =>
    now >= FAULT_FROM && now < CUT_UNTIL && one < cutOff !== other < cutOff;
  const statusOf = (node: number, about: number): Status =>
    beliefs[node]!.get(about)?.status ?? "alive";
  const incarnationOf = (node: number, about: number): number =>
    beliefs[node]!.get(about)?.incarnation ?? 0;

  function believe(node: number, about: number, status: Status, incarnation: number): void {
    const former = beliefs[node]!.get(about);
    if (former) former.transmitsLeft = 0;
    const belief = { about, status, incarnation, since: now, transmitsLeft: transmits };
    beliefs[node]!.set(about, belief);
    queues[node]!.push(belief);
    if (status === "dead" && !isDown(about)) falseAlarms++;
  }

  function hear(node: number, about: number, status: Status, incarnation: number): void {
    const known = incarnationOf(node, about);
    if (status === "alive") {
      if (incarnation > known) believe(node, about, status, incarnation);
    } else if (incarnation >= known) {
      if (node === about) believe(node, about, "alive", incarnation + 1);
      else if (![status, "dead"].includes(statusOf(node, about)))
        believe(node, about, status, incarnation);
    }
  }

  /** Returns whether the message arrives. The least-sent updates go first, then "alive", then the newest. */
  function send(from: number, to: number, ownBytes = 0): boolean {
    queues[from] = queues[from]!.filter((each) => each.transmitsLeft > 0).toSorted(
      (one, other) =>
        other.transmitsLeft - one.transmitsLeft ||
        Number(other.status === "alive") - Number(one.status === "alive") ||
        other.since - one.since,
    );
    const updates = queues[from].slice(0, UPDATES_PER_PACKET);
    for (const update of updates) update.transmitsLeft--;
    bytes += BYTES.datagram + ownBytes + updates.length * BYTES.update;
    if (random.unit() < lossRatio || isDown(to) || areApart(from, to)) return false;
    for (const { about, status, incarnation } of updates) hear(to, about, status, incarnation);
    return true;
  }

  function drawPeer(node: number): number {
    for (;;) {
      const peer = random.below(nodes);
      if (peer !== node && statusOf(node, peer) !== "dead") return peer;
    }
  }

  function probe(node: number, target: number): boolean {
    if (send(node, target) && send(target, node)) return true;
    const answers = Array.from({ length: HELPERS }, () => drawPeer(node)).map(
      (helper) =>
        send(node, helper, BYTES.pingRequest) &&
        send(helper, target) &&
        send(target, helper) &&
        send(helper, node),
    );
    return answers.includes(true);
  }

  for (let turn = 0; turn < periods * nodes; turn++) {
    const node = turn % nodes;
    now = turn / nodes;
    if (isDown(node)) continue;
    for (const { about, status, incarnation, since } of beliefs[node]!.values()) {
      // A node checks once in a period, so it rounds to the nearest turn.
      if (status === "suspect" && Math.round(now - since) >= suspicionPeriods)
        believe(node, about, "dead", incarnation);
    }
    const silent = failedTargets.get(node);
    if (silent !== undefined) hear(node, silent, "suspect", incarnationOf(node, silent));
    const target = drawPeer(node);
    if (probe(node, target)) failedTargets.delete(node);
    else failedTargets.set(node, target);
  }
  return {
    bytesPerNodeSecond: bytes / nodes / periods,
    falseAlarmsPerNodeHour: (3600 * falseAlarms) / nodes / periods,
  };
}
