/**
 * Times a small run of a user's protocol after an edit of its steps: from the command to its end, with its page.
 * With `--backend both` the run also compiles the module.
 * Usage: node bench/edit-wait.ts [EDITS]
 */
import { execFileSync } from "node:child_process";
import { appendFileSync, mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const EDITS = Number(process.argv[2] ?? 5);
const cli = join(import.meta.dirname, "../dist/cli/main.js");
using folder = mkdtempDisposableSync(join(tmpdir(), "hearsay-edit-"));
const env = { ...process.env, XDG_CACHE_HOME: join(folder.path, "cache") };

function seconds(...args: string[]): number {
  const began = performance.now();
  execFileSync(process.execPath, [cli, ...args], { cwd: folder.path, env, stdio: "pipe" });
  return (performance.now() - began) / 1000;
}

seconds("new", "protocol", "my-rumor");
for (const flags of [[], ["--backend", "both"]]) {
  const args = ["run", "./my-rumor", "--nodes", "1000", "--trials", "5", ...flags];
  const times = Array.from({ length: EDITS }, () => {
    appendFileSync(join(folder.path, "my-rumor", "steps.ts"), "// An edit.\n");
    return seconds(...args);
  }).sort((a, b) => a - b);
  const [least, median, most] = [0, EDITS >> 1, EDITS - 1].map((at) => times[at]!.toFixed(2));
  console.log(`hearsay ${args.join(" ")}: ${median} s (${least} to ${most} in ${EDITS} edits)`);
}
