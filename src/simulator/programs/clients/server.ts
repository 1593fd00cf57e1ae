/** The interfaces between clients and nodes, and the server for nodes that pass handlers to `context.serve`. */
import { isMapping } from "../../../shared/json.js";
import { parseExact } from "../../workloads/json.js";
import type { Body } from "../../workloads/replies.js";
import type { Death } from "../runner.js";
import type { ScriptHost } from "../scripts.js";
import type { EngineState } from "../engine-state.js";

/** What the clients need from the program host. */
export interface ClientHost {
  readonly engine: EngineState;
  readonly scripts: ScriptHost;
  /** Counts the starts and stops of each node. */
  readonly lives: Uint32Array;
  /** The nodes that have died so far. */
  readonly crashes: readonly (Death & { readonly node: number; readonly ms: number })[];
  /** The tick by which TCP has delivered everything that the faults held up. */
  heldUntil(): number;
  /** Whether the programs' stderr can be discarded. */
  isQuiet(): boolean;
  /** Runs `Clients.event` on the event loop of a node in the current shard. */
  turn(node: number): void;
}

/** A message of Maelstrom's protocol. */
export interface Message {
  readonly src: string;
  readonly dest: string;
  readonly body: Body;
}

/** Hands a request to a node. Must be called within one of that node's turns. */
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
    // Copy in both directions, so that the history and the node share no mutable objects.
    const copy = (value: object): Body => parseExact(JSON.stringify(value)) as Body;
    const reply = (fields: object): void =>
      sink.reply(node, { src: dest, dest: src, body: { ...copy(fields), in_reply_to: id } });
    const succeed = (fields: unknown): void => {
      // Only a plain object supplies reply fields. Any other result, such as the Set that `add` returns, is ignored.
      const isPlainObject = isMapping(fields) && !(Symbol.iterator in fields);
      const replyFields = isPlainObject ? fields : {};
      reply({ ...replyFields, type: `${type}_ok` });
    };
    // Only an error with one of Maelstrom's codes is a reply. Any other is a bug, and ends the node.
    const fail = (error: unknown): void => {
      const { code, message: text } = Object(error) as { code?: unknown; message?: unknown };
      if (!Number.isInteger(code) || error instanceof DOMException) throw error;
      reply({ type: "error", code, text });
    };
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
