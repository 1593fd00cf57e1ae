/** Rules for the entries of the package: what an entry exports is promised for good. */
import * as ts from "typescript/ast";
import { syntaxTree } from "../../tools/build/syntax-tree.ts";

export interface Exports {
  readonly names: readonly string[];
  /** Those of the names that are not only types. */
  readonly values: readonly string[];
  /** The files of `export * from`. */
  readonly wholeFiles: readonly string[];
}

/** What a file exports from other files. */
export function exportsOf(text: string): Exports {
  const file = syntaxTree("entry.ts", text);
  const names: string[] = [];
  const values: string[] = [];
  const wholeFiles: string[] = [];
  for (const each of file.statements.filter(ts.isExportDeclaration)) {
    const { exportClause: clause, moduleSpecifier } = each;
    if (clause !== undefined && ts.isNamedExports(clause)) {
      names.push(...clause.elements.map(({ name }) => name.text));
      for (const { name, isTypeOnly } of clause.elements)
        if (!isTypeOnly && !each.isTypeOnly) values.push(name.text);
    } else wholeFiles.push(moduleSpecifier!.getText(file).slice(1, -1));
  }
  return { names, values, wholeFiles };
}

/** The names that no code span and no block of code in the text has. */
export function undocumented(names: readonly string[], markdown: string): string[] {
  const code = (markdown.match(/```[^]*?```|`[^`\n]+`/g) ?? []).join("\n");
  const words = new Set(code.match(/\w+/g));
  return names.filter((name) => !words.has(name));
}
