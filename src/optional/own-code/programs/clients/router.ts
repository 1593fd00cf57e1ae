/**
 * Routes the JSON messages that Maelstrom programs print, one per line. `dest` names one of three kinds of receiver:
 * - Another node ("n3"). The line is sent as a datagram of unlimited size.
 * - A service, which is a server that Maelstrom provides, such as a key-value store. All nodes share its state. The
 *   sender sends the line to its own service port, so it has network latency and is counted, but no partition stops it.
 * - A client ("c1"). The line goes straight to the `ReplySink`.
 *
 * One router serves all nodes. `running()` is the event loop of the node whose code is running now.
 */
import { isMapping } from "../../../../shared/json.js";
import { dgram } from "../../nodes/dgram.js";
import { running } from "../../nodes/loop.js";
import { PACKET } from "../../nodes/world.js";
import { parseExact } from "../../workloads/json.js";
import { SERVICES, type Service } from "../../workloads/services.js";
import type { ReplySink, Message } from "./server.js";

/** The UDP ports on which each node receives lines: for its program, and for services. */
const PORT = { node: 1, service: 2 } as const;
const CLIENT_NAME = /^c\d+$/;

export class Router {
  readonly #nodeIdsByName: ReadonlyMap<string, number>;
  readonly #services: ReadonlyMap<string, Service>;
  readonly #sink: ReplySink;

  constructor(names: readonly string[], sink: ReplySink, random: (below: number) => number) {
    this.#nodeIdsByName = new Map(names.map((name, node) => [name, node]));
    this.#services = new Map(Object.entries(SERVICES).map(([name, make]) => [name, make(random)]));
    this.#sink = sink;
  }

  /** From now on, `onLine` gets the lines for the running node. */
  listen(onLine: (line: Buffer) => void): void {
    dgram.createSocket("udp4").on("message", onLine).bind(PORT.node);
    dgram.createSocket("udp4").on("message", this.#callService).bind(PORT.service);
  }

  /** Runs a service's request on the node that sent it. The reply is routed like any other line. */
  readonly #callService = (line: Buffer): void => {
    const { src, dest, body } = parseExact(line.toString()) as Message;
    const service = this.#services.get(dest)!;
    const reply = { ...service(src, body), in_reply_to: body["msg_id"] };
    this.route(JSON.stringify({ src: dest, dest: src, body: reply }));
  };

  /** Routes a line that the running node has printed. */
  readonly route = (line: string): void => {
    const loop = running();
    const hasDied = loop.failure !== undefined;
    if (hasDied) return;
    const messageOrMistake = this.#parse(line);
    if (typeof messageOrMistake === "string")
      return this.#sink.mistake(loop.id, messageOrMistake, line);
    const message = messageOrMistake;
    const peer = this.#nodeIdsByName.get(message.dest);
    const isForClient = peer === undefined && !this.#services.has(message.dest);
    if (isForClient) return this.#sink.reply(loop.id, message, line);
    const isForService = peer === undefined;
    loop.send({
      kind: PACKET.datagram,
      peer: isForService ? loop.id : peer,
      fromPort: PORT.node,
      toPort: isForService ? PORT.service : PORT.node,
      // An ordinary unicast datagram has no flag (`end`) and no group address (`number`).
      end: 0,
      number: 0,
      body: Buffer.from(`${line}\n`),
    });
  };

  /** Returns the message in a line, or else a text that says what the node did wrong. */
  #parse(line: string): Message | string {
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
      if (this.#nodeIdsByName.has(name) || this.#services.has(name) || CLIENT_NAME.test(name))
        continue;
      const nodes = [...this.#nodeIdsByName.keys()];
      const known = `${nodes[0]} to ${nodes.at(-1)}, a client, or ${[...this.#services.keys()].join(", ")}`;
      return `printed a message whose "${field}" is unknown; it must be ${known}`;
    }
    return message as unknown as Message;
  }
}
