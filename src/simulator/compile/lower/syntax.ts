/** The parser of AssemblyScript, and what the lowering reads of its syntax tree. */
import { loadBinaryen } from "../binaryen.js";

type Child = "left" | "right" | "operand" | "expression" | "property" | "condition" | "body";
type MoreChildren = "ifThen" | "ifElse" | "ifTrue" | "variable" | "iterable" | "signature";
type Name = "name" | "identifier" | "foreignName" | "localName" | "exportedName";
type Optional = "type" | "toType" | "initializer" | "incrementor" | "ifFalse" | "path" | "label";
type List = "statements" | "declarations" | "args" | "names" | "values" | "parameters" | "cases";

/** Each kind of node has some of these properties. */
export interface Ast
  extends
    Record<Child | MoreChildren | Name | "elementExpression" | "returnType", Ast>,
    Record<Optional | "value", Ast | null>,
    Record<List, Ast[]> {
  readonly kind: number;
  readonly range: { readonly start: number; readonly end: number };
  readonly text: string;
  readonly operator: number;
  readonly literalKind: number;
  readonly isNullable: boolean;
  readonly members: Ast[] | null;
}

export interface Syntax {
  readonly NodeKind: Readonly<Record<number, string>>;
  readonly LiteralKind: Readonly<Record<number, string>>;
  readonly operatorTokenToString: (token: number) => string;
  readonly Parser: new () => {
    readonly sources: Ast[];
    readonly diagnostics: { category: number; message: string; range: Ast["range"] | null }[];
    parseFile: (text: string, path: string, isEntry: boolean) => void;
  };
}

/** The types of the package itself would redeclare Array for every file that imports them. */
const ASC: string = "assemblyscript";

export async function loadSyntax(): Promise<Syntax> {
  await loadBinaryen();
  return (await import(ASC)) as Syntax;
}
