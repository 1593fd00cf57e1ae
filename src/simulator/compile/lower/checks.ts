/**
 * Adds runtime checks to the checked variant of steps, which runs only in TypeScript. The checks
 * call src/shared/kernels/step-checks.ts and change no result. For unchecked steps, each function
 * here returns the code unchanged. Despite its name, `checksIndexes` switches all of the checks on.
 */
import { NONE, contextWord } from "../vocabulary/shapes.js";
import type { StepFile } from "./source.js";
import type { Ast } from "./syntax.js";
import type { Value } from "./values.js";

/** The part of a frame that checks depend on. */
interface Frame {
  readonly file: StepFile;
  readonly checksIndexes: boolean;
}

/** The name from which checked steps import their checks. */
export const CHECKS_MODULE = "hearsay/checks";

/** The functions of step-checks.ts that lowered code calls, each as `check$name`. */
const IMPORTED = [
  ..."index present number unsigned node divisor extreme stranger".split(" "),
  ..."drawn chose changed moved movesSoFar unmoved".split(" "),
] as const;

/** The import or definition of each check, by the name that lowered code calls. */
export const CHECKS: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    IMPORTED.map((name) => [
      `check$${name}`,
      `import { ${name} as check$${name} } from "${CHECKS_MODULE}";`,
    ]),
  ),
  lists$: `function lists$(c$: u32, node: u32, peer: u32): bool {
  const end = $endNeighbourPlace(c$, node);
  for (let at = $firstNeighbourPlace(c$, node); at < end; at++) if ($neighbourInPlace(c$, node, at) == peer) return true;
  return false;
}`,
  // An edge in either direction counts. The shorter list is searched first, to avoid scanning a hub's list.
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
export function placeCode({ file }: Frame, node: Ast, what = ""): string {
  const source = file.source(node).replace(/\s+/g, " ");
  const shown = source.length > SOURCE_MAX ? `${source.slice(0, SOURCE_MAX)}…` : source;
  // Escape the characters that templates use as placeholders.
  const text = JSON.stringify(`${file.place(node)}: ${what}${shown}`);
  return text.replaceAll("$", "\\x24").replaceAll("%", "\\x25").replaceAll("\u00a7", "\\xa7");
}

/**
 * Passes a value through a check that may warn.
 * @param more extra arguments, passed between the value and the source location
 */
export function withWarning(
  frame: Frame,
  node: Ast,
  check: string,
  code: string,
  ...more: string[]
): string {
  if (!frame.checksIndexes) return code;
  return `check$${check}(${[code, ...more, placeCode(frame, node)].join(", ")})`;
}

/** Wraps the code of an index in a runtime check that it is below `bound`. */
export function checkedIndex(
  frame: Frame,
  node: Ast,
  code: string,
  { bound, isWrite, what }: { bound: string; isWrite: boolean; what?: string },
): string {
  if (!frame.checksIndexes) return code;
  return `check$index(${code}, ${bound}, ${placeCode(frame, node, what)}, ${isWrite})`;
}

/** Warns of a null that is used as a number. */
export function checkedNumber(frame: Frame, node: Ast, value: Value): Value {
  if (!frame.checksIndexes) return value;
  const isNullable = value.type.endsWith("?");
  if (!isNullable) return value;
  // NONE is the code of the number that represents null.
  return { ...value, code: withWarning(frame, node, "number", value.code, NONE) };
}
