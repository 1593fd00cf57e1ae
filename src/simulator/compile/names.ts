/**
 * Generates the names that steps use for the parameters, fields and measures of their protocol. Enumerations number
 * them in the order of the declaration. Accessors read and write the values.
 */
import type { ElementType } from "../../shared/memory/layout.js";
import type { Protocol, ProtocolSettings } from "../../protocols/protocol.js";

/** The member names of each enumeration, keyed by the enumeration's name. */
export type Declared = Readonly<Record<string, readonly string[]>>;

const COLUMNS = 100;
/** Two very different settings, used to verify that a protocol's field names do not depend on the settings. */
const SETTINGS: readonly Omit<ProtocolSettings, "parameters">[] = [
  {
    nodes: 100,
    shards: 1,
    edges: 0,
    clock: "round",
    periodTicks: 1,
    ticksPerMs: 1,
    delayTicksMax: 1,
    observe: true,
  },
  {
    nodes: 1e6,
    shards: 16,
    edges: 8e6,
    clock: "event",
    periodTicks: 1000,
    ticksPerMs: 1,
    delayTicksMax: 99,
    observe: false,
  },
];

/** Text of a portable module with one enumeration for each entry that has names. */
export function enumerations(declared: Declared, source: string): string {
  const texts = Object.entries(declared)
    .filter(([, names]) => names.length > 0)
    .map(([title, names]) => `export const enum ${title} {\n${wrappedList(names)}}\n`);
  return [`/** Written by the build from ${source}; do not edit. */\n`, ...texts].join("");
}

/** Formats names as a comma-separated list, wrapped at COLUMNS. */
function wrappedList(names: readonly string[]): string {
  let text = " ";
  let column = 1;
  for (const name of names) {
    const width = name.length + 2; // with its leading space and its comma
    if (column + width > COLUMNS) {
      text += "\n ";
      column = 1;
    }
    text += ` ${name},`;
    column += width;
  }
  return `${text}\n`;
}

type Declaration = Pick<Protocol, "id" | "parameters" | "fields" | "measures" | "kinds" | "timers">;

/** Parameters, fields, measures and messages of a protocol, by enumeration. */
export function declaredNames(declaration: Declaration): Declared {
  const { id, parameters, fields, measures, kinds = {}, timers = [] } = declaration;
  // Kind 0 is a node's turn, 1 to 15 are messages, and timers start at 16.
  const messages = [...Object.keys(kinds), ...timers.map((name, i) => `${name} = ${16 + i}`)];
  return {
    Parameter: Object.keys(parameters),
    Field: fieldsOf(id, fields, parameters).map(({ name }) => name),
    Cell: (measures?.cells ?? []).map(({ name }) => name),
    Kind: messages.length === 0 ? [] : ["turn", ...messages],
  };
}

/** A protocol's fields under its default parameters. */
export function fieldsOf(
  id: string,
  fields: Protocol["fields"],
  specs: Protocol["parameters"],
): ReturnType<Protocol["fields"]> {
  const parameters = Object.fromEntries(
    Object.entries(specs).map(([name, { default: value }]) => [name, value]),
  );
  const [smallTrialFields = [], largeTrialFields = []] = SETTINGS.map((settings) =>
    fields({ ...settings, parameters }),
  );
  const names = (list: typeof smallTrialFields): string => list.map(({ name }) => name).join();
  if (names(smallTrialFields) !== names(largeTrialFields))
    throw new Error(`${id}: its fields depend on settings`);
  return smallTrialFields;
}

/** The names of the runtime's getter and setter for each element type. Fields of type i16 get no accessors. */
const ACCESS: Readonly<Record<Exclude<ElementType, "i16">, readonly [string, string]>> = {
  u8: ["getU8", "setU8"],
  u16: ["getU16", "setU16"],
  u32: ["getU32", "setU32"],
  f64: ["getF64", "setF64"],
  bits: ["getBit", "writeBit"],
};

/**
 * Generates a getter for each parameter, and a getter and setter for each field, such as `heard` and `setHeard`.
 * @param shared the names of fields that get no accessors
 */
export function accessors(protocol: Declaration, shared: readonly string[]): string {
  // `use` records each runtime function that the generated code must import.
  const used = new Set<string>();
  const use = (name: string): string => {
    used.add(name);
    return name;
  };
  const parameters = Object.entries(protocol.parameters).map(([name, { integer }]) => {
    const [type, read] = integer ? ["u32", use("setting")] : ["f64", use("parameter")];
    return `export function ${name}(c: u32): ${type} {\n  return ${read}(c, Parameter.${name});\n}\n`;
  });
  const ownFields = fieldsOf(protocol.id, protocol.fields, protocol.parameters).filter(
    ({ name, type }) => !shared.includes(name) && type !== "i16",
  );
  const fields = ownFields.map(({ name, type }) => {
    const [read, write] = ACCESS[type as keyof typeof ACCESS];
    const value = type === "f64" ? "f64" : "u32";
    const setter = `set${name.charAt(0).toUpperCase()}${name.slice(1)}`;
    const address = `${use("field")}(c, Field.${name})`;
    return (
      `export function ${name}(c: u32, node: u32): ${value} {\n  return ${use(read)}(${address}, node);\n}\n` +
      `export function ${setter}(c: u32, node: u32, value: ${value}): void {\n  ${use(write)}(${address}, node, value);\n}\n`
    );
  });
  if (used.size === 0) return "";
  return `import { ${[...used].sort().join(", ")} } from "hearsay/steps";\n\n${parameters.join("")}${fields.join("")}`;
}
