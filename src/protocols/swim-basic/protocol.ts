/**
 * The failure detector SWIM, as in its paper. This file adds the paper's options and sizes to the model that the SWIM
 * family shares. Its steps are in steps.ts.
 */
import { defineProtocol } from "../define.js";
import { detectorLength } from "../shared/detector.js";
import {
  backgroundLoad,
  probeTimeoutWarning,
  swimShared,
  swimParameters,
  tracksAll,
  wideSubjects,
} from "../shared/swim.js";
import { newsBeyondSample } from "../shared/swim-sample.js";
import { choice, whole } from "../shared/parameters.js";
import { DETECTOR_ANSWERS } from "../shared/answers.js";
import { swimModel } from "../shared/swim-model.js";
import { ALARM_IS_RAISED, DEAD_ARE_DOWN } from "../shared/laws.js";

/** The size of one membership update: message type, address of the member, incarnation (its version number). */
const UPDATE_BYTES = 12;
/** The size of a request for an indirect probe: sequence number and the target's address. */
const PING_REQUEST_BYTES = 8;

export default defineProtocol({
  title: "SWIM",
  summary:
    "members ping each other, probe indirectly after a timeout, and piggyback updates on pings",
  answer: DETECTOR_ANSWERS,
  source: "Das, Gupta, Motivala 2002, SWIM",
  parameters: {
    ...swimParameters,
    subjects: wideSubjects,
    targets: choice(
      "how a node chooses the next member to ping: at random, or each member in turn",
      ["random", "round-robin"],
      1,
    ),
    suspicionPeriods: {
      ...whole(
        "number of periods within which a suspect can refute the suspicion; 0 = declared dead after one failed probe",
        [0, 0, 1000],
        "periods",
      ),
      tunable: [0, 3, 5, 10, 25],
    },
    retransmitMult: whole(
      "a node sends each update retransmitMult * log10(nodes) times; 0 = never",
      [4, 0, 8],
      "",
    ),
    piggybackMax: whole("maximum updates piggybacked per message", [6, 1, 100], "pieces"),
    backgroundLoad,
  },
  ...swimShared,
  model: {
    extends: swimModel,
    sizes: {
      // Flags are 0 or 1. The value of a choice is its index, so "round-robin" is 1.
      isRoundRobin: ({ parameters }) => parameters.targets,
      hasSuspicion: ({ parameters }) => Math.min(1, parameters.suspicionPeriods),
      requestBytes: () => PING_REQUEST_BYTES,
      // An "alarm" is an update that says suspect or dead.
      alarmBytes: () => UPDATE_BYTES,
      aliveBytes: () => UPDATE_BYTES,
      // A packet has room for a ping request and `piggybackMax` updates.
      packetBytes: ({ parameters }) => parameters.piggybackMax * UPDATE_BYTES + PING_REQUEST_BYTES,
      // A "piece" is an update in a packet. There is at most one for each of the `subjects` nodes that are tracked.
      piecesMax: ({ parameters }) => Math.min(parameters.subjects, parameters.piggybackMax),
    },
  },
  timing: {
    ...swimShared.timing,
    // The periods that a trial needs after a crash: a probe finds it, and pings spread the suspicion, then the verdict.
    settles: ({ nodes, parameters }) => parameters.suspicionPeriods + 20 + 2 * Math.log2(nodes),
  },
  limitations: (run) => [
    probeTimeoutWarning(run),
    newsBeyondSample(run, wideSubjects.max, {
      alarm: UPDATE_BYTES,
      alive: UPDATE_BYTES,
      packet: run.parameters.piggybackMax * UPDATE_BYTES,
      gossipPackets: 0,
    }),
  ],
  ...tracksAll,
  // The paper promises that every crash is eventually detected. It does not promise that live members stay listed,
  // because it removes a member for good, even after a wrong verdict.
  eventually: DEAD_ARE_DOWN,
  // The deadline for that promise, in periods. A round-robin node probes each other one within 2n - 1 periods.
  within: ({ nodes, parameters }) => detectorLength() + 2 * nodes + parameters.suspicionPeriods,
  sometimes: ALARM_IS_RAISED,
});
