/** The portable code as one script, in which a function or a constant can be replaced between two trials. */
import { existsSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { build, type Plugin } from "esbuild";
import { packageRoot } from "../../src/shared/artifacts.js";
import { findSteps, type Backend } from "../../src/kernels/backend/backend.js";
import type { WatchedBundle } from "../../src/kernels/backend/ts.js";
import { readSource, type Declaration, type Source } from "../mutants/probes.ts";

/** The whole script. Only the declarations of the steps and of their runtime are listed. */
export interface Script extends Source {
  readonly declarations: readonly (Declaration & { readonly file: string })[];
}

/** A trial exceeded its limit of loop iterations. */
export class TooLong extends Error {}

const ASSEMBLY = join(packageRoot, "assembly");
const STEPS =
  /^(lowered\/protocols\/[^/]+\/steps|assembly\/runtime\/(?!nodes\/ahead|layout\/|names))/;
const ENTRY = `export * from "./engine"; export * from "./protocols"; export * from "./views/order";
  export { bindMemory } from "./memory"; export { listen } from "./runtime/witness";`;

/** Resolves kernels and the witness to their twins, as in the build's watched bundle. */
const twins: Plugin = {
  name: "twins",
  setup(builder) {
    builder.onResolve({ filter: /^\.\.?\// }, ({ path, resolveDir }) => {
      const inside = relative(ASSEMBLY, resolve(resolveDir, path)).replaceAll("\\", "/");
      const name = inside.replace(/^kernels\/|^runtime\/(?=witness)/, "");
      const twin = join(packageRoot, "src/kernels", `${name}.ts`);
      return inside.startsWith("..") || !existsSync(twin) ? undefined : { path: twin };
    });
  },
};

export async function buildScript(): Promise<Script> {
  const { outputFiles } = await build({
    stdin: { contents: ENTRY, resolveDir: ASSEMBLY, loader: "ts" },
    absWorkingDir: packageRoot,
    bundle: true,
    format: "esm",
    write: false,
    plugins: [twins],
  });
  const source = readSource("script.js", outputFiles[0]!.text);
  // esbuild writes the name of each file above its code.
  const heads = [...source.text.matchAll(/^\/\/ (\S+)$/gm)];
  const declarations = source.declarations
    .map((each) => ({ ...each, file: heads.findLast(({ index }) => index < each.start)![1]! }))
    .filter(({ file }) => STEPS.test(file));
  return { ...source, declarations };
}

/** Each loop iteration calls `$turn`, which ends a trial that takes too long. */
function withTurns(code: string): string {
  return code
    .replace(/\bwhile \(/g, "while ($turn(), ")
    .replace(/\bfor \(([^;\n]*); ([^;\n]*);/g, (_, first: string, condition: string) => {
      return `for (${first}; $turn(), ${condition || "true"};`;
    });
}

interface Inside {
  exported(): WatchedBundle;
  evaluate(code: string): unknown;
}

/** A loaded script with one memory, which all its trials share. */
export class Machine {
  readonly memory: WebAssembly.Memory;
  /** The remaining loop iterations. */
  readonly fuel = new Int32Array(1);
  bundle: WatchedBundle;
  readonly #inside: Inside;

  /** @param counts the script may count in `$counts` */
  constructor(text: string, bytes: number, counts?: Uint32Array) {
    const body = withTurns(text).replace(/^export \{([^}]*)\};/m, (_, names: string) => {
      const entries = names.replace(/([\w$]+) as ([\w$]+)/g, "$2: $1");
      return `return { exported: () => ({${entries}}), evaluate: (code) => eval(code) };`;
    });
    const head = '"use strict"; const $turn = () => { if (--$fuel[0] < 0) throw $tooLong; };';
    // oxlint-disable-next-line typescript/no-implied-eval -- a module cannot be changed after it is loaded
    const load = new Function("$fuel", "$tooLong", "$counts", head + body) as (
      ...values: unknown[]
    ) => Inside;
    this.#inside = load(this.fuel, new TooLong(), counts);
    this.memory = { buffer: new ArrayBuffer(bytes) } as WebAssembly.Memory;
    this.bundle = this.#inside.exported();
    this.bundle.bindMemory(this.memory.buffer);
  }

  get backend(): Backend {
    const exported = this.bundle as unknown as Record<string, unknown>;
    return { name: "ts", kernels: this.bundle, steps: (symbol) => findSteps(exported, symbol) };
  }

  /**
   * @param declarations of functions or constants that the script has already
   * @returns a function that restores the old values, whose compiled code is kept
   */
  replace(declarations: readonly string[]): () => void {
    const assignments = declarations.map((text) =>
      text.replace(/^var /, "").replace(/^function ([\w$]+)/, "$1 = function"),
    );
    const names = assignments.map((text) => text.split(" ", 1)[0]).join();
    const restore = this.#inside.evaluate(`(($old) => () => { [${names}] = $old; })([${names}])`);
    this.#inside.evaluate(withTurns(assignments.join(";\n")));
    this.bundle = this.#inside.exported();
    return () => {
      (restore as () => void)();
      this.bundle = this.#inside.exported();
    };
  }
}
