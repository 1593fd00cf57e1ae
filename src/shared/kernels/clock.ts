/** Twin of assembly/kernels/clock.ts. The WASM module imports this function too. */

export function clockMs(): number {
  // oxlint-disable-next-line no-restricted-properties -- Steps only add it to times, which no digest covers.
  return performance.now();
}
