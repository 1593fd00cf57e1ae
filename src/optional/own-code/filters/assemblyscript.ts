/** Compiles a filter or sampler in AssemblyScript. Any version of the compiler will do, because nothing is lowered. */
import { statSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { InputError } from "../../../shared/errors.js";
import { testedVersion } from "../../../shared/artifacts.js";
import type { KernelName } from "../../../shared/filter-file.js";
import { FIELDS_START } from "../../../shared/memory/layout.js";
import { relativePath } from "../../../shared/paths.js";
import { readTextFile } from "../../../shared/text/file.js";
import { loadBinaryen } from "../../../simulator/compile/binaryen.js";
import { asc, ERROR } from "../../../simulator/compile/compile.js";
import type { Diagnostic } from "../../../simulator/compile/diagnostics.js";
import { hasExport } from "../../../simulator/compile/hooks.js";
import { withInlineDecorators } from "../../../simulator/compile/optimise.js";
import { SAMPLER_CALLERS } from "./compiled-sampler.js";
import { refusal } from "./exports.js";
import { isInPackage } from "./imports.js";

const FLAGS = "-O3 --noAssert --enable simd --disableWarning".split(" ");
/** Without a collector, and with its static data above hearsay's. */
const IN_PLACE_FLAGS = [
  ..."--runtime stub --enable threads --importMemory --sharedMemory --maximumMemory 65536".split(
    " ",
  ),
  "--memoryBase",
  String(FIELDS_START),
];

/** @throws InputError for the first error, or if the compiler is not installed */
export async function compileFilter(
  file: string,
  source: string,
  kernel: KernelName,
): Promise<{ module: Uint8Array<ArrayBuffer>; imports: string[] }> {
  const compiler = await loadBinaryen()
    .then(asc)
    .catch(() => {
      const command = `npm install --save-dev assemblyscript@${testedVersion("assemblyscript")}`;
      throw refusal(file, `the compiler is not installed: ${command}`);
    });
  const folder = dirname(resolve(file));
  const imports = new Set<string>();
  const callers = new Map(
    kernel === "sampling" ? SAMPLER_CALLERS.map((one) => [`hearsay-${one.name}.ts`, one]) : [],
  );
  const specifier = JSON.stringify(`./${basename(file, ".ts")}`);
  // The project's asconfig.json is for another module.
  const readFile = (name: string, base = folder): string | null => {
    const caller = callers.get(name);
    if (caller) return `import { ${caller.name} } from ${specifier};\n${caller.source}`;
    const path = resolve(base, name);
    if (path === resolve(file)) return withInlineDecorators(source);
    const isSource = name.endsWith(".ts") && statSync(path, { throwIfNoEntry: false })?.isFile();
    if (isSource && !isInPackage(path)) imports.add(path);
    return isSource ? withInlineDecorators(readTextFile(path)) : null;
  };
  const form =
    kernel === "sampling" || hasExport(source.replace(/^\s+/gm, ""), "create")
      ? []
      : IN_PLACE_FLAGS;
  const diagnostics: Diagnostic[] = [];
  let output: Uint8Array | string | undefined;
  const { error } = await compiler.main(
    [
      basename(file),
      ...callers.keys(),
      "--baseDir",
      folder,
      "--outFile",
      "filter.wasm",
      ...FLAGS,
      ...form,
    ],
    {
      readFile,
      writeFile: (_, contents) => void (output = contents),
      listFiles: () => [],
      reportDiagnostic: (diagnostic) => void diagnostics.push(diagnostic),
    },
  );
  const first = diagnostics.find(({ category }) => category === ERROR);
  if (first?.range) {
    const { normalizedPath: name } = first.range.source;
    if (callers.has(name))
      throw refusal(file, `a sampler must export ${callers.get(name)!.signature}`);
    const line = readFile(name)?.slice(0, first.range.start).split("\n").length;
    const place = line === undefined ? file : `${relativePath("", join(folder, name))}:${line}`;
    throw new InputError(`${place}: ${first.message}`);
  }
  if (error !== null) throw refusal(file, first?.message ?? error.message);
  return { module: new Uint8Array(output as Uint8Array), imports: [...imports] };
}
