/**
 * Congestion control: a loss within a large message shrinks the connection's window, which also slows later large
 * messages.
 * `c` is the address of the worker's context (layout/context.ts).
 */
import { getU32, setU32, toF64, toU32 } from "../../memory";
import { LARGEST_UNDER_LOSS, LOSS_WINDOW } from "../layout/context";
import { SHRUNK_WINDOW } from "../layout/network";
import { SEGMENT_BYTES } from "./connections";
import { stallOf } from "./stalls";

/** The share of the window that remains after a loss (CUBIC, RFC 9438, 4.6), and the window's limits in bytes. */
const KEPT_SHARE: f64 = 0.7;
const WINDOW_LEAST: f64 = 2920.0;
const WINDOW_MAX: f64 = 1073741824.0;

/**
 * Models sending a large message with the window that earlier losses have left, and updates that window. Each round
 * trip ("round") that fills the window grows it by one segment.
 * @param bytesUntilLoss bytes before the first lost segment; `size` or more when none is lost
 * @returns the extra round trips before the lost segment leaves, or before the last segment if none is lost
 */
export function addedRounds(c: u32, connection: u32, size: f64, bytesUntilLoss: f64): f64 {
  // Also record the size of the largest message that was sent under loss.
  if (size > toF64(getU32(c, LARGEST_UNDER_LOSS))) setU32(c, LARGEST_UNDER_LOSS, toU32(size < WINDOW_MAX ? size : WINDOW_MAX));
  const stall = stallOf(c, connection);
  const isShrunk = getU32(stall, SHRUNK_WINDOW) != 0;
  if (!isShrunk && bytesUntilLoss >= size) return 0.0;
  // A window grows only while the sender fills it.
  let window = isShrunk ? toF64(getU32(stall, SHRUNK_WINDOW)) : size + SEGMENT_BYTES;
  // Count the full windows before the lost segment, or before the end of the message.
  let rounds: f64 = 0;
  for (
    let bytesLeft = bytesUntilLoss + SEGMENT_BYTES < size ? bytesUntilLoss + SEGMENT_BYTES : size;
    bytesLeft > window;
    window = window + SEGMENT_BYTES
  ) {
    bytesLeft = bytesLeft - window;
    rounds = rounds + 1.0;
  }
  if (bytesUntilLoss < size) {
    const steadyWindow = toF64(getU32(c, LOSS_WINDOW));
    // The rest of a long message is sent at the window that the loss allows; see roundsWithLoss.
    window = size - bytesUntilLoss > steadyWindow ? steadyWindow : KEPT_SHARE * window;
  }
  setU32(stall, SHRUNK_WINDOW, toU32(window < WINDOW_LEAST ? WINDOW_LEAST : window < WINDOW_MAX ? window : WINDOW_MAX));
  return rounds;
}
