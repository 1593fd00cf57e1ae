/**
 * Generates a protocol's names.ts, through which steps refer to its parameters, per-node fields, measures and messages.
 * Enumerations number them in the order of the declaration. Accessors read and write the values. For example:
 *
 *     export const enum Field { informed, heard }
 *     export function heard(c: u32, node: u32): u32 { return getU8(field(c, Field.heard), node); }
 *
 * `c` is the address of the engine's context, and `field` returns the address of a field's array.
 */
import type { ElementType } from "../../shared/memory/layout.js";
import type { Protocol, ProtocolSettings } from "../../protocols/protocol.js";

/** The member names of each enumeration, keyed by the enumeration's name. */
export type Declared = Readonly<Record<string, readonly string[]>>;

const COLUMNS = 100;
/** Two very different settings, used to verify that a protocol's field names do not depend on the settings. */
const SMALL_AND_LARGE_TRIAL: readonly Omit<ProtocolSettings, "parameters">[] = [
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

/**
 * Generates the enumerations that have members.
 * @param source the file that the generated header names as their origin
 */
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

const FIRST_TIMER_KIND = 16;

/** Lists the members of a protocol's enumerations. A `Cell` is a raw counter from which measures are computed. */
export function declaredNames(declaration: Declaration): Declared {
  const { id, parameters, fields, measures, kinds = {}, timers = [] } = declaration;
  // `Kind` numbers the events that a node handles: 0 is its turn, 1 to 15 are messages, and the rest are timers.
  const timerKinds = timers.map((name, i) => `${name} = ${FIRST_TIMER_KIND + i}`);
  const ownKinds = [...Object.keys(kinds), ...timerKinds];
  return {
    Parameter: Object.keys(parameters),
    Field: fieldsOf(id, fields, parameters).map(({ name }) => name),
    Cell: (measures?.cells ?? []).map(({ name }) => name),
    Kind: ownKinds.length === 0 ? [] : ["turn", ...ownKinds],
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
  const [smallTrialFields = [], largeTrialFields = []] = SMALL_AND_LARGE_TRIAL.map((settings) =>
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
  const ofParameters = Object.entries(protocol.parameters).map(([name, { integer }]) =>
    parameterGetter(name, Boolean(integer)),
  );
  const ofFields = fieldsOf(protocol.id, protocol.fields, protocol.parameters)
    .filter(({ name, type }) => !shared.includes(name) && type !== "i16")
    .map(({ name, type }) => fieldAccessors(name, type as keyof typeof ACCESS));
  const all = [...ofParameters, ...ofFields];
  if (all.length === 0) return "";
  const imports = [...new Set(all.flatMap((code) => code.imports))].sort();
  const functions = all.map((code) => code.text).join("");
  return `import { ${imports.join(", ")} } from "hearsay/steps";\n\n${functions}`;
}

interface GeneratedCode {
  readonly text: string;
  /** The runtime functions that the text calls. */
  readonly imports: readonly string[];
}

function parameterGetter(name: string, isInteger: boolean): GeneratedCode {
  const type = isInteger ? "u32" : "f64";
  // The runtime's `setting` reads a parameter as an integer, and its `parameter` reads it as a float.
  const read = isInteger ? "setting" : "parameter";
  return {
    text: `export function ${name}(c: u32): ${type} {\n  return ${read}(c, Parameter.${name});\n}\n`,
    imports: [read],
  };
}

function fieldAccessors(name: string, type: keyof typeof ACCESS): GeneratedCode {
  const [read, write] = ACCESS[type];
  const valueType = type === "f64" ? "f64" : "u32";
  const setterName = `set${name.charAt(0).toUpperCase()}${name.slice(1)}`;
  const address = `field(c, Field.${name})`;
  const getter = `export function ${name}(c: u32, node: u32): ${valueType} {\n  return ${read}(${address}, node);\n}\n`;
  const setter = `export function ${setterName}(c: u32, node: u32, value: ${valueType}): void {\n  ${write}(${address}, node, value);\n}\n`;
  return { text: getter + setter, imports: ["field", read, write] };
}
