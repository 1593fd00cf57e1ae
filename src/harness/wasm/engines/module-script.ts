/** Puts a .wasm file into JavaScript, for engines that cannot import it or fetch it. */
import { readFileSync } from "node:fs";

const quoted = JSON.stringify;

export function dataUrlOf(module: string): string {
  return `data:application/wasm;base64,${readFileSync(module, "base64")}`;
}

/**
 * The source of an ES module that stands for a .wasm file, as wasm-pack's output for bundlers expects. For example:
 *
 *     import * as import0 from "./sum_bg.js";
 *     const imports = { "./sum_bg.js": import0 };
 *     const { instance } = await WebAssembly.instantiateStreaming(fetch("data:application/wasm;base64,…"), imports);
 *     const export0 = instance.exports["sum"]; export { export0 as "sum" };
 */
export function asScript(path: string): string {
  const module = new WebAssembly.Module(readFileSync(path));
  const imported = [
    ...new Set(WebAssembly.Module.imports(module).map((each) => quoted(each.module))),
  ];
  const exported = WebAssembly.Module.exports(module).map(({ name }) => quoted(name));
  return [
    ...imported.map((from, at) => `import * as import${at} from ${from};`),
    `const imports = { ${imported.map((from, at) => `${from}: import${at}`).join()} };`,
    `const { instance } = await WebAssembly.instantiateStreaming(fetch(${quoted(dataUrlOf(path))}), imports);`,
    ...exported.map(
      (name, at) =>
        `const export${at} = instance.exports[${name}]; export { export${at} as ${name} };`,
    ),
  ].join("\n");
}
