/**
 * The parameters of a protocol: checks names and ranges, and adds the defaults, some of which depend on the number of
 * nodes.
 */
import { checkChoice, checkNumber, meantName, shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import type { ParameterSpec, Protocol } from "../../protocols/protocol.js";
import { quantityIn } from "../../shared/units.js";
import type { OrList } from "../settings/setting.js";
import type { Label } from "./layer.js";

/** `parameters` has every value and is updated in place. `asked` has the explicitly set ones. */
interface Resolving {
  readonly parameters: Record<string, number>;
  readonly asked: Readonly<Record<string, unknown>>;
}

/** Checks the given values, and returns a number for every parameter. A choice becomes its index. */
export function resolveParameters(
  protocol: Protocol,
  given: Readonly<Record<string, number | string>>,
  label: Label,
): Record<string, number> {
  const names = Object.keys(protocol.parameters);
  for (const name of Object.keys(given)) {
    if (Object.hasOwn(protocol.parameters, name)) continue;
    // The hint may also suggest a configuration key of a real system, without its dotted prefix.
    const keys = (protocol.systems ?? []).flatMap((system) => Object.keys(system.keys));
    const hint = meantName(name, [
      ...new Set([...names, ...keys.map((key) => key.replace(/.*\./, ""))]),
    ]);
    const allowed = names.length === 0 ? "none" : names.join(", ");
    const field = label(`parameters.${name}`);
    throw new InputError(
      `${field} is not a parameter of ${protocol.id}; allowed: ${allowed}${hint}`,
    );
  }
  return Object.fromEntries(
    Object.entries(protocol.parameters).map(([name, spec]) => {
      const value = given[name];
      const resolved =
        value === undefined
          ? spec.default
          : parameterValue(spec, value, label(`parameters.${name}`));
      return [name, resolved];
    }),
  );
}

/** Converts values with a unit, such as "1.5 s", to numbers in the unit of the parameter. Names of choices are unchanged. */
export function withoutUnits(
  protocol: Protocol,
  given: Readonly<Record<string, OrList<number | string>>>,
): Record<string, OrList<number | string>> {
  const entries = Object.entries(given).map(([name, value]) => {
    const plain = (each: number | string): number | string =>
      plainValue(protocol.parameters[name], each);
    return [name, Array.isArray(value) ? value.map(plain) : plain(value as number | string)];
  });
  return Object.fromEntries(entries) as Record<string, OrList<number | string>>;
}

/** Configuration files often write an on/off parameter as true or false. */
const SWITCHES: Readonly<Record<string, string>> = { true: "on", false: "off" };

/** A value in the unit of its parameter. A switch also takes true and false. */
export function plainValue(
  spec: (Pick<ParameterSpec, "unit" | "choices"> & { readonly max?: number }) | undefined,
  value: number | string,
): number | string {
  const onOrOff = spec?.choices?.find((each) => each === SWITCHES[value]);
  if (onOrOff !== undefined) return onOrOff;
  if (typeof value !== "string") return value;
  const isShare = spec?.unit === "" && spec.choices === undefined && (spec.max ?? Infinity) <= 1;
  const unit = isShare ? "share" : (spec?.unit ?? "");
  // Text that is not a quantity, such as the name of a choice, stays as it is.
  return quantityIn(unit, value) ?? value;
}

/**
 * If a group of nodes crashes, raises `subjects` (how many nodes a failure detector's measures track) to its maximum,
 * unless the user has set it. Modifies `parameters`.
 * @returns a note if some nodes are still not tracked
 */
export function trackingNotes(
  { parameters: { subjects } }: Protocol,
  { parameters, asked }: Resolving,
  crashes: readonly string[],
  nodes: number,
): string[] {
  // A data centre, zone or host, a percentage, or a role in the plural such as "masters@5s".
  const isGroup = crashes.some((text) => /^(dc:|zone:|host:|.*%|[a-z]+s@)/.test(text));
  if (!isGroup || subjects === undefined || asked["subjects"] !== undefined) return [];
  parameters["subjects"] = subjects.max;
  if (nodes <= subjects.max) return [];
  return [
    `${subjects.max} nodes are tracked (the "subjects" parameter), and up to half of them crash`,
  ];
}

/** A choice may be given by its number. Then a note names which choice it is. */
export function choiceNotes(
  { parameters }: Protocol,
  given: Readonly<Record<string, number | string>>,
  label: Label,
): string[] {
  return Object.entries(given).flatMap(([name, value]) => {
    const choices = parameters[name]?.choices;
    if (choices === undefined || typeof value === "string") return [];
    return [`${label(`parameters.${name}`)} ${value} selects ${choices[value]}`];
  });
}

function parameterValue(spec: ParameterSpec, value: number | string, field: string): number {
  if (spec.choices !== undefined && typeof value === "string") {
    return spec.choices.indexOf(checkChoice(field, value, spec.choices));
  }
  const { min, max, integer, unit, hint } = spec;
  if (hint !== undefined && typeof value === "number" && value > max) {
    throw new InputError(`${field} must be at most ${max}, got ${value}; ${hint}`);
  }
  return checkNumber(field, value, { min, max, integer, unit });
}

/** The largest value of a parameter that this many nodes allow. */
export function mostFor(spec: ParameterSpec, nodes: number): number {
  if (spec.distinctPeers !== true) return Infinity;
  return Math.max(spec.min, spec.countsSelf === true ? nodes : nodes - 1);
}

/**
 * Adapts parameters to the number of nodes. A node cannot contact more distinct peers than exist, so a default is
 * reduced. A user's value is reduced too for a model of a real system, and refused for other protocols.
 * Modifies `parameters`.
 * @returns notes for the user
 */
export function fitToNodes(
  protocol: Protocol,
  { parameters, asked }: Resolving,
  nodes: number,
  label: Label,
): string[] {
  const notes: string[] = [];
  for (const [name, value] of Object.entries(protocol.defaultsAt?.(nodes, parameters) ?? {})) {
    if (asked[name] === undefined) parameters[name] = value;
  }
  for (const [name, spec] of Object.entries(protocol.parameters)) {
    const value = parameters[name]!;
    const max = mostFor(spec, nodes);
    if (value <= max) continue;
    parameters[name] = max;
    if (asked[name] === undefined) continue;
    const field = label(`parameters.${name}`);
    const modelsRealSystem = protocol.systems !== undefined;
    if (!modelsRealSystem) {
      throw new InputError(
        `${field} must be ${spec.integer ? "a whole number" : "a number"} ` +
          `from ${spec.min} to ${max} with ${nodes} nodes, got ${shown(value)}`,
      );
    }
    notes.push(`${field} ${value} is capped at ${max} with ${nodes} nodes`);
  }
  return notes;
}

/**
 * Keeps min/max parameter pairs in order. If the user sets one bound past the other, the other
 * moves so that the ratio of their defaults is preserved. If the user sets both, the model refuses
 * them. Modifies `parameters`.
 * @param chosen the names of the parameters that the user has set
 * @returns notes for the user
 */
export function fitRanges(
  protocol: Protocol,
  parameters: Record<string, number>,
  chosen: readonly string[],
): string[] {
  return (protocol.ranges ?? []).flatMap(([minName, maxName]) => {
    const isInverted = parameters[minName]! > parameters[maxName]!;
    const isExactlyOneSet = chosen.includes(minName) !== chosen.includes(maxName);
    if (!isInverted || !isExactlyOneSet) return [];
    const [given, other] = chosen.includes(minName) ? [minName, maxName] : [maxName, minName];
    const givenSpec = protocol.parameters[given]!;
    const otherSpec = protocol.parameters[other]!;
    const before = parameters[other]!;
    const proportional = (parameters[given]! * otherSpec.default) / givenSpec.default;
    parameters[other] = Math.min(otherSpec.max, Math.max(otherSpec.min, Math.round(proportional)));
    return [
      `${given} ${parameters[given]} conflicts with ${other} ${before}, so ${other} is set to ${parameters[other]}`,
    ];
  });
}
