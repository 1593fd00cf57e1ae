/** Keeps `require` whole in a thread that has module hooks. */
import type { LoadFnOutput } from "node:module";

/** What must stay at the start of a script. */
const PROLOGUE = /^(#!.*\n)?((\s|\/\/.*\n|\/\*([^*]|\*(?!\/))*\*\/)*["']use strict["'])?/;
/** An imported CommonJS file whose text comes from a hook gets a `require` that has no cache, hooks or ES modules. */
const REAL_REQUIRE = ';require = require("node:module").createRequire(__filename);';

/** Whether a hook was called for `require()` rather than `import`. */
export function isRequired({ conditions }: { readonly conditions: Iterable<string> }): boolean {
  return [...conditions].includes("require");
}

export function textOf({ source }: LoadFnOutput): string {
  return typeof source === "string" ? source : new TextDecoder().decode(source);
}

export function withRealRequire(code: string): string {
  return code.replace(PROLOGUE, `$&${REAL_REQUIRE}`);
}
