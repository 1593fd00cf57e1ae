/** Lets the microscope and the playground look at a trial after each of its ticks. */
import * as CONTEXT from "../../../../assembly/runtime/layout/context.js";
import type { Backend } from "../../../kernels/backend/backend.js";
import type { Prepared } from "../../../simulator/engine/plan/prepare.js";

interface TickHook {
  /** @param contextAt the address of the worker's context, a record of u32 fields that kernels need */
  readonly afterTick: (contextAt: number, tick: number) => void;
  /** Whether to run the ticks too in which no node has work. Churn can take a node down in any tick. */
  readonly runsIdleTicks: boolean;
}

/**
 * Wraps the backend of a trial on one worker, so that it calls `afterTick` once all nodes have acted. A failure
 * detector first simulates its past, with ticks of its own that also start at 0. These are left out.
 */
export function withTickHook(
  backend: Backend,
  { plan, memory }: Pick<Prepared, "plan" | "memory">,
  { afterTick, runsIdleTicks }: TickHook,
): Backend {
  const words = new Uint32Array(memory.buffer);
  return {
    ...backend,
    steps(symbol) {
      const steps = backend.steps(symbol);
      // In a tick, the engine calls `act` once for each shard of the nodes.
      const act = (contextAt: number): void => {
        steps.act(contextAt);
        const context = contextAt >>> 2;
        const isLastShard = words[context + CONTEXT.SHARD] === plan.shards - 1;
        const isPast = words[context + CONTEXT.IS_PAST] === 1;
        if (isLastShard && !isPast) afterTick(contextAt, words[context + CONTEXT.TICK]!);
      };
      // The engine skips ahead to the tick that `nextWork` returns.
      return { ...steps, act, ...(runsIdleTicks && { nextWork: () => 0 }) };
    },
  };
}
