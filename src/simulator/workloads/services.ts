/** The key-value stores that Maelstrom programs can call (its doc/services.md). They never fail. */
import { canonical } from "./json.js";
import { ERROR, type Body } from "./replies.js";

/** @param client the name of the sender */
export type Service = (client: string, request: Body) => Body;
type Random = (below: number) => number;

/** `seq-kv` may serve any of this many recent states, as in Maelstrom. */
const OLD_STATES = 32;

export const SERVICES: Readonly<Record<string, (random: Random) => Service>> = {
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
 * A sequentially consistent store. Read-only requests see a random recent state, but never one older than their client
 * last saw. Other requests act on the newest state. With `states` = 1, the store is linearizable.
 */
function sequential(states: number, random: Random): Service {
  const keys = new Map<string, Version[]>();
  const lastSeenStampByClient = new Map<string, number>();
  let newestStamp = 0;
  return (client, request) => {
    const key = canonical(request["key"]);
    const versions = keys.get(key) ?? [];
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
    // The request would change the value, so apply it again, to the newest state.
    const last = versions.at(-1);
    const onNewest = apply(last, request);
    lastSeenStampByClient.set(client, ++newestStamp);
    if (onNewest.written !== undefined)
      keys.set(key, [...versions.slice(-states), { stamp: newestStamp, value: onNewest.written }]);
    return onNewest.reply;
  };
}

/** Two replicas with Lamport clocks. Each request goes to a random one, sometimes after merging one into the other. */
function lastWriteWins(random: Random): Service {
  const replicas = [0, 1].map(() => ({ clock: 0, keys: new Map<string, Version>() }));
  return (_, request) => {
    const key = canonical(request["key"]);
    const from = replicas[random(2)]!;
    const to = replicas[random(2)]!;
    to.clock = Math.max(to.clock, from.clock);
    for (const [name, version] of from.keys)
      if (version.stamp >= (to.keys.get(name)?.stamp ?? 0)) to.keys.set(name, version);
    const replica = replicas[random(2)]!;
    const { reply, written } = apply(replica.keys.get(key), request);
    if (written !== undefined) replica.keys.set(key, { stamp: replica.clock++, value: written });
    return reply;
  };
}
