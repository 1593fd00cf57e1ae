/**
 * Tracks which nodes serve requests, sets them up (`init` and `topology`), and queues the clients' requests for them.
 * A node serves either with handler functions, or by launching a Maelstrom program that reads JSON lines from stdin.
 *
 * A "turn" is one run of a node's event loop. During a turn, `running()` is that loop, and `ownProcess`, `ownStdio` and
 * `ownConsole` return that node's simulated objects.
 */
import { isMapping } from "../../../../shared/json.js";
import * as CONTEXT from "../../../../../assembly/runtime/layout/context.js";
import type { NodeBundle } from "../../../../protocols/program.js";
import type { SeededStream } from "../../../../shared/seeded.js";
import { running } from "../../nodes/loop.js";
import { ownProcess } from "../../nodes/modules.js";
import { ownConsole } from "../../nodes/process.js";
import { ownStdio } from "../../nodes/stdio.js";
import { timers } from "../../nodes/timers.js";
import type { Body } from "../../workloads/replies.js";
import { topologyOf } from "../../workloads/topologies.js";
import { moduleOf } from "../mix.js";
import { startGo, type Stdin } from "./go-process.js";
import { SETUP_MS, type Load } from "./protocol.js";
import { Router } from "./router.js";
import {
  handlerServer,
  type ClientHost,
  type Deliver,
  type ReplySink,
  type Handlers,
  type Message,
} from "./server.js";

/** The client that sends `init` and `topology`. */
const SETUP_CLIENT = "c0";
/**
 * All nodes are up after 1 s. As in Maelstrom, their programs then launch almost together: each at `from` plus a random
 * delay below `spread`.
 */
const LAUNCH_MS = { from: 1000, spread: 50 } as const;
/** The earliest time at which a program gets its topology. */
const TOPOLOGY_AT_MS = 1500;
const FIRST_PID = 1000;

/** A function that imports a script, or the path of a Go module among the node's bundled files. */
type MaelstromProgram = (() => unknown) | string;

/** A node process that has called `serve`. */
interface Server {
  /** The node's count of starts and stops when it called `serve`. Once the count changes, this process is gone. */
  readonly life: number;
  deliver: Deliver;
  /** True once the setup is complete. */
  isReady: boolean;
}

interface QueuedRequest {
  readonly node: number;
  readonly server: Server;
  readonly request: Message;
}

/** An `init` or `topology` request that is awaiting its reply. */
interface SetupRequest {
  readonly node: number;
  readonly server: Server;
  readonly type: string;
  readonly sentMs: number;
  /** Continues the setup after a valid reply. */
  readonly next: () => void;
}

export class Servers {
  /** The number of nodes that serve requests, starting at node 0. */
  readonly count: number;
  /** The requests sent so far, including those of the setup. */
  requests = 0;
  readonly #host: ClientHost;
  /** Gets the nodes' replies, and fails the trial when a node makes a `mistake`. */
  readonly #sink: ReplySink;
  readonly #random: SeededStream;
  /** The nodes' names in messages, such as "n0". */
  readonly #names: readonly string[];
  /** Each node's suggested neighbours, or undefined if the workload has no topology. */
  readonly #topology: Body | undefined;
  readonly #router: Router;
  readonly #servers: (Server | undefined)[] = [];
  /** The unanswered setup requests, by `msg_id`. */
  readonly #setups = new Map<unknown, SetupRequest>();
  #lastSetupId = 0;
  /** The next message `id`. Maelstrom sets this field, and some programs derive their own ids from it. */
  #nextMessageId = 0;
  /** The clients' requests that are not yet delivered. */
  #waiting: QueuedRequest[] = [];
  /** Carries a request from `#deliverInTurn` to `passOn`, which the host calls back without arguments. */
  #due: QueuedRequest | undefined;

  /** @param load the workload's parameters, in which `servers` is 0 if all nodes serve */
  constructor(host: ClientHost, load: Load, sink: ReplySink, random: SeededStream) {
    this.count = load.servers || host.engine.plan.nodes;
    this.#host = host;
    this.#sink = sink;
    this.#random = random;
    this.#names = Array.from({ length: this.count }, (_, node) => `n${load.firstNodeName + node}`);
    const { hasTopology } = host.engine.program.declared!.workload!;
    const shape = hasTopology ? load["topology"] : undefined;
    this.#topology = shape === undefined ? undefined : topologyOf(shape, this.#names);
    this.#router = new Router(this.#names, sink, (below) => random.below(below));
    host.scripts.onServe = (handlersOrProgram) => this.#serve(handlersOrProgram);
  }

