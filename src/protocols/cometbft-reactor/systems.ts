/** Keys of config.toml, CometBFT 0.34 to 1.0: config/config.go. The model has one timeout for both kinds of votes. */
import { section, type System } from "../system.js";

const consensus = section("consensus", {
  timeout_propose: "timeoutPropose",
  timeout_prevote: "timeoutVotes",
  timeout_precommit: "timeoutVotes",
  timeout_vote: "timeoutVotes",
  timeout_propose_delta: "timeoutDelta",
  timeout_prevote_delta: "timeoutDelta",
  timeout_precommit_delta: "timeoutDelta",
  timeout_commit: "timeoutCommit",
  peer_gossip_sleep_duration: "gossipSleep",
});

export const systems: readonly System[] = [
  { name: "CometBFT", keys: { ...consensus, "p2p.flush_throttle_timeout": { sets: "flushWait" } } },
];
