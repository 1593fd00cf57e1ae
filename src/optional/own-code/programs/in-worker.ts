/** What a worker thread needs to run a user's program. Trials of models never load it. */
import type { Program } from "../../../protocols/program.js";
import type { Protocol } from "../../../protocols/protocol.js";
import { rememberOriginals } from "../nodes/patch-set.js";
import { withWatch } from "./declared/work.js";
import { ProgramHost } from "./host.js";
import { programProtocol } from "./protocol.js";

export const IN_WORKER = {
  /** Call it once for each setup of the thread. */
  open(program: Program, id: string): Protocol {
    // A trial of a program patches objects, and restores them from snapshots. Cache the snapshots for later trials.
    rememberOriginals();
    return programProtocol(program, id);
  },
  ProgramHost,
  withInstrumentation: withWatch,
};
