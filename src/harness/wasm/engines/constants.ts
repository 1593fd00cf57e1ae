/**
 * Restores the top-level `const` declarations of a bundle. esbuild turns each into a `var`, whose value JavaScript
 * engines cannot treat as a constant. When TypeScript is timed against WASM, that slows only the TypeScript, and can
 * change the winner for a loop over a constant table.
 */
import { SourceMap, type SourceMapPayload } from "node:module";
import { pathToFileURL } from "node:url";

/** Matches a top-level `var`, except esbuild's own wrappers such as `var init_a = __esm(`, which have no source. */
const DECLARATION = /^var (?:[[{]|\S+ = (?!__))/;

/**
 * Changes a top-level `var` back to `const` wherever the source map shows that the source had one.
 * @param bundle not minified, so that each statement begins a line
 * @param inputs the bundled files, relative to the same folder as the map's sources
 */
export function withConstants(bundle: string, mapText: string, inputs: readonly string[]): string {
  const payload = JSON.parse(mapText) as SourceMapPayload;
  const map = new SourceMap(payload);
  // An input with its own map points to other sources, whose `const` may have been compiled away.
  const bundled = new Set(inputs.map((file) => pathToFileURL(file).href));
  const linesBySource = new Map<string, string[] | undefined>();
  payload.sources.forEach((source, at) => {
    if (source === null || !bundled.has(new URL(source, pathToFileURL("./")).href)) return;
    linesBySource.set(source, payload.sourcesContent[at]?.split("\n"));
  });
  const wasConstant = (line: number): boolean => {
    const entry = map.findEntry(line, 0);
    if (!("originalSource" in entry) || entry.generatedLine !== line) return false;
    const original = linesBySource.get(entry.originalSource)?.[entry.originalLine] ?? "";
    return /^(export\s+)?const\b(?!\s+enum\b)/.test(original.slice(entry.originalColumn));
  };
  return bundle
    .split("\n")
    .map((text, line) =>
      DECLARATION.test(text) && wasConstant(line) ? text.replace("var", "const") : text,
    )
    .join("\n");
}
