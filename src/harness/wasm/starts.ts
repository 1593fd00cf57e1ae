/**
 * Measures the start-up phases of each built-in kernel, with a new process per sample. A kernel runs in several
 * configurations: as TypeScript, and as WASM under each variant, which is a set of V8 flags that selects compiler
 * tiers. Each round samples every configuration once, in random order, so that machine drift affects them equally.
 */
import { WASM_PHASES, type WasmStart, type WasmVariant } from "../../records/wasm/record.js";
import { childSeed, shuffled, uniform } from "../verdicts/random.js";
import { checkAgreed } from "./agreement.js";
import { untilStopped } from "./child-process.js";
import {
  HEADLINE_BYTES,
  KERNEL_CASES,
  type RowSource,
  type StartReply,
} from "../tasks/wasm/messages.js";
import type { TimedBackend } from "../tasks/wasm/declaration.js";
import type { MemoryPlan } from "./memory.js";
import { ratioOf, sampled } from "./sampled.js";

export interface StartsPlan extends Omit<MemoryPlan, "rounds"> {
  readonly variants: readonly WasmVariant[];
  /** The number of processes for each configuration. */
  readonly samples: number;
  readonly warmUpMs: number;
}

/** One way to start a kernel, with its samples so far. */
interface Configuration {
  readonly backend: TimedBackend;
  readonly variant: string;
  readonly flags: readonly string[];
  readonly samples: StartReply[];
}

/** The number of times that `measureStarts` calls `plan.onStep` to report progress. */
export function startsSteps({ samples }: Pick<StartsPlan, "samples">): number {
  return KERNEL_CASES.length * samples;
}

/**
 * @returns one row for each kernel and configuration. If the plan is aborted, only finished kernels have rows.
 * @throws TrialFailure when two samples of a kernel end in different results
 */
export async function measureStarts(plan: StartsPlan): Promise<WasmStart[]> {
  const rows: WasmStart[] = [];
  for (const { id } of KERNEL_CASES) {
    const configurations = await sampleKernel(id, plan);
    const stoppedInFirstRound = configurations.some(({ samples }) => samples.length === 0);
    if (stoppedInFirstRound) return rows;
    // Every tier must give the same result. Otherwise times would mean nothing.
    checkAgreed(
      `${id}, all starts`,
      configurations.flatMap(({ samples }) => samples.map(({ digest }) => digest)),
    );
    // `untilStopped` ignores the error of a process that Ctrl-C has ended.
    await untilStopped(plan.signal, async () => {
      const kernelRows: WasmStart[] = [];
      for (const each of configurations)
        kernelRows.push(await rowOf(id, each, configurations, plan));
      rows.push(...kernelRows);
    });
  }
  return rows;
}

/** Runs all rounds of one kernel, and returns its configurations with their samples. */
async function sampleKernel(kernel: string, plan: StartsPlan): Promise<Configuration[]> {
  const configurations: Configuration[] = [
    { backend: "ts", variant: "default", flags: [], samples: [] },
  ];
  for (const { name, flags, available } of plan.variants) {
    if (available) configurations.push({ backend: "wasm", variant: name, flags, samples: [] });
  }
  const random = uniform(childSeed(plan.seed, `starts ${kernel}`));
  for (let round = 0; round < plan.samples && !plan.signal.aborted; round++) {
    plan.onStep(`${kernel}, start-up sample ${round + 1} of ${plan.samples}`);
    for (const configuration of shuffled(configurations, random)) {
      if (plan.signal.aborted) break;
      await untilStopped(plan.signal, async () => {
        configuration.samples.push(
          await sampleOnce(kernel, configuration, configuration.flags, plan),
        );
      });
    }
  }
  return configurations;
}

/** Starts the kernel in a new process with these V8 flags, and returns what that process measured. */
async function sampleOnce(
  kernel: string,
  { backend, variant }: Configuration,
  flags: readonly string[],
  { ask: askNewProcess, warmUpMs }: StartsPlan,
): Promise<StartReply> {
  const source: RowSource = { kernel, scope: "compute", bytes: HEADLINE_BYTES, backend };
  const label = `${kernel}, ${backend}, ${variant}`;
  const reply = await askNewProcess(label, flags, { ask: "start", source, warmUpMs });
  return reply.start!;
}

/**
 * Builds the row of one configuration. The record calls its backend `arm`, and has two ratios of steady times:
 * `overDefault` is this one divided by that of the default variant, and `tsOver` is TypeScript's divided by this one.
 */
async function rowOf(
  kernel: string,
  configuration: Configuration,
  kernelConfigurations: readonly Configuration[],
  plan: StartsPlan,
): Promise<WasmStart> {
  const { backend, variant, flags, samples } = configuration;
  const defaultConfiguration = kernelConfigurations.find(
    (each) => each.backend === backend && each.variant === "default",
  )!;
  const tsConfiguration = kernelConfigurations.find((each) => each.backend === "ts")!;
  const isDefault = configuration === defaultConfiguration;
  const isWasmWithoutFlags = backend === "wasm" && flags.length === 0;
  // The tier that the code reaches is read in an extra process, because --allow-natives-syntax would change the times.
  const { tier } = await sampleOnce(
    kernel,
    configuration,
    [...flags, "--allow-natives-syntax"],
    plan,
  );
  return {
    kernel,
    arm: backend,
    variant,
    digest: samples[0]!.digest,
    tier,
    phases: WASM_PHASES.map((phase) => {
      const times = samples.map(({ phases }) => phases[phase]);
      return { phase, ...sampled(times, plan.seed, `${kernel} ${backend} ${variant} ${phase}`) };
    }),
    overDefault: isDefault
      ? null
      : ratioOf(steadyTimes(configuration), steadyTimes(defaultConfiguration)),
    tsOver: isWasmWithoutFlags
      ? ratioOf(steadyTimes(tsConfiguration), steadyTimes(configuration))
      : null,
  };
}

/** Each sample's time for one batch of work after the warm-up. */
function steadyTimes({ samples }: Configuration): number[] {
  return samples.map(({ phases }) => phases.steady);
}
