/**
 * IP addresses, host names and ports of simulated nodes. Addresses are in 198.18.0.0/15, which RFC 2544 reserves for
 * benchmarks. The "running node", which `running()` returns, is the node whose code is executing now.
 */
import { isIP } from "node:net";
import { coded, INSTEAD, refusal } from "./errors.js";
import { running } from "./loop.js";

/** 198.18.0.1, the address of node 0. */
const FIRST_ADDRESS = 198 * 2 ** 24 + 18 * 2 ** 16 + 1;
/** The size of the /15 range, without its network and broadcast addresses. */
export const ADDRESSED_NODES_MAX = 2 ** 17 - 2;
export const LOOPBACK = "127.0.0.1";
export const ANY = "0.0.0.0";
/** A node id that is outside every cluster. */
const NO_NODE = -1;
/** Linux's ephemeral port range. */
const EPHEMERAL_PORTS = { first: 32_768, count: 28_232 } as const;

/** Caches in both directions, filled by `addressOf`. */
const addressByNode: string[] = [];
const nodeByAddress = new Map<string, number>();

export function addressOf(node: number): string {
  const known = addressByNode[node];
  if (known !== undefined) return known;
  if (!Number.isInteger(node) || node < 0 || node >= ADDRESSED_NODES_MAX)
    throw new RangeError(`addressOf() requires a node id, got ${String(node)}`);
  const word = FIRST_ADDRESS + node;
  const address = [24, 16, 8, 0].map((shift) => (word >>> shift) & 255).join(".");
  nodeByAddress.set(address, node);
  return (addressByNode[node] = address);
}

export function hostnameOf(node: number): string {
  return `node-${node}`;
}

/** The id of the node with this address, if any. A local address such as 127.0.0.1 means the running node. */
export function nodeOf(address: string): number | undefined {
  const { id, world } = running();
  const node = nodeByAddress.get(address) ?? (isLocal(address) ? id : nodeIdIn(address));
  return node >= 0 && node < world.nodes ? node : undefined;
}

/** The node id that an IPv4 address encodes, which may be out of range. The IPv6 form ::ffff:a.b.c.d also counts. */
function nodeIdIn(address: string): number {
  const plain = address.replace(/^::ffff:/, "");
  if (isIP(plain) !== 4) return NO_NODE;
  return addressWord(plain) - FIRST_ADDRESS;
}

/** An IPv4 address as an unsigned number. */
export function addressWord(address: string): number {
  return address.split(".").reduce((word, part) => 256 * word + Number(part), 0);
}

/** True for an address that means the machine itself. */
export function isLocal(address: string): boolean {
  return address.startsWith("127.") || [ANY, "::", "::1"].includes(address);
}

/** The address of a host, or undefined for a name that no node has. */
export function resolveHost(host: string): string | undefined {
  if (nodeByAddress.has(host) || isIP(host) !== 0) return host;
  if (/^localhost$/i.test(host)) return LOOPBACK;
  const nodeCount = running().world.nodes;
  const digits = /^node-(\d+)$/i.exec(host)?.[1];
  if (digits === undefined) return undefined;
  const node = Number(digits);
  return node < nodeCount ? addressOf(node) : undefined;
}

/** The option `lookup` of a socket. */
export type Lookup = (
  host: string,
  options: unknown,
  done: (error: Error | null, found?: unknown) => void,
) => void;

/**
 * Resolves a host name, synchronously unless the socket has a custom `lookup`.
 * @param done receives the address or an error
 */
export function lookUp(
  host: string,
  lookup: Lookup | undefined,
  options: unknown,
  done: (found: string | Error) => void,
): void {
  if (!lookup || isIP(host) !== 0) return done(resolveHost(host) ?? notFound(host));
  lookup(host, options, (error, found) => {
    // A lookup gives one address, or a list of `{ address }` objects.
    const first = Array.isArray(found)
      ? (found[0] as { address: string } | undefined)?.address
      : found;
    done(error ?? (typeof first === "string" ? first : notFound(host)));
  });
}

/** Records, for the user, that the running node tried to reach an address outside the cluster. */
export function noteUnreachable(address: string): void {
  running().world.noteRefusal(
    `${address} is not a node, so it cannot be reached; ${INSTEAD.names}`,
  );
}

export function blockedError(address: string): Error {
  return coded("ERR_IP_BLOCKED", `IP(${address}) is blocked by net.BlockList`);
}

/**
 * The error for two sockets on one port. Linux allows them with `reusePort` or on different addresses, but neither
 * case is simulated.
 */
export function sharedPort(port: number): Error {
  return refusal(`a second socket on port ${port}`, "give each socket its own port");
}

/** Whether two addresses do not overlap, so that Linux would let their sockets share a port. */
export function areApart(one: string, other: string): boolean {
  return one !== other && ![one, other].some((address) => address === ANY || address === "::");
}

export function notFound(hostname: string): Error {
  const error = coded("ENOTFOUND", `getaddrinfo ENOTFOUND ${hostname}`);
  return Object.assign(error, { errno: -3008, syscall: "getaddrinfo", hostname });
}

/**
 * Validates a port and returns it as a number.
 * @throws RangeError as Node does
 */
export function checkPort(port: unknown, portMin: 0 | 1): number {
  const isGiven = typeof port === "number" || (typeof port === "string" && port.trim() !== "");
  const number = isGiven ? Number(port) : NaN;
  if (Number.isInteger(number) && number >= portMin && number < 2 ** 16) return number;
  const message = `Port should be ${portMin === 0 ? ">=" : ">"} 0 and < 65536. Received ${String(port)}.`;
  throw coded("ERR_SOCKET_BAD_PORT", message, RangeError);
}

/** A random port that is not taken; undefined when all are. */
export function freePort(taken: { has(port: number): boolean }): number | undefined {
  // Search upwards from a random place in the range, and wrap around at its end.
  const randomInteger = running().world.random();
  for (let step = 0; step < EPHEMERAL_PORTS.count; step++) {
    const port = EPHEMERAL_PORTS.first + ((randomInteger + step) % EPHEMERAL_PORTS.count);
    if (!taken.has(port)) return port;
  }
  return undefined;
}

/** Whether a socket bound to `bound` can receive from this peer. A loopback socket receives only from its own node. */
export function isReachable(bound: string, peer: number): boolean {
  return peer === running().id || !(bound.startsWith("127.") || bound === "::1");
}
