/**
 * One process of a node, from its start to its end: its own copy of the bundle's modules, on its own event loop.
 * The node's code runs in turns: `loop.turn(event)` calls `event`, and then all the callbacks that follow from it.
 */
import { Script } from "node:vm";
import type { NodeBundle } from "../../../protocols/program.js";
import { checkTime } from "../../../shared/check.js";
import { InputError } from "../../../shared/errors.js";
import { addressOf, nodeOf } from "./addresses.js";
import { checkDefinition, checkedArgv, checkedEnv } from "./check-definition.js";
import { requireInProperties } from "./comparisons.js";
import type { NodeContext, NodeDefinition } from "./definition.js";
import { isRefusal } from "./errors.js";
import { attachDisk } from "./files/module.js";
import { ownGlobal } from "./own-global.js";
import { Loop, running } from "./loop.js";
import { requireModule, ownProcess } from "./modules.js";
import {
  hasConnection,
  hasStreamSockets,
  receiveSegment,
  remoteConnections,
  takeBackSegment,
  type PeerFate,
} from "./net/connection.js";
import { ownConsole, unsetVariables } from "./process.js";
import { BUNDLE_URL } from "./stack.js";
import { ownStdio } from "./stdio.js";
import { bindings as udpBindings, hasReceiver, receiveDatagram } from "./udp.js";
import { PACKET, type Packet, type World } from "./world.js";

/**
 * The names through which a bundle's code reaches the node's own module loader and globals. The bundler turns imports
 * of built-in modules into calls of `__need`, and makes the bundle pass its default export to `__loaded`.
 */
const PARAMETERS = "require, __need, __loaded, globalThis, global, process, console";
/** The size of the per-thread cache of compiled bundles. A mixed cluster needs several. */
const COMPILED_MAX = 8;

/** The view function of a node whose `start` returned none. */
export const NO_VIEW = (): null => null;

type RunBundle = (...values: unknown[]) => Promise<void>;
const compiled = new Map<string, RunBundle>();

/** Compiles the bundle to a function. Each call of it creates fresh modules, which share V8's optimised code. */
function compile({ key, code }: NodeBundle): RunBundle {
  if (!compiled.has(key)) {
    if (compiled.size === COMPILED_MAX) compiled.clear();
    // The inner function lets the bundle redeclare the parameter names. The wrapper adds no leading lines, because
    // debuggers disagree on how a line offset applies to a source map.
    const source = `((${PARAMETERS}) => (async function () {${code}\n})())`;
    const script = new Script(source, { filename: BUNDLE_URL });
    compiled.set(key, script.runInThisContext() as RunBundle);
  }
  return compiled.get(key)!;
}

/** Sets argv and env. The definition is known only after loading, so statically imported modules do not see them. */
function setArguments({ argv = [], env = {} }: NodeDefinition, context: NodeContext): void {
  const valueForNode = (value: unknown): unknown =>
    typeof value === "function" ? (value as (context: NodeContext) => unknown)(context) : value;
  const process = ownProcess() as NodeJS.Process;
  const readWhileUnset = new Set(unsetVariables());
  process.argv.push(...checkedArgv("argv", valueForNode(argv)));
  for (const [name, value] of checkedEnv("env", valueForNode(env))) {
    process.env[name] = value;
    const why = `a module read process.env.${name} before the node's environment was set`;
    if (readWhileUnset.has(name))
      running().world.noteRefusal(`${why}; load it with import() in start()`);
  }
}

export class NodeProcess {
  readonly bundle: NodeBundle;
  readonly loop: Loop;
  /** undefined until the modules are loaded. */
  definition: NodeDefinition | undefined;
  /** Returns the node's view: the state that properties inspect. It is undefined until `start` has finished. */
  view: (() => unknown) | undefined;
  readonly #rumorListeners: (() => unknown)[] = [];
  #hasRumor = false;
  /** Whether the node has called `serve`, to answer the requests of a workload. */
  #isServing = false;

  constructor(bundle: NodeBundle, id: number, world: World) {
    this.bundle = bundle;
    this.loop = new Loop(id, world);
  }

  /** Evaluates the modules without calling `start`, for checking properties. */
  load(): void {
    this.#runFirstTurn(() => this.#evaluateBundle(requireInProperties));
  }

