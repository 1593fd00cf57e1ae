/**
 * The ground truth: which changes of the services' endpoints have happened. Each shard derives it independently from
 * the seed and the outages. The "owner" of a change is the node that runs the endpoint's pod. The first nodes are
 * "hubs" (Kubernetes API servers or Consul servers), and own no change.
 *
 * The death or return of a node is also a change. It is simulated only for a sample of up to 32 "tracked" nodes, and a
 * "subject" is an index into that sample. A change's number is its index in a bit set. With 64 endpoint changes:
 *
 *      0 to  63   one endpoint is added (even numbers) or removed (odd numbers)
 *     64 to  95   subject 0 to 31 has died
 *     96 to 127   subject 0 to 31 has returned
 */
import { MORTAL, getU32, isDownNow, isGone, isPaused, pushPullFactor, trackedNode } from "../../../../assembly/internal";
import { LN_10 } from "../../shared/steps/phi";
import { isAway } from "../../shared/steps/presence";
import { Cap, Mode, Pattern, c, countOverflow, nodes, now, period, seeded, settings, shard, sizes } from "../model";
import { weighOutages } from "./weights";

/** A rolling update makes its changes in four batches, each spread over one second. */
const BATCHES = 4;
const BATCH_MS = 1000;
/** Ids of the random streams that decide when a change happens, at which node, and in which service. */
const TIMES = 0xf6000000;
const OWNERS = 0xf6100000;
const SERVICE = 0xf6200000;
const EULER_GAMMA = 0.5772156649015329;
/** memberlist's probe interval. */
const PROBE_MS = 1000;
/** The mean number of probe intervals until some node first pings a dead one: e / (e - 1), as in the SWIM paper. */
const FIRST_PING = 1.58;
/** Within this time after its server is back, a Consul agent reports again (agent/ae.go, serverUpIntv). */
const SERVER_UP_MS = 3000;

export function isEndpoint(change: u32): bool {
  return change < deathOf(0);
}
export function deathOf(subject: u32): u32 {
  return 32 * sizes.endpointWords + subject;
}
export function returnOf(subject: u32): u32 {
  return deathOf(subject) + 32;
}
/** The subject of a death or a return. */
export function subjectOf(change: u32): u32 {
  return (change - deathOf(0)) % 32;
}

/** Ticks per millisecond: the clock's period in ticks, divided by the parameter that gives it in milliseconds. */
export function perMs(): f64 {
  return period / (settings.mode == Mode.gossip ? settings.gossipInterval : settings.proxySync);
}
export function ticksOf(ms: f64): u32 {
  return Math.max(1, Math.round(ms * perMs()));
}
function periodsOf(ms: f64): u32 {
  return Math.max(1, Math.round((ms * perMs()) / period));
}

/** Converts the intervals of the parameters to periods and ticks, scaled by cluster size as in the real systems. */
function setIntervals(): void {
  // Consul delays a report by a random time of up to `stagger` intervals (agent/ae.go, staggerFn). `stagger` is 1 for
  // up to 128 nodes, and grows by 1 with each doubling. The model adds the mean delay, which is half of that.
  let stagger = 1;
  for (let clusterSize = 128.0; clusterSize < nodes.length; clusterSize *= 2) stagger++;
  const reportFactor = settings.mode == Mode.watch ? 1.0 : 1 + stagger / 2;
  shard.reportPeriods = periodsOf(settings.reportInterval * reportFactor);
  shard.serverUpPeriods = periodsOf(SERVER_UP_MS * stagger);
  shard.exchangePeriods = periodsOf(settings.pushPullInterval) * pushPullFactor(nodes.length);
  // -ln(1 / n) is ln(n). The error bound of the steps' logarithm covers only arguments up to 1.
  const log10Nodes = -Math.log(1 / nodes.length) / LN_10;
  const suspicion = settings.suspicionMult * Math.max(1, log10Nodes);
  // In probe intervals, memberlist needs FIRST_PING to ping a dead node, 1 for that probe to fail, and `suspicion`
  // until it declares the suspected node dead.
  shard.detectTicks = Math.floor((FIRST_PING + 1 + suspicion) * PROBE_MS * perMs());
}

