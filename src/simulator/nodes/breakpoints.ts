/** Lets a debugger stop in the source files of a node, or keeps it out of a trial that the user did not ask for. */
import { existsSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { NodeBundle, Program } from "../../protocols/program.js";

const MAP_COMMENT = "\n//# sourceMappingURL=data:application/json;base64,";
/** esbuild prints each statement on a line of its own, or behind its `if`. */
const DEBUGGER = /(?<=^\s*(?:(?:\} )?else |(?:\} else )?if \(.*\) )?)debugger;$/gm;

/** The bundle with an inline source map. It has the sources too, because a debugger in a browser cannot read files. */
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

/** Undoes `withBreakpoints`, and removes the statements `debugger`. Other programs stay as they are. */
export function withoutBreakpoints(program: Program): Program {
  const plain = <T extends Pick<Program, "module">>(part: T): T => {
    const { module } = part;
    const end = "code" in module ? module.code.lastIndexOf(MAP_COMMENT) : -1;
    if (end < 0) return part;
    const code = (module as NodeBundle).code.slice(0, end).replace(DEBUGGER, ";");
    return { ...part, module: { ...module, code } };
  };
  return { ...plain(program), ...(program.mixed && { mixed: program.mixed.map(plain) }) };
}
