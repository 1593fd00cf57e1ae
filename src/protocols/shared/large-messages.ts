/** Decides whether the simulated TCP is too fast for a message; see docs/simulate/validation.md. */
import type { Limitation } from "../limitations.js";
import type { Protocol } from "../protocol.js";

/** Up to this size, the mean delay under loss is within about a fifth of that measured on Linux. */
const MEASURED_BYTES_MAX = 20_000;
const SEGMENT_BYTES = 1460;
/** If fewer messages than this lose a segment, not even the 99th percentile depends on their recovery. */
const HIT_SHARE_MIN = 0.01;
/**
 * Up to this loss a window has 38 segments or more, so TCP recovers without timeouts, and a typical transfer has the
 * rate of Mathis et al. 1997, as in the model. Only the slower half of the transfers is then in doubt.
 */
const STEADY_LOSS_MAX = 0.001;
const BELOW_HALF = 0.49;

export const JUDGES_LARGE_MESSAGES: Pick<Protocol, "judgesLargeMessages"> = {
  judgesLargeMessages: true,
};

/** @param measures those that depend on the delay of a message of `bytes` */
export function largeUnderLoss(
  bytes: number,
  lossRatio: number,
  measures: readonly string[],
): Limitation | undefined {
  const hitShare = 1 - (1 - lossRatio) ** (bytes / SEGMENT_BYTES);
  if (bytes <= MEASURED_BYTES_MAX || hitShare < HIT_SHARE_MIN) return undefined;
  const why = `under loss, real TCP takes up to twice as long as the model for messages above ${MEASURED_BYTES_MAX / 1000} kB`;
  if (measures.length === 0) return { measures, why };
  const hit = `${Math.round(100 * hitShare)} % of them lose a segment`;
  return {
    measures,
    why: `${why}, and ${hit}; use less loss or smaller messages`,
    wrongShare: lossRatio <= STEADY_LOSS_MAX ? Math.min(hitShare, BELOW_HALF) : hitShare,
  };
}
