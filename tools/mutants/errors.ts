/** Small errors that can be put into a source, found in its syntax tree: each changes one place, like a typing mistake. */
import * as ts from "typescript/ast";
import { syntaxTree } from "../build/syntax-tree.ts";

export interface SmallError {
  /** Path from the root of the project. */
  readonly file: string;
  readonly line: number;
  /** Characters [start, end) are replaced by `text`. */
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/** Operators and functions that are easily confused. */
const OPERATORS: Readonly<Record<string, string>> = {
  "+": "-",
  "-": "+",
  "*": "/",
  "/": "*",
  "%": "*",
  "**": "*",
  "+=": "-=",
  "-=": "+=",
  "<": "<=",
  "<=": "<",
  ">": ">=",
  ">=": ">",
  "===": "!==",
  "!==": "===",
  "==": "!=",
  "!=": "==",
  "&&": "||",
  "||": "&&",
  "&": "|",
  "|": "&",
  "<<": ">>>",
  ">>>": "<<",
};
const FUNCTIONS: Readonly<Record<string, string>> = {
  min: "max",
  max: "min",
  floor: "ceil",
  ceil: "floor",
  round: "floor",
  some: "every",
  every: "some",
  find: "findLast",
};

/** Functions whose first two arguments can be swapped without any effect. */
const COMMUTATIVE = /^(mul32|mulHigh|[gs]etU8|(Math\.)?(min|max|imul))$/;

export function withError(source: string, { start, end, text }: SmallError): string {
  return source.slice(0, start) + text + source.slice(end);
}

/** All places of a file where a small error can be put in. */
export function errorsIn(file: string, source: string): SmallError[] {
  const tree = syntaxTree(file, source);
  const found: SmallError[] = [];
  const replace = (first: ts.Node, text: string, last = first): void => {
    const start = first.getStart(tree);
    const line = tree.getLineAndCharacterOfPosition(start).line + 1;
    found.push({ file, line, start, end: last.end, text });
  };
  const visit = (node: ts.Node): void => {
    // The message of a throw is for people; whether it is reached, the condition before it decides.
    if (ts.isTypeNode(node) || ts.isImportDeclaration(node) || ts.isThrowStatement(node)) return;
    // Memory that is freed late changes no result.
    if (ts.isExpressionStatement(node) && /\.dispose\(\);$/.test(node.getText())) return;
    alter(node, replace);
    node.forEachChild(visit);
  };
  visit(tree);
  return found;
}

type Replace = (first: ts.Node, text: string, last?: ts.Node) => void;

function alter(node: ts.Node, replace: Replace): void {
  if (ts.isBinaryExpression(node)) {
    const other = OPERATORS[node.operatorToken.getText()];
    // min(a, b) and max(a, b): equal values make no difference.
    const chosen = ts.isConditionalExpression(node.parent) && node.parent.condition === node;
    const isExtreme =
      chosen &&
      [node.parent.whenTrue, node.parent.whenFalse].every((side) =>
        [node.left.getText(), node.right.getText()].includes(side.getText()),
      );
    const joinsText = [node.left, node.right].some(
      (side) => ts.isStringLiteralLikeNode(side) || ts.isTemplateExpression(side),
    );
    if (other !== undefined && !joinsText && !isExtreme) replace(node.operatorToken, other);
  }
  if (ts.isNumericLiteral(node)) replace(node, `(${node.getText()} + 1)`);
  // Not ";": the build refuses an empty statement in steps, so no test would run.
  if (ts.isExpressionStatement(node)) replace(node, "{}");
  const condition = ts.isIfStatement(node)
    ? node.expression
    : ts.isConditionalExpression(node)
      ? node.condition
      : undefined;
  if (condition !== undefined && !ts.isBinaryExpression(condition)) {
    replace(condition, `!(${condition.getText()})`);
  }
  if (!ts.isCallExpression(node)) return;
  const { expression, arguments: given } = node;
  if (ts.isPropertyAccessExpression(expression)) {
    const { name } = expression;
    if (Object.hasOwn(FUNCTIONS, name.text)) replace(name, FUNCTIONS[name.text]!);
  }
  const [first, second] = given;
  if (first === undefined || second === undefined) return;
  if (COMMUTATIVE.test(expression.getText())) return;
  // `c`, the context of portable code, is first everywhere: nobody swaps it.
  if (ts.isIdentifier(first) && ts.isIdentifier(second) && first.text !== "c") {
    replace(first, `${second.text}, ${first.text}`, second);
  }
}
