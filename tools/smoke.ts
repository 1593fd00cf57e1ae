/** Runs the main commands of the built package in an empty folder: npm run smoke */
import { spawnSync } from "node:child_process";
import { copyFileSync, existsSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { root } from "../bench/built.ts";

const COMMAND_MS_MAX = 300_000;
const SMALL = "--nodes 300 --trials 2";

interface Step {
  readonly line: string;
  /** What the output must contain. */
  readonly prints?: string;
  readonly writes?: string;
  readonly code?: number;
  /** true: it prints digests with --json. */
  readonly hasDigests?: true;
}

const STEPS: readonly Step[] = [
  { line: "run demo --nodes 2000 --trials 1", writes: "reports/demo.html", hasDigests: true },
  { line: "run push-pull --nodes 70000 --trials 1 --workers 2", hasDigests: true },
  { line: "run swim-basic --nodes 20 --trials 1 --crash 5@3s --loss 0.1", hasDigests: true },
  { line: `run push ${SMALL} --set fanout=1,2`, prints: "fanout" },
  { line: "run push-pull --nodes 8 --microscope", writes: "reports/push-pull-microscope.html" },
  { line: "run ./node.wasm --nodes 8 --trials 1", hasDigests: true },
  { line: "run push --nodes none", code: 2, prints: "--nodes" },
  { line: "check push --cases 3 --seed 1", prints: "passed 3 cases" },
  {
    line: "hunt swim-basic --cases 4 --seed 1 --faults slow",
    writes: "reports/swim-basic-hunt.html",
  },
  { line: "advise consul.hcl --nodes 10 --trials 2", prints: "probe_interval" },
  { line: "bench peer-sampling --quick", prints: "wrote" },
  { line: "playground -o playground.html", writes: "playground.html" },
  { line: "new node counts", writes: "counts.node.ts" },
  { line: "run ./counts.node.ts --nodes 5 --trials 1", hasDigests: true },
  { line: "hunt ./counts.node.ts --cases 4 --seed 1 --faults pause" },
];

/** @returns what went wrong; undefined when nothing did */
function faultOf(step: Step, cwd: string): string | undefined {
  const { line, code = 0, prints = "", writes, hasDigests } = step;
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [join(root, "dist", "cli", "main.js"), ...line.split(" "), ...(hasDigests ? ["--json"] : [])],
    { cwd, encoding: "utf8", timeout: COMMAND_MS_MAX, maxBuffer: Infinity },
  );
  if (status !== code)
    return `exit code ${status}, expected ${code}\n${stdout.slice(-500)}${stderr}`;
  if (!(stdout + stderr).includes(prints)) return `it did not print "${prints}"\n${stdout}`;
  if (writes !== undefined && !existsSync(join(cwd, writes))) return `it did not write ${writes}`;
  return hasDigests && !/"digest": ?"\w+"/.test(stdout) ? "it printed no digest" : undefined;
}

// Many home folders on Windows have a blank or a letter outside ASCII.
using folder = mkdtempDisposableSync(join(tmpdir(), "hearsay smoke é "));
copyFileSync(join(root, "test", "programs", "node.wasm"), join(folder.path, "node.wasm"));
writeFileSync(join(folder.path, "consul.hcl"), 'gossip_lan {\r\n  probe_interval = "2s"\r\n}\r\n');
console.log(process.platform, process.version);
for (const step of STEPS) {
  const fault = faultOf(step, folder.path);
  console.log(fault === undefined ? `ok      ${step.line}` : `FAILED  ${step.line}: ${fault}`);
  if (fault !== undefined) process.exitCode = 1;
}
