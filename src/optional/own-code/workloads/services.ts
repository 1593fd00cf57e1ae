/** The key-value stores that Maelstrom programs can call (its doc/services.md). They never fail. */
import { canonical } from "./json.js";
import { ERROR, type Body } from "./replies.js";

/** @param client the name of the sender */
export type Service = (client: string, request: Body) => Body;
type Random = (below: number) => number;

/** `seq-kv` may answer from any of this many recent states of the whole store, as in Maelstrom. */
const OLD_STATES = 32;

export const SERVICES: Readonly<Record<string, (random: Random) => Service>> = {
  // A sequential store that only serves its newest state is linearizable, and has nothing to draw at random.
  "lin-kv": () => sequential(1, () => 0),
  "seq-kv": (random) => sequential(OLD_STATES, random),
  "lww-kv": lastWriteWins,
};

/** A value of a key. `stamp` is the logical time at which it was written. */
interface Version {
  readonly stamp: number;
  readonly value: unknown;
}

const error = (code: number, text: string): Body => ({ type: "error", code, text });

/** Applies a request to one version of a key. Returns the reply, and the new value if the request writes. */
function apply(stored: Version | undefined, request: Body): { reply: Body; written?: unknown } {
  const { type, value = null, from, to = null, create_if_not_exists: creates } = request;
  if (type === "write") return { reply: { type: "write_ok" }, written: value };
  if (type !== "read" && type !== "cas")
    return { reply: error(ERROR.notSupported, "the type must be read, write or cas") };
  const mayCreateKey = type === "cas" && creates === true;
  if (stored === undefined && !mayCreateKey)
    return { reply: error(ERROR.keyDoesNotExist, "key does not exist") };
  if (type === "read") return { reply: { type: "read_ok", value: stored!.value } };
  if (stored === undefined || canonical(stored.value) === canonical(from))
    return { reply: { type: "cas_ok" }, written: to };
  const text = `current value ${canonical(stored.value)} is not ${canonical(from)}`;
  return { reply: error(ERROR.preconditionFailed, text) };
}

/**
 * A sequentially consistent store. Each change gets the next stamp, so a stamp identifies a state of the whole store.
 * In that state, each key has its last version up to that stamp.
 *
 * A request is first tried on a random one of the last `states` states, but never on one older than its client last
 * saw. If it changes nothing there, that reply stands. Otherwise it is applied to the newest state instead.
 */
function sequential(states: number, random: Random): Service {
  const versionsByKey = new Map<string, Version[]>();
  const lastSeenStampByClient = new Map<string, number>();
  let newestStamp = 0;
  return (client, request) => {
    const key = canonical(request["key"]);
    const versions = versionsByKey.get(key) ?? [];
    const oldestStamp = Math.max(lastSeenStampByClient.get(client) ?? 0, newestStamp - states + 1);
    const chosenStamp = oldestStamp + random(newestStamp - oldestStamp + 1);
    const stored = versions.findLast(({ stamp }) => stamp <= chosenStamp);
    const { reply, written } = apply(stored, request);
    const changesNothing =
      written === undefined || (stored && canonical(written) === canonical(stored.value));
    if (changesNothing) {
      lastSeenStampByClient.set(client, chosenStamp);
      return reply;
    }
    const onNewest = apply(versions.at(-1), request);
    lastSeenStampByClient.set(client, ++newestStamp);
    if (onNewest.written !== undefined) {
      const newVersion = { stamp: newestStamp, value: onNewest.written };
      versionsByKey.set(key, [...versions.slice(-states), newVersion]);
    }
    return onNewest.reply;
  };
}

interface Replica {
  /** A Lamport clock, which stamps the replica's writes. */
  clock: number;
  readonly keys: Map<string, Version>;
}

/** A store of two replicas. Each request goes to a random one, sometimes after merging one into the other. */
function lastWriteWins(random: Random): Service {
  const replicas = [0, 1].map(() => ({ clock: 0, keys: new Map<string, Version>() }));
  return (_, request) => {
    const key = canonical(request["key"]);
    // Half of the time, both draws give the same replica, and the merge changes nothing.
    const from = replicas[random(2)]!;
    const to = replicas[random(2)]!;
    merge(from, to);
    const replica = replicas[random(2)]!;
    const { reply, written } = apply(replica.keys.get(key), request);
    if (written !== undefined) replica.keys.set(key, { stamp: replica.clock++, value: written });
    return reply;
  };
}

/** Copies each version of `from` to `to`, unless `to` has a later one. */
function merge(from: Replica, to: Replica): void {
  to.clock = Math.max(to.clock, from.clock);
  for (const [key, version] of from.keys)
    if (version.stamp >= (to.keys.get(key)?.stamp ?? 0)) to.keys.set(key, version);
}
