/**
 * Probes show which tests run which code. A probe covers a run of statements, a branch of an expression, or the limit of
 * a comparison: `a < b` and `a <= b` differ only when a equals b.
 */
import { createHash } from "node:crypto";
import * as ts from "typescript/ast";
import { syntaxTree } from "../build/syntax-tree.ts";

export interface Probe {
  /** Stays the same while the function or class around the probe is unchanged. */
  readonly key: number;
  readonly kind: "code" | "limit";
  /** It covers the characters [start, end). */
  readonly start: number;
  readonly end: number;
  readonly line: number;
  /** Texts that are inserted for it, by position. HIT is replaced by the call. */
  readonly inserts: readonly (readonly [at: number, text: string])[];
}

/** A statement at the top of a file. */
export interface Declaration {
  readonly start: number;
  readonly end: number;
  readonly names: readonly string[];
  readonly isExported: boolean;
  readonly probes: readonly Probe[];
}

export interface Source {
  readonly file: string;
  readonly text: string;
  readonly declarations: readonly Declaration[];
}

const HIT = "\0";
/** Calls that can be made twice without an effect. */
const PURE = /^(get[A-Z]\w*|to[UF]\d+|mul\w*|div32|setting|parameter|field|message\w+|Math\.\w+)$/;
const COMPARISONS = new Set(["<", "<=", ">", ">="]);
const BRANCHES = new Set(["&&", "||", "??"]);

export function keyOf(text: string): number {
  return createHash("sha1").update(text).digest().readUInt32LE();
}

export function readSource(file: string, text: string): Source {
  const tree = syntaxTree(file, text);
  const declarations = tree.statements.map((statement) => ({
    start: statement.getStart(),
    end: statement.end,
    names: namesOf(statement),
    isExported: statement.getText().startsWith("export "),
    probes: probesOf(statement, keyOf(file + statement.getText())),
  }));
  return { file, text, declarations };
}

function namesOf(statement: ts.Statement): string[] {
  if (!ts.isVariableStatement(statement)) return [];
  return statement.declarationList.declarations.flatMap(
    ({ name }) => name.getText().match(/\w+/g) ?? [],
  );
}

/** Outer probes come before inner probes. */
function probesOf(top: ts.Statement, salt: number): Probe[] {
  const probes: Probe[] = [];
  const add = (kind: Probe["kind"], first: ts.Node, end: number, inserts: Probe["inserts"]) => {
    const start = first.getStart();
    const line = top.getSourceFile().getLineAndCharacterOfPosition(start).line + 1;
    probes.push({ key: keyOf(`${salt} ${probes.length}`), kind, start, end, line, inserts });
  };
  const around = (node: ts.Node, before: string, after: string): Probe["inserts"] => [
    [node.getStart(), before],
    [node.end, after],
  ];
  const visit = (node: ts.Node): void => {
    if (ts.isTypeNode(node)) return;
    if (beginsRun(node)) add("code", node, node.parent.end, [[node.getStart(), `${HIT};`]]);
    else if (isBareBody(node)) add("code", node, node.end, around(node, `{${HIT};`, "}"));
    else if (isBranch(node)) add("code", node, node.end, around(node, `(${HIT}, `, ")"));
    if (isComparison(node)) {
      const { left, right, operatorToken } = node;
      const before = `((${left.getText()}) == (${right.getText()}) && (${HIT}), `;
      add("limit", operatorToken, operatorToken.end, around(node, before, ")"));
    }
    node.forEachChild(visit);
  };
  visit(top);
  return probes;
}

/** The first statement of a block, and each statement after one that may leave the block. */
function beginsRun(node: ts.Node): boolean {
  const { parent } = node;
  if (!ts.isBlock(parent) && !ts.isCaseOrDefaultClause(parent)) return false;
  const index = parent.statements.indexOf(node as ts.Statement);
  if (index <= 0) return index === 0;
  return /\b(return|continue|break|throw)\b/.test(parent.statements[index - 1]!.getText());
}

function isBareBody(node: ts.Node): boolean {
  const { parent } = node;
  if (ts.isBlock(node)) return false;
  if (ts.isIfStatement(parent)) return node !== parent.expression;
  return ts.isIterationStatement(parent, false) && node === parent.statement;
}

function isBranch(node: ts.Node): boolean {
  const { parent } = node;
  if (ts.isArrowFunction(parent)) return node === parent.body && !ts.isBlock(node);
  if (ts.isConditionalExpression(parent))
    return node === parent.whenTrue || node === parent.whenFalse;
  if (ts.isPropertyDeclaration(parent)) return node === parent.initializer;
  return (
    ts.isBinaryExpression(parent) &&
    node === parent.right &&
    BRANCHES.has(parent.operatorToken.getText())
  );
}

function isComparison(node: ts.Node): node is ts.BinaryExpression {
  return (
    ts.isBinaryExpression(node) && COMPARISONS.has(node.operatorToken.getText()) && isPure(node)
  );
}

function isPure(node: ts.Node): boolean {
  if (ts.isCallExpression(node) && !PURE.test(node.expression.getText())) return false;
  if (/\+\+|--|\bawait\b|[^=!<>]=[^=]/.test(node.getText())) return false;
  return node.forEachChild((child) => !isPure(child)) !== true;
}

export function allProbes({ declarations }: Source): Probe[] {
  return declarations.flatMap(({ probes }) => probes);
}

export function declarationAt({ declarations }: Source, at: number): Declaration | undefined {
  return declarations.find(({ start, end }) => start <= at && at < end);
}

/** The innermost probe; undefined for code that runs when its file is loaded. */
export function probeAt(source: Source, at: number): Probe | undefined {
  return declarationAt(source, at)?.probes.findLast(({ start, end }) => start <= at && at < end);
}

/**
 * The text with its probes. Each probe writes its number to `log` once, until `$hits` is cleared. In a browser the number
 * goes to the console.
 * @param first number of the first probe
 * @param count probes of all sources
 */
export function withProbes(source: Source, first: number, count: number, log: string): string {
  const inserts = allProbes(source).flatMap(({ inserts: own }, index) => {
    const hit = `$hits[${first + index}] || $hit(${first + index})`;
    // At one position inner probes close first, and outer probes open first.
    return own.map(([at, text], closes) => ({
      at,
      order: closes === 1 ? -1 - index : index,
      text: text.replace(HIT, () => hit),
    }));
  });
  if (inserts.length === 0) return source.text;
  inserts.sort((a, b) => a.at - b.at || a.order - b.order);
  const parts = inserts.map(({ at, text }, index) => {
    return source.text.slice(inserts[index - 1]?.at ?? 0, at) + text;
  });
  const text = parts.join("") + source.text.slice(inserts.at(-1)!.at);
  return text.replace(/^(#!.*\n)?/, (line) => line + counter(count, log));
}

function counter(count: number, log: string): string {
  return `if (globalThis.$hit === undefined) {
  const fs = globalThis.process?.getBuiltinModule("node:fs");
  const waiting = [];
  let file;
  globalThis.$hits = new Uint8Array(${count});
  globalThis.$hit = (number) => {
    $hits[number] = 1;
    if (fs) fs.writeSync((file ??= fs.openSync(${JSON.stringify(log)}, "a")), number + "\\n");
    else if (waiting.push(number) === 1) queueMicrotask(() => console.debug("$hits" + waiting.splice(0).join("\\n")));
  };
}
`;
}
