/** A client sends its write to the store that leads the range, as far as its node knows. Without an answer it tries the next store. */
import { TICKS_PER_MS, bornBy, bornTick, getF64, noteValue } from "../../../../assembly/internal";
import { Done, Node, Refused, Retry, c, count, now, settings, shard, sizes, world } from "../model";
import { storeInfo } from "./infos";
import { clientOf, storeOf } from "./stores";

/** The index of the write latency histogram; see protocol.ts. */
const WRITE_TIMES = 1;

/** The attempt counter saturates at this value. */
const TRIES_MAX = 254;
/** Replaces the count of tries when the write is done. */
const DONE = 255;

/** The time between two writes, in ticks. */
function writeInterval(): f64 {
  return settings.writeInterval * getF64(c, TICKS_PER_MS);
}

/** Starts the writes that are due in this tick. Writes are numbered, and write w goes to the range w % ranges. */
export function startWrites(): void {
  const dueCount = bornBy(now, writeInterval(), settings.writes);
  for (let write = now == 0 ? 0 : bornBy(now - 1, writeInterval(), settings.writes); write < dueCount; write++) {
    const client = clientOf(write);
    if (shard.has(client) && client.isUp) tryNext(client, write);
  }
}
/** Tries the leader that the client knows, and one store further for each earlier attempt. */
function tryNext(client: Node, write: u32): void {
  const leader = client.infos[write % settings.ranges].content;
  tryAt(client, write, (leader + world.tries[write]) % sizes.places);
}
/** Sends the write to the store at position `place` in the range's group, and starts the retry timer. */
function tryAt(client: Node, write: u32, place: u32): void {
  if (world.tries[write] < TRIES_MAX) world.tries[write]++;
  client.send.write(storeOf(write % settings.ranges, place), { write, place }, { bytes: settings.valueBytes });
  client.later.retry(settings.retryInterval, { write, tries: world.tries[write] });
}

/** Retries a write that timed out. Timers of earlier attempts, and of completed writes, are ignored. */
export function onRetry(client: Node, m: Retry): void {
  if (world.tries[m.write] != m.tries) return;
  count.retries++;
  tryNext(client, m.write);
}
/** Resends the write to the leader that the store names. If it names none, the client waits for its retry timer. */
export function onRefused(client: Node, m: Refused): void {
  if (m.leader == null || world.tries[m.write] >= TRIES_MAX) return;
  storeInfo(client, m.write % settings.ranges, m.leader);
  tryAt(client, m.write, m.leader);
}
export function onDone(_client: Node, m: Done): void {
  if (world.tries[m.write] == DONE) return;
  world.tries[m.write] = DONE;
  noteValue(c, WRITE_TIMES, now - bornTick(m.write, writeInterval()));
}
