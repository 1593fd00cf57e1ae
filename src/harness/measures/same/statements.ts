/** Lists the JavaScript statements of some source files in one built commit, and whether a benchmark has run each. */
import { globSync, readFileSync, realpathSync } from "node:fs";
import type { Profiler } from "node:inspector";
import { join } from "node:path";
import { shortDigest } from "../../sides/changes/log.js";
import type { SyntaxNode } from "../../sides/changes/tokens.js";
import { Bundle, type Unit } from "./bundles.js";
import { shapeOf } from "./shape.js";

/** A statement inside a function. A whole function counts as one too, and so does each branch of `a ? b : c`. */
export interface BuiltStatement {
  readonly source: string;
  /** Covers its code, and the constants and globals that it uses. */
  readonly digest: string;
  readonly hasRun: boolean;
  /** Set for a numeric constant at the top level. It never counts as run: it may be a limit that no benchmark reaches. */
  readonly isNumber?: true;
}

/** V8's block coverage of one script in one call. An inner range follows its outer one, and overrides it. */
export type Coverage = readonly Profiler.CoverageRange[];

/** The scripts that benchmarks can load. Those for browsers are minified copies. */
const SCRIPTS = ["dist/{chunks,workers}/*.js", "dist/{backend,library}-ts.js"];
/** A declaration such as `var MARKED_NODES = 2 ** 22;`. */
const NUMBER = /^(var|const) \w+ = [\dA-Z_e .+*/<()-]+;$/;

/** @param coverages for each built script, those of all timed calls */
export function statementsOf(
  root: string,
  sources: readonly string[],
  coverages: ReadonlyMap<string, readonly Coverage[]>,
): BuiltStatement[] {
  if (sources.length === 0) return [];
  return globSync(SCRIPTS, { cwd: root }).flatMap((name) => {
    const file = realpathSync(join(root, name));
    const text = readFileSync(file, "utf8");
    if (!sources.some((source) => text.includes(`// ${source}\n`))) return [];
    const units = Bundle.of(file).units.filter(({ source }) => sources.includes(source.path));
    return units.flatMap((unit): BuiltStatement[] => {
      const source = unit.source.path;
      if (NUMBER.test(text.slice(unit.node.start, unit.node.end)))
        return [{ source, digest: unit.shape.digest, hasRun: false, isNumber: true }];
      return statementsIn(unit.node).map((node) => ({
        source,
        digest: digestOf(node, unit),
        hasRun: (coverages.get(file) ?? []).some((coverage) => covers(coverage, node)),
      }));
    });
  });
}

/**
 * Whether any function of these sources has run.
 * @param ran the offsets of the functions that ran, for each built script
 */
export function hasRunAny(
  sources: readonly string[],
  ran: Iterable<readonly [file: string, offsets: readonly number[]]>,
): boolean {
  if (sources.length === 0) return false;
  const units = [...ran].flatMap(([file, offsets]) => Bundle.of(file).unitsAt(offsets));
  return units.some(({ source }) => sources.includes(source.path));
}

function covers(coverage: Coverage, node: SyntaxNode): boolean {
  const { start } = "params" in node ? node.body : node;
  const innermost = coverage.findLast((one) => one.startOffset <= start && start < one.endOffset);
  return innermost !== undefined && innermost.count > 0;
}

function statementsIn(value: unknown, isInFunction = false): SyntaxNode[] {
  if (typeof value !== "object" || value === null) return [];
  const node = value as SyntaxNode;
  // No benchmark should fail, and the speed of a failure does not matter.
  if (node.type === "ThrowStatement") return [];
  const isFunction = "params" in node;
  const inner = Object.values(value).flatMap((one) =>
    statementsIn(one, isInFunction || isFunction),
  );
  if (isFunction) return [node, ...inner];
  if (!isInFunction) return inner;
  if (node.type === "ConditionalExpression") return [node.consequent, node.alternate, ...inner];
  return /(?<!Block)Statement$|^VariableDeclaration$/.test(node.type) ? [node, ...inner] : inner;
}

function digestOf(node: SyntaxNode, { bundle }: Unit): string {
  const { digest, names } = shapeOf(node);
  const used = names.flatMap((name) => {
    const meaning = bundle.resolve(name);
    if (typeof meaning === "string") return meaning in globalThis ? meaning : [];
    if (meaning instanceof Bundle) return [];
    return isConstant(meaning.unit) ? meaning.unit.shape.digest : [];
  });
  return shortDigest([digest, ...used].join());
}

function isConstant({ node }: Unit): boolean {
  return node.type === "VariableDeclaration" && statementsIn(node).length === 0;
}
