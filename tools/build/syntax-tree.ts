/** Parses TypeScript for the tools and tests that read the source. */
import type { SourceFile } from "typescript/ast";
import { API } from "typescript/sync";

/** The compiler runs in a process of its own, which ends with this one. */
export const compiler = new API();

export function syntaxTree(path: string, text: string): SourceFile {
  using parsed = compiler.createSourceFile(path, text);
  return parsed.sourceFile;
}
