/** The work of `hearsay gate`: a base commit and HEAD are built and measured side by side. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { BEHAVIOUR_PREFIX, ownProtocols } from "../../gate/behaviour.js";
import { printable } from "../../report/escape.js";
import { checkExports } from "./exports.js";
import { loadAccept } from "./outcome.js";
import type { Context } from "../frame/context.js";
import type { Result } from "../frame/result.js";
import { type MeasureFlags, reportOutcome, runCommits } from "./measure.js";

export interface GateFlags extends MeasureFlags {
  readonly base: string;
}

export async function runGate(flags: GateFlags, context: Context): Promise<Result> {
  checkExports(flags);
  const accept = loadAccept(flags.accept);
  const repository = process.cwd();
  const { commitOf } = await context.git();
  const base = await commitOf(repository, flags.base);
  const head = await commitOf(repository, "HEAD");
  if (base === head) {
    context.stderr.write(
      `  ${shown(flags.base)} is HEAD: commit ${head.slice(0, 12)} is compared with itself; what is not committed is not measured\n`,
    );
  }
  const chosen = { ...flags, ...(await foreignFlags(repository, head, flags, context)) };
  return reportOutcome(await runCommits("gate", [base, head], chosen, context), accept, chosen);
}

/** What a repository that is not ours has to be measured: its protocols, or the benches that it has. */
async function foreignFlags(
  repository: string,
  head: string,
  { suite, only, build }: GateFlags,
  context: Context,
): Promise<Partial<GateFlags>> {
  if (suite !== undefined || existsSync(join("tools", "build", "build.mjs"))) return {};
  if (ownProtocols(repository).length > 0) {
    return { suite: [], only: only === "" ? BEHAVIOUR_PREFIX : only };
  }
  const { benchFiles } = await context.git();
  const found = await benchFiles(repository, head);
  // What a build makes is there only after it.
  if (found.length === 0 && build !== undefined)
    return { suite: [], only: only || BEHAVIOUR_PREFIX };
  if (found.length === 0) {
    throw new InputError(
      `commit ${head.slice(0, 12)} has no file like *.bench.ts: name your benches with --suite FILE, and how they are built with --build "npm run build"`,
    );
  }
  const others = found.length === 1 ? "" : ` and ${found.length - 1} more`;
  context.note(`  benches: ${printable(found[0]!)}${others}`);
  return { suite: found };
}
