/** SWIM with Lifeguard as memberlist runs it; its steps are in steps.ts. */
import { defineProtocol } from "../define.js";
import { consul } from "../shared/consul.js";
import {
  memberlistLimitations,
  memberlistModel,
  memberlistParameters,
} from "../shared/memberlist.js";
import { tracksAll, wideSubjects } from "../shared/swim.js";
import { DETECTOR_ANSWERS } from "../shared/answers.js";

export default defineProtocol({
  title: "SWIM with Lifeguard (memberlist)",
  summary:
    "SWIM as in Consul and Serf: adds local health, dynamic suspicion timeouts and dedicated gossip",
  answer: {
    ...DETECTOR_ANSWERS,
    pause: ["falseAlarmsPerNodeHour", "falseBeliefsAtEnd", "bytesPerNodeSecond"],
  },
  source: "Dadgar, Phillips, Currey 2018, Lifeguard; hashicorp/memberlist",
  follows: "memberlist 0.6.0",
  parameters: { ...memberlistParameters, subjects: wideSubjects },
  systems: [consul(memberlistParameters)],
  ...tracksAll,
  ...memberlistModel,
  limitations: (run) => memberlistLimitations(run, wideSubjects.max),
});