/** Chooses times, owners and services of all changes. The result is the same in every shard. */
export function sampleChanges(): void {
  setIntervals();
  const batchSize = Math.ceil(settings.changes / BATCHES);
  const meanGapMs = settings.changeInterval as f64;
  let ms = 0.0;
  for (let index = 0; index < settings.changes; index++) {
    const chance = uniform(TIMES, index, 0);
    // In a rolling update, a change happens at a random time within its batch. Otherwise it follows the previous one
    // after an exponential gap: ln(chance) is negative, so `ms` grows.
    if (settings.pattern == Pattern.rolling) ms = meanGapMs * (1 + Math.floor(index / batchSize)) + chance * BATCH_MS;
    else ms -= Math.log(chance) * meanGapMs;
    const change = shard.changes[index];
    change.tick = 1 + Math.floor(ms * perMs());
    // A random node that is not a hub.
    change.owner = nodes[settings.hubs + seeded.below(OWNERS, 0, index, nodes.length - settings.hubs)];
    change.serviceSize = serviceSize(index, 0);
  }
}

/** A random number between 0 and 1 for a change; the same during the whole trial. */
function uniform(purpose: u32, change: u32, sample: u32): f64 {
  return (seeded.word(purpose, sample, change) + 0.5) / 4294967296.0;
}

/** Endpoints of a service that a change concerns; each `sample` gives another. Sizes follow Zipf's law with exponent 1. */
export function serviceSize(change: u32, sample: u32): u32 {
  // This is ln(services + 1). The error bound of the steps' logarithm covers only arguments up to 1.
  const logServices = -Math.log(1 / (settings.services + 1));
  // Deaths and returns of nodes draw from a stream of their own.
  const stream: u32 = isEndpoint(change) ? SERVICE : SERVICE | 1;
  // The largest service has rank 1. The rank is log-uniform, so a service is chosen in proportion to its size.
  const rank = Math.floor(Math.exp(uniform(stream, change, sample) * logServices));
  // Approximates 1 + 1/2 + … + 1/services, which makes the sizes of all services add up to all endpoints.
  const harmonicNumber = logServices + EULER_GAMMA;
  return Math.max(1, Math.floor(allEndpoints() / (rank * harmonicNumber)));
}
export function allEndpoints(): f64 {
  return (nodes.length as f64) * settings.endpointsPerNode;
}

/** Records the changes of this tick. */
export function noteTruth(): void {
  const changes = shard.changes;
  const length = changes.length;
  const tick = now;
  for (let change = 0; change < length; change++) {
    if (changes[change].tick != tick) continue;
    // An owner that is down or paused changes no pod.
    const owner = changes[change].owner;
    if (!isAway(owner) && isPaused(c, owner) == 0) shard.happened.add(change);
  }
  // The rest records tracked nodes that have died or returned. MORTAL is 0 if no node can fail in this trial.
  if (getU32(c, MORTAL) == 0) return;
  weighOutages();
  for (let subject = 0; subject < settings.subjects; subject++) {
    const node = trackedNode(c, settings.subjects, subject);
    // A hub has no pods.
    if (settings.mode != Mode.gossip && node < settings.hubs) continue;
    const gone = shard.gone[subject];
    // A node is gone if it is down, or "drained": still up, but about to shut down, with its endpoints removed.
    const isGoneNow = isGone(c, node) == 1;
    const wasGone = gone.since != null;
    if (isGoneNow == wasGone) continue;
    if (shard.isFirst && shard.happened.has(returnOf(subject))) countOverflow(Cap.deaths);
    gone.since = isGoneNow ? now : null;
    gone.isDrained = isGoneNow && isDownNow(c, node) == 0;
    shard.happened.add(isGoneNow ? deathOf(subject) : returnOf(subject));
    shard.happened.delete(isGoneNow ? returnOf(subject) : deathOf(subject));
  }
}

/** Ticks for which a tracked node's endpoints have been gone, this one included; 0 while they are there. */
export function goneFor(subject: u32): u32 {
  const since = shard.gone[subject].since;
  return since == null ? 0 : now + 1 - since;
}
