/** Where etcd and Consul behave differently from the model. Only etcd sets `clockStep`, and only Consul a lease. */
import { REACH, TIMES, type LimitedRun, type Limitations } from "../limitations.js";
import { DECIDING, DECISION_TRAFFIC, type decisionParameters } from "../shared/decisions.js";
import { largeUnderLoss } from "../shared/large-messages.js";
import { lastOf } from "../shared/measure.js";

type Name =
  | keyof typeof decisionParameters
  | "voters"
  | "relay"
  | "voterFanout"
  | "heartbeatInterval"
  | "electionTimeoutMin"
  | "clockStep"
  | "preVote"
  | "quorumCheck"
  | "leaderLease";

/** What changes with an election that the real system would not hold, or the reverse. */
const AFTER_ELECTIONS = [
  "elections",
  "candidacies",
  "needlessCandidacies",
  "terms",
  "leaderless",
  "unfinishedShare",
  "standstill",
  REACH,
  TIMES,
  ...DECISION_TRAFFIC,
];
/** A larger entry needs more than one round trip on a new connection. */
const FIRST_WINDOW_BYTES = 14_600;

/** The longest time that a heartbeat waits behind entries on the leader's link, in ms. */
function backlogMs({ nodes, parameters, uplinkKbps, downlinkKbps }: LimitedRun<Name>): number {
  const { entries, entryBytes, entryInterval, relay, voterFanout } = parameters;
  const copies = relay === 1 ? Math.min(voterFanout, nodes - 1) : nodes - 1;
  const entryMs = (8 * entryBytes) / Math.min(uplinkKbps / copies, downlinkKbps);
  return entryMs + (entries - 1) * Math.max(0, entryMs - entryInterval);
}

export const limitations: Limitations<Name> = (run) => {
  const { voters, relay, clockStep, preVote, quorumCheck, leaderLease, entryBytes } =
    run.parameters;
  const isEtcd = clockStep > 0;
  const patienceMs =
    (leaderLease || run.parameters.electionTimeoutMin) - run.parameters.heartbeatInterval;
  const hasLearners = isEtcd && relay === 0 && run.nodes > voters;
  const blocksHeartbeats = (isEtcd || leaderLease > 0) && backlogMs(run) > Math.max(0, patienceMs);
  const answersOldLeader = isEtcd && run.cutMs > 0 && preVote === 0 && quorumCheck === 0;
  const mayDepose = preVote === 0 && lastOf(run.series["lateTimers"]) > 0;
  return [
    hasLearners && {
      measures: [...DECISION_TRAFFIC, ...(entryBytes > FIRST_WINDOW_BYTES ? DECIDING : [])],
      why: `with voters=${voters}, ${run.nodes - voters} of the nodes cannot vote. etcd sends such learners heartbeats, and an entry before it is decided; use as many nodes as voters`,
    },
    blocksHeartbeats && {
      measures: AFTER_ELECTIONS,
      why: "the entries fill the leader's link for longer than a timeout. Real servers send heartbeats on a connection of their own; here heartbeats wait behind entries; use smaller entries or a faster link",
    },
    answersOldLeader && {
      measures: AFTER_ELECTIONS,
      why: "without preVote and quorumCheck, etcd's library ignores a leader of an older term; here a voter replies to that leader; add --set preVote=on",
    },
    mayDepose && {
      measures: AFTER_ELECTIONS,
      why: "without pre-votes, a real follower that was paused sometimes deposes the leader before it reads its queued messages; add --set preVote=on",
    },
    largeUnderLoss(entryBytes, run.lossRatio, DECIDING),
  ];
};
