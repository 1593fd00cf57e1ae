/**
 * Merges layers of settings. A layer is the settings from one source: a preset, a file, or the flags, in rising
 * priority. A layer is "shipped" if it comes with hearsay, as a preset or a built-in scenario does. The others are the
 * user's.
 */
import type { Protocol } from "../../protocols/protocol.js";
import { findProtocol } from "../../protocols/registry.js";
import { checkChoice } from "../../shared/check.js";
import { byFault } from "../settings/faults.js";
import type { Preset } from "../settings/preset.js";
import { dependentsOf } from "../settings/setting.js";
import { NETWORK } from "../settings/table.js";
import { fitToCluster, looseFields } from "./fitting.js";
import type { Label, SettingsLayer } from "./layer.js";
import { withoutUnits } from "./parameters.js";
import { networkFor, PRESET_NAMES, PRESETS, SYSTEM_PRESETS } from "./presets.js";
import type { NetworkSettings, PlainSettings, ScenarioSettings } from "./schema.js";
import { impliedParameters, withoutKeys } from "./system-keys.js";

type Settings = Partial<ScenarioSettings>;

interface Merged {
  /** The merged settings. In a sweep, some of them have a list of values. */
  readonly settings: Settings;
  /** Finishes the merge for one variant, which is `settings` with one value picked from each list. */
  readonly completeVariant: (variant: PlainSettings) => PlainSettings;
  readonly origin: Origin;
}

/** Where the merged settings came from. */
export interface Origin {
  /** Names a field in messages as its layer spells it, such as "--nodes" or "a.yaml:3: nodes". */
  readonly label: Label;
  /** True unless the user has set a latency, a network file or the tick. */
  readonly hasShippedTimes: boolean;
  /** Whether any layer asks for an event clock or a latency, even if a later layer or a variant has rounds. */
  readonly namesEventClock: boolean;
  /** The names of the parameters that the user has set. */
  readonly userParameters: readonly string[];
  /** The top-level fields in which the user has set something. */
  readonly userFields: readonly string[];
}

/** Merges the given layers on top of the preset that they name, if any. */
export function mergeLayers(given: readonly SettingsLayer[]): Merged {
  const rawLayers = withPresets(given);
  const protocol = protocolOf(rawLayers);
  // A layer may set a parameter by the real system's configuration key, such as Redis's cluster-node-timeout.
  // Each such key is replaced with the parameter's own name.
  const layers = rawLayers.map((layer) => (protocol ? withoutKeys(layer, protocol) : layer));
  let settings = merge(layers.map((layer) => layer.settings));
  if (protocol !== undefined && settings.parameters !== undefined) {
    settings = { ...settings, parameters: withoutUnits(protocol, settings.parameters) };
  }

  // A real system may compute further parameters from a configuration key. Only the raw layers still have the keys.
  const addImpliedParameters = protocol && impliedParameters(rawLayers, protocol);
  // A setting may be too large for the number of nodes. It is scaled down if a later layer has set that number.
  const mayScaleDownField = looseFields(layers);
  // The faults of a built-in scenario are also moved to nodes that exist. A user's faults are not.
  const isBuiltinScenario = given.some(({ isShipped }) => isShipped === true);
  const completeVariant = (variant: PlainSettings): PlainSettings => {
    const withImplied = addImpliedParameters?.(variant) ?? variant;
    return fitToCluster(withImplied, mayScaleDownField, isBuiltinScenario);
  };
  return { settings, completeVariant, origin: originOf(layers) };
}

/** The last layer that names a preset. */
export function layerWithPreset(given: readonly SettingsLayer[]): SettingsLayer | undefined {
  return given.findLast(({ settings }) => settings.preset !== undefined);
}

/** Puts the last named preset below the given layers. That of a network leaves an earlier one of a system in force. */
function withPresets(given: readonly SettingsLayer[]): readonly SettingsLayer[] {
  const source = layerWithPreset(given);
  if (source === undefined) return given;
  const name = checkChoice(source.label("preset"), String(source.settings.preset), PRESET_NAMES);
  const names = given.map(({ settings }) => String(settings.preset));
  const system = names.findLast((each) => SYSTEM_PRESETS.includes(each)) ?? name;
  const lowest = presetLayer(system, PRESETS[system]!, given);
  if (system === name) return [lowest, ...given];
  const network = presetLayer(`${name} for ${system}`, networkFor(system, name), given);
  // The merged settings name the system, whose rules apply to the parameters.
  const named = { settings: { preset: system }, label: given.at(-1)!.label };
  return [lowest, network, ...given, named];
}

