/**
 * tsconfig.json allows all that Node 26 has. Code that also runs elsewhere is type-checked again here, with less.
 * The bundler says which files those are, so the folder of a file does not matter.
 */
import { spawnSync } from "node:child_process";
import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "acorn";
import { buildSync } from "esbuild";
import { expect, it } from "vitest";
import { stampsOf } from "../../tools/build/stamp.ts";

const root = join(import.meta.dirname, "../..");
const CACHE = join(root, "node_modules/.cache");
/** AssemblyScript, which has no built-in of JavaScript, and which its own project checks. */
const PORTABLE = /^src\/protocols\/.*\/(steps|model|names)(\.ts$|\/)/;
/** Node's types declare these in every library, so the type checker accepts them. A method for disposal is harmless. */
const DISPOSAL = /^\s*(await )?using \w+ =|DisposableStack|SuppressedError/m;

/** The files that the build has read for the bundles with such an output. */
function sourcesOf(output: RegExp): string[] {
  return stampsOf("bundle-")
    .filter(({ outputs }) => outputs.some((file) => output.test(file)))
    .flatMap(({ inputs }) => inputs);
}

/** Errors in other sources do not count, because `bundled` imports only their types. */
function typeErrors(lib: string, bundled: readonly string[]): string[] {
  const isSource = (text: string): boolean => /^(src|bench)\//.test(text);
  const files = new Set(
    bundled.filter((file) => isSource(file) && /\.ts$/.test(file) && !PORTABLE.test(file)),
  );
  // An earlier build may have left the stamp of a bundle whose files have moved since.
  const paths = [...files].map((file) => join(root, file)).filter(existsSync);
  expect(paths.filter((path) => DISPOSAL.test(readFileSync(path, "utf8")))).toEqual([]);
  const project = join(CACHE, `tsconfig.${lib}.json`);
  const settings = {
    extends: join(root, "tsconfig.json"),
    compilerOptions: { lib: [lib, "dom"], incremental: true },
    files: paths,
    include: [join(root, "src/**/*.d.ts")],
  };
  mkdirSync(CACHE, { recursive: true });
  writeFileSync(project, JSON.stringify(settings));
  const tsc = ["node_modules/typescript/bin/tsc", "-p", project, "--checkers", "1"];
  const { stdout, stderr, signal } = spawnSync(process.execPath, tsc, {
    cwd: root,
    encoding: "utf8",
  });
  expect({ stderr, signal }).toEqual({ stderr: "", signal: null });
  // An indented line continues the error above it.
  const errors = stdout.match(/^\S.*/gm) ?? [];
  return errors.filter((line) => !isSource(line) || files.has(line.slice(0, line.indexOf("("))));
}

// Chromium, Firefox and Safari all have ES2025. esbuild rewrites newer syntax for them, but adds no missing built-in.
it("code for pages uses no built-in after ES2025", () => {
  const files = sourcesOf(/^dist\/(report\/|protocol\.js|measure\/engine-(browser|round)\.js)/);
  expect(files).toEqual(expect.arrayContaining(["src/browser/main.ts", "src/runs/trials.ts"]));
  expect(typeErrors("es2025", files)).toEqual([]);
});

// `hearsay wasm --engine PATH` runs these in Node 20 too. The build leaves their syntax as it is.
it("hearsay/kernels and the script that times a function use nothing after ES2023", () => {
  const { metafile, outputFiles } = buildSync({
    absWorkingDir: root,
    entryPoints: [
      "src/library/exports.ts",
      "src/harness/wasm/engines/in-process.ts",
      ...globSync("bench/wasm/*/wasm-inputs.ts", { cwd: root }),
    ],
    bundle: true,
    platform: "node",
    format: "esm",
    packages: "external",
    outdir: "unwritten",
    write: false,
    metafile: true,
  });
  for (const { path, text } of outputFiles)
    expect(() => parse(text, { ecmaVersion: 2023, sourceType: "module" }), path).not.toThrow();
  const files = [...Object.keys(metafile.inputs), ...sourcesOf(/^dist\/library-ts\.js$/)];
  expect(files).toContain("src/kernels/bloom.ts");
  expect(typeErrors("es2023", files)).toEqual([]);
});
