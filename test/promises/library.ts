/** What the built package exports, read from its declarations: names, members, and what a caller has to give. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import {
  getCombinedModifierFlags,
  ModifierFlags,
  ScriptTarget,
  type ParameterDeclaration,
} from "typescript/ast";
import * as ts from "typescript/sync";
import { compiler } from "../../tools/build/syntax-tree.ts";
import { artifact, packageRoot } from "../../src/shared/artifacts.js";

/** The entries of the package, such as "hearsay/protocol", with the file that package.json names for this condition. */
function entries(condition: "types" | "default"): { name: string; file: string }[] {
  const { exports } = JSON.parse(readFileSync(join(packageRoot, "package.json"), "utf8")) as {
    exports: Record<string, { types?: string; default?: string }>;
  };
  return Object.entries(exports).flatMap(([path, { [condition]: file }]) =>
    file === undefined ? [] : [{ name: `hearsay${path.slice(1)}`, file: join(packageRoot, file) }],
  );
}

/** One line for each value that a program can import. A declaration alone does not prove that it is there. */
export async function valueLines(): Promise<string[]> {
  const lines: string[] = [];
  for (const { name, file } of entries("default")) {
    const module = (await import(pathToFileURL(file).href)) as Record<string, unknown>;
    lines.push(...Object.keys(module).map((key) => `${name} ${key} is ${typeof module[key]}`));
  }
  return lines;
}

/**
 * One line for each export and member. Lines with "needs" name required arguments. If several entries have the same
 * export, only the first lists its members.
 */
export function libraryLines(): string[] {
  const files = entries("types");
  using program = compiler.createProgram(
    files.map(({ file }) => file),
    {
      module: ts.ModuleKind.NodeNext,
      target: ScriptTarget.ES2024,
      types: [],
      lib: ["lib.es2024.d.ts"],
      strict: true,
      skipLibCheck: true,
    },
  );
  const { checker } = program.getProject();
  const firstEntries = new Map<string, string>();
  return files.flatMap(({ name, file }) => {
    const module = checker.getSymbolAtLocation(program.getSourceFile(file)!)!;
    return checker.getExportsOfModule(module).flatMap((symbol) => {
      const lines = exportLines(checker, symbol);
      const first = firstEntries.get(lines.join());
      if (first !== undefined) return [`${name} ${symbol.name} is as in ${first}`];
      firstEntries.set(lines.join(), name);
      return lines.map((line) => `${name} ${line}`);
    });
  });
}

function exportLines(checker: ts.Checker, exported: ts.Symbol): string[] {
  const name = exported.name;
  const isAlias = (exported.flags & ts.SymbolFlags.Alias) !== 0;
  const symbol = isAlias ? checker.getAliasedSymbol(exported) : exported;
  const lines = [name];
  if ((symbol.flags & ts.SymbolFlags.Value) !== 0) {
    const type = checker.getTypeOfSymbol(symbol);
    lines.push(...callLines(checker, name, type));
    if (type.getConstructSignatures().length > 0) {
      const statics = declaredHere(type).filter((each) => each.name !== "prototype");
      lines.push(...statics.map((each) => `${name}::${each.name}`));
    }
  }
  if ((symbol.flags & ts.SymbolFlags.Type) !== 0) {
    lines.push(...memberLines(checker, name, checker.getDeclaredTypeOfSymbol(symbol)));
  }
  return lines;
}

function memberLines(checker: ts.Checker, name: string, type: ts.Type): string[] {
  const lines = partsOf(type).flatMap((part) => {
    if (part.isStringLiteralType()) return [`${name} = "${part.value}"`];
    return declaredHere(part).flatMap((member) => {
      const path = `${name}.${member.name}`;
      if (name === "Protocol" && !PROTOCOL.includes(member.name)) return [];
      // A program passes functions of other types, and does not call them. So more arguments do no
      // harm.
      const called = isClass(part) ? callLines(checker, path, checker.getTypeOfSymbol(member)) : [];
      return [path, ...called];
    });
  });
  return [...new Set(lines)];
}

/** The required arguments of a call, and the required fields of an object argument. */
function callLines(checker: ts.Checker, name: string, type: ts.Type): string[] {
  const signature = [...type.getCallSignatures(), ...type.getConstructSignatures()][0];
  return (signature?.getParameters() ?? []).flatMap((parameter, index) => {
    const place = `${name} needs ${index + 1}`;
    const parts = partsOf(checker.getNonNullableType(checker.getTypeOfSymbol(parameter)));
    const fields = parts.some((part) => isClass(part))
      ? []
      : parts
          .map((part) =>
            declaredHere(part)
              .filter(isNeeded)
              .map((field) => field.name),
          )
          .reduce((needed, more) => needed.filter((field) => more.includes(field)));
    const declared = parameter.valueDeclaration!.resolve() as ParameterDeclaration;
    return [
      ...(checker.isOptionalParameter(declared) ? [] : [place]),
      ...fields.map((field) => `${place}.${field}`),
    ];
  });
}

const isClass = (type: ts.Type): boolean =>
  type.isObjectType() && (type.objectFlags & ts.ObjectFlags.Class) !== 0;

function partsOf(type: ts.Type): readonly ts.Type[] {
  return type.isUnionType() ? type.getTypes() : [type];
}

/** Programs read only the fields that describe a protocol. The others are internal. */
const PROTOCOL = ["id", "title", "summary", "source", "parameters", "clocks", "measures"];

const isNeeded = (field: ts.Symbol): boolean => (field.flags & ts.SymbolFlags.Optional) === 0;

/** Public members, except built-in ones such as those of an array. */
function declaredHere(type: ts.Type): ts.Symbol[] {
  const folder = artifact("types").replaceAll("\\", "/");
  const hidden = ModifierFlags.Private | ModifierFlags.Protected;
  return type.getProperties().filter((member) => {
    const declared = member.declarations[0]?.resolve();
    return (
      declared !== undefined &&
      declared.getSourceFile().fileName.startsWith(folder) &&
      (getCombinedModifierFlags(declared) & hidden) === 0 &&
      !member.name.startsWith("#")
    );
  });
}
