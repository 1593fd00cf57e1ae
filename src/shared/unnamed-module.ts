/** Takes the place of a file name, in counts and profiles, for a WebAssembly module that was not read from a file. */
export const UNNAMED_MODULE = "(WebAssembly)";