  start(): void {
    this.#runFirstTurn(async () => {
      await this.#evaluateBundle(requireModule);
      const context = this.#context();
      setArguments(this.definition!, context);
      const view: unknown = await this.definition!.start(context);
      if (view !== undefined && typeof view !== "function")
        throw new TypeError(
          "start() must return either nothing or a function that returns the node's view",
        );
      this.view = (view as (() => unknown) | undefined) ?? NO_VIEW;
    });
  }

  /** Gives this node the rumor. A node that is still starting gets it when it registers a listener. */
  inform(): void {
    this.#hasRumor = true;
    for (const listener of this.#rumorListeners) this.loop.turn(listener);
  }

  /** Delivers a packet and runs an event loop turn for it. */
  receive(packet: Packet): void {
    // Every packet that is not a UDP datagram is a TCP segment.
    const deliver = packet.kind === PACKET.datagram ? receiveDatagram : receiveSegment;
    this.loop.turn(() => deliver(packet));
  }

  /** Whether the node has a socket that would receive this packet. */
  hasSocket(packet: Packet): boolean {
    const test = packet.kind === PACKET.datagram ? hasReceiver : hasConnection;
    return this.#inKernel(() => test(packet));
  }

  /** Accepts a packet without running a turn. The node's code sees it in the next turn. */
  buffer(packet: Packet): void {
    if (packet.kind === PACKET.datagram) this.loop.onInput(() => receiveDatagram(packet));
    else this.#inKernel(() => receiveSegment(packet));
  }

  /**
   * Lets the node catch up, in Node's order: the timers that are due, all input, and only then the immediates.
   * @param alarms the ids of the wake-ups that the node requested for its timers, and whose time has come
   */
  wake(alarms: readonly number[] = []): void {
    for (const alarm of alarms) this.loop.fireTimers(alarm);
    // A turn without an event runs whatever is queued.
    this.loop.turn(() => undefined);
  }

  /**
   * Returns an undeliverable TCP segment to this node, its sender, which notices in its next turn.
   * @param fate what happened to the receiver, such as "down" or "restarted"
   */
  takeBack(packet: Packet, fate: PeerFate): void {
    this.#inKernel(() => takeBackSegment(packet, fate));
  }

  /**
   * Breaks this node's side of its connections to the given peers. The node notices in its next turn.
   * @returns how many were in use
   */
  sever(isPeer: (peer: number) => boolean): number {
    return this.#inKernel(() => {
      let inUse = 0;
      for (const connection of remoteConnections()) {
        if (!isPeer(connection.peer)) continue;
        const wasInUse = connection.sever();
        if (wasInUse) inUse++;
      }
      return inUse;
    });
  }

  /** Closes the sockets of a process that has ended, as its kernel would. */
  closeSockets(): void {
    this.#inKernel(() => remoteConnections().forEach((each) => each.closeAtExit()));
  }

  /**
   * The restart delay, if any. A node is not restarted after an unsupported API call or an invalid definition, because
   * that would hide the error.
   */
  restartMs(): number | undefined {
    const delay = this.definition?.restartAfter;
    const error = this.loop.failure?.error;
    if (delay === undefined || error instanceof InputError || isRefusal(error)) return undefined;
    // A string has its own unit, and a number is in seconds.
    return typeof delay === "string" ? checkTime("restartAfter", delay) : 1000 * delay;
  }

  /**
   * Ends the process if its event loop is empty, as Node does, but only if the definition has `restartAfter`. Any other
   * node stays up, because it may be only one part of an application.
   */
  exitIfIdle(): void {
    const { loop } = this;
    if (this.definition?.restartAfter === undefined || !this.#isIdle()) return;
    const code = (): number => loop.events?.exitCode ?? 0;
    loop.turn(() => loop.events?.emit("beforeExit", code()));
    if (!this.#isIdle()) return;
    const error = new Error("the process exited because it had no timer or socket left");
    loop.turn(() => loop.exit(error, code()));
  }

  #isIdle(): boolean {
    const hasStarted = this.view !== undefined;
    if (!hasStarted || this.loop.failure !== undefined) return false;
    const awaitsRequestsOrRumor = this.#isServing || this.#rumorListeners.length > 0;
    if (awaitsRequestsOrRumor || !this.loop.isIdle) return false;
    return this.#inKernel(() => udpBindings().size === 0 && !hasStreamSockets());
  }

  /** Does work on this node's sockets, as its kernel would. `observe` makes it the running node without a turn. */
  #inKernel<T>(work: () => T): T {
    return this.loop.observe(this.loop.world, work);
  }

  /** Runs the first turn. A start-up error is fatal even if the node has an error listener. */
  #runFirstTurn(run: () => Promise<void>): void {
    this.loop.turn(() => run().catch((error: unknown) => this.loop.exit(error, 1)));
  }

  /** Runs the bundle's modules, and sets `definition` to their default export. */
  async #evaluateBundle(require: typeof requireModule): Promise<void> {
    let exported: unknown;
    const onLoaded = (value: unknown): unknown => (exported = value);
    attachDisk(this.loop.world.diskOf(this.loop.id), this.bundle);
    // Tell the user about the parts of the project's own build that the bundler could not reproduce.
    for (const message of this.bundle.refusals ?? []) this.loop.world.noteRefusal(message);
    const global = ownGlobal();
    const process = ownProcess();
    const console = ownConsole();
    const runBundle = compile(this.bundle);
    // The arguments match `PARAMETERS`: `require` also serves as `__need`, and `global` as `globalThis`.
    await runBundle(require, require, onLoaded, global, global, process, console);
    this.definition = checkDefinition(exported);
  }

  #context(): NodeContext {
    const { loop } = this;
    const { id, world } = loop;
    return {
      id,
      nodes: world.nodes,
      address: addressOf(id),
      addressOf,
      nodeOf: (address) => {
        const node = nodeOf(address);
        if (node === undefined)
          throw new RangeError(`nodeOf(): no node has the address ${address}`);
        return node;
      },
      disk: world.diskOf(id),
      stdin: { write: (data) => ownStdio().feed(data), end: () => ownStdio().feed(null) },
      onStdout: (listener) => ownStdio().takeLines(listener),
      setting: (name, otherwise) => loop.world.setting(name, otherwise),
      report: {
        informed: () => loop.world.reportInformed(),
        up: (node) => loop.world.reportMember(node, true),
        down: (node) => loop.world.reportMember(node, false),
      },
      serve: (server) => {
        this.#isServing = true;
        loop.world.serve?.(server);
      },
      onRumor: (listener) => {
        this.#rumorListeners.push(listener);
        if (this.#hasRumor) loop.onImmediate(listener);
      },
    };
  }
}
