/** Compares two versions of a source file without their comments and layout. */
import { typeScriptParser } from "../../../shared/text/typescript.js";
import { tokenDigest } from "./tokens.js";

/** Comments that steer a compiler or V8, such as `@inline`, `@__PURE__` and `//# allFunctionsCalledOnLoad`. */
const DIRECTIVE = /^\/\/[#/].*|^#!.*|@(?:inline|jsx.*)|[@#]__\w+__/g;
/** AssemblyScript's decorators of functions and constants, which are not TypeScript. */
const DECORATOR = /^[ \t]*(@(inline|lazy|unsafe|global)\b[ \t]*)+/gm;

/** Types count, because AssemblyScript compiles them. A text that cannot be parsed must be equal as a whole. */
export function haveSameCode(file: string, before: string, after: string): boolean {
  if (tokenDigest(before) === tokenDigest(after)) return true;
  const tree = /\.[cm]?ts$/.test(file) ? treeOf(before) : null;
  return tree !== null && tree === treeOf(after);
}

/** Whether two versions differ only in named functions and methods. A callback belongs to the code around it. */
export function haveSameTopLevel(before: string, after: string): boolean {
  const tree = treeOf(before, withoutNamedFunctions);
  return tree !== null && tree === treeOf(after, withoutNamedFunctions);
}

type TreeNode = { readonly type?: string; readonly declaration?: TreeNode } | null | undefined;

function withoutNamedFunctions(key: string, value: unknown): unknown {
  const isFunction = (node: TreeNode): boolean =>
    /^(FunctionDeclaration|MethodDefinition)$/.test((node?.declaration ?? node)?.type ?? "");
  if (Array.isArray(value)) return (value as TreeNode[]).filter((node) => !isFunction(node));
  // A variable, a property or an assignment gives a function its name.
  const isNamed = ["init", "value", "right"].includes(key);
  return isNamed && (value as TreeNode)?.type?.endsWith("FunctionExpression") ? null : value;
}

/** The syntax tree without positions, but with the node that each directive precedes. */
function treeOf(source: string, prune = (_key: string, value: unknown) => value): string | null {
  const text = source.replace(DECORATOR, (decorators) => `//#${decorators.trim()}\n`);
  const directives = new Map<number, string>();
  const onComment = (_isBlock: boolean, _text: string, start: number, end: number): void => {
    const found = text.slice(start, end).match(DIRECTIVE);
    if (found !== null) directives.set(start, found.join());
  };
  const withoutPositions = (key: string, value: unknown): unknown => {
    if (key === "start")
      return [...directives.keys()].filter((at) => at < (value as number)).length;
    if (key === "end" || key === "loc" || key === "extra") return undefined;
    return typeof value === "bigint" ? String(value) : prune(key, value);
  };
  try {
    const tree = typeScriptParser().parse(text, {
      ecmaVersion: "latest",
      sourceType: "module",
      onComment,
    });
    return JSON.stringify([tree, ...directives.values()], withoutPositions);
  } catch {
    return null;
  }
}
