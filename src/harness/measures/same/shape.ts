/**
 * The shape of a JavaScript statement: its syntax without comments, layout and the names of its variables. All else
 * counts, such as literals, properties and the names of globals.
 */
import { fromModuleText, toModuleText } from "../../../shared/module-text.js";
import type { SyntaxNode } from "../../sides/changes/tokens.js";
import { shortDigest } from "../../sides/changes/log.js";

export interface Shape {
  readonly digest: string;
  /** The variables that it uses but does not declare, in the order of their first use. */
  readonly names: readonly string[];
  /** Its properties and strings. Any of them may name a kernel or a file. */
  readonly words: readonly string[];
  /** The literal arguments of its `import()` calls. The digest lacks them, because a chunk's name hashes its comments. */
  readonly imports: readonly string[];
  /** The WebAssembly modules that it contains, as hex. The digest lacks them too, as they are compared by function. */
  readonly modules: readonly string[];
}

/** How a module begins. */
const MODULE_TEXT = toModuleText(Buffer.from("0061736d01000000", "hex"));

const LAYOUT_KEYS = new Set(["start", "end", "loc", "extra", "raw", "shorthand"]);
/** An identifier under these keys is not a variable, unless its parent is `computed`. */
const NAME_KEYS = new Set(["key", "property", "label", "meta"]);

export function shapeOf(statement: SyntaxNode): Shape {
  const parts: unknown[] = [];
  const names: string[] = [];
  const words = new Set<string>();
  const imports: string[] = [];
  const modules: string[] = [];
  /** The enclosing scopes, outermost first. A variable is identified by its scope and its place there. */
  const scopes: string[][] = [names];

  const variable = (name: string): void => {
    const depth = Math.max(
      0,
      scopes.findLastIndex((scope) => scope.includes(name)),
    );
    if (!scopes[depth]!.includes(name)) names.push(name);
    parts.push("variable", depth, scopes[depth]!.indexOf(name));
  };
  const visit = (value: unknown): void => {
    if (typeof value === "string") words.add(value);
    if (typeof value === "bigint") return void parts.push(`${value}n`);
    if (typeof value !== "object" || value === null) return void parts.push(value);
    const node = value as SyntaxNode;
    if (node.type === "Identifier") return variable(node.name);
    if (node.type === "PrivateIdentifier") return variable(`#${node.name}`);
    if (node.type === "Literal" && String(node.value).startsWith(MODULE_TEXT)) {
      const hex = Buffer.from(fromModuleText(String(node.value))).toString("hex");
      return void parts.push("module", modules.push(hex));
    }
    if (node.type === "ImportExpression" && node.source.type === "Literal") {
      imports.push(String(node.source.value));
      return visit(["import", node.options]);
    }
    const declared = declaredIn(node);
    if (declared !== null) scopes.push(declared);
    parts.push("(");
    for (const key of Object.keys(value)) {
      if (LAYOUT_KEYS.has(key)) continue;
      const child = (value as Record<string, SyntaxNode | null>)[key];
      const isName = NAME_KEYS.has(key) && !(value as { computed?: boolean }).computed;
      if (key === "type") parts.push(child);
      else visit(isName && child?.type === "Identifier" ? child.name : child);
    }
    parts.push(")");
    if (declared !== null) scopes.pop();
  };
  visit(statement);
  return { digest: shortDigest(JSON.stringify(parts)), names, words: [...words], imports, modules };
}

/** The variables of the scope that a node opens, or null if it opens none. A `var` is left out, so its name counts. */
function declaredIn(node: SyntaxNode): string[] | null {
  const { type } = node;
  if (type === "FunctionDeclaration" || type === "ArrowFunctionExpression")
    return node.params.flatMap(boundBy);
  if (type === "FunctionExpression") return [node.id, ...node.params].flatMap(boundBy);
  if (type === "ClassExpression") return boundBy(node.id);
  if (type === "ClassBody")
    return node.body.flatMap((member) => ("key" in member ? privateName(member.key) : []));
  if (type === "CatchClause") return boundBy(node.param);
  if (type === "BlockStatement" || type === "StaticBlock") return node.body.flatMap(lexical);
  if (type === "ForStatement") return lexical(node.init);
  return type === "ForInStatement" || type === "ForOfStatement" ? lexical(node.left) : null;
}

function lexical(node: SyntaxNode | null | undefined): string[] {
  return node?.type === "VariableDeclaration" && node.kind === "var" ? [] : declaredBy(node);
}

function privateName(key: SyntaxNode): string[] {
  return key.type === "PrivateIdentifier" ? [`#${key.name}`] : [];
}

/** The variables that a statement or a declarator declares. */
export function declaredBy(node: SyntaxNode | null | undefined): string[] {
  if (node?.type === "VariableDeclaration") return node.declarations.flatMap(declaredBy);
  const declares = /^(VariableDeclarator|(Function|Class)Declaration)$/.test(node?.type ?? "");
  return declares ? boundBy((node as { id: SyntaxNode | null }).id) : [];
}

function boundBy(pattern: SyntaxNode | null | undefined): string[] {
  if (pattern?.type === "Identifier") return [pattern.name];
  if (pattern?.type === "ObjectPattern") return pattern.properties.flatMap(boundBy);
  if (pattern?.type === "ArrayPattern") return pattern.elements.flatMap(boundBy);
  if (pattern?.type === "Property") return boundBy(pattern.value);
  if (pattern?.type === "AssignmentPattern") return boundBy(pattern.left);
  return pattern?.type === "RestElement" ? boundBy(pattern.argument) : [];
}
