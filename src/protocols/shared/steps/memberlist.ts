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
  const digits = Math.max(Math.log(nodes.length) / LN_10, 1.0);
  const thousandths = Math.floor(digits * 1000.0 + 1000.0 * ROUNDING);
  const leastMs = (1.0 * settings.suspicionMult * thousandths * settings.probeInterval) / 1000.0;
  const longest: f64 = settings.suspicionMaxTimeoutMult;
  shard.suspicionTicks[0] = ticksOf(leastMs);
  if (sizes.confirmations == 0) return;
  for (let confirmations = 0; confirmations <= sizes.confirmations; confirmations++) {
    const share = Math.log(confirmations + 1) / Math.log(sizes.confirmations + 1);
    const ms = Math.floor(leastMs * longest - share * leastMs * (longest - 1.0) + ROUNDING);
    shard.suspicionTicks[confirmations] = ticksOf(Math.max(ms, leastMs));
  }
}

function ticksOf(ms: f64): u32 {
  return Math.max(1, Math.round((ms * period) / settings.probeInterval));
}
