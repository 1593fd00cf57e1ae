/** Initial node values for aggregation protocols, and access to cells. */
import { addF64, getF64, getU32, setF64, toF64 } from "../../memory";
import { threefry } from "../../kernels/random";
import { CELLS_AT, FIRST_CELLS_AT, LAST_CELLS_AT, NODES, ORIGIN, SEED } from "../layout/context";

/** The tag that sets the random numbers for initial values apart from all others. */
const VALUE: u32 = 0x38000000;
/** Kinds of initial values; see src/protocols/shared/aggregation.ts. */
const PEAK: u32 = 1;
const LINEAR: u32 = 2;

/** A node's initial value. PEAK: 1 at the origin, else 0. LINEAR: (node + 0.5) / nodes. Otherwise uniform in (0, 1). */
export function firstValue(c: u32, kind: u32, node: u32): f64 {
  if (kind == PEAK) return node == getU32(c, ORIGIN) ? 1.0 : 0.0;
  if (kind == LINEAR) return (toF64(node) + 0.5) / toF64(getU32(c, NODES));
  return (toF64(threefry(getU32(c, SEED), VALUE, 0, node)) + 0.5) / 4294967296.0;
}

export function addCell(c: u32, cell: u32, amount: f64): void {
  addF64(getU32(c, CELLS_AT), cell, amount);
}
/** Sets a cell to the minimum of itself and `value`. */
export function lowerCell(c: u32, cell: u32, value: f64): void {
  const cells = getU32(c, CELLS_AT);
  if (value < getF64(cells, cell)) setF64(cells, cell, value);
}
/** Sets a cell to the maximum of itself and `value`. */
export function raiseCell(c: u32, cell: u32, value: f64): void {
  const cells = getU32(c, CELLS_AT);
  if (value > getF64(cells, cell)) setF64(cells, cell, value);
}
/** Value of a cell over all nodes before anything was sent; NaN during that first measurement. */
export function firstCell(c: u32, cell: u32): f64 {
  return getF64(getU32(c, FIRST_CELLS_AT), cell);
}
/** Value of a cell over all nodes at the end of the last round. */
export function lastCell(c: u32, cell: u32): f64 {
  return getF64(getU32(c, LAST_CELLS_AT), cell);
}

/** 1 when `value` lies within `tolerance` times |truth| of the truth; 0 while the truth is unknown (NaN). */
export function isWithin(value: f64, truth: f64, tolerance: f64): u32 {
  const error = value > truth ? value - truth : truth - value;
  const allowed = (truth < 0 ? 0.0 - truth : truth) * tolerance;
  return error <= allowed ? 1 : 0;
}
