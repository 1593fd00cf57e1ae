/**
 * Routes the JSON lines of Maelstrom programs. A line to a node is sent as a datagram of unlimited size. A line to a
 * service loops back to its sender, so it has network latency and is counted, but partitions do not affect it.
 * A service is a server that Maelstrom provides, such as a key-value store. A line to a client goes to the `ReplySink`.
 */
import { isMapping } from "../../../shared/json.js";
import { dgram } from "../../nodes/dgram.js";
import { running } from "../../nodes/loop.js";
import { PACKET } from "../../nodes/world.js";
import { parseExact } from "../../workloads/json.js";
import { SERVICES, type Service } from "../../workloads/services.js";
import type { ReplySink, Message } from "./server.js";

const PORT = { node: 1, service: 2 } as const;
const CLIENT = /^c\d+$/;

export class Router {
  readonly #nodes: ReadonlyMap<string, number>;
  readonly #services: ReadonlyMap<string, Service>;
  readonly #sink: ReplySink;

  constructor(names: readonly string[], sink: ReplySink, random: (below: number) => number) {
    this.#nodes = new Map(names.map((name, node) => [name, node]));
    this.#services = new Map(Object.entries(SERVICES).map(([name, make]) => [name, make(random)]));
    this.#sink = sink;
  }

  /** From now on, `onLine` gets the lines for the running node. */
  listen(onLine: (line: Buffer) => void): void {
    dgram.createSocket("udp4").on("message", onLine).bind(PORT.node);
    // The service runs here, on the node that asked. Its reply is routed like any other line.
    const serve = (line: Buffer): void => {
      const { src, dest, body } = parseExact(line.toString()) as Message;
      const reply = { ...this.#services.get(dest)!(src, body), in_reply_to: body["msg_id"] };
      this.take(JSON.stringify({ src: dest, dest: src, body: reply }));
    };
    dgram.createSocket("udp4").on("message", serve).bind(PORT.service);
  }

  /** Routes a line that the running node has printed. */
  readonly take = (line: string): void => {
    const loop = running();
    if (loop.failure !== undefined) return;
    const message = this.#read(line);
    if (typeof message === "string") return this.#sink.mistake(loop.id, message, line);
    const peer = this.#nodes.get(message.dest);
    const isForClient = peer === undefined && !this.#services.has(message.dest);
    if (isForClient) return this.#sink.reply(loop.id, message, line);
    const isForService = peer === undefined;
    loop.send({
      kind: PACKET.datagram,
      peer: peer ?? loop.id,
      fromPort: PORT.node,
      toPort: isForService ? PORT.service : PORT.node,
      // An ordinary unicast datagram has no flag (`end`) and no group address (`number`).
      end: 0,
      number: 0,
      body: Buffer.from(`${line}\n`),
    });
  };

  /** @returns a message, or what is wrong with the line */
  #read(line: string): Message | string {
    let message: unknown;
    try {
      message = parseExact(line);
    } catch {
      return "printed a line that is not JSON; logs belong on stderr";
    }
    if (!isMapping(message) || !isMapping(message["body"]))
      return 'printed a line that is not an object with "src", "dest" and a "body" object';
    // A node may forward a client's request unchanged, so any known name is a valid source.
    for (const field of ["src", "dest"]) {
      const name = message[field];
      if (typeof name !== "string") return `printed a message whose "${field}" is not a string`;
      if (this.#nodes.has(name) || this.#services.has(name) || CLIENT.test(name)) continue;
      const nodes = [...this.#nodes.keys()];
      const known = `${nodes[0]} to ${nodes.at(-1)}, a client, or ${[...this.#services.keys()].join(", ")}`;
      return `printed a message whose "${field}" is unknown; it must be ${known}`;
    }
    return message as unknown as Message;
  }
}
