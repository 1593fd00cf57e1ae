/** Enables debugging of a node's source files, and disables it for the extra trials that hearsay runs internally. */
import { existsSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { NodeBundle, Program } from "../../protocols/program.js";

const MAP_COMMENT = "\n//# sourceMappingURL=data:application/json;base64,";
/** Matches `debugger` statements, which esbuild prints on their own line or directly after `if` or `else`. */
const DEBUGGER = /(?<=^\s*(?:(?:\} )?else |(?:\} else )?if \(.*\) )?)debugger;$/gm;

/** Adds an inline source map to the bundle. It embeds the sources, because browser debuggers cannot read local files. */
export function withBreakpoints(bundle: NodeBundle): NodeBundle {
  if (bundle.map === undefined) return bundle;
  const map = JSON.parse(bundle.map) as { sources: string[] };
  const text = JSON.stringify({
    ...map,
    sources: map.sources.map((file) => pathToFileURL(resolve(file)).href),
    sourcesContent: map.sources.map((file) => (existsSync(file) ? readFileSync(file, "utf8") : "")),
  });
  return { ...bundle, code: bundle.code + MAP_COMMENT + Buffer.from(text).toString("base64") };
}

/** Undoes `withBreakpoints` and removes `debugger` statements. Programs without an inline source map are unchanged. */
export function withoutBreakpoints(program: Program): Program {
  const strip = <T extends Pick<Program, "module">>(part: T): T => {
    const { module } = part;
    // Only the bundle of a TypeScript node has `code`.
    const mapStart = "code" in module ? module.code.lastIndexOf(MAP_COMMENT) : -1;
    if (mapStart < 0) return part;
    const code = (module as NodeBundle).code.slice(0, mapStart).replace(DEBUGGER, ";");
    return { ...part, module: { ...module, code } };
  };
  return { ...strip(program), ...(program.mixed && { mixed: program.mixed.map(strip) }) };
}
