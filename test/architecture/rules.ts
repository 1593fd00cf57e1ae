/** Rules for the source: each takes modules and tables and returns one line per violation. */
import { builtinModules } from "node:module";
import type { Module } from "./modules.js";

/** Which files a third-party package may be imported from. */
export type PackagePlaces = Readonly<Record<string, readonly string[]>>;

/** Comments and blank lines do not count, so that an explanation never forces a split. */
const CODE_LINES_MAX = 500;

/** @param pattern a path in which `*` stands for any rest */
function matches(pattern: string, path: string): boolean {
  const source = pattern.replace(/[.+?^$()|[\]\\]/g, "\\$&").replaceAll("*", ".*");
  return new RegExp(`^${source}$`).test(path);
}

/**
 * Packages that are imported outside their allowed files, or have no entry. Tests may import any.
 */
export function packageViolations(modules: readonly Module[], places: PackagePlaces): string[] {
  return modules.filter(isProduct).flatMap((module) =>
    module.imports.flatMap(({ specifier, target, line }) => {
      const isBuiltin = specifier.startsWith("node:") || builtinModules.includes(specifier);
      if (target !== undefined || isBuiltin) return [];
      const name = specifier.split("/", specifier.startsWith("@") ? 2 : 1).join("/");
      const allowed = places[name];
      if (allowed?.some((pattern) => matches(pattern, module.path))) return [];
      const rule = allowed === undefined ? "has no place" : `enters only in ${allowed.join(", ")}`;
      return [`${module.path}:${line}: ${name} ${rule}`];
    }),
  );
}

/** The engine finds the handlers of a protocol in its steps.ts, and those of a family in one of its files. */
const HANDLERS = /^src\/protocols\/([^/]+\/steps|shared\/steps\/[^/]+)\.ts$/;
/** Tools read their configuration or reporter from the default export, and hearsay a protocol or a node. */
const WITH_DEFAULT = /\.(config|reporter|node|workload)\.ts$|^src\/protocols\/[^/]+\/protocol\.ts$/;
/** The build writes these. */
const MODEL_TYPES = /^src\/protocols\/([^/]+\/|shared\/steps\/[^/]+\.)model\.ts$/;

/** The build writes a few lines for each protocol into it. */
const GENERATED_LOOPS = "assembly/protocols.ts";

/** Named exports only, re-exports only in `indexes`, no file over its budget (tests are exempt). */
export function shapeViolations(modules: readonly Module[], indexes: readonly string[]): string[] {
  return modules.flatMap((module) => {
    const { path, codeLines } = module;
    const defaults = WITH_DEFAULT.test(path) ? [] : module.defaultExportLines;
    const found = defaults.map((line) => `${path}:${line}: default export`);
    if (!indexes.includes(path) && !HANDLERS.test(path)) {
      found.push(...module.reexportLines.map((line) => `${path}:${line}: re-export`));
    }
    if (
      isProduct(module) &&
      codeLines > CODE_LINES_MAX &&
      !MODEL_TYPES.test(path) &&
      path !== GENERATED_LOOPS
    ) {
      found.push(`${path}: ${codeLines} lines of code, the limit is ${CODE_LINES_MAX}`);
    }
    return found;
  });
}

/** Notes on functions that exceed the budget. They are not errors. */
export function longFunctionNotes(modules: readonly Module[]): string[] {
  return modules
    .filter(isProduct)
    .flatMap(({ path, longFunctions }) =>
      longFunctions.map(({ name, line, lines }) => `${path}:${line}: ${name} has ${lines} lines`),
    );
}

/** Pairs of twins: file in AssemblyScript, file in TypeScript, functions only the latter has. */
export interface Twins {
  readonly assembly: string;
  readonly twin: string;
  readonly extra: readonly string[];
}

/** Twins that are missing or differ in their exported functions or in the number of parameters. */
export function mirrorViolations(modules: readonly Module[], pairs: readonly Twins[]): string[] {
  const byPath = new Map(modules.map((module) => [module.path, module]));
  return pairs.flatMap(({ assembly, twin, extra }) => {
    const original = byPath.get(assembly);
    const mirrored = byPath.get(twin);
    if (original === undefined) return [`${assembly} is missing`];
    if (mirrored === undefined) return [`${assembly}: its twin ${twin} is missing`];
    const expected = new Map(original.functions.map((f) => [f.name, f.parameters]));
    const got = new Map(mirrored.functions.map((f) => [f.name, f.parameters]));
    const differing = [...expected].flatMap(([name, parameters]) => {
      const others = got.get(name);
      if (others === undefined) return [`${twin}: ${name} of ${assembly} is missing`];
      if (others === parameters) return [];
      return [`${twin}: ${name} takes ${others} parameters, ${parameters} in ${assembly}`];
    });
    const surplus = [...got.keys()].filter((name) => !expected.has(name) && !extra.includes(name));
    return [...differing, ...surplus.map((name) => `${twin}: ${name} is not in ${assembly}`)];
  });
}

/** Tests and their tools are checked only for their exports. */
export function isProduct({ path }: Pick<Module, "path">): boolean {
  return !path.startsWith("test/") && !path.endsWith(".test.ts");
}
