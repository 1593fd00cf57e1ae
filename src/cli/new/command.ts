/** `hearsay new`: flags and help. The work is in protocol.ts, node.ts, program.ts, filter.ts, wasm.ts, gate-example.ts and ci.ts. */
import { checkChoice } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { appendFlag } from "../frame/flags.js";
import type { CommandDefinition } from "../frame/command.js";
import { runFlag } from "../gate/flags.js";
import type { CiFlags } from "./ci.js";

const HELP = `
KIND is one of these. Except for node and ci, NAME is a new folder.
  protocol  A working protocol, with a test. --from chooses the template:
            rumor (the default), detector, counter or election.
  node      NAME.node.ts: a node written in TypeScript, and a vitest test.
            --from chooses an example with a library (swim, gossipsub, yjs or
            ws), or one with a bug to find (election).
            --from broadcast writes a Maelstrom program for that workload.
  program   A node that compiles to WebAssembly, with host bindings and a build
            command. --from chooses a language (c, rust, go or typescript) or a
            library (foca, memberlist or pittacus).
  filter    Filters of seen messages, in TypeScript and in AssemblyScript, to
            run in the million-node round.
  wasm      One function in TypeScript and in AssemblyScript, to compare them.
  gate-example
            A git repository whose last commit is slower, to try hearsay gate.
            Without NAME the folder is gate-example.
  ci        A CI job that runs hearsay gate. With --hunt, the job hunts for
            bugs instead. NAME is github or gitlab.

Examples:
  hearsay new protocol my-gossip
  hearsay new protocol my-detector --from detector
  hearsay new node members --from swim
  hearsay new program my-node --from rust
  hearsay run ./my-gossip --nodes 1e6
  hearsay check ./my-gossip
  hearsay new filter my-filters
  hearsay new wasm my-function
  hearsay new gate-example
  hearsay new ci github
  hearsay new ci github --run "replica-sync --nodes 1e5"
  hearsay new ci gitlab --hunt members.node.ts
`;

const KINDS = ["protocol", "node", "program", "filter", "wasm", "gate-example", "ci"] as const;

interface NewFlags extends Omit<CiFlags, "isolate"> {
  readonly from?: string;
  readonly isolate: boolean;
}

export const newCommand: CommandDefinition = {
  name: "new",
  summary: "create a node, protocol, WASM comparison or CI job",
  description: "Create a protocol, a node, a program, a filter, a WASM comparison or a CI job.",
  flags: (command) =>
    command
      .argument("<kind>", KINDS.join(", "))
      .argument("[name]", "the new folder or file; for ci: github or gitlab")
      .option("--from <start>", "template: a protocol type, a language or a library")
      .option("--action <owner/repo@ref>", "ci github: measure with this action")
      .option("--suite <file>", "ci: a benchmark file or a quoted glob", appendFlag)
      .option("--run <text>", 'ci: a scenario as for run: "replica-sync --nodes 1e6"', runFlag)
      .option("--script <name>", "ci: apply this script of package.json")
      .option("--no-script", "ci: apply no script of package.json")
      .option("--no-isolate", "ci: let your benchmarks reach servers and programs")
      .option("--hunt <file>", "ci: hunt for bugs in this node or protocol", appendFlag)
      .option("--count", "ci: compare work counts instead of timings")
      .option("--history", "ci: also keep a history of the default branch")
      .option("--fail-on-slowdown", "ci --history: a push that is slower fails")
      .option("--forks", "ci github: also comment on pull requests from forks"),
  help: HELP,
  run: async (_, kind: string, name: string | undefined, flags: NewFlags) => ({
    output: await writeTemplate(kind, name, flags),
  }),
};

async function writeTemplate(
  kind: string,
  name: string | undefined,
  { from, isolate, ...others }: NewFlags,
): Promise<string> {
  // Only the flags that were given may have a key.
  const flags: CiFlags = isolate ? others : { ...others, isolate };
  const chosen = checkChoice("new", kind, KINDS);
  if (from !== undefined && !["protocol", "node", "program"].includes(chosen)) {
    throw new InputError(
      `--from can only be used for a protocol, a node or a program, not for ${chosen}`,
    );
  }
  const [ciFlag] = Object.keys(flags);
  if (ciFlag !== undefined && chosen !== "ci") {
    const isForAnyService = ciFlag !== "action" && ciFlag !== "forks";
    const flag = { failOnSlowdown: "fail-on-slowdown", isolate: "no-isolate" }[ciFlag] ?? ciFlag;
    throw new InputError(`--${flag} can only be used with ci${isForAnyService ? "" : " github"}`);
  }
  if (chosen === "gate-example") {
    return (await import("./gate-example.js")).writeGateExample(name ?? chosen);
  }
  if (name === undefined) throw new InputError("missing required argument 'name'");
  if (chosen === "program") {
    return (await import("./program.js")).writeProgram(name, from);
  }
  if (chosen === "node") return (await import("./node.js")).writeNode(name, from);
  if (chosen === "filter") return (await import("./filter.js")).writeFilter(name);
  if (chosen === "wasm") return (await import("./wasm.js")).writeWasm(name);
  if (chosen === "protocol") return (await import("./protocol.js")).writeProtocol(name, from);
  return writeCiJob(name, flags);
}

async function writeCiJob(service: string, flags: CiFlags): Promise<string> {
  const { checkRuns, findBenches, SERVICES, writeCi } = await import("./ci.js");
  await checkRuns(flags);
  return writeCi(
    checkChoice("new ci", service, SERVICES),
    flags,
    process.cwd(),
    await findBenches(flags),
  );
}
