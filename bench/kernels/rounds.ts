/** All three kernels at work in a gossip protocol: one trial of replica-sync with 10 % loss, set-up included. */
import type { KernelVariant, KernelBench } from "./bench.js";

const LOSS = 0.1;
const SEED = 1;
const BYTES_PER_NODE = 790;

async function variantOf(name: "wasm" | "ts", nodes: number): Promise<KernelVariant> {
  // The other benches need no simulator.
  const { completeGraph, inlineExecutor } = await import("../inline-trial.js");
  const network = completeGraph(nodes, LOSS);
  const trials = await inlineExecutor(name, { protocol: "replica-sync", nodes, network });
  let digest = "";
  return {
    name,
    run: () => {
      digest = trials.runTrial(SEED).digest;
    },
    digest: () => digest,
  };
}

export const roundsBenches: readonly KernelBench[] = [
  {
    id: "rounds/replica-sync",
    title: "Gossip rounds with sampling, dedup and Merkle trees",
    scope: "compute",
    operation: "node",
    sizes: [256, 4096, 65_536],
    headlineSize: 4096,
    async prepare(nodes, only) {
      const names = (["wasm", "ts"] as const).filter((name) => (only ?? name) === name);
      const variants = await Promise.all(names.map((name) => variantOf(name, nodes)));
      return { arms: variants, operations: nodes, workingSetBytes: nodes * BYTES_PER_NODE };
    },
  },
];
