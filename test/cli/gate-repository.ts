/** A small repository that `gate` takes: two commits, each with a build that copies its benches into dist/. */
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

export interface GateRepository {
  /** Full hashes, the older first. */
  readonly commits: readonly [string, string];
  readonly git: (...args: string[]) => string;
}

/**
 * With BUILD_HANGS=FILE in its environment the build starts a process that writes into its folder forever, puts that
 * process's id into FILE there, and never returns.
 */
const BUILD = `
import { spawn } from "node:child_process";
import { cpSync, mkdirSync, writeFileSync } from "node:fs";
if (process.env.BUILD_HANGS) {
  const writer = 'let i = 0; const fs = require("node:fs"); for (;;) { fs.mkdirSync("junk", { recursive: true }); fs.writeFileSync("junk/" + (i++ % 50), ""); }';
  const child = spawn(process.execPath, ["-e", writer], { stdio: "ignore" });
  writeFileSync(process.env.BUILD_HANGS, String(child.pid));
  setInterval(() => {}, 1000);
} else {
  mkdirSync("dist/bench", { recursive: true });
  cpSync("kernels.js", "dist/bench/kernels.js");
}
`;

export interface BenchText {
  readonly digest: string;
  /** Statements before the variants are ready. */
  readonly prepare: string;
}

/** A module of two benches, "b/one" and "b/two", with the variants wasm and ts. */
export function benchModule({ digest = "same", prepare = "" }: Partial<BenchText> = {}): string {
  const variants = ["wasm", "ts"].map(
    (variant) => `{ name: "${variant}", run, digest: () => "${digest}" }`,
  );
  return `let x = 1;
const run = () => { for (let i = 0; i < 500; i++) x = (Math.imul(x, 5) + i) | 0; return x; };
const prepare = async () => { ${prepare}; return { arms: [${variants.join()}] }; };
export const kernelBenches = ["b/one", "b/two"].map((id) => ({ id, scope: "call", sizes: [1], headlineSize: 1, prepare }));
`;
}

/**
 * @param folder an existing empty folder
 * @param files more files for the first commit
 */
export function gateRepository(
  folder: string,
  head: Partial<BenchText> = {},
  files: Readonly<Record<string, string>> = {},
): GateRepository {
  const git = (...args: string[]): string =>
    execFileSync("git", ["-c", "user.name=t", "-c", "user.email=t@t", ...args], {
      cwd: folder,
      encoding: "utf8",
      stdio: ["ignore", "pipe", "ignore"],
    }).trim();
  const write = (name: string, text: string): void => {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  };
  const commit = (message: string): string => {
    git("add", "--all");
    git("commit", "--quiet", "--allow-empty", "-m", message);
    return git("rev-parse", "HEAD");
  };
  git("init", "--quiet", "--initial-branch", "main");
  write("package.json", '{"type":"module"}');
  write("package-lock.json", "{}");
  write(".gitignore", "node_modules\nreports\n");
  write("tools/build/build.mjs", BUILD);
  write("kernels.js", benchModule());
  for (const [name, text] of Object.entries(files)) write(name, text);
  const first = commit("first");
  write("kernels.js", benchModule(head));
  const second = commit("second");
  mkdirSync(join(folder, "node_modules"), { recursive: true });
  return { commits: [first, second], git };
}
