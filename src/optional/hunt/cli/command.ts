/** Defines `hearsay hunt`, `replay` and `check`. */
import type { Command } from "commander";
import { RECORD_FLAGS, type CommandDefinition } from "../../../cli/frame/command.js";
import { addCheckFlags, addHuntFlags, addReplayFlags, type CheckFlags } from "./flags.js";

const CHECK_HELP = `
These invariants must hold in every case:
  - Both backends give the same final state, with one worker and with two.
  - With bitRounds, the fast path gives the same result as the protocol's code.
  - Every message arrives or is lost.
  - No node forgets what it has learned, unless it restarts.
  - Nothing happens that the protocol lists under "never".
  - Loss, faults and rates change the result. Otherwise the run refuses them,
    or notes that they have no effect.
  - The share of lost datagrams matches the configured loss.
  - No rumor travels faster than its size and its links allow.

A harmless change should not affect the measures. You get a warning if:
  - A later fault, or a longer limit, changes an earlier time or count.
  - Earlier trials, tracing, or a rule that never acts change a measure.
  - Slight jitter, or tracking fewer nodes, changes a mean by over 10 %.

For a program (node.wasm):
  - The same seed gives the same messages.
  - No node crashes by itself.
  - The program reports no invariant violation.

On failure, hearsay prints a command that reproduces it and exits with code 4.
To inject harsher faults and check liveness properties, use hearsay hunt.

Examples:
  hearsay check ./my-gossip
  hearsay check ./node.wasm
  hearsay check ./my-gossip --cases 1000
`;

const HUNT_HELP = `
A hunt runs many small clusters under random faults and checks the
invariants (always) and liveness properties (eventually) that the code declares.
When one fails, it shrinks the case and prints a command that reproduces it.
The network and clock flags of hearsay run work here too.

The exit code is 4 for a failure, and 3 if the hunt is inconclusive, for example
because there was no property to check. See docs/optional/debugging.md.

Examples:
  hearsay hunt ./members.node.ts
  hearsay hunt ./members.node.ts --fail-fast --keep
  hearsay hunt raft-gossip --budget 10m --faults crash,partition
`;

const REPLAY_HELP = `
Copy the line that a failure prints after "repeat:", or write a case yourself.
The network and clock flags of hearsay run work here too. The exit code is 4 if
the case fails, and 0 if it passes.

Under a debugger, breakpoints bind in the source files of a TypeScript node,
and simulated time stands still while the node is paused
(docs/optional/debugging.md).

Examples:
  hearsay replay ./members.node.ts --nodes 3 --crash 1@2s..3s --log
  hearsay replay raft-gossip --nodes 3 --partition 0@3s..6s --latency 20ms
`;

const withSubject = (command: Command, name: string): Command =>
  command.argument(name, "a node, a program, a protocol folder, or a built-in protocol");

export const huntCommand: CommandDefinition = {
  name: "hunt",
  summary: "find bugs by injecting random faults (simulation testing)",
  description: "Inject random faults until a property fails, then shrink the failing case.",
  flags: (command) => addHuntFlags(withSubject(command, "<file>")),
  common: RECORD_FLAGS,
  help: HUNT_HELP,
  run: async (context, name: string, flags: CheckFlags) =>
    (await import("./hunt.js")).runHunt(name, flags, context),
};

export const replayCommand: CommandDefinition = {
  name: "replay",
  summary: "reproduce a failure, with its log and its messages",
  description: "Reproduce a single test case, with the same checks as a hunt.",
  flags: (command) => addReplayFlags(withSubject(command, "<file>")),
  common: RECORD_FLAGS,
  help: REPLAY_HELP,
  run: async (context, name: string, flags: CheckFlags) =>
    (await import("./replay.js")).runReplay(name, flags, context),
};

export const checkCommand: CommandDefinition = {
  name: "check",
  summary: "test your protocol with random settings and faults",
  description: "Run a protocol with random settings and faults, and check its invariants.",
  flags: (command) => addCheckFlags(withSubject(command, "<protocol>")),
  common: RECORD_FLAGS,
  help: CHECK_HELP,
  run: async (context, name: string, flags: CheckFlags) =>
    (await import("./mild.js")).runMild(name, flags, context),
};
