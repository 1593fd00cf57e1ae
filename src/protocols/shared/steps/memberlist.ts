/**
 * Lifeguard's suspicion timeout (memberlist's util.go and suspicion.go). The minimum is suspicionMult × max(1, log10 n)
 * periods. The timeout starts at a multiple of the minimum, and shrinks logarithmically as other members confirm the
 * suspicion.
 */
import { findRepresentatives } from "./swim-tracked";
import { nodes, period, settings, shard, sizes } from "./memberlist.model";

const LN_10 = 2.302585092994046;
/** Absorbs the rounding error in logarithms of exact powers. */
const ROUNDING = 1e-9;

/**
 * Prepares a shard for a run. It fills `shard.suspicionTicks`, whose entry k is the timeout after k confirmations.
 * `sizes.confirmations` is the number of confirmations at which the timeout reaches its minimum.
 */
export function startMemberlist(): void {
  findRepresentatives();
  const nodeScale = Math.max(Math.log(nodes.length) / LN_10, 1.0);
  // memberlist truncates the scale to three decimals.
  const thousandths = Math.floor(nodeScale * 1000.0 + 1000.0 * ROUNDING);
  // The factor 1.0 makes the product floating-point.
  const minMs = (1.0 * settings.suspicionMult * thousandths * settings.probeInterval) / 1000.0;
  const maxMultiple: f64 = settings.suspicionMaxTimeoutMult;
  // If confirmations are off, the timeout is always the minimum. Otherwise the loop overwrites this entry.
  shard.suspicionTicks[0] = ticksOf(minMs);
  if (sizes.confirmations == 0) return;
  for (let confirmations = 0; confirmations <= sizes.confirmations; confirmations++) {
    // As `progress` goes from 0 to 1, the timeout falls from the maximum to the minimum.
    const progress = Math.log(confirmations + 1) / Math.log(sizes.confirmations + 1);
    const maxMs = minMs * maxMultiple;
    const reductionMs = progress * minMs * (maxMultiple - 1.0);
    const ms = Math.floor(maxMs - reductionMs + ROUNDING);
    shard.suspicionTicks[confirmations] = ticksOf(Math.max(ms, minMs));
  }
}

/** One probe interval is `period` ticks long. */
function ticksOf(ms: f64): u32 {
  return Math.max(1, Math.round((ms * period) / settings.probeInterval));
}
