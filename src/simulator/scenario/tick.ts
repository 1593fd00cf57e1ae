/**
 * Chooses the tick length for a network. Latencies and transmission times are rounded to whole
 * ticks.
 */
import { isRumorModel } from "../../protocols/shared/kinds.js";
import { InputError } from "../../shared/errors.js";
import { DELAY_TICKS_MAX } from "../network/latency.js";
import type { Network } from "../network/network.js";
import type { Protocol } from "../../protocols/protocol.js";
import type { Label } from "./layer.js";
import type { ClockSettings, Scenario } from "./scenario.js";

/** Possible ticks in ms, the longest first. Shorter ticks are more exact, and take more time. */
const TICKS_MS = [1, 0.5, 0.2, 0.1, 0.05, 0.02, 0.01, 0.005, 0.002, 0.001] as const;

type Distances = Pick<Network, "latency" | "topology">;

/** The share of latencies that may be shorter than a tick. They are rounded up to one tick. */
const SHORT_SHARE_MAX = 0.1;

/** `shareShorter` ignores latencies up to a given limit. This limit is negative, so even a latency of 0 counts. */
const IGNORE_NONE = -1;

/**
 * Relative rounding error per hop. Above `tolerated`, the tick is shortened until the error is
 * within `aim`.
 */
const LINK_ERROR = { tolerated: 0.03, aim: 0.01 } as const;
/** A node often sends about this many messages at once, and their times on its link add up. */
const BURST_MESSAGES = 10;
/** The assumed size of a message whose size is only known at run time: a full packet. */
const UNKNOWN_BYTES = 1500;
/** Link rates may shorten the tick only to this many per period, because sharded trials cannot skip empty ticks. */
const LINK_TICKS_MAX = 100_000;

type Linked = Pick<Scenario, "protocol" | "parameters" | "network" | "clock">;

/** Shortens the tick if rounding would distort transmission times. Use it only if the user has not set a tick. */
export function withTickForRates(scenario: Linked): ClockSettings {
  const { clock, protocol, network } = scenario;
  // Endless models, such as failure detectors, keep their tick, because their timers take seconds.
  if (protocol.endless === true || linkError(scenario, clock.tickMs) <= LINK_ERROR.tolerated)
    return clock;
  const periodMs = clock.periodTicks * clock.tickMs;
  const finer = usableTicks(network, periodMs).filter(
    (ms) => ms < clock.tickMs && periodMs / ms <= LINK_TICKS_MAX && isOnTick(network, ms),
  );
  const tickMs = finer.find((ms) => linkError(scenario, ms) <= LINK_ERROR.aim) ?? finer.at(-1);
  if (tickMs === undefined) return clock;
  return { ...clock, tickMs, periodTicks: Math.round(periodMs / tickMs) };
}

/**
 * The relative error in a typical hop's time from rounding: up to half a tick per rate-limited
 * link.
 */
function linkError({ protocol, parameters, network, clock }: Linked, tickMs: number): number {
  const { bandwidth } = network.environment ?? {};
  const medians = latenciesOf(network).map((values) => medianOf(values));
  if (clock.kind === "round" || bandwidth === undefined || medians.length === 0) return 0;
  const declaredBits = 8 * protocol.wireBytes(parameters).rumor;
  // The hop's time uses the declared message size, and the error uses the largest. They are equal only in a plain
  // rumor model, whose messages have a fixed size.
  const largestBits = isRumorModel(protocol)
    ? declaredBits
    : Math.max(declaredBits, 8 * UNKNOWN_BYTES);
  let errorMs = 0;
  let hopMs = Math.max(tickMs, Math.min(...medians));
  for (const direction of ["uplinkKbps", "downlinkKbps"] as const) {
    // A rate of 0 means unlimited. Rates in kbit/s are also bits per ms.
    const nodeKbps = (bandwidth.nodeRates ?? [bandwidth]).map((rates) => rates[direction]);
    const kbps = [...nodeKbps, bandwidth.reachableKbps ?? 0].filter((rate) => rate > 0);
    if (kbps.length === 0) continue;
    // Assume the worst case: the error of the slowest link, relative to a hop over the fastest link.
    const slowestKbps = kbps.reduce((a, b) => Math.min(a, b));
    const burstMs = (BURST_MESSAGES * largestBits) / slowestKbps;
    errorMs += Math.min(tickMs / 2, burstMs);
    const hasUnlimitedLink = nodeKbps.includes(0);
    hopMs += hasUnlimitedLink ? 0 : declaredBits / largest(kbps);
  }
  return errorMs / hopMs;
}

