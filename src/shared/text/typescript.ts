/** The parser for TypeScript. */
import { tsPlugin } from "@sveltejs/acorn-typescript";
import { Parser } from "acorn";

let parser: typeof Parser | undefined;

export function typeScriptParser(): typeof Parser {
  return (parser ??= Parser.extend(tsPlugin()));
}