  /** True when no node has ever served. */
  get isEmpty(): boolean {
    return this.#servers.length === 0;
  }

  /** Whether any node is still being set up, or was paused before its setup began. */
  get areStarting(): boolean {
    const { kernels, context } = this.#host.engine;
    return this.#names.some((_, node) => {
      const server = this.#servers[node];
      if (server === undefined) return kernels.isPaused(context, node) === 1;
      return !server.isReady && this.#isAlive(node, server);
    });
  }

  /** Queues a request from the client `src`. Returns false, and queues nothing, if the node is down or not ready. */
  send(node: number, src: string, body: Body): boolean {
    const server = this.#servers[node];
    if (server?.isReady !== true || !this.#isAlive(node, server)) return false;
    this.requests++;
    this.#waiting.push({ node, server, request: { src, dest: this.#names[node]!, body } });
    return true;
  }

  /** Gives the node a turn for this request at once. Returns false when it is down, paused or not ready. */
  sendNow(node: number, src: string, body: Body): boolean {
    const { kernels, context } = this.#host.engine;
    if (kernels.isPaused(context, node) === 1 || !this.send(node, src, body)) return false;
    // `send` has just queued the request. Take it back out, to deliver it now.
    this.#deliverInTurn(this.#waiting.pop()!);
    return true;
  }

  /** Delivers the queued requests to the nodes in the current shard (range of nodes), except to paused ones. */
  deliver(): void {
    if (this.#waiting.length === 0) return;
    const { engine } = this.#host;
    const first = engine.at(CONTEXT.FIRST);
    const end = engine.at(CONTEXT.END);
    this.#waiting = this.#waiting.filter((queued) => {
      const { node, server } = queued;
      const isInShard = node >= first && node < end;
      const staysQueued = !isInShard || engine.kernels.isPaused(engine.context, node) === 1;
      if (staysQueued) return true;
      // The request leaves the queue: it is delivered, or dropped if its server has died.
      if (this.#isAlive(node, server)) this.#deliverInTurn(queued);
      return false;
    });
  }

  /** Has the host run a turn of the request's node, in which the host calls `passOn`. */
  #deliverInTurn(queued: QueuedRequest): void {
    this.#due = queued;
    this.#host.turn(queued.node);
  }

  /** Hands the due request to its server. */
  passOn(): void {
    this.#due!.server.deliver(this.#due!.request);
  }

  /**
   * Fails setup requests that have timed out. Setup may need other nodes, so the timeout counts from the end of the
   * faults.
   * @param overdueMs a request that has been waiting since before this time has timed out
   * @param faultsOverMs when the faults end
   * @returns true if no setup request is pending
   */
  checkSetup(overdueMs: number, faultsOverMs: number): boolean {
    for (const [id, { node, server, type, sentMs }] of this.#setups) {
      if (!this.#isAlive(node, server)) this.#setups.delete(id);
      else if (Math.max(sentMs, faultsOverMs) < overdueMs) {
        const hint = `it must print {"src":"${this.#names[node]}","dest":"${SETUP_CLIENT}","body":{"type":"${type}_ok","in_reply_to":${String(id)}}} and a line break`;
        this.#sink.mistake(node, `did not reply to ${type} within ${SETUP_MS / 1000} s; ${hint}`);
      }
    }
    return this.#setups.size === 0;
  }

  /**
   * Consumes a reply to `init` or `topology`: checks it, and continues the node's setup.
   * @returns false, without any effect, if the message is for another client
   */
  takesReply(node: number, { dest, body }: Message, line?: string): boolean {
    if (dest !== SETUP_CLIENT) return false;
    const setup = this.#setups.get(body["in_reply_to"]);
    if (setup === undefined) {
      const isSuccessWithoutId =
        !Number.isInteger(body["in_reply_to"]) && String(body["type"]).endsWith("_ok");
      if (isSuccessWithoutId)
        this.#sink.mistake(
          node,
          `sent a reply whose "in_reply_to" is not the msg_id of a request`,
          line,
        );
      return true;
    }
    this.#setups.delete(body["in_reply_to"]);
    if (body["type"] === "error")
      this.#sink.mistake(
        node,
        `sent an invalid reply: ${setup.type} must not return an error`,
        line,
      );
    else if (this.#sink.accepts(node, body, setup.type, line)) setup.next();
    return true;
  }

  #isAlive(node: number, { life }: Server): boolean {
    return this.#host.lives[node] === life;
  }

  /** Implements `context.serve` for the running node. */
  #serve(handlersOrProgram: unknown): void {
    const { id: node } = running();
    const earlier = this.#servers[node];
    if (earlier !== undefined && this.#isAlive(node, earlier))
      throw new Error("serve() can be called only once");
    if (node >= this.count) return;
    const server: Server = { life: this.#host.lives[node]!, deliver: () => {}, isReady: false };
    this.#servers[node] = server;
    if (isMapping(handlersOrProgram)) this.#serveHandlers(node, server, handlersOrProgram);
    else if (typeof handlersOrProgram === "function" || typeof handlersOrProgram === "string")
      this.#serveProgram(node, server, handlersOrProgram as MaelstromProgram);
    else throw new TypeError("serve() needs handlers, or a function that imports a program");
  }

  /** Handlers get no `init`. They get the topology after the current callback, if there is a handler for it. */
  #serveHandlers(node: number, server: Server, handlers: Readonly<Record<string, unknown>>): void {
    const { requests: requestTypes } = this.#host.engine.program.declared!.workload!;
    const missing = requestTypes.filter((type) => typeof handlers[type] !== "function");
    if (missing.length > 0)
      throw new TypeError(`serve() needs a handler for ${missing.join(" and ")}`);
    server.deliver = handlerServer(node, handlers as Handlers, this.#sink);
    running().onInput(() => this.#offerTopology(node, server, "topology" in handlers));
  }

  /** Schedules the launch of a Maelstrom program on the running node, followed by its setup. */
  #serveProgram(node: number, server: Server, program: MaelstromProgram): void {
    // Other nodes may launch first. Their lines are collected until this program has got its `init`.
    const earlyLines: Buffer[] = [];
    let onPeerLine: Stdin = (line) => void earlyLines.push(line);
    this.#router.listen((line) => onPeerLine(line));

    const launchMs = LAUNCH_MS.from + this.#random.below(LAUNCH_MS.spread);
    runAt(launchMs, () => {
      const stdin = this.#launch(node, server, program);
      server.deliver = (request) =>
        stdin(Buffer.from(`${JSON.stringify({ id: this.#nextMessageId++, ...request })}\n`));
      this.#sendInit(node, server);
      onPeerLine = stdin;
      earlyLines.splice(0).forEach(stdin);
    });
  }

  /** Starts a program, with its stdout connected to the router, and returns its stdin. */
  #launch(node: number, server: Server, program: MaelstromProgram): Stdin {
    const { engine } = this.#host;
    const bundle = moduleOf(engine.program, engine.seed, node, running().startMs) as NodeBundle;
    const isQuiet = this.#host.isQuiet();
    ownStdio().takeLines(this.#router.route);
    // Under Maelstrom all processes share one machine, so the pid must differ for each node and each restart.
    Object.assign(ownProcess(), { pid: FIRST_PID + server.life * this.count + node });
    if (typeof program === "string") return startGo(bundle, program, isQuiet);
    return startScript(program, isQuiet);
  }

  /** The first step of a program's setup. Once the program has answered, the topology follows. */
  #sendInit(node: number, server: Server): void {
    const init = { type: "init", node_id: this.#names[node]!, node_ids: this.#names };
    this.#sendSetupRequest(node, server, init, () =>
      runAt(TOPOLOGY_AT_MS, () => this.#offerTopology(node, server, true)),
    );
  }

  /** The last step of the setup: sends the topology if there is one and the node wants it, then marks it as ready. */
  #offerTopology(node: number, server: Server, isWanted: boolean): void {
    const topology = this.#topology;
    const ready = () => void (server.isReady = true);
    if (topology === undefined || !isWanted) ready();
    else this.#sendSetupRequest(node, server, { type: "topology", topology }, ready);
  }

  #sendSetupRequest(
    node: number,
    server: Server,
    body: Body & { type: string },
    next: () => void,
  ): void {
    const id = ++this.#lastSetupId;
    this.requests++;
    this.#setups.set(id, { node, server, type: body.type, sentMs: running().world.nowMs(), next });
    server.deliver({ src: SETUP_CLIENT, dest: this.#names[node]!, body: { ...body, msg_id: id } });
  }
}

/** Calls back on the running node's event loop at this time of the trial, or as soon as possible if it has passed. */
function runAt(ms: number, callback: () => void): void {
  const loop = running();
  const nowMs = loop.world.nowMs();
  if (ms > nowMs) timers.setTimeout(callback, ms - nowMs);
  else loop.onInput(callback);
}

/** @param isQuiet whether to discard what the script logs to stderr through `console` */
function startScript(importScript: () => unknown, isQuiet: boolean): Stdin {
  if (isQuiet) Object.assign(ownConsole(), { warn() {}, error() {} });
  // If the import fails, the unhandled rejection ends the node.
  void importScript();
  return (line) => ownStdio().feed(line);
}
