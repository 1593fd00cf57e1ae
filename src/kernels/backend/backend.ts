/**
 * The interface that both backends implement: the kernels and a protocol's steps, over one memory. WASM returns a u32
 * as a signed value, so callers apply `>>> 0` if the top bit may be set.
 */
import type { Kernels } from "../functions.js";

export type BackendName = "wasm" | "ts";

/**
 * A protocol's step functions. Each processes one shard (a range of nodes). `context` is the address of the block of
 * memory that describes the shard.
 */
export interface Steps {
  /** Sets up the state before the first tick. */
  start?(context: number): void;
  /** Adds the shard's part to the counters from which the protocol's measures (its reported figures) are computed. */
  measure?(context: number): void;
  /** Handles the messages that arrive in this tick. */
  receive(context: number): void;
  /** Lets the nodes that are due in this tick act on their own, for example to gossip. */
  act(context: number): void;
  /** Checks all nodes for states that must never occur. Absent if the protocol's own loops check this. */
  never?(context: number): void;
  /** The next tick at which `receive` or `act` has work besides messages. Without it every tick is run. */
  nextWork?(context: number): number;
}

export interface Backend {
  readonly name: BackendName;
  readonly kernels: Kernels;
  /**
   * Returns a protocol's steps, or throws if the module does not export them.
   * @param symbol the prefix of their exported names: "rumor" stands for rumorReceive, rumorAct and so on
   */
  steps(symbol: string): Steps;
  /** Present only if the steps were compiled with runtime checks; see step-checks.ts. */
  readonly takeWarnings?: (() => Record<string, string>) | undefined;
}

/** Looks up the functions of a protocol among a module's exports. */
export function findSteps(exports: Record<string, unknown>, symbol: string): Steps {
  const receive = exports[`${symbol}Receive`];
  const act = exports[`${symbol}Act`];
  if (typeof receive !== "function" || typeof act !== "function") {
    throw new Error(`hearsay bug: no steps exported for ${symbol}`);
  }
  const start = exports[`${symbol}Start`] as Steps["start"];
  const measure = exports[`${symbol}Measure`] as Steps["measure"];
  const never = exports[`${symbol}Never`] as Steps["never"];
  const nextWork = exports[`${symbol}NextWork`] as Steps["nextWork"];
  return {
    receive: receive as Steps["receive"],
    act: act as Steps["act"],
    ...(start === undefined ? {} : { start }),
    ...(measure === undefined ? {} : { measure }),
    ...(never === undefined ? {} : { never }),
    ...(nextWork === undefined ? {} : { nextWork }),
  };
}
