/**
 * Measures the memory that each of hearsay's kernels needs for a large batch, in WASM and in TypeScript. Each sample
 * gets a new process, in random order.
 */
import type { MemoryRow } from "../../records/wasm/record.js";
import { childSeed, shuffled, uniform } from "../verdicts/random.js";
import { untilStopped, type askOnce } from "./child-process.js";
import type { TimedBackend } from "../tasks/wasm/declaration.js";
import { KERNEL_CASES, MEMORY_BYTES, type MemoryReply } from "../tasks/wasm/messages.js";
import { sampled } from "./sampled.js";

export interface MemoryPlan {
  readonly rounds: number;
  readonly seed: number;
  readonly signal: AbortSignal;
  /** Sends one request to a new child process, and then stops it. */
  readonly ask: typeof askOnce;
  /** Called before each round. A round takes one sample of every kernel on each backend. */
  onStep(name: string): void;
}

export async function measureMemory(plan: MemoryPlan): Promise<MemoryRow[]> {
  const jobs = KERNEL_CASES.flatMap(({ id }) =>
    (["wasm", "ts"] as const).map((backend) => ({
      id,
      backend,
      replies: [] as MemoryReply[],
    })),
  );
  const random = uniform(childSeed(plan.seed, "memory"));
  for (let round = 0; round < plan.rounds && !plan.signal.aborted; round++) {
    plan.onStep(`memory, round ${round + 1} of ${plan.rounds}`);
    for (const job of shuffled(jobs, random)) {
      if (plan.signal.aborted) break;
      // Ctrl-C may also end the child process. `untilStopped` ignores the error that results.
      await untilStopped(plan.signal, async () => {
        job.replies.push(await sampleMemory(job.id, job.backend, plan));
      });
    }
  }
  return jobs.flatMap(({ id, backend, replies }) => {
    const [first] = replies;
    if (first === undefined) return [];
    // Everything but the times is the same in every process.
    const { growNs: _, ...byteAndPageCounts } = first;
    const grow = sampled(
      replies.map(({ growNs }) => growNs),
      plan.seed,
      `memory ${id} ${backend}`,
    );
    return [{ kernel: id, backend: backend, ...byteAndPageCounts, grow }];
  });
}

async function sampleMemory(
  kernel: string,
  backend: TimedBackend,
  { ask }: MemoryPlan,
): Promise<MemoryReply> {
  const source = { kernel, scope: "end-to-end", bytes: MEMORY_BYTES, backend } as const;
  return (await ask(`memory, ${kernel}, ${backend}`, [], { ask: "memory", source })).memory!;
}