function presetLayer(name: string, preset: Preset, given: readonly SettingsLayer[]): SettingsLayer {
  const label = (field: string): string => `preset ${name}: ${field}`;
  const { summary: _summary, usualNodes: _usualNodes, ...settings } = preset;
  const runsUserProgram = protocolOf(given)?.program !== undefined;
  if (!runsUserProgram) return { settings, label, isShipped: true };
  // The preset's parameters belong to a built-in model, so a user's program takes only the other settings.
  const { parameters: _parameters, ...otherSettings } = settings;
  return { settings: otherSettings, label, isShipped: true };
}

/** The protocol that the layers select. Undefined if they name none, an unknown one, or a list. */
function protocolOf(layers: readonly SettingsLayer[]): Protocol | undefined {
  const { protocol: id } = merge(layers.map((layer) => layer.settings));
  return typeof id === "string" ? findProtocol(id) : undefined;
}

/** Merges settings field by field. A later (`upper`) value replaces an earlier (`lower`) one. */
export function merge(layers: readonly Settings[]): Settings {
  return layers.reduce((lower, upper) => ({
    ...lower,
    // A topology file determines the number of nodes, so it removes an earlier one.
    ...(upper.network?.topology === "file" ? { nodes: undefined } : {}),
    ...upper,
    parameters: { ...lower.parameters, ...upper.parameters },
    network: mergeNetwork(lower.network ?? {}, upper.network ?? {}),
    environment: { ...lower.environment, ...upper.environment },
    clock: { ...lower.clock, ...upper.clock },
    stop: { ...lower.stop, ...upper.stop },
    // Goals and the lists of each kind of fault, such as `crash`, are concatenated instead.
    ...byFault((name) => [...(lower[name] ?? []), ...(upper[name] ?? [])]),
    goals: [...(lower.goals ?? []), ...(upper.goals ?? [])],
  }));
}

/** Network settings that select a kind. Other settings give its details, as `degree` does for the topology "ring". */
const KIND_FIELDS = ["topology", "latency", "selection"] as const;

/** If `upper` selects another kind than `lower`, the details that `lower` has for its kind are dropped. */
function mergeNetwork(lower: NetworkSettings, upper: NetworkSettings): NetworkSettings {
  const kept = { ...lower };
  for (const kindField of KIND_FIELDS) {
    if (upper[kindField] === undefined || upper[kindField] === lower[kindField]) continue;
    for (const detail of dependentsOf(NETWORK, kindField)) delete kept[detail];
  }
  return { ...kept, ...upper };
}

function originOf(layers: readonly SettingsLayer[]): Origin {
  const userLayers = layers.filter((layer) => layer.isShipped !== true);
  const userSettings = userLayers.map((layer) => layer.settings);
  return {
    label: labelOf(layers),
    hasShippedTimes: !userSettings.some(setsTimes),
    namesEventClock: layers.some(({ settings }) => namesEventClock(settings)),
    userParameters: userSettings.flatMap(({ parameters = {} }) => Object.keys(parameters)),
    userFields: userSettings
      .flatMap((settings) => Object.entries<unknown>(settings))
      .filter(([, value]) => !isEmptyCollection(value))
      .map(([field]) => field),
  };
}

/** Whether the settings have a latency, a network file (which may hold latencies) or the tick. */
function setsTimes({ network = {}, clock }: Settings): boolean {
  const hasLatency = Object.keys(network).some((name) => /^(latency|file)/.test(name));
  return hasLatency || clock?.tickMs !== undefined;
}

function namesEventClock({ network, clock }: Settings): boolean {
  return [clock?.kind ?? [], network?.latency ?? []].flat().some((kind) => kind !== "round");
}

function isEmptyCollection(value: unknown): boolean {
  return typeof value === "object" && Object.keys(value ?? {}).length === 0;
}

/** Names a field with the label of the last layer that sets it. If none does, the last layer names it. */
export function labelOf(layers: readonly SettingsLayer[]): Label {
  return (field) => {
    // "environment.outages[0].from" -> outer "environment", inner "outages".
    const [outer = "", inner] = field.replaceAll(/\[\d+\]/g, "").split(".");
    const setter = layers.findLast(({ settings }) => {
      const value = settings[outer as keyof ScenarioSettings];
      const mapping = typeof value === "object" ? (value as Record<string, unknown>) : {};
      return inner === undefined ? value !== undefined : mapping[inner] !== undefined;
    });
    return (setter ?? layers.at(-1))?.label(field) ?? field;
  };
}
