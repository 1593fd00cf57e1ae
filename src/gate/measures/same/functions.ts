/** Lists the JavaScript functions of some source files in one built commit, and whether a benchmark has called each. */
import { globSync, readFileSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { shortDigest } from "../../sides/changes/log.js";
import type { SyntaxNode } from "../../sides/changes/tokens.js";
import { Bundle, type Unit } from "./bundles.js";
import { shapeOf } from "./shape.js";

export interface BuiltFunction {
  readonly source: string;
  /** Covers its code, and the constants that it uses. */
  readonly digest: string;
  readonly hasRun: boolean;
}

/** The scripts that benchmarks can load. Those for browsers are minified copies. */
const SCRIPTS = ["dist/{chunks,workers}/*.js", "dist/{backend,library}-ts.js"];

/** @param ends for each built script, the offsets at which the called functions end */
export function functionsOf(
  root: string,
  sources: readonly string[],
  ends: ReadonlyMap<string, ReadonlySet<number>>,
): BuiltFunction[] {
  if (sources.length === 0) return [];
  return globSync(SCRIPTS, { cwd: root }).flatMap((name) => {
    const file = realpathSync(join(root, name));
    const text = readFileSync(file, "utf8");
    if (!sources.some((source) => text.includes(`// ${source}\n`))) return [];
    const units = Bundle.of(file).units.filter(({ source }) => sources.includes(source.path));
    return units.flatMap((unit) =>
      functionsIn(unit.node).map((node) => ({
        source: unit.source.path,
        digest: digestOf(node, unit),
        hasRun: ends.get(file)?.has(node.end) === true,
      })),
    );
  });
}

function functionsIn(value: unknown): SyntaxNode[] {
  if (typeof value !== "object" || value === null) return [];
  const node = value as SyntaxNode;
  const inner = Object.values(value).flatMap(functionsIn);
  return "params" in node ? [node, ...inner] : inner;
}

function digestOf(node: SyntaxNode, { bundle }: Unit): string {
  const { digest, names } = shapeOf(node);
  const constants = names.flatMap((name) => {
    const meaning = bundle.resolve(name);
    if (typeof meaning === "string" || meaning instanceof Bundle) return [];
    return functionsIn(meaning.unit.node).length === 0 ? meaning.unit.shape.digest : [];
  });
  return shortDigest([digest, ...constants].join());
}
