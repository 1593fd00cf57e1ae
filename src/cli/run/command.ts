/** `hearsay run`: its help. The work is in suite.ts, sweep/ and microscope.ts. */
import { FAULT_FLAGS } from "../../simulator/settings/faults.js";
import { addRunFlags } from "./flags.js";
import type { RunFlags } from "./options.js";
import { WORKLOAD_FLAGS } from "./workload-flags.js";
import { RECORD_FLAGS, type CommandDefinition } from "../frame/command.js";

const HELP = `
More options:
  hearsay help faults   crash, pause, slow down or partition nodes
  hearsay help nodes    workloads, logs and counts of your own nodes

SCENARIO is one of these:
  - a built-in scenario (hearsay list scenarios)
  - a protocol with its defaults (hearsay list protocols)
  - the folder of your own protocol (hearsay new protocol NAME)
  - your own node (NAME.node.ts; docs/optional/typescript-nodes.md)
  - your own program for the nodes (node.wasm; docs/optional/c-rust-go.md)
  - with --workload, a Maelstrom program in JavaScript or Go
    (docs/optional/workloads.md)
  - a scenario file (.yaml, .json, .ts, .js)

--latency takes a time (50ms), uniform:MIN:MAX, lognormal:MS:SIGMA, edge,
zones:MS:ACROSS, cities, cities:PRESET or round. All except round select the
event clock.

Times, sizes, rates and shares may have a unit: 2s, 10kB, 5Mbit/s, 1%.

Examples:
  hearsay run demo
  hearsay run push-pull --nodes 1e6 --workers 2
  hearsay run push --nodes 1e5 --set fanout=4 --trials 20
  hearsay run push-pull --nodes 1e5 --network k-out --degree 8
  hearsay run push-pull --nodes 1e5 --latency cities
  hearsay run flood --nodes 1e4 --network small-world --json --quiet
  hearsay run replica-sync --nodes 1e6 --profile
  hearsay run swim-basic --nodes 8 --crash 5@2.4s --microscope
`;

const GROUPS = {
  "Size and settings:": "--nodes --set --preset",
  "Trials:": "--trials --seed --backend --workers --queue --dry-run",
  "Goals and the end of a trial:": "--goal --strict --coverage --max-rounds --min-rounds",
  "Peers:": "--network --degree --graph-seed --selection --dcs --hosts --committee",
  "Links and time:": "--loss --latency --cities-seed --clock --period",
  "Faults:": FAULT_FLAGS.map((name) => `--${name}`).join(" "),
  "Your own nodes:": `${WORKLOAD_FLAGS} --mix --log --count`,
  "Output:": "--profile --microscope --no-observe --link --out --no-report --json --quiet",
};

export const runCommand: CommandDefinition = {
  name: "run",
  summary: "simulate a protocol or your own code, and write a report",
  description: "Simulate a scenario, and write the results as JSON and as an HTML report.",
  flags: addRunFlags,
  common: RECORD_FLAGS,
  groups: GROUPS,
  topics: { faults: "Faults:", nodes: "Your own nodes:" },
  help: HELP,
  run: async (context, scenario: string, flags: RunFlags) => {
    const { withRepeatLine } = await import("./failed-trial.js");
    const run =
      flags.microscope === true
        ? (await import("../../optional/microscope/cli/microscope.js")).runMicroscope
        : (await import("./suite.js")).runSuite;
    return withRepeatLine(run(scenario, flags, context), flags.log === true, context);
  },
};
