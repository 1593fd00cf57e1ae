/**
 * Lifeguard's suspicion timeout (memberlist's util.go and suspicion.go). The minimum is suspicionMult × max(1, log10 n)
 * periods. The timeout starts at a multiple of the minimum, and shrinks logarithmically as other members confirm the
 * suspicion.
 */
import { weighTracked } from "./swim-tracked";
import { nodes, period, settings, shard, sizes } from "./memberlist.model";

const LN_10 = 2.302585092994046;
/** Absorbs the rounding error in logarithms of exact powers. */
const ROUNDING = 1e-9;

export function startMemberlist(): void {
  weighTracked();
  const nodeScale = Math.max(Math.log(nodes.length) / LN_10, 1.0);
  // memberlist truncates the scale to three decimals.
  const thousandths = Math.floor(nodeScale * 1000.0 + 1000.0 * ROUNDING);
  const leastMs = (1.0 * settings.suspicionMult * thousandths * settings.probeInterval) / 1000.0;
  const maxMultiple: f64 = settings.suspicionMaxTimeoutMult;
  shard.suspicionTicks[0] = ticksOf(leastMs);
  if (sizes.confirmations == 0) return;
  for (let confirmations = 0; confirmations <= sizes.confirmations; confirmations++) {
    const share = Math.log(confirmations + 1) / Math.log(sizes.confirmations + 1);
    const ms = Math.floor(leastMs * maxMultiple - share * leastMs * (maxMultiple - 1.0) + ROUNDING);
    shard.suspicionTicks[confirmations] = ticksOf(Math.max(ms, leastMs));
  }
}

function ticksOf(ms: f64): u32 {
  return Math.max(1, Math.round((ms * period) / settings.probeInterval));
}
