/** Post-processes the bundles of the TypeScript backend, both built-in and custom, so that V8 runs them faster. */
import { readFileSync, writeFileSync } from "node:fs";

const EXPORTS = /^export \{([^}]*)\};$/m;

/**
 * Moves the code of a bundle into a function. At the top level of a module, V8 assumes that every function and constant
 * can change, and checks each one before it uses it. Inside a function it does not, and a trial takes a quarter less time.
 * The exports stay the same, and lines keep their numbers.
 * @param file an ES module without imports, as esbuild writes it
 * @param asObject exports one object, `kernels`, instead. A user's bundle then lists each name once, not three times
 */
export function encloseBundle(file: string, asObject = false): void {
  const text = readFileSync(file, "utf8");
  const list = EXPORTS.exec(text)?.[1];
  if (list === undefined) throw new Error(`hearsay bug: ${file} has no list of exports`);
  const members = list.replace(/([\w$]+) as ([\w$]+)/g, "$2: $1");
  const names = list.replace(/[\w$]+ as /g, "").replace(/\s+/g, " ");
  const [declared, exported] = asObject ? ["kernels", "kernels"] : [`{${names}}`, names];
  const end = `return {${members}};\n})();\nconst ${declared} = enclosed;\nexport {${exported}};`;
  writeFileSync(file, `const enclosed = (() => {${text.replace(EXPORTS, () => end)}`);
}
