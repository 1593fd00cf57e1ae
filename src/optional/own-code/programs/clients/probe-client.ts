/**
 * The client that sends probe reads: extra reads that measure when a value has reached every node (see probes.ts). They
 * run in a second copy of the trial, so a TrialFailure thrown here ends only that copy.
 */
import { TrialFailure } from "../../../../shared/errors.js";
import type { Body } from "../../workloads/replies.js";
import type { SetLog } from "../../workloads/set-log.js";
import { Probes, TOO_COSTLY } from "./probes.js";
import type { ClientHost, Message } from "./server.js";
import type { Servers } from "./servers.js";

/** A name that cannot collide with the workload's clients. */
const CLIENT_NAME = "c9999999";
export const NOT_LOCAL = "a node did not answer a probe read immediately";

export class ProbeClient {
  readonly #log: SetLog;
  readonly #servers: Servers;
  readonly #probes: Probes;
  #lastMsgId = 0;
  #reply: Body | undefined;

  constructor({ engine, scripts, lives }: ClientHost, servers: Servers, log: SetLog) {
    this.#log = log;
    this.#servers = servers;
    this.#probes = new Probes(log, engine.program.probedNodes!, (node) => this.#read(node));
    scripts.watchStates((_, node) => this.#probes.noteTurn(node, lives[node]!));
  }

  step(nowMs: number, isLast?: boolean): void {
    this.#probes.step(nowMs, isLast);
    if (this.#probes.isOverBudget) throw new TrialFailure(TOO_COSTLY);
  }

  /** @returns true for a message to this client */
  takesReply({ dest, body }: Message): boolean {
    if (dest === CLIENT_NAME && body["in_reply_to"] === this.#lastMsgId) this.#reply = body;
    return dest === CLIENT_NAME;
  }

  /** Reads a node's values, or returns undefined if it cannot be read. `takesReply` gets the reply during `sendNow`. */
  #read(node: number): readonly unknown[] | undefined {
    if (!this.#servers.sendNow(node, CLIENT_NAME, { type: "read", msg_id: ++this.#lastMsgId }))
      return undefined;
    if (this.#reply?.["in_reply_to"] !== this.#lastMsgId) throw new TrialFailure(NOT_LOCAL);
    return this.#reply["type"] === "read_ok" ? this.#log.valuesIn(this.#reply) : undefined;
  }
}
