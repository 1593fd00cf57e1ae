/** Starts the two new child processes that each round of timing gets: one for the base, and one for the head. */
import { availableParallelism } from "node:os";
import { readDisturbance, shareCore } from "../timer/cores.js";
import type { Sides } from "../../project/names.js";
import type { VariantSource } from "./messages.js";
import { VariantProcess, type VariantProcessOptions } from "./variant-process.js";

/** Where the base and the head find the benchmark function to time. */
export type Pair = Sides<VariantSource>;

export type Child = Pick<VariantProcess, "pid" | "ask" | "stop" | "close"> &
  Partial<Pick<VariantProcess, "cleanUp">>;

/** The system services that a round uses. */
export interface Machine {
  start(options: VariantProcessOptions): Child;
  now(): number;
  cores(): number;
  /** Pins processes to the same CPU core. */
  readonly shareCore: typeof shareCore;
  /** Reads how much CPU time the machine has lost to its hypervisor or to throttling. */
  readonly readDisturbance: typeof readDisturbance;
}

export const THIS_MACHINE: Machine = {
  start: (options) => new VariantProcess(options),
  now: () => performance.now(),
  cores: availableParallelism,
  shareCore,
  readDisturbance,
};

export interface Children extends Sides<Child> {
  readonly machine: Machine;
}

/**
 * Each child gets a dummy environment variable of a random length below this limit. The environment lies above the
 * stack, so its length shifts the stack, whose alignment can affect speed. One page covers every alignment.
 */
const PADDING_BYTES = 4096;

/**
 * Randomises the start order and the stack position in each round, so that neither can bias a whole run.
 * @param seed for Math.random on both sides
 */
export function startBoth(
  random: () => number,
  machine: Machine,
  pair: Pair,
  seed?: number,
): Children {
  const baseFirst = random() < 0.5;
  const start = (side: keyof Pair): Child =>
    machine.start({
      padding: Math.floor(random() * PADDING_BYTES),
      source: pair[side],
      ...(seed !== undefined && { seed }),
    });
  const first = start(baseFirst ? "base" : "head");
  const second = start(baseFirst ? "head" : "base");
  return baseFirst
    ? { base: first, head: second, machine }
    : { base: second, head: first, machine };
}

/** Runs setup work on both sides: in parallel if there are several cores, otherwise in sequence. */
export async function onBoth<T>(
  { base, head, machine }: Children,
  work: (child: Child, side: keyof Pair) => Promise<T>,
): Promise<[T, T]> {
  if (machine.cores() > 1) return Promise.all([work(base, "base"), work(head, "head")]);
  return [await work(base, "base"), await work(head, "head")];
}
