/**
 * Translates a real system's configuration keys, such as Redis's cluster-node-timeout, to the parameters of its model,
 * and checks that the real system would accept the values.
 */
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import type { Protocol } from "../../protocols/protocol.js";
import { findKey, refusalOf, type SystemKey } from "../../protocols/system.js";
import type { OrList } from "../settings/setting.js";
import { plainValue } from "./parameters.js";
import type { SettingsLayer } from "./layer.js";
import type { PlainSettings } from "./schema.js";

type Value = number | string;

/** A key's `sets` names a parameter of the model, or else this clock setting. */
const PERIOD = "clock.periodMs";

/** A configuration key that the user gave: its `name` as typed, its definition (`key`), and its value. */
interface GivenKey {
  readonly name: string;
  readonly key: SystemKey;
  readonly value: OrList<Value>;
}

function keysIn({ settings }: SettingsLayer, { parameters, systems = [] }: Protocol): GivenKey[] {
  return Object.entries(settings.parameters ?? {}).flatMap(([name, value]) => {
    const key = Object.hasOwn(parameters, name) ? undefined : findKey(systems, name);
    return key === undefined ? [] : [{ name, key, value }];
  });
}

/**
 * Replaces the keys of a layer with parameters. Messages still name the key.
 * @throws InputError when two names give one parameter different values
 */
export function withoutKeys(layer: SettingsLayer, protocol: Protocol): SettingsLayer {
  const keys = keysIn(layer, protocol);
  if (keys.length === 0) return layer;
  const isKey = (name: string): boolean => keys.some((each) => each.name === name);
  const given = Object.entries(layer.settings.parameters ?? {});
  const values = new Map(given.filter(([name]) => !isKey(name)));
  for (const { name, key, value } of keys) {
    const convert = (each: Value): Value => parameterValue(each, key, protocol);
    const converted = typeof value === "object" ? value.map(convert) : convert(value);
    if (values.has(key.sets) && String(values.get(key.sets)) !== String(converted)) {
      const field = layer.label(`parameters.${name}`);
      throw new InputError(
        `${field} must be ${String(values.get(key.sets))}, because the model has only one ${key.sets}, got ${shown(value)}`,
      );
    }
    values.set(key.sets, converted);
  }
  const { [PERIOD]: periodMs, ...parameters } = Object.fromEntries(values);
  const clock = { ...layer.settings.clock, periodMs: periodMs as OrList<number> };
  return {
    ...layer,
    settings: { ...layer.settings, parameters, ...(periodMs === undefined ? {} : { clock }) },
    label(field) {
      const typedKey = keys.find(({ key }) => [key.sets, `parameters.${key.sets}`].includes(field));
      return layer.label(typedKey === undefined ? field : `parameters.${typedKey.name}`);
    },
  };
}

/** Converts a key's value to that of its parameter. A choice is converted by its index. */
function parameterValue(value: Value, { sets, convert }: SystemKey, protocol: Protocol): Value {
  const plain = plainValue(sets === PERIOD ? { unit: "ms" } : protocol.parameters[sets], value);
  if (convert === undefined) return plain;
  const { choices } = protocol.parameters[sets] ?? {};
  if (typeof plain === "number") return convert(plain);
  if (choices === undefined || !choices.includes(plain)) return plain;
  const convertedIndex = convert(choices.indexOf(plain));
  return choices[convertedIndex]!;
}

/**
 * Returns a function that adds the parameters which a system computes from the keys in these layers. A parameter that
 * the user sets directly is not changed.
 */
export function impliedParameters(
  layers: readonly SettingsLayer[],
  protocol: Protocol,
): (settings: PlainSettings) => PlainSettings {
  // A rule computes further parameters from the current ones. Each rule sees the results of the earlier rules.
  const rules = layers.flatMap((layer) =>
    keysIn(layer, protocol).flatMap(({ key }) => key.implies ?? []),
  );
  const setDirectly = layers.flatMap(({ settings, isShipped }) =>
    isShipped === true ? [] : Object.keys(settings.parameters ?? {}),
  );
  const defaults = Object.entries(protocol.parameters).map(([name, spec]) => [name, spec.default]);
  return (settings) =>
    rules.reduce(({ parameters = {}, ...others }, rule) => {
      const currentValues = { ...Object.fromEntries(defaults), ...parameters } as Record<
        string,
        number
      >;
      // A value that is not a number is refused later, under its own name.
      const computed = Object.entries(rule(currentValues)).filter(
        ([name, value]) => !setDirectly.includes(name) && Number.isFinite(value),
      );
      return { ...others, parameters: { ...parameters, ...Object.fromEntries(computed) } };
    }, settings);
}

/** Why the system of a run would not start with these values; undefined when it would. */
export function systemRefusal(
  { systems = [] }: Protocol,
  preset: string | undefined,
  parameters: Readonly<Record<string, number>>,
): string | undefined {
  // A system that lists no presets applies to every run.
  return systems
    .filter(({ presets }) => presets?.includes(preset ?? "") ?? true)
    .map((system) => refusalOf(system, parameters))
    .find((refusal) => refusal !== undefined);
}
