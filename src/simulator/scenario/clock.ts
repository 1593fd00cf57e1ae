/** The clock of a scenario: its kind, tick and period, and the effect of a period on the times of a model. */
import { FAULT_NAMES, type ShortFaults } from "../settings/faults.js";
import { checkChoice } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import type { NetworkSpec } from "../network/build.js";
import type { Protocol } from "../../protocols/protocol.js";
import { CLOCK } from "../settings/table.js";
import type { Label } from "./layer.js";
import type { PlainSettings } from "./schema.js";
import type { ClockSettings, Scenario } from "./scenario.js";

type Parameters = Readonly<Record<string, number>>;

interface Given {
  readonly settings: PlainSettings;
  readonly parameters: Parameters;
}

/** Chooses the event clock if messages take time, otherwise the protocol's first clock. */
export function resolveClock(
  protocol: Protocol,
  given: Given,
  spec: NetworkSpec,
  label: Label,
): { readonly clock: ClockSettings; readonly notes: readonly string[] } {
  const { clock = {} } = given.settings;
  const hasLatency = spec.latency !== "round";
  const kind = clock.kind ?? (hasLatency ? "event" : protocol.clocks[0]!);
  if (!protocol.clocks.includes(kind)) checkChoice(label("clock.kind"), kind, protocol.clocks);
  if (kind === "round") {
    if (hasLatency) {
      throw new InputError(
        `${label("clock.kind")} must be "event" when latency is ${spec.latency}, got "round"`,
      );
    }
    refuseFlag(clock.periodMs, label, "needs an event clock (--clock event, or a latency)");
    const rounds = { tickMs: 0, periodTicks: protocol.roundTicks, timer: "periodic" } as const;
    return { clock: { kind, ...rounds }, notes: [] };
  }
  const tickMs = clock.tickMs ?? CLOCK.tickMs.default;
  const ownMs = protocol.periodMs?.(given.parameters);
  const periodMs = clock.periodMs ?? ownMs ?? CLOCK.periodMs.default;
  const periodTicks = Math.round(periodMs / tickMs);
  if (periodTicks < 1 || Math.abs(periodTicks * tickMs - periodMs) > 1e-9 * periodMs) {
    throw new InputError(
      `${label("clock.periodMs")} must be a multiple of the tick of ${tickMs} ms, got ${periodMs}`,
    );
  }
  const timer = clock.timer ?? CLOCK.timer.default;
  const scaling = scalingNotes(protocol, given, ownMs, label);
  const faultTimes = faultNotes(given.settings, periodMs, label);
  return { clock: { kind, tickMs, periodTicks, timer }, notes: [...scaling, ...faultTimes] };
}

/** Older files may have a period without effect, so it is accepted there. A flag without effect is refused. */
function refuseFlag(periodMs: number | undefined, label: Label, why: string): void {
  const field = label("clock.periodMs");
  if (periodMs !== undefined && field.startsWith("--")) throw new InputError(`${field} ${why}`);
}

/** Notes for a model whose period is set by a parameter. Another period scales all times of such a model. */
function scalingNotes(
  protocol: Protocol,
  { settings: { clock = {} }, parameters }: Given,
  ownMs: number | undefined,
  label: Label,
): string[] {
  if (clock.periodMs === undefined || ownMs === undefined) return [];
  const name = periodParameter(protocol, parameters);
  if (name !== undefined) {
    refuseFlag(
      clock.periodMs,
      label,
      `is set by a parameter of ${protocol.id}: --set ${name}=${clock.periodMs}`,
    );
  }
  if (clock.periodMs === ownMs) return [];
  const given = `${label("clock.periodMs")} ${clock.periodMs}`;
  if (protocol.timesInMs === true) {
    return name === undefined ? [] : [`${given} replaces ${name} ${ownMs} of ${protocol.id}`];
  }
  const what = name ?? "period";
  return [
    `${given} scales all times of ${protocol.id}: its ${what} of ${ownMs} ms lasts ${clock.periodMs} ms`,
  ];
}

/** The parameter that sets the period. Where times count in ms, it is the period itself. */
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
 * Parameters with the times that were really used. When the period of a file differs from the parameter that sets it,
 * all times of the model are scaled. These parameters with that period give the same trial.
 */
export function ranParameters({
  protocol,
  parameters,
  clock,
}: Pick<Scenario, "protocol" | "parameters" | "clock">): Record<string, number> {
  const ownMs = protocol.periodMs?.(parameters);
  if (ownMs === undefined || clock.kind === "round") return { ...parameters };
  const scale = (clock.tickMs * clock.periodTicks) / ownMs;
  const name = periodParameter(protocol, parameters);
  if (Math.abs(scale - 1) < 1e-9 || name === undefined) return { ...parameters };
  if (protocol.timesInMs === true) return { ...parameters, [name]: ownMs * scale };
  const entries = Object.entries(parameters).map(([each, value]) => {
    const unit = protocol.parameters[each]?.unit ?? "";
    return [each, unit === "ms" ? value * scale : unit.endsWith("/s") ? value / scale : value];
  });
  return Object.fromEntries(entries) as Record<string, number>;
}

function faultNotes(faults: ShortFaults, periodMs: number, label: Label): string[] {
  return FAULT_NAMES.flatMap((name) =>
    (faults[name] ?? [])
      .filter((text) => /@\s*\d+(\.\.\d+)?$/.test(text))
      .map(
        (text) => `${label(name)} ${text}: times without a unit are in periods of ${periodMs} ms`,
      ),
  );
}
