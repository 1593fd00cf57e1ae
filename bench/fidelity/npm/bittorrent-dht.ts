/**
 * Nodes of bittorrent-dht on loopback, all in this process: they join, then some ids are looked up. Argument: DhtRun as JSON.
 * Writes a line "result {...}". Nothing leaves the machine: there is no list of public nodes, and a datagram to any
 * other address than 127.0.0.1 ends the process before it is sent.
 */
import DHT from "bittorrent-dht";
import krpc, { type Contact, type Rpc } from "k-rpc";
import krpcSocket from "k-rpc-socket";
import { randomBytes, randomInt } from "node:crypto";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { LOOPBACK, onLoopbackOnly } from "./loopback.ts";

export interface DhtRun {
  readonly nodes: number;
  /** The size of a bucket. */
  readonly k: number;
  /** The number of concurrent queries of a node. */
  readonly alpha: number;
  readonly lookups: number;
}
interface Lookup {
  readonly queries: number;
  /** The hops to the globally nearest node; 0: it was not found. */
  readonly hops: number;
}

const JOINING = 20;
const ID_BYTES = 20;
const CONTACT_BYTES = ID_BYTES + 6;

const run = JSON.parse(process.argv[2]!) as DhtRun;

async function join(first: Rpc | undefined): Promise<Rpc> {
  // A name is treated as an address, so that none is looked up: the socket then refuses it.
  const socket = krpcSocket({ socket: onLoopbackOnly(createSocket("udp4")), isIP: () => 4 });
  const nodes = first === undefined ? [] : [{ host: LOOPBACK, port: first.address().port }];
  const rpc = krpc({ krpcSocket: socket, nodes, k: run.k, concurrency: run.alpha });
  const dht = new DHT({ krpc: rpc, bootstrap: false });
  dht.listen(0, LOOPBACK);
  await once(dht, "listening");
  if (first !== undefined) {
    const question = { q: "find_node", a: { id: rpc.id, target: rpc.id } };
    await new Promise<void>((resolve) => rpc.populate(rpc.id, question, () => resolve()));
  }
  return rpc;
}

/** Looks up an id, and records which node named which other node. */
function lookUp(rpc: Rpc, target: Buffer, nearest: string): Promise<Lookup> {
  const hops = new Map<string, number>();
  const answered = new Set<string>();
  const idOf = ({ id }: Contact): string => id.toString("hex");
  for (const contact of rpc.nodes.toArray()) hops.set(idOf(contact), 1);
  const question = { q: "find_node", a: { id: rpc.id, target } };
  return new Promise((resolve) => {
    const visit = ({ r }: { r: { id: Buffer; nodes?: Buffer } }): void => {
      const id = r.id.toString("hex");
      answered.add(id);
      const contacts = r.nodes ?? Buffer.alloc(0);
      for (let at = 0; at < contacts.length; at += CONTACT_BYTES) {
        const other = contacts.toString("hex", at, at + ID_BYTES);
        if (!hops.has(other)) hops.set(other, hops.get(id)! + 1);
      }
    };
    rpc.closest(target, question, visit, () => {
      resolve({ queries: answered.size, hops: answered.has(nearest) ? hops.get(nearest)! : 0 });
    });
  });
}

const distance = (a: Buffer, b: Buffer): Buffer =>
  a.map((byte, index) => byte ^ b[index]!) as Buffer;

const nodes = [await join(undefined)];
while (nodes.length < run.nodes) {
  const count = Math.min(JOINING, run.nodes - nodes.length);
  const known = [...nodes];
  const joining = Array.from({ length: count }, () => join(known[randomInt(known.length)]));
  nodes.push(...(await Promise.all(joining)));
}
const lookups: Lookup[] = [];
for (let index = 0; index < run.lookups; index++) {
  const target = randomBytes(ID_BYTES);
  const from = nodes[randomInt(nodes.length)]!;
  const others = nodes.filter((node) => node !== from).map(({ id }) => id);
  const nearest = others.reduce((best, id) => {
    return Buffer.compare(distance(id, target), distance(best, target)) < 0 ? id : best;
  });
  lookups.push(await lookUp(from, target, nearest.toString("hex")));
}
const found = lookups.filter(({ hops }) => hops > 0);
const result = {
  hops_mean: found.map(({ hops }) => hops),
  queries_mean: lookups.map(({ queries }) => queries),
  nearest_found: lookups.map(({ hops }) => Number(hops > 0)),
  table_entries_mean: nodes.map((node) => node.nodes.toArray().length),
};
process.stdout.write(`result ${JSON.stringify(result)}\n`, () => process.exit());
