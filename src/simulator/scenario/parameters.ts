/**
 * The parameters of a protocol: checks names and ranges, and adds the defaults, some of which depend on the number of
 * nodes.
 *
 * Every parameter ends up as a number. One with `choices`, such as ["off", "on"], is stored as the index of its choice.
 * A "note" is a line that tells the user about an adjustment. `label` turns a field into its name in messages.
 */
import { checkChoice, checkNumber, meantName, shown } from "../../shared/check.js";
import { TRACKED_MAX } from "../../protocols/shared/detector.js";
import { InputError } from "../../shared/errors.js";
import type { ParameterSpec, Protocol } from "../../protocols/protocol.js";
import { systemsUnder } from "../../protocols/system.js";
import { quantityIn } from "../../shared/units.js";
import type { OrList } from "../settings/setting.js";
import type { Label } from "./layer.js";

/** The parameters of a scenario while they are being adjusted. */
interface ParameterDraft {
  /** The value of every parameter. Adjustments change it in place. */
  readonly parameters: Record<string, number>;
  /** The values that a preset, a file or a flag has given. The other parameters have their defaults. */
  readonly asked: Readonly<Record<string, unknown>>;
}

/** What the defaults of a scenario can depend on. */
interface Cluster {
  readonly nodes: number;
  readonly preset: string | undefined;
  readonly isFaultless?: boolean;
  readonly returnsFromCrash?: boolean;
}

/** Checks the values that were asked for, and returns a number for every parameter. */
export function resolveParameters(
  protocol: Protocol,
  asked: Readonly<Record<string, number | string>>,
  label: Label,
): Record<string, number> {
  for (const name of Object.keys(asked)) {
    if (!Object.hasOwn(protocol.parameters, name)) throw unknownParameter(protocol, name, label);
  }
  return Object.fromEntries(
    Object.entries(protocol.parameters).map(([name, spec]) => {
      const value = asked[name];
      const resolved =
        value === undefined
          ? spec.default
          : parameterValue(spec, value, label(`parameters.${name}`));
      return [name, resolved];
    }),
  );
}

