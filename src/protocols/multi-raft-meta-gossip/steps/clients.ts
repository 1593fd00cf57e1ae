/**
 * The clients of a database whose data is split into ranges. Each range has a Raft group of storage nodes ("stores"),
 * and a store's position in the group is its "place". A client sends its write to the store that it believes to be the
 * leader. Without an answer it tries the next store.
 */
import { TICKS_PER_MS, bornBy, bornTick, getF64, noteValue } from "../../../../assembly/internal";
import { upOrSubstitute } from "../../shared/steps/presence";
import { Cap, Done, Node, Refused, Retry, c, count, countOverflow, nodes, now, settings, shard, sizes, world } from "../model";
import { setInfo } from "./infos";
import { storeOf } from "./stores";

/** The index of the write latency histogram; see protocol.ts. */
const WRITE_TIMES = 1;
/** The random stream that replaces a client that is down. */
const CLIENT_STREAM = 0xe1000000;

/** `world.tries[write]` counts how often a write was sent, up to TRIES_MAX. It becomes DONE when the write is done. */
const TRIES_MAX = 254;
const DONE = 255;

/** The time between two writes, in ticks. */
function writeInterval(): f64 {
  return settings.writeInterval * getF64(c, TICKS_PER_MS);
}

/** Starts the writes that are due in this tick. Writes are numbered, and write w goes to the range w % ranges. */
export function startWrites(): void {
  // `bornBy` counts the writes that are due up to and including a tick.
  const dueByNow = bornBy(now, writeInterval(), settings.writes);
  const dueEarlier = now == 0 ? 0 : bornBy(now - 1, writeInterval(), settings.writes);
  for (let write = dueEarlier; write < dueByNow; write++) {
    // A multiplicative hash spreads the writes over the nodes.
    const client = upOrSubstitute(nodes[((write + 1) * 0x9e3779b1) % nodes.length], CLIENT_STREAM, write) as Node | null;
    if (client == null || !shard.has(client)) continue;
    world.clients[write] = client;
    count.sent++;
    tryNext(client, write);
  }
}
/** Sends the write to the leader that the client knows, or one place further for each earlier try. */
function tryNext(client: Node, write: u32): void {
  // `client.infos[range]` holds the place of the range's leader, as far as the client knows. It is 0 at first.
  const leader = client.infos[write % settings.ranges].content;
  tryAt(client, write, (leader + world.tries[write]) % sizes.places);
}
/** Sends the write to the store at position `place` in the range's group, and starts the retry timer. */
function tryAt(client: Node, write: u32, place: u32): void {
  if (world.tries[write] < TRIES_MAX) world.tries[write]++;
  else countOverflow(Cap.tries);
  client.send.write(storeOf(write % settings.ranges, place), { write, place }, { bytes: settings.valueBytes });
  client.later.retry(settings.retryInterval, { write, tries: world.tries[write] });
}

/** Retries a write that timed out. Timers of earlier tries, and of completed writes, are ignored. */
export function onRetry(client: Node, m: Retry): void {
  if (world.tries[m.write] != m.tries) return;
  count.retries++;
  tryNext(client, m.write);
}
/**
 * A store that is not the leader has refused the write. The client remembers the leader that the store names, and
 * resends the write there. It does nothing if no leader is named, or if the write has reached TRIES_MAX or DONE.
 */
export function onRefused(client: Node, m: Refused): void {
  if (m.leader == null || world.tries[m.write] >= TRIES_MAX) return;
  setInfo(client, m.write % settings.ranges, m.leader);
  tryAt(client, m.write, m.leader);
}
export function onDone(_client: Node, m: Done): void {
  if (world.tries[m.write] == DONE) return;
  world.tries[m.write] = DONE;
  const startTick = bornTick(m.write, writeInterval());
  noteValue(c, WRITE_TIMES, now - startTick);
}
