/** Types of dist/library-wasm.js: the module of assembly/library.ts, as text that every bundler can include. */
export const MODULE_TEXT: string;
