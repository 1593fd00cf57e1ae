/**
 * Resolves a scenario's clock: its kind, tick and gossip period.
 *
 * A model may have its own period, which the user can override. By default that scales all of the model's times: half
 * the period also halves its timeouts. A model with `timesInMs` keeps its other times, so only its period is replaced.
 */
import { FAULT_FLAGS, type ShortFaults } from "../settings/faults.js";
import { checkChoice } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import type { NetworkSpec } from "../network/build.js";
import type { Protocol } from "../../protocols/protocol.js";
import { CLOCK } from "../settings/table.js";
import type { Label } from "./layer.js";
import type { PlainSettings } from "./schema.js";
import type { Origin } from "./merge-layers.js";
import type { ClockSettings, Scenario } from "./scenario.js";

type Parameters = Readonly<Record<string, number>>;

/** Periods that differ by less than this share are equal, apart from floating-point error. */
const RELATIVE_TOLERANCE = 1e-9;

interface UserInput {
  readonly settings: PlainSettings;
  readonly parameters: Parameters;
}

/**
 * Unless the user chose a clock, takes the event clock if messages take time, and otherwise the protocol's first clock.
 */
export function resolveClock(
  protocol: Protocol,
  input: UserInput,
  spec: NetworkSpec,
  { label, namesEventClock }: Origin,
): { readonly clock: ClockSettings; readonly notes: readonly string[] } {
  const { clock = {} } = input.settings;
  const hasLatency = spec.latency !== "round"; // "round" means that messages arrive within their round.
  const kind = clock.kind ?? (hasLatency ? "event" : protocol.clocks[0]!);
  const isSupported = protocol.clocks.includes(kind);
  // Here `checkChoice` always throws. It is called for its error message, which lists the supported clocks.
  if (!isSupported) checkChoice(label("clock.kind"), kind, protocol.clocks);
  if (kind === "round") {
    if (hasLatency) {
      throw new InputError(
        `${label("clock.kind")} must be "event" when latency is ${spec.latency}, got "round"`,
      );
    }
    // A file's period stays unused if the file is for an event clock, and a flag or a sweep runs it in rounds.
    if (clock.periodMs !== undefined && (isPeriodFlag(label) || !namesEventClock)) {
      throw new InputError(
        `${label("clock.periodMs")} needs an event clock (--clock event, or a latency)`,
      );
    }
    const rounds = { tickMs: 0, periodTicks: protocol.roundTicks, timer: "periodic" } as const;
    return { clock: { kind, ...rounds }, notes: [] };
  }
  const tickMs = clock.tickMs ?? CLOCK.tickMs.default;
  const modelPeriodMs = protocol.periodMs?.(input.parameters);
  const periodMs = clock.periodMs ?? modelPeriodMs ?? CLOCK.periodMs.default;
  const periodTicks = Math.round(periodMs / tickMs);
  const isBetweenTicks = Math.abs(periodTicks * tickMs - periodMs) > RELATIVE_TOLERANCE * periodMs;
  if (periodTicks < 1 || isBetweenTicks) {
    throw new InputError(
      `${label("clock.periodMs")} must be a multiple of the tick length (${tickMs} ms), got ${periodMs}`,
    );
  }
  const timer = clock.timer ?? CLOCK.timer.default;
  const override = checkPeriodOverride(protocol, input, modelPeriodMs, label);
  const scaling = override === undefined ? [] : overrideNotes(protocol, override, label);
  const faultTimes = faultNotes(input.settings, periodMs, label);
  return { clock: { kind, tickMs, periodTicks, timer }, notes: [...scaling, ...faultTimes] };
}

const isPeriodFlag = (label: Label): boolean => label("clock.periodMs").startsWith("--");

/** A period that the user has set in place of the model's own. */
interface PeriodOverride {
  readonly userPeriodMs: number;
  readonly modelPeriodMs: number;
  /** The name of the parameter that sets the model's period, if there is one. */
  readonly periodName: string | undefined;
}

