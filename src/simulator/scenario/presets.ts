/**
 * Lists all presets: named network and environment settings that make results comparable. A scenario's own settings
 * override them. The presets of a real system are defined in the presets.ts next to its model.
 */
import { presetsByModel } from "../../protocols/all-presets.js";
import type { Preset } from "../settings/preset.js";
import { PLACES } from "./preset-places.js";

const SYSTEMS = Object.entries(presetsByModel).flatMap(([protocol, presets]) =>
  Object.entries(presets).map(([name, preset]) => [name, { protocol, ...preset }] as const),
);

export const PRESETS: Readonly<Record<string, Preset & { readonly protocol?: string }>> = {
  ...PLACES,
  ...Object.fromEntries(SYSTEMS),
};
/** Presets with the protocol of their system. They can be run directly. */
export const SYSTEM_PRESETS = SYSTEMS.map(([name]) => name);
export const PRESET_NAMES = [...Object.keys(PLACES), ...SYSTEM_PRESETS];

/** A network's preset, to go on top of a system's. It replaces the latency, loss and rates, but none of the timers. */
export function networkFor(system: string, place: string): Preset {
  const { summary, network, environment = {}, clock: { tickMs } = {} } = PLACES[place]!;
  const reachableKbps = PRESETS[system]!.environment?.reachableKbps && environment.uplinkKbps;
  return {
    summary,
    network: { lossRatio: 0, ...network },
    environment: { ...environment, ...(reachableKbps && { reachableKbps }) },
    ...(tickMs && { clock: { tickMs } }),
  };
}
