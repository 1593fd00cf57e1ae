/** The host's clock, for steps that time their kernels. No result may depend on it. Twin: src/kernels/clock.ts. */

declare function now(): f64;

/** Milliseconds since any fixed moment. */
export function clockMs(): f64 {
  return now();
}
