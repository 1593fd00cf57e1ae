/**
 * Simulates the kernel's routing of UDP datagrams to sockets. All nodes are on one network segment. A broadcast or
 * multicast is sent as one copy per receiving node, so each copy is subject to the faults on its own link.
 *
 * Datagrams share the type `Packet` with TCP, and give two of its fields their own meaning:
 * - `end` holds a flag: a `DATAGRAM_FLAG`, or `NO_FLAG`.
 * - `number` holds the broadcast or multicast address as a 32-bit number (see `addressWord`), or `NO_GROUP`.
 */
import { addressOf, addressWord, ANY, isLocal, isReachable, LOOPBACK } from "./addresses.js";
import { perNode, running } from "./loop.js";
import { DATAGRAM_FLAG, type Packet } from "./world.js";

const NO_FLAG = 0;
const NO_GROUP = 0;

/** The general broadcast address, and those of the nodes' subnet (198.18.0.0/15) and of the loopback interface. */
const BROADCASTS = ["255.255.255.255", "198.19.255.255", "127.255.255.255"];
/** Every interface receives these without joining. 224.0.0.1 is the group of all hosts (RFC 1112). */
const ALWAYS_JOINED = new Set([...BROADCASTS, "224.0.0.1"].map(addressWord));

export const isBroadcast = (address: string): boolean => BROADCASTS.includes(address);
export const isMulticast = (address: string): boolean => /^(22[4-9]|23\d)(\.\d+){3}$/.test(address);
/** A group address is one with several receivers: multicast or broadcast. */
export const isGroup = (address: string): boolean => isMulticast(address) || isBroadcast(address);

/** A bound socket. */
export interface Binding {
  readonly address: string;
  readonly port: number;
  readonly reuseAddr: boolean;
  /** The multicast groups that it has joined, as keys made by `membership` below. */
  readonly memberships: ReadonlySet<string>;
  /** Delivers a datagram to the socket. */
  hear(packet: Packet): void;
}

/** The sockets of the running node by port, the newest first. */
export const bindings = perNode(() => new Map<number, readonly Binding[]>());

export function addBinding(binding: Binding): void {
  bindings().set(binding.port, [binding, ...(bindings().get(binding.port) ?? [])]);
}

export function removeBinding(binding: Binding): void {
  const others = bindings()
    .get(binding.port)!
    .filter((each) => each !== binding);
  if (others.length === 0) bindings().delete(binding.port);
  else bindings().set(binding.port, others);
}

/** `isLocal` accepts every address that means this machine, including the wildcard `ANY` (0.0.0.0). */
export const isLoopback = (address: string): boolean => address !== ANY && isLocal(address);

/** The key for a multicast group on the loopback or Ethernet interface. */
export const membership = (group: number, onLoopback: boolean): string =>
  `${group} ${onLoopback ? "lo" : "eth0"}`;

/** As on Linux (IP_MULTICAST_ALL), one socket's membership lets the group's datagrams reach all sockets of the node. */
function hasJoined(group: number, onLoopback: boolean): boolean {
  if (ALWAYS_JOINED.has(group)) return true;
  const key = membership(group, onLoopback);
  return [...bindings().values()].flat().some(({ memberships }) => memberships.has(key));
}

/**
 * Picks the newest socket that is bound to the destination address. Failing that, it picks the newest that is bound to
 * the wildcard, or to another unicast address that the sender can reach. Only the node itself can reach a loopback one.
 */
function unicastReceiver({ toPort, peer, end: flag }: Packet): Binding | undefined {
  const destination = flag === DATAGRAM_FLAG.loopback ? LOOPBACK : addressOf(running().id);
  let fallback: Binding | undefined;
  for (const binding of bindings().get(toPort) ?? []) {
    const { address } = binding;
    if (address === destination) return binding;
    const canReceive = address === ANY || (isReachable(address, peer) && !isGroup(address));
    if (canReceive) fallback ??= binding;
  }
  return fallback;
}

function groupReceivers({ toPort, number: group, end: flag }: Packet): Binding[] {
  if (!hasJoined(group, flag === DATAGRAM_FLAG.loopback)) return [];
  const all = bindings().get(toPort) ?? [];
  return all.filter(({ address }) => address === ANY || addressWord(address) === group);
}

const isUnicast = (packet: Packet): boolean => packet.number === NO_GROUP;

/** Whether a socket of the running node would get this datagram. */
export function hasReceiver(packet: Packet): boolean {
  return isUnicast(packet)
    ? unicastReceiver(packet) !== undefined
    : groupReceivers(packet).length > 0;
}

/** Passes a datagram to the running node. It is lost when no socket takes it. */
export function receiveDatagram(packet: Packet): void {
  if (isUnicast(packet)) return unicastReceiver(packet)?.hear(packet);
  for (const binding of groupReceivers(packet)) {
    // Each socket gets its own copy of the bytes, in its own callback of the node's event loop.
    const body = Buffer.from(new Uint8Array(packet.body).buffer);
    running().onInput(() => binding.hear({ ...packet, body }));
  }
}

/** A datagram to the node itself does not enter the network. */
export function sendToSelf(packet: Packet, overLoopback: boolean): void {
  const flag = overLoopback ? DATAGRAM_FLAG.loopback : NO_FLAG;
  const copy = { ...packet, end: flag, body: Buffer.from(packet.body) };
  running().onInput(() => receiveDatagram(copy));
}

/**
 * Sends a broadcast or multicast datagram to every other node. All but the first are flagged as copies, so that the
 * statistics count one write.
 */
export function sendToOthers(packet: Packet): void {
  const loop = running();
  let flag = NO_FLAG;
  for (let peer = 0; peer < loop.world.nodes; peer++) {
    if (peer === loop.id) continue;
    loop.send({ ...packet, peer, end: flag });
    flag = DATAGRAM_FLAG.copy;
  }
}
