/** Enables debugging of a node's source files, and disables it for the extra trials that hearsay runs internally. */
import { existsSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { NodeBundle, Program } from "../../../protocols/program.js";

const MAP_COMMENT = "\n//# sourceMappingURL=data:application/json;base64,";
/**
 * Matches only the `debugger;` in each kind of line on which esbuild prints that statement:
 *
 *     debugger;
 *     else debugger;      } else debugger;
 *     if (…) debugger;    } else if (…) debugger;
 */
const DEBUGGER = /(?<=^\s*(?:(?:\} )?else |(?:\} else )?if \(.*\) )?)debugger;$/gm;

/** Adds an inline source map. It embeds the sources, because browser debuggers cannot read local files. */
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
  const stripped = { ...stripOwnModule(program) };
  // `mixed` lists the other programs that some of the cluster's nodes run.
  if (program.mixed) stripped.mixed = program.mixed.map(stripOwnModule);
  return stripped;
}

function stripOwnModule<T extends Pick<Program, "module">>(program: T): T {
  const { module } = program;
  // A module is either WebAssembly or the bundle of a TypeScript node.
  const isBundle = "code" in module;
  if (!isBundle) return program;
  const mapStart = module.code.lastIndexOf(MAP_COMMENT);
  if (mapStart < 0) return program;
  const code = module.code.slice(0, mapStart).replace(DEBUGGER, ";");
  return { ...program, module: { ...module, code } };
}
