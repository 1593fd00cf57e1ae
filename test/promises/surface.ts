/**
 * What the package offers, one line each: exports, commands, fields of files, names of settings. A
 * line with "needs" is a requirement: "$ hearsay run needs 1" means that every call must have one
 * argument.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Command } from "commander";
import { load } from "js-yaml";
import { z } from "zod";
import { packageRoot } from "../../src/shared/artifacts.js";
import { EXIT } from "../../src/cli/terminal/exit.js";
import { NETWORKS } from "../../src/cli/list.js";
import { createProgram } from "../../src/cli/program.js";
import { schemasByKind } from "../../src/cli/records/read.js";
import { keptFileSchema } from "../../src/optional/hunt/records/kept.js";
import { acceptSchema } from "../../src/records/timing/accept.js";
import { timingHeaderSchema, timingRowSchema } from "../../src/records/timing/record.js";
import { DECLARATION_ENTRIES } from "../../src/simulator/compile/declaration.js";
import { protocols } from "../../src/protocols/registry.js";
import { builtinNames } from "../../src/simulator/scenario/find.js";
import { PRESETS } from "../../src/simulator/scenario/presets.js";
import {
  scenarioSettingsSchema,
  suiteSettingsSchema,
} from "../../src/simulator/scenario/schema.js";
import { exportsOf } from "../architecture/door.js";
import { libraryLines, valueLines } from "./library.js";

export async function surface(): Promise<string[]> {
  const kinds = Object.entries(await schemasByKind());
  const records = {
    ...Object.fromEntries(kinds.map(([kind, { parse: schema }]) => [kind, schema])),
    measure: timingHeaderSchema,
    "measure row": timingRowSchema,
  };
  const files = {
    accept: acceptSchema,
    "kept failures": keptFileSchema,
    scenario: scenarioSettingsSchema,
    ...Object.fromEntries(Object.entries(records).map(([kind, each]) => [`record ${kind}`, each])),
  };
  const firstPaths = new Map<string, string>();
  return [
    ...libraryLines(),
    ...(await valueLines()),
    ...contractLines(),
    ...commandLines(createProgram([], () => undefined)),
    ...Object.entries(EXIT).flatMap(([name, code]) =>
      // The result of a bug in hearsay is not a promise.
      name === "bug" ? [] : [`exit ${code} ${name}`],
    ),
    ...Object.entries(files).flatMap(([name, schema]) =>
      fieldLines(z.toJSONSchema(schema, { io: "input" }) as Field, name, firstPaths),
    ),
    ...Object.keys(suiteSettingsSchema.shape).map((name) => `suite.${name}`),
    ...builtinNames().map((name) => `built-in scenario ${name}`),
    ...protocols.flatMap(({ id, parameters, measures }) => [
      `protocol ${id}`,
      ...Object.keys(measures?.named ?? {}).map((name) => `protocol ${id} measures ${name}`),
      ...Object.entries(parameters).flatMap(([name, { choices = [] }]) => [
        `protocol ${id} ${name}`,
        ...choices.map((choice) => `protocol ${id} ${name} = ${choice}`),
      ]),
    ]),
    ...NETWORKS.map(({ name }) => `network ${name}`),
    ...Object.keys(PRESETS).map((name) => `preset ${name}`),
    ...actionLines(),
  ];
}

/**
 * The names from `hearsay/steps`, and the entries of a declaration, that the docs for users'
 * protocols mention.
 */
function contractLines(): string[] {
  const textOf = (...path: string[]): string => readFileSync(join(packageRoot, ...path), "utf8");
  // "later" counts as a name only inside code.
  const page = ["your-protocols.md", "portable-steps.md"]
    .map((file) => textOf("docs", "simulate", file))
    .join("\n")
    .match(/```[^]*?```|`[^`\n]+`/g)!
    .join("\n");
  const isNamed = (name: string): boolean => new RegExp(`\\b${name}\\b`).test(page);
  const exported = exportsOf(textOf("assembly", "steps.ts")).names;
  return [
    ...exported.filter(isNamed).map((name) => `steps ${name}`),
    ...DECLARATION_ENTRIES.filter(isNamed).map((name) => `declaration ${name}`),
  ];
}

function commandLines(command: Command, above = ""): string[] {
  const name = `${above}${command.name()}`;
  const needed = [
    ...command.registeredArguments.flatMap(({ required }, index) => (required ? [index + 1] : [])),
    ...command.options.flatMap(({ mandatory, long }) => (mandatory ? [long] : [])),
  ];
  return [
    `$ ${name}`,
    ...command.registeredArguments.map((_, index) => `$ ${name} (${index + 1})`),
    ...command.options.flatMap(({ short, long, flags }) => {
      // The name of a flag's value is not a promise. Whether it takes none, one or several is.
      const value = /[<[].*?(\.\.\.)?[>\]]$/.exec(flags);
      const shape = value === null ? "" : ` <value${value[1] ?? ""}>`;
      return [short, long].flatMap((flag) => (flag ? [`$ ${name} ${flag}${shape}`] : []));
    }),
    ...needed.map((each) => `$ ${name} needs ${each}`),
    ...command.commands.flatMap((each) => commandLines(each, `${name} `)),
  ];
}

/** The part of JSON Schema that zod writes. */
interface Field {
  readonly properties?: Readonly<Record<string, Field>>;
  readonly required?: readonly string[];
  readonly items?: Field | boolean;
  readonly prefixItems?: readonly Field[];
  readonly additionalProperties?: Field | boolean;
  readonly anyOf?: readonly Field[];
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
}

/** @param firstPaths where each type of object was first listed. Its other places only refer to that path */
function fieldLines(field: Field, path: string, firstPaths: Map<string, string>): string[] {
  const { properties = {}, items, prefixItems = [], additionalProperties, anyOf = [] } = field;
  // stored.test.ts checks that records of earlier versions have all required fields.
  const required = path.startsWith("record ") ? [] : (field.required ?? []);
  if (field.properties !== undefined) {
    const type = JSON.stringify([properties, additionalProperties, required]);
    const first = firstPaths.get(type) ?? path;
    if (first !== path) return [`${path} is like ${first}`];
    firstPaths.set(type, path);
  }
  const inner = (each: Field, step: string): string[] => fieldLines(each, path + step, firstPaths);
  const entries = [...prefixItems, ...(typeof items === "object" ? [items] : [])];
  const values = field.enum ?? ("const" in field ? [field.const] : []);
  const lines = [
    path,
    ...required.map((name) => `${path} needs ${name}`),
    ...Object.entries(properties).flatMap(([name, each]) => inner(each, `.${name}`)),
    ...entries.flatMap((each) => inner(each, "[]")),
    ...(typeof additionalProperties === "object" ? inner(additionalProperties, ".*") : []),
    ...anyOf.flatMap((each) => inner(each, "")),
    ...values.map((value) => `${path} = ${JSON.stringify(value)}`),
  ];
  return [...new Set(lines)];
}

function actionLines(): string[] {
  type Entries = Readonly<Record<string, { readonly required?: boolean }>>;
  const text = readFileSync(join(packageRoot, "action.yml"), "utf8");
  const { inputs, outputs } = load(text) as Readonly<Record<"inputs" | "outputs", Entries>>;
  return [
    "action",
    ...Object.entries(inputs).flatMap(([name, { required }]) => [
      `action input ${name}`,
      ...(required === true ? [`action needs ${name}`] : []),
    ]),
    ...Object.keys(outputs).map((name) => `action output ${name}`),
  ];
}
