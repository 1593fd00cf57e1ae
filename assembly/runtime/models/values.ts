/** Writes to cells, and compares an estimate with the truth. */
import { addF64, getF64, getU32, setF64 } from "../../memory";
import { CELLS_AT } from "../layout/context";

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

/** 1 when `value` lies within `tolerance` times |truth| of the truth; 0 while the truth is unknown (NaN). */
export function isWithin(value: f64, truth: f64, tolerance: f64): u32 {
  const error = value > truth ? value - truth : truth - value;
  const allowed = (truth < 0 ? 0.0 - truth : truth) * tolerance;
  return error <= allowed ? 1 : 0;
}