/** The median of at most a thousand evenly spaced values, because a graph may have millions. */
function medianOf(values: ArrayLike<number>): number {
  const count = Math.min(values.length, 1000);
  const sample = Array.from(
    { length: count },
    (_, at) => values[Math.floor((at * values.length) / count)]!,
  );
  return sample.sort((a, b) => a - b)[Math.floor(count / 2)] ?? 0;
}

/**
 * Shortens the tick to suit the network's latencies. Use it only if the user has not set a tick. Endless models, such
 * as failure detectors, keep the default tick: their timers take seconds, so a shorter one would only be slower.
 */
export function withFineTick(
  clock: ClockSettings,
  { endless }: Protocol,
  network: Network,
  label: Label,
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
function tickFor(network: Network, periodMs: number, label: Label): number {
  const usable = usableTicks(network, periodMs);
  // Ignore links with zero latency, which a user's network may have, because no tick is short enough for them.
  // A constant latency is never ignored.
  const ignoredUpToMs = network.latency.kind === "constant" ? IGNORE_NONE : 0;
  const fitting = usable.find((ms) => {
    return isOnTick(network, ms) && shareShorter(network, ms, ignoredUpToMs) <= SHORT_SHARE_MAX;
  });
  if (fitting !== undefined) return fitting;
  if (network.latency.kind !== "constant") return usable.at(-1) ?? TICKS_MS[0];
  throw new InputError(
    `${label("network.latencyMs")} must be at least ${TICKS_MS.at(-1)} ms, the shortest tick; ` +
      `for instant delivery, use latency "round"`,
  );
}

/** The tick lengths that divide the period, and with which the longest latency fits in DELAY_TICKS_MAX ticks. */
function usableTicks(network: Network, periodMs: number): number[] {
  const longest = Math.max(0, ...latenciesOf(network).map(largest));
  return TICKS_MS.filter((ms) => {
    const dividesPeriod = ms <= periodMs && isNearlyWhole(periodMs / ms, 1e-9);
    return dividesPeriod && longest <= DELAY_TICKS_MAX * ms;
  });
}

function isNearlyWhole(value: number, error: number): boolean {
  return Math.abs(value - Math.round(value)) <= error * value;
}

/** false for a constant latency that a tick would round. Errors of random latencies cancel out. */
function isOnTick({ latency }: Network, tickMs: number): boolean {
  return latency.kind !== "constant" || isNearlyWhole(latency.ms / tickMs, 0.01);
}

/** A note if many latencies are shorter than the tick. Given only if the user has set the tick or the latency. */
export function tickCaution({
  clock,
  network,
  hasShippedTimes = false,
}: Pick<Scenario, "clock" | "network" | "hasShippedTimes">): string | undefined {
  if (clock.kind === "round" || hasShippedTimes) return undefined;
  const share = shareShorter(network, clock.tickMs);
  if (share <= SHORT_SHARE_MAX) return undefined;
  const percent = Math.round(share * 100);
  return `${percent} % of the latencies are shorter than the tick of ${clock.tickMs} ms and are rounded up`;
}

/** A note if the tick is too long for the link rates. Given only if the user has set the tick or the latency. */
export function linkCaution(
  scenario: Linked & Pick<Scenario, "hasShippedTimes">,
): string | undefined {
  const { tickMs } = scenario.clock;
  const error = linkError(scenario, tickMs);
  if (scenario.hasShippedTimes === true || error <= LINK_ERROR.tolerated) return undefined;
  return (
    `transmission times are rounded to the tick of ${tickMs} ms, so a hop may be off by ` +
    `${Math.round(error * 100)} %; a shorter clock.tickMs is more accurate`
  );
}

/** The share of latencies that are longer than `above` but shorter than a tick, in the table where it is largest. */
function shareShorter(network: Distances, tickMs: number, above = IGNORE_NONE): number {
  const almostTickMs = tickMs * (1 - 1e-6); // Allows for floating-point error in a latency of exactly one tick.
  const shares = latenciesOf(network).map((values) => {
    let shorter = 0;
    for (let i = 0; i < values.length; i++) {
      if (values[i]! > above && values[i]! < almostTickMs) shorter++;
    }
    return values.length === 0 ? 0 : shorter / values.length;
  });
  return Math.max(0, ...shares);
}

/**
 * The network's tables of latencies, in ms. A geographic network gives none, because its latencies are hardly ever as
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
