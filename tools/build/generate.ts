/**
 * Writes the generated sources: the list of all protocols, the names of their parameters, fields
 * and measures, their lowered steps, and the types of the module's functions. Files that would not
 * change are left alone.
 */
import { existsSync, mkdirSync, readFileSync, readdirSync, rmSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { build } from "esbuild";
import type * as All from "../../src/protocols/all.js";
import type * as Families from "../../src/protocols/shared/families.js";
import type * as Entry from "../../src/simulator/compile/entry.js";
import type * as Names from "../../src/simulator/compile/names.js";
import { libraryExports } from "./library.ts";
import { writeLowered, type Lowering } from "./lower.ts";
import { BuildError, keyOf, write } from "./part.ts";

type Declarations = typeof All & typeof Families & typeof Entry & typeof Names & Lowering;

const FOLDER = "src/protocols";
const NOTE =
  "/** Written by the build: one line for each folder with a protocol; do not edit. */\n";

/** Paths are relative to the working directory, which must be the top of the repository. */
export async function generate(): Promise<void> {
  writeProtocolList();
  const { declarations, key } = await loadDeclarations();
  const families = declarations.familyDeclarations();
  try {
    writeNames(declarations);
    await writeLowered(declarations, key, {
      root: resolve(),
      protocols: declarations.all,
      families,
    });
  } catch (error) {
    // A mistake in a model or in steps names its place.
    throw (error as Error).name === "InputError" ? new BuildError((error as Error).message) : error;
  }
  writeEntries(declarations);
  writeKernelTypes();
}

const camel = (id: string) => id.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());

function writeProtocolList(): void {
  const ids = readdirSync(FOLDER).filter((id) => existsSync(join(FOLDER, id, "protocol.ts")));
  write(
    join(FOLDER, "all.ts"),
    NOTE +
      'import { completeProtocol } from "./define.js";\n' +
      ids.map((id) => `import ${camel(id)} from "./${id}/protocol.js";\n`).join("") +
      `\nexport const all = [\n${ids.map((id) => `  completeProtocol(${camel(id)}, "${id}"),\n`).join("")}];\n`,
  );
  writePresetList(ids.filter((id) => existsSync(join(FOLDER, id, "presets.ts"))));
}

function writePresetList(ids: readonly string[]): void {
  write(
    join(FOLDER, "all-presets.ts"),
    NOTE +
      ids.map((id) => `import { presets as ${camel(id)} } from "./${id}/presets.js";\n`).join("") +
      `\nexport const presetsByModel = {\n${ids.map((id) => `  "${id}": ${camel(id)},\n`).join("")}};\n`,
  );
}

async function loadDeclarations(): Promise<{ declarations: Declarations; key: string }> {
  mkdirSync("dist", { recursive: true });
  // One file for each process: tests and checks may start at the same time.
  const bundle = resolve(`dist/declarations-${process.pid}.mjs`);
  await build({
    stdin: {
      contents: `
        export { entryImports, entryText } from "../simulator/compile/entry.js";
        export { declaredNames, enumerations } from "../simulator/compile/names.js";
        export { all } from "./all.js";
        export * from "../simulator/compile/built-in.js";
        export * from "../simulator/compile/vocabulary/types-text.js";
        export { familyDeclarations } from "./shared/families.js";
      `,
      resolveDir: resolve(FOLDER),
    },
    bundle: true,
    platform: "node",
    format: "esm",
    outfile: bundle,
    logLevel: "warning",
  });
  try {
    const declarations = (await import(pathToFileURL(bundle).href)) as Declarations;
    return { declarations, key: keyOf([], readFileSync(bundle, "utf8")) };
  } finally {
    rmSync(bundle);
  }
}

/** The loops that call each protocol's steps. */
function writeEntries({ all, entryImports, entryText, LOWERED }: Declarations): void {
  const entries = all.map((protocol) => {
    const steps = `${LOWERED}/${protocol.id}/steps`;
    const entry = entryText(protocol, readFileSync(`${steps}.ts`, "utf8"), `../${steps}`);
    if (entry !== "") return entry;
    throw new BuildError(
      `${steps}.ts must export onTurn(c, node) and onMessage(c, node, m), or receive(c) and act(c)`,
    );
  });
  write("assembly/protocols.ts", `${NOTE}${entryImports(".")}${entries.join("")}`);
}

function writeNames({ all, familyDeclarations, declaredNames, enumerations }: Declarations): void {
  for (const protocol of all) {
    const names = enumerations(declaredNames(protocol), "protocol.ts");
    write(join(FOLDER, protocol.id, "names.ts"), names);
  }
  const shared = familyDeclarations().flatMap((family) =>
    Object.entries(declaredNames(family)).map(
      ([title, names]) => [`${family.id}${title}`, names] as const,
    ),
  );
  write(
    "assembly/runtime/names.ts",
    enumerations(Object.fromEntries(shared), "src/protocols/shared/families.ts"),
  );
}

/** Name and type of each function that a file exports, functions of other files included. */
function readExportedFunctions(file: string): { name: string; type: string }[] {
  const source = readFileSync(file, "utf8");
  const own = source.matchAll(/^export function (\w+)(\([^)]*\): \w+)/gm);
  const others = source.matchAll(/^export (?:\*|\{(.*)\}) from "(.+)"/gm);
  return [...own]
    .map(([, name, type]) => ({ name: name!, type: type! }))
    .concat(
      [...others].flatMap(([, names, path]) => {
        const found = readExportedFunctions(join(dirname(file), `${path!}.ts`));
        const chosen = names?.split(",").map((name) => name.trim());
        return chosen === undefined ? found : found.filter(({ name }) => chosen.includes(name));
      }),
    );
}

const TYPES: Readonly<Record<string, string>> = {
  u32: "number",
  i32: "number",
  f64: "number",
  bool: "boolean",
  void: "void",
};

function writeKernelTypes(): void {
  const functions = readExportedFunctions("assembly/index.ts").map(({ name, type }) => {
    const typed = type.replace(/\s+/g, " ").replace(/: (\w+)/g, (_, word: string) => {
      if (Object.hasOwn(TYPES, word)) return `: ${TYPES[word]!}`;
      throw new BuildError(`${name} is exported by assembly/index.ts, so it cannot use ${word}`);
    });
    return `  readonly ${name}: ${typed.replace(/: (\w+)$/, " => $1")};\n`;
  });
  write(
    "src/kernels/functions.ts",
    "/** Written by the build: the functions of assembly/index.ts, where their comments are; do not edit. */\n" +
      `export interface Kernels {\n${functions.join("")}}\n` +
      `export type LibraryKernels = Pick<Kernels, "${libraryExports().join('" | "')}">;\n`,
  );
}