/**
 * Returns the override, if the user and the model both have a period and the two differ.
 * @throws InputError if a flag sets the period, although the model has a parameter for it. A file may do so
 */
function checkPeriodOverride(
  protocol: Protocol,
  { settings: { clock = {} }, parameters }: UserInput,
  modelPeriodMs: number | undefined,
  label: Label,
): PeriodOverride | undefined {
  const userPeriodMs = clock.periodMs;
  if (userPeriodMs === undefined || modelPeriodMs === undefined) return undefined;
  const periodName = periodParameter(protocol, parameters);
  if (periodName !== undefined && isPeriodFlag(label)) {
    const why = `is set by a parameter of ${protocol.id}: --set ${periodName}=${userPeriodMs}`;
    throw new InputError(`${label("clock.periodMs")} ${why}`);
  }
  return userPeriodMs === modelPeriodMs ? undefined : { userPeriodMs, modelPeriodMs, periodName };
}

/** Tells the user what their period does to the model. */
function overrideNotes(
  protocol: Protocol,
  { userPeriodMs, modelPeriodMs, periodName }: PeriodOverride,
  label: Label,
): string[] {
  const periodSetting = `${label("clock.periodMs")} ${userPeriodMs}`;
  if (protocol.timesInMs === true) {
    if (periodName === undefined) return [];
    return [`${periodSetting} replaces ${periodName} ${modelPeriodMs} of ${protocol.id}`];
  }
  return [
    `${periodSetting} scales all times of ${protocol.id}: its ${periodName ?? "period"} of ${modelPeriodMs} ms becomes ${userPeriodMs} ms`,
  ];
}

/**
 * Finds the parameter that sets the period, by changing each one in turn. For a model with `timesInMs`, the parameter's
 * value must also equal the period.
 */
function periodParameter(protocol: Protocol, parameters: Parameters): string | undefined {
  const { periodMs, timesInMs } = protocol;
  const currentMs = periodMs?.(parameters);
  return Object.keys(parameters).find((name) => {
    const changesPeriod =
      periodMs?.({ ...parameters, [name]: parameters[name]! + 1 }) !== currentMs;
    return changesPeriod && (timesInMs !== true || parameters[name] === currentMs);
  });
}

/**
 * The parameters that a trial ran with. If the clock's period differs from the model's own, the model's times and
 * rates are scaled accordingly. Running the returned parameters with that period gives the same trial.
 */
export function ranParameters({
  protocol,
  parameters,
  clock,
}: Pick<Scenario, "protocol" | "parameters" | "clock">): Record<string, number> {
  const modelPeriodMs = protocol.periodMs?.(parameters);
  if (modelPeriodMs === undefined || clock.kind === "round") return { ...parameters };
  const scale = (clock.tickMs * clock.periodTicks) / modelPeriodMs;
  const periodName = periodParameter(protocol, parameters);
  const isModelPeriod = Math.abs(scale - 1) < RELATIVE_TOLERANCE;
  if (isModelPeriod || periodName === undefined) return { ...parameters };
  if (protocol.timesInMs === true) return { ...parameters, [periodName]: modelPeriodMs * scale };
  const entries = Object.entries(parameters).map(([name, value]) => {
    const unit = protocol.parameters[name]?.unit ?? "";
    if (unit === "ms") return [name, value * scale];
    const isRate = unit.endsWith("/s");
    return [name, isRate ? value / scale : value];
  });
  return Object.fromEntries(entries) as Record<string, number>;
}

/** A note for each fault whose time has no unit, such as "@10" or "@10..20". */
function faultNotes(faults: ShortFaults, periodMs: number, label: Label): string[] {
  return FAULT_FLAGS.flatMap((name) =>
    (faults[name] ?? [])
      .filter((text) => /@\s*\d+(\.\.\d+)?$/.test(text))
      .map(
        (text) => `${label(name)} ${text}: times without a unit are in periods of ${periodMs} ms`,
      ),
  );
}
