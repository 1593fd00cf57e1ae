/** Speeds up code that esbuild has bundled with `keepNames`. */

/** esbuild redefines the name of each function, which makes it larger and slower to create. Most already have that name. */
export const withFewerRenames = (code: string): string =>
  code.replace("var __name = (target, value) => ", "$&target.name === value ? target : ");
