/**
 * TCP congestion control for large messages, which have two segments or more. A connection sends one window of bytes
 * per round trip. A lost segment shrinks the window, which also slows later large messages.
 */
import { getU32, setU32, toF64, toU32 } from "../../memory";
import { LARGEST_UNDER_LOSS, LARGE_IN_BURST, LOSS_UNTIL, LOSS_WINDOW } from "../layout/context";
import { SHRUNK_WINDOW } from "../layout/network";
import { SEGMENT_BYTES } from "./connections";
import { stallOf } from "./stalls";

/** The share of the window that remains after a loss (CUBIC, RFC 9438, 4.6), and the window's limits in bytes. */
const KEPT_SHARE: f64 = 0.7;
const WINDOW_LEAST: f64 = 2920.0;
const WINDOW_MAX: f64 = 1073741824.0;

/**
 * Models sending a large message with the window that earlier losses have left, and updates that window. Each round
 * trip ("round") that fills the window grows it by one segment. For example, 10 segments without a loss and a window of
 * 3 leave as 3 + 4 + 3. That adds two rounds to the first, and the window ends at 5.
 * @param size of the message, in bytes
 * @param bytesUntilLoss bytes before the first lost segment; `size` or more when none is lost
 * @returns the extra round trips before the lost segment leaves, or before the last segment if none is lost
 */
export function addedRounds(c: u32, connection: u32, size: f64, bytesUntilLoss: f64): f64 {
  // For the trial's results, record the size of the largest message that was sent under loss. The cap
  // keeps the size within a u32.
  if (size > toF64(getU32(c, LARGEST_UNDER_LOSS))) setU32(c, LARGEST_UNDER_LOSS, toU32(size < WINDOW_MAX ? size : WINDOW_MAX));
  if (getU32(c, LOSS_UNTIL) != 0) setU32(c, LARGE_IN_BURST, 1);
  // The window is stored in the connection's record about losses. It is 0 until the first loss.
  const lossRecord = stallOf(c, connection);
  const isShrunk = getU32(lossRecord, SHRUNK_WINDOW) != 0;
  if (!isShrunk && bytesUntilLoss >= size) return 0.0;

  // A window grows only while the sender fills it. So before the first loss, it is taken to just exceed the message.
  let window = isShrunk ? toF64(getU32(lossRecord, SHRUNK_WINDOW)) : size + SEGMENT_BYTES;

  // Send full windows until the lost segment, or the end of the message, fits into the next one. Each iteration is
  // one round trip: a window of bytes leaves, and then the window grows by a segment.
  const lostSegmentEnd: f64 = bytesUntilLoss + SEGMENT_BYTES;
  const bytesToSend: f64 = lostSegmentEnd < size ? lostSegmentEnd : size;
  let rounds: f64 = 0;
  for (let bytesLeft = bytesToSend; bytesLeft > window; window = window + SEGMENT_BYTES) {
    bytesLeft = bytesLeft - window;
    rounds = rounds + 1.0;
  }

  if (bytesUntilLoss < size) {
    // A long transfer settles at a steady window, which follows from the network's loss rate (Mathis et al. 1997).
    // If less than that is left to send, the loss just shrinks the window once.
    const steadyWindow = toF64(getU32(c, LOSS_WINDOW));
    const bytesFromLoss: f64 = size - bytesUntilLoss;
    window = bytesFromLoss > steadyWindow ? steadyWindow : KEPT_SHARE * window;
  }
  const clampedWindow: f64 = window < WINDOW_LEAST ? WINDOW_LEAST : window < WINDOW_MAX ? window : WINDOW_MAX;
  setU32(lossRecord, SHRUNK_WINDOW, toU32(clampedWindow));
  return rounds;
}
