/**
 * The parameters of gossipsub's peer scoring. A node scores each peer, and keeps the good ones in its "mesh", the peers
 * to which it forwards messages. The specification numbers the terms of a score:
 * - P1 rewards time in the mesh.
 * - P2 rewards messages that the peer was the first to deliver.
 * - P3 penalises a mesh peer that delivers too few messages in time.
 * - P7 penalises misbehaviour.
 *
 * The specification has no defaults, so weights, caps and thresholds come from the block topic of the Ethereum client
 * Prysm (beacon-chain/p2p/gossip_scoring_params.go), scaled by its topic weight of 0.8. Decay times cover the same
 * number of messages as in Prysm, at one message per second. The P3 threshold, cap, window and activation time were
 * chosen for this model.
 */
import type { Parameters } from "../protocol.js";
import { onOff, real, whole } from "../shared/parameters.js";

const DAY = 86_400_000;
// In this file each triple is [default, minimum, maximum].
const amount = (description: string, byDefault: number) => real(description, [byDefault, 0, 1e6]);
const threshold = (description: string, byDefault: number) =>
  real(description, [byDefault, -1e6, 0]);
const decay = (counter: string, byDefault: number) =>
  whole(`${counter}: time for the counter to decay to 1 %`, [byDefault, 1000, DAY], "ms");

export const scoreParameters = {
  scores: onOff("whether nodes score their peers and choose the mesh by score (v1.1 and later)", 0),
  dScore: whole("number of best-scoring links kept when pruning", [4, 0, 64], "links"),
  timePoints: amount("P1: maximum points for time in the mesh", 8),
  timeMs: whole("P1: time in the mesh that earns the maximum points", [3_600_000, 1, DAY], "ms"),
  firstWeight: amount("P2: points for a message that the peer delivered first", 0.8),
  firstCap: amount("P2: cap on counted first deliveries", 23),
  firstDecayMs: decay("P2", 640_000),
  meshWeight: amount("P3: penalty weight for a mesh peer's squared delivery deficit", 0.57),
  meshThreshold: amount("P3: deliveries expected from a mesh peer", 3),
  meshCap: amount("P3: cap on counted deliveries", 30),
  meshDecayMs: decay("P3", 160_000),
  meshWindowMs: whole(
    "P3: how long after validation a duplicate still counts",
    [200, 0, 60_000],
    "ms",
  ),
  meshActivationMs: whole(
    "P3: time in the mesh before the penalty applies",
    [30_000, 0, DAY],
    "ms",
  ),
  penaltyWeight: amount("P7: penalty weight for the squared excess over penaltyThreshold", 15.92),
  penaltyThreshold: amount("P7: unanswered IWANTs and early grafts tolerated without a penalty", 6),
  penaltyDecayMs: decay("P7", 320_000),
  gossipThreshold: threshold("score below which a peer takes no part in IHAVE and IWANT", -4000),
  publishThreshold: threshold("score below which flood publishing leaves a peer out", -8000),
  graylistThreshold: threshold("score below which all messages from a peer are ignored", -16_000),
  graftThreshold: amount("median score of the mesh below which two better peers are grafted", 5),
  graftBeats: whole("heartbeats between opportunistic grafts", [60, 1, 100_000], "heartbeats"),
};
type Name = keyof typeof scoreParameters | "version" | "interval" | "items" | "hostile";

/** Whether nodes score their peers. v1.0, which is `version` 0, has no scores. */
export const isScored = ({ scores, version }: Parameters<"scores" | "version">): boolean =>
  scores === 1 && version > 0;

/** Returns a warning if these settings leave hostile nodes unpunished, or make peer scoring punish honest ones. */
export function scoreCaution(given: Parameters<Name>): string | undefined {
  const { hostile, version, interval, items, meshWeight, meshThreshold, meshActivationMs } = given;
  if (!isScored(given)) {
    const couldDefend = hostile > 0 && version > 0;
    return couldDefend
      ? "without peer scoring, hostile nodes stay in the mesh; use --set scores=on to enable v1.1's defence"
      : undefined;
  }
  const publishingMs = (items - 1) * interval;
  if (meshWeight > 0 && publishingMs <= meshActivationMs) {
    return hostile > 0
      ? "publishing ends before meshActivationMs, so no hostile node is penalised; increase the items parameter"
      : undefined;
  }
  const expected = honestDeliveries(given);
  return meshWeight > 0 && expected < meshThreshold
    ? `an honest peer delivers about ${expected.toPrecision(2)} messages in time, fewer than meshThreshold (${meshThreshold}), so honest peers are penalised too; lower meshThreshold, or raise meshActivationMs and meshDecayMs`
    : undefined;
}

/** Estimates the P3 count of deliveries that an honest peer has reached when the penalty starts to apply. */
function honestDeliveries({ meshActivationMs, meshDecayMs, interval }: Parameters<Name>): number {
  // The count decays to 1/100 in meshDecayMs, so in effect it remembers the deliveries of this time.
  const decayTimeConstantMs = meshDecayMs / Math.log(100);
  const countedMs = Math.min(meshActivationMs, decayTimeConstantMs);
  const publishedMessages = countedMs / interval;
  // The peer delivers about half of them. The other half travel the other way, from the scoring node to the peer.
  return publishedMessages / 2;
}
