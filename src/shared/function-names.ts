/** Speeds up code that esbuild has bundled with `keepNames`. */

/**
 * Patches esbuild's `__name` helper to skip functions that already have the right name, as most do. Redefining the name
 * makes a function larger and slower to create.
 */
export const withFewerRenames = (code: string): string =>
  code.replace("var __name = (target, value) => ", "$&target.name === value ? target : ");
