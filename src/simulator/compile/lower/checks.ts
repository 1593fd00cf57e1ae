/**
 * Generates the runtime checks that the step compiler can add to a protocol's steps. Checked steps run only in
 * TypeScript. A check wraps an expression and returns its value, so it changes no result. For example, the index `i`
 * becomes `check$index(i, length, "FILE:LINE: SOURCE", false)`. The checks are in src/kernels/step-checks.ts.
 */
import { NONE, contextWord } from "../vocabulary/shapes.js";
import type { StepFile } from "./source.js";
import type { Ast } from "./syntax.js";
import type { Value } from "./values.js";

/** The part of the step compiler's context that checks depend on. */
interface Frame {
  readonly file: StepFile;
  /** Despite its name, this turns on every kind of check. If false, code is returned unchanged. */
  readonly checksIndexes: boolean;
}

/** The name from which checked steps import their checks. */
export const CHECKS_MODULE = "hearsay/checks";

/** The functions of step-checks.ts that generated code calls, each as `check$name`, with what they detect. */
const IMPORTED = [
  "index", // an index out of bounds
  "present", // a null where a value is required
  "number", // a null used as a number
  "unsigned", // a negative u32
  "node", // a node id out of range
  "divisor", // a division by 0
  "extreme", // a minimum or maximum of NaN
  "stranger", // a message to a node that is not a neighbour
  "drawn", // a random draw that is repeated within a tick, or whose number is out of range
  "chose", // a choice of peers that is repeated within a tick
  "changed", // a write to another node's state
  // Together, these three detect a reference to a list entry that has since moved.
  "moved",
  "movesSoFar",
  "unmoved",
] as const;

/**
 * The source text that imports or defines each check, by the name that generated code calls. In that text, `c$` is the
 * address of the simulation's context, and a name that starts with `$` belongs to the engine.
 */
export const CHECKS: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    IMPORTED.map((name) => [
      `check$${name}`,
      `import { ${name} as check$${name} } from "${CHECKS_MODULE}";`,
    ]),
  ),
  // The last two functions are not imported, but defined here.
  // Whether `node` lists `peer` as a neighbour. A "neighbour place" is a position in the node's list of neighbours.
  lists$: `function lists$(c$: u32, node: u32, peer: u32): bool {
  const end = $endNeighbourPlace(c$, node);
  for (let at = $firstNeighbourPlace(c$, node); at < end; at++) if ($neighbourInPlace(c$, node, at) == peer) return true;
  return false;
}`,
  // Warns, with the source location `place`, if neither of two nodes lists the other as a neighbour. GRAPH is 0 if the
  // run has no neighbour graph. `few` is the node with fewer neighbours, and `many` is the other one. The list of `few`
  // is searched first, to avoid scanning a hub's list.
  checkNeighbour$: `function checkNeighbour$(c$: u32, from: u32, to: u32, place: string): void {
  if (${contextWord("GRAPH")} == 0 || from == to) return;
  const degree = (node: u32) => $endNeighbourPlace(c$, node) - $firstNeighbourPlace(c$, node);
  const few = degree(from) < degree(to) ? from : to, many = from + to - few;
  if (!lists$(c$, few, many) && !lists$(c$, many, few)) check$stranger(from, to, place);
}`,
};

/** Source quoted in a message is truncated to this length. */
const SOURCE_MAX = 60;

/**
 * A string literal with the file, line and source of a syntax node, for the message of a failed check.
 * @param what text to put before the quoted source
 */
export function placeCode({ file }: Frame, syntaxNode: Ast, what = ""): string {
  const source = file.source(syntaxNode).replace(/\s+/g, " ");
  const shown = source.length > SOURCE_MAX ? `${source.slice(0, SOURCE_MAX)}…` : source;
  const text = JSON.stringify(`${file.place(syntaxNode)}: ${what}${shown}`);
  // The compiler later substitutes placeholders marked with $, % and § in generated code, so escape those characters.
  return text.replaceAll("$", "\\x24").replaceAll("%", "\\x25").replaceAll("\u00a7", "\\xa7");
}

/**
 * Passes a value through a check that may warn.
 * @param more extra arguments, passed between the value and the source location
 */
export function withWarning(
  frame: Frame,
  syntaxNode: Ast,
  check: string,
  code: string,
  ...more: string[]
): string {
  if (!frame.checksIndexes) return code;
  return `check$${check}(${[code, ...more, placeCode(frame, syntaxNode)].join(", ")})`;
}

/** Wraps the code of an index in a runtime check that it is below `bound`. */
export function checkedIndex(
  frame: Frame,
  syntaxNode: Ast,
  code: string,
  { bound, isWrite, what }: { bound: string; isWrite: boolean; what?: string },
): string {
  if (!frame.checksIndexes) return code;
  return `check$index(${code}, ${bound}, ${placeCode(frame, syntaxNode, what)}, ${isWrite})`;
}

/** Warns of a null that is used as a number. */
export function checkedNumber(frame: Frame, syntaxNode: Ast, value: Value): Value {
  if (!frame.checksIndexes) return value;
  const isNullable = value.type.endsWith("?");
  if (!isNullable) return value;
  // NONE is the code of the number that represents null.
  return { ...value, code: withWarning(frame, syntaxNode, "number", value.code, NONE) };
}
