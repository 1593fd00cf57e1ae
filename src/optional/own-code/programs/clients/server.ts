/**
 * The interfaces between a workload's clients and the nodes. A node becomes a server, which answers requests, by
 * calling `context.serve`. This file also implements the server for a node that passes handler functions to it.
 */
import { isMapping } from "../../../../shared/json.js";
import { parseExact } from "../../workloads/json.js";
import type { Body } from "../../workloads/replies.js";
import type { Death } from "../runner.js";
import type { ScriptHost } from "../scripts.js";
import type { EngineState } from "../engine-state.js";

/** What the clients need from the host, the part of the simulator that runs the nodes' programs. */
export interface ClientHost {
  readonly engine: EngineState;
  /** Runs the processes of the TypeScript nodes. */
  readonly scripts: ScriptHost;
  /** Counts the starts and stops of each node. */
  readonly lives: Uint32Array;
  /** The nodes that have died so far. */
  readonly crashes: readonly (Death & { readonly node: number; readonly ms: number })[];
  /** The tick by which TCP has delivered everything that the faults held up. */
  heldUntil(): number;
  /** Whether the programs' stderr can be discarded. */
  isQuiet(): boolean;
  /**
   * Runs the node's event loop once, and hands it the clients' request that is due. The node must be in the current
   * shard: the range of nodes that the engine is stepping.
   */
  turn(node: number): void;
}

/** A message of Maelstrom's protocol. */
export interface Message {
  readonly src: string;
  readonly dest: string;
  readonly body: Body;
}

/** Hands a request to a node. Must be called while that node's event loop is running. */
export type Deliver = (request: Message) => void;

/** Receives the replies and protocol errors of servers. */
export interface ReplySink {
  /**
   * Takes a message for a client.
   * @param line the raw line, if the node is a Maelstrom program that prints its replies
   */
  reply(node: number, message: Message, line?: string): void;
  /** Validates a reply to a request of this type. If it is malformed, fails the trial and returns false. */
  accepts(node: number, reply: Body, type: string, line?: string): boolean;
  /**
   * Fails the trial with a protocol error.
   * @param what completes a sentence that starts with "node 3"
   */
  mistake(node: number, what: string, line?: string): void;
}

export type Handlers = Readonly<Record<string, (request: Body) => unknown>>;

/** Calls the handler for each request's type. A result becomes a "TYPE_ok" reply, and an error an "error" reply. */
export function handlerServer(node: number, handlers: Handlers, sink: ReplySink): Deliver {
  return ({ src, dest, body }) => {
    const type = body["type"] as string;
    const { msg_id: id, ...request } = body;
    const reply = (fields: object): void =>
      sink.reply(node, { src: dest, dest: src, body: { ...copy(fields), in_reply_to: id } });
    const succeed = (result: unknown): void => reply(successBody(type, result));
    const fail = (error: unknown): void => reply(errorBodyOrRethrow(error));
    let result: unknown;
    try {
      result = handlers[type]?.(copy(request));
    } catch (error) {
      return fail(error);
    }
    const isPromise = typeof (result as Promise<unknown> | undefined)?.then === "function";
    if (isPromise) void Promise.resolve(result).then(succeed, fail);
    else succeed(result);
  };
}

/** Requests and replies are copied, so that the clients and the node share no mutable objects. */
function copy(value: object): Body {
  return parseExact(JSON.stringify(value)) as Body;
}

/** Only a plain object supplies reply fields. So a handler such as `({ value }) => set.add(value)` supplies none. */
function successBody(requestType: string, result: unknown): object {
  const isPlainObject = isMapping(result) && !(Symbol.iterator in result);
  const fields = isPlainObject ? result : {};
  return { ...fields, type: `${requestType}_ok` };
}

/** An error becomes a reply if it has an integer `code`, as Maelstrom's do. Any other is a bug, and ends the node. */
function errorBodyOrRethrow(error: unknown): object {
  const { code, message: text } = Object(error) as { code?: unknown; message?: unknown };
  // A DOMException has an integer code too, but not one of Maelstrom's.
  if (!Number.isInteger(code) || error instanceof DOMException) throw error;
  return { type: "error", code, text };
}
