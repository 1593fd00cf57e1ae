/** Turns, handovers and finality of Antelope's chains. */
import { buildNetwork } from "../../src/simulator/network/build.js";
import { inlineExecutor } from "../inline-trial.js";
import { oneOf } from "./settings.js";
import { exactly } from "./source.js";
import type { Outcome, Parameters, PublishedSource } from "./source.js";
import { sum } from "../../src/shared/statistics/sum.js";

const SLOT_MS = 500;

interface Setting {
  readonly producers: number;
  readonly slots: number;
  readonly latencyMs?: number;
  readonly rules?: Readonly<Record<string, number>>;
}

/** Producers that reach each other over one link or two, and what the chain measured at its end. */
async function measures({
  producers,
  slots,
  latencyMs = 1,
  rules,
}: Setting): Promise<(name: string) => number> {
  const nodes = Math.max(4, producers);
  const spec = {
    topology: "k-out",
    degree: 3,
    latency: "constant",
    latencyMs,
    lossRatio: 0,
  } as const;
  const network = await buildNetwork(spec, nodes, 1);
  const { runTrial } = await inlineExecutor("wasm", {
    protocol: "dpos-blocks",
    nodes,
    network,
    maxRounds: slots,
    parameters: { producers, slots, ...rules },
    clock: { kind: "event", tickMs: 1, periodTicks: SLOT_MS, timer: "periodic" },
  });
  const series = runTrial(1).series.measures;
  return (name) => series[name]!.at(-1)!;
}

/** Use whole turns, so that all blocks of a turn have the same weight in the means. */
const wholeTurns = (producers: number, repetitions: number): number =>
  repetitions * Math.ceil(3.5 * producers);

async function legacy(producers: number, repetitions: number): Promise<Outcome> {
  const slots = wholeTurns(producers, repetitions);
  const at = await measures({ producers, slots, rules: { repetitions } });
  const least = at("finalityLagMin");
  const most = at("finalityLagMax");
  const turn = ((most - least + 1) * SLOT_MS) / 1000;
  return {
    measures: {
      turn_s: exactly(turn),
      round_s: exactly(turn * producers),
      // Each confirmation takes a turn, and finality needs two series of them.
      needed_confirmations: exactly(((least - 1) / repetitions + 3) / 2),
      lib_lag_blocks_min: exactly(least),
      lib_lag_blocks_mean: exactly(at("finalityLagBlocks")),
      lib_lag_blocks_max: exactly(most),
      lib_lag_s_mean: exactly(at("finalityLagMs") / 1000),
    },
  };
}

/** The examples have two checks and a link between two producers: here one link, and one check that takes as long. */
async function handover(offset: number, path: Readonly<Record<string, number>>): Promise<Outcome> {
  const all = sum(Object.values(path));
  const rules = { offset, validation: all - 1 };
  // Four producers are neighbours of each other.
  const at = await measures({ producers: 4, slots: 120, rules });
  return {
    measures: {
      arrives_after_its_slot_time_ms: exactly(-at("handoverSpareTicks")),
      forks_at_handover: exactly(at("handoverForks")),
    },
  };
}

async function measure(parameters: Parameters): Promise<Outcome> {
  const { producers, repetitions = 12 } = parameters;
  if (producers !== undefined) {
    oneOf(parameters, "finality", ["legacy DPoS"]);
    return legacy(Number(producers), Number(repetitions));
  }
  if (oneOf(parameters, "finality", ["Savanna"]) === "Savanna") {
    const at = await measures({ producers: 21, slots: 60, rules: { finality: 1 } });
    const lag = at("finalityLagMin");
    return { measures: { lag_blocks: exactly(lag), lag_s: exactly((lag * SLOT_MS) / 1000) } };
  }
  const offset = parameters.produce_block_offset_ms;
  if (parameters.path_ms !== undefined) {
    return handover(Number(offset), parameters.path_ms as Record<string, number>);
  }
  const at = await measures({
    producers: 4,
    slots: 120,
    rules: { offset: Number(offset), validation: 0 },
  });
  const budget = at("handoverSpareTicks") + 1;
  return {
    measures: {
      wall_time_per_block_ms: exactly(SLOT_MS - budget / Number(repetitions)),
      budget_for_the_handover_path_ms: exactly(budget),
    },
  };
}

export const dposFigures: PublishedSource = { id: "antelope-schedule", measure };
