/** Runs the main commands of the built package in an empty folder: npm run smoke */
import { execFileSync, spawnSync } from "node:child_process";
import {
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { root } from "../bench/built.ts";
import { isolatedEnv } from "../src/shared/git-env.ts";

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

/** The three uses. They run in a project with an uncommitted slowdown. */
const USES: readonly Step[] = [
  { line: "bench --run replica-sync.yaml --save-baseline main", hasDigests: true },
  { line: "bench --run replica-sync.yaml --baseline main", prints: "main" },
  { line: "bench spin.bench.js --quick", prints: "spin" },
  { line: "gate", code: 1, prints: "slower" },
  { line: "wasm bloom-dedup --quick", prints: "TypeScript" },
];

const spin = (passes: number): string =>
  `export function spin() { let n = 1; for (let i = 0; i < ${passes}; i++) n = (n * 31 + i) | 0; return n & 0; }`;

function makeProject(cwd: string): void {
  const tinybench = join("node_modules", "tinybench");
  cpSync(join(root, tinybench), join(cwd, tinybench), { recursive: true });
  const files = {
    "package.json": '{ "type": "module" }',
    ".gitignore": "node_modules\nreports",
    "replica-sync.yaml": "name: small\nprotocol: replica-sync\nnodes: 500\ntrials: 2",
    "spin.js": spin(1000),
    "spin.bench.js":
      'import { Bench } from "tinybench";\nimport { spin } from "./spin.js";\nawait new Bench().add("spin", spin).run();',
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  const user = ["-c", "user.name=smoke", "-c", "user.email=smoke@example.invalid"];
  for (const line of ["init --quiet", "add --all", "commit --quiet --no-gpg-sign --message=start"])
    execFileSync("git", [...user, ...line.split(" ")], { cwd, env: isolatedEnv() });
  writeFileSync(join(cwd, "spin.js"), spin(5000));
}

/** @param bin a new folder, for an `unshare` that fails */
function likeOtherSystems(bin: string): NodeJS.ProcessEnv {
  mkdirSync(bin);
  writeFileSync(join(bin, "unshare"), "#!/bin/sh\nexit 1\n", { mode: 0o755 });
  const preload = JSON.stringify(join(root, "tools", "other-systems.mjs"));
  const PATH = bin + delimiter + process.env["PATH"];
  return { ...process.env, PATH, NODE_OPTIONS: `--import=${preload}` };
}

/** @returns what went wrong; undefined when nothing did */
function faultOf(step: Step, cwd: string, env: NodeJS.ProcessEnv): string | undefined {
  const { line, code = 0, prints = "", writes, hasDigests } = step;
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [join(root, "dist", "cli", "main.js"), ...line.split(" "), ...(hasDigests ? ["--json"] : [])],
    { cwd, env, encoding: "utf8", timeout: COMMAND_MS_MAX, maxBuffer: Infinity },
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
const project = join(folder.path, "project");
makeProject(project);

function runSteps(steps: readonly Step[], cwd: string, env = process.env): void {
  for (const step of steps) {
    const fault = faultOf(step, cwd, env);
    console.log(fault === undefined ? `ok      ${step.line}` : `FAILED  ${step.line}: ${fault}`);
    if (fault !== undefined) process.exitCode = 1;
  }
}

console.log(process.platform, process.version);
runSteps(STEPS, folder.path);
runSteps(USES, project);
if (process.platform === "linux") {
  console.log("with the limits of macOS and Windows");
  runSteps(USES, project, likeOtherSystems(join(folder.path, "bin")));
}
