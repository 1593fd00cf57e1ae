/** Finds a tick for the latencies of a network, because a latency takes a whole number of ticks. */
import { InputError } from "../../shared/errors.js";
import { DELAY_TICKS_MAX } from "../network/latency.js";
import type { Network } from "../network/network.js";
import type { Protocol } from "../../protocols/protocol.js";
import type { ClockSettings, Scenario } from "./scenario.js";

/** Possible ticks in ms, the longest first. Shorter ticks are more exact, and take more time. */
const TICKS_MS = [1, 0.5, 0.2, 0.1, 0.05, 0.02, 0.01, 0.005, 0.002, 0.001] as const;

type Distances = Pick<Network, "latency" | "topology">;

/** Share of latencies that may be shorter than a tick, and then take one tick: the tail of a distribution. */
const SHORT_SHARE_MAX = 0.1;

/**
 * The clock of a scenario without a given tick, with a tick that is not longer than the latencies. Models that monitor
 * nodes for seconds keep the usual tick, because a shorter one would only take more time.
 */
export function withFineTick(
  clock: ClockSettings,
  { endless }: Protocol,
  network: Network,
  label: (field: string) => string,
): ClockSettings {
  if (clock.kind === "round" || endless === true) return clock;
  const periodMs = clock.periodTicks * clock.tickMs;
  const tickMs = tickFor(network, periodMs, label);
  return { ...clock, tickMs, periodTicks: Math.round(periodMs / tickMs) };
}

/**
 * The longest tick that divides the period and represents the latencies of a network well. When the latencies differ
 * too much for any tick, it is the shortest tick that the longest latency allows.
 * @param label how the user names a field
 * @throws InputError when a constant latency is shorter than all ticks
 */
function tickFor(network: Network, periodMs: number, label: (field: string) => string): number {
  const longest = Math.max(0, ...latenciesOf(network).map(largest));
  const usable = TICKS_MS.filter((ms) => {
    const isPart = ms <= periodMs && isNearlyWhole(periodMs / ms, 1e-9);
    return isPart && longest <= DELAY_TICKS_MAX * ms;
  });
  // Some links of a user's network may take no time at all. No tick is as short as that.
  const above = network.latency.kind === "constant" ? -1 : 0;
  const fitting = usable.find((ms) => {
    return isOnTick(network, ms) && shareShorter(network, ms, above) <= SHORT_SHARE_MAX;
  });
  if (fitting !== undefined) return fitting;
  if (network.latency.kind !== "constant") return usable.at(-1) ?? TICKS_MS[0];
  throw new InputError(
    `${label("network.latencyMs")} must be at least ${TICKS_MS.at(-1)} ms, the shortest tick; ` +
      `in rounds messages take no time: latency "round"`,
  );
}

function isNearlyWhole(value: number, error: number): boolean {
  return Math.abs(value - Math.round(value)) <= error * value;
}

/** false for a constant latency that a tick would round. Errors of random latencies cancel out. */
function isOnTick({ latency }: Network, tickMs: number): boolean {
  return latency.kind !== "constant" || isNearlyWhole(latency.ms / tickMs, 0.01);
}

/** Note for the user when the tick is longer than latencies, and the user chose one of them. */
export function tickCaution({
  clock,
  network,
  hasShippedTimes = false,
}: Pick<Scenario, "clock" | "network" | "hasShippedTimes">): string | undefined {
  if (clock.kind === "round" || hasShippedTimes) return undefined;
  const share = shareShorter(network, clock.tickMs);
  if (share <= SHORT_SHARE_MAX) return undefined;
  const percent = Math.round(share * 100);
  return `${percent} % of the latencies are shorter than the tick of ${clock.tickMs} ms and take a whole one`;
}

/** Largest share, of any table, of latencies that are shorter than a tick and longer than `above`. */
function shareShorter(network: Distances, tickMs: number, above = -1): number {
  const shares = latenciesOf(network).map((values) => {
    let shorter = 0;
    for (let i = 0; i < values.length; i++) {
      if (values[i]! > above && values[i]! < tickMs * (1 - 1e-6)) shorter++;
    }
    return values.length === 0 ? 0 : shorter / values.length;
  });
  return Math.max(0, ...shares);
}

/**
 * Tables of the latencies of a network. There are none between places on the globe, where latencies are hardly ever as
 * short as a tick.
 */
function latenciesOf({ latency, topology }: Distances): ArrayLike<number>[] {
  if (latency.kind === "constant") return [[latency.ms]];
  if (latency.kind === "quantiles") return [latency.quantilesMs];
  if (latency.kind === "zones") return [latency.withinMs, latency.acrossMs];
  const edges = topology.kind === "graph" ? topology.csr.latencyMs : undefined;
  return latency.kind === "edge" && edges !== undefined ? [edges] : [];
}

function largest(values: ArrayLike<number>): number {
  let most = 0;
  for (let i = 0; i < values.length; i++) most = Math.max(most, values[i]!);
  return most;
}
