/** Tells whether this JavaScript engine is V8, for code that is tuned to the engine. */

interface Globals {
  readonly process?: { readonly versions?: { readonly v8?: string; readonly bun?: string } };
  readonly navigator?: { readonly userAgent?: string };
}

/** A wrong answer costs only time. Bun also reports a version of V8. */
export function isV8({ process, navigator }: Globals): boolean {
  const { v8, bun } = process?.versions ?? {};
  return v8 === undefined ? /Chrome/.test(navigator?.userAgent ?? "") : bun === undefined;
}