function unknownParameter(protocol: Protocol, name: string, label: Label): InputError {
  const names = Object.keys(protocol.parameters);
  // A protocol may model real `systems`, such as Redis. The hint also offers their configuration keys, each without
  // its dotted prefix.
  const systemKeys = (protocol.systems ?? []).flatMap((system) => Object.keys(system.keys));
  const shortKeys = systemKeys.map((key) => key.replace(/.*\./, ""));
  const spellingHint = meantName(name, [...new Set([...names, ...shortKeys])]);
  const allowed = names.length === 0 ? "none" : names.join(", ");
  const field = label(`parameters.${name}`);
  return new InputError(
    `${field} is not a parameter of ${protocol.id}; allowed: ${allowed}${spellingHint}`,
  );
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

/** Converts values with a unit, such as "1.5 s", to numbers in their parameter's unit. A sweep gives a list of them. */
export function withoutUnits(
  protocol: Protocol,
  asked: Readonly<Record<string, OrList<number | string>>>,
): Record<string, OrList<number | string>> {
  const entries = Object.entries(asked).map(([name, value]) => {
    const plain = (each: number | string): number | string =>
      plainValue(protocol.parameters[name], each);
    return [name, Array.isArray(value) ? value.map(plain) : plain(value as number | string)];
  });
  return Object.fromEntries(entries) as Record<string, OrList<number | string>>;
}

/** Configuration files often write an on/off parameter as true or false. */
const SWITCHES: Readonly<Record<string, string>> = { true: "on", false: "off" };

/**
 * Converts text with a unit to a number in the parameter's own unit: "1.5 s" becomes 1500 for a parameter in ms. For an
 * on/off parameter, "true" and "false" become "on" and "off". Any other value stays as it is.
 */
export function plainValue(
  spec: (Pick<ParameterSpec, "unit" | "choices"> & { readonly max?: number }) | undefined,
  value: number | string,
): number | string {
  const onOrOff = spec?.choices?.find((each) => each === SWITCHES[value]);
  if (onOrOff !== undefined) return onOrOff;
  if (typeof value !== "string") return value;
  // A number that has no unit and is at most 1 is a share, which may be written as a percentage.
  const isShare = spec?.unit === "" && spec.choices === undefined && (spec.max ?? Infinity) <= 1;
  const unit = isShare ? "share" : (spec?.unit ?? "");
  return quantityIn(unit, value) ?? value;
}

/**
 * A model of a failure detector tracks only a sample of the nodes, and its parameter `subjects` is the size of that
 * sample. If a group of nodes crashes, this raises `subjects` to 64 or its maximum, unless a value was asked for.
 * Modifies `parameters`.
 * @param crashes the values of --crash, in the form WHO@WHEN
 * @returns a note if some nodes are still not tracked
 */
export function fitTrackedNodes(
  protocol: Protocol,
  { parameters, asked }: ParameterDraft,
  crashes: readonly string[],
  nodes: number,
): string[] {
  const { subjects } = protocol.parameters;
  // WHO is a group if it is a data centre, zone or host, a percentage, or a role in the plural such as "masters".
  const hitsGroup = crashes.some((text) => /^(dc:|zone:|host:|.*%|[a-z]+s@)/.test(text));
  if (!hitsGroup || subjects === undefined || asked["subjects"] !== undefined) return [];
  const tracked = Math.min(subjects.max, TRACKED_MAX);
  parameters["subjects"] = tracked;
  if (nodes <= subjects.max) return [];
  return [`${tracked} nodes are tracked (the "subjects" parameter), and up to half of them crash`];
}

/** Returns a note with the name of each choice that was asked for by its index. */
export function choiceNotes(
  { parameters }: Protocol,
  asked: Readonly<Record<string, number | string>>,
  label: Label,
): string[] {
  return Object.entries(asked).flatMap(([name, value]) => {
    const choices = parameters[name]?.choices;
    if (choices === undefined || typeof value === "string") return [];
    return [`${label(`parameters.${name}`)} ${value} selects ${choices[value]}`];
  });
}

/**
 * The largest value of a parameter that this many nodes allow. Only a parameter that counts `distinctPeers`, such as a
 * fanout, has a limit: the number of other nodes, or of all nodes if the node `countsSelf`.
 */
export function mostFor(spec: ParameterSpec, nodes: number): number {
  if (spec.distinctPeers !== true) return Infinity;
  return Math.max(spec.min, spec.countsSelf === true ? nodes : nodes - 1);
}

/**
 * Adapts parameters to the number of nodes. It applies the defaults that depend on that number, and then caps each
 * parameter that counts more peers than exist. A default is capped silently. A value that was asked for is capped with
 * a note in a model of a real system, and is refused in other protocols. Modifies `parameters`.
 * @returns notes for the user
 */
export function fitToNodes(
  protocol: Protocol,
  { parameters, asked }: ParameterDraft,
  { nodes, preset, isFaultless, returnsFromCrash }: Cluster,
  label: Label,
): string[] {
  const notes: string[] = [];
  const defaultsForSize = [
    protocol.defaultsAt?.(nodes, parameters, isFaultless, returnsFromCrash),
    ...systemsUnder(protocol.systems ?? [], preset).map((system) => system.defaultsAt?.(nodes)),
  ];
  for (const [name, value] of defaultsForSize.flatMap((values) => Object.entries(values ?? {}))) {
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
 * Keeps minimum and maximum in order, for each such pair of parameters in `protocol.ranges`. If the user sets one bound
 * past the other, the other moves so that the ratio of their defaults is preserved. If the user sets both, nothing
 * moves, and the model refuses them later. Modifies `parameters`.
 * @param setByUser the names of the parameters that the user has set, without those that only a preset has set
 * @returns notes for the user
 */
export function fitMinMaxPairs(
  protocol: Protocol,
  parameters: Record<string, number>,
  setByUser: readonly string[],
): string[] {
  const notes: string[] = [];
  for (const [minName, maxName] of protocol.ranges ?? []) {
    const isInverted = parameters[minName]! > parameters[maxName]!;
    const isMinSet = setByUser.includes(minName);
    const isExactlyOneSet = isMinSet !== setByUser.includes(maxName);
    if (!isInverted || !isExactlyOneSet) continue;
    const fixed = isMinSet ? minName : maxName;
    const moved = isMinSet ? maxName : minName;
    const fixedSpec = protocol.parameters[fixed]!;
    const movedSpec = protocol.parameters[moved]!;
    const before = parameters[moved]!;
    const proportional = (parameters[fixed]! * movedSpec.default) / fixedSpec.default;
    parameters[moved] = Math.min(movedSpec.max, Math.max(movedSpec.min, Math.round(proportional)));
    notes.push(
      `${fixed} ${parameters[fixed]} conflicts with ${moved} ${before}, so ${moved} is set to ${parameters[moved]}`,
    );
  }
  return notes;
}
