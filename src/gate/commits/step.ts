/** Runs one install or build in the folder of a commit. */
import { execFileSync, spawn } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { delimiter, dirname, isAbsolute, join } from "node:path";
import { isolatedEnv } from "../../shared/git-env.js";
import { below } from "../count/folder.js";
import { PACKAGES } from "./manifests.js";
import type { Folders } from "./packages.js";

/** The variables in which the package manager that started hearsay names folders of the checkout. */
const OF_CHECKOUT =
  /^(INIT_CWD|PROJECT_CWD|PNPM_SCRIPT_SRC_DIR|NODE_PATH|npm_package_json|npm_config_local_prefix)$/i;

/** The environment of all steps of a commit. It leads neither a tool nor a package manager to the user's files. */
export function stepEnv({ repository, root }: Folders): NodeJS.ProcessEnv {
  const moved = (path: string): string => {
    const place = isAbsolute(path) ? below(repository, path) : null;
    return place === null ? path : join(root, place);
  };
  // An install script may write into the folder of hooks.
  const env = isolatedEnv(process.env, join(dirname(root), "hooks"));
  for (const [name, value = ""] of Object.entries(env)) {
    const paths = value.split(delimiter);
    if (OF_CHECKOUT.test(name)) env[name] = paths.map(moved).join(delimiter);
    // The commit's commands come first. The package manager itself may be only in the checkout.
    if (/^PATH$/i.test(name))
      env[name] = [...new Set(paths.flatMap((path) => [moved(path), path]))].join(delimiter);
  }
  // A hard link to the manager's store is also a file of the user's node_modules. pnpm 11 ignores "clone-or-copy" here.
  const pnpm = {
    package_import_method: "copy",
    enable_global_virtual_store: "false",
    verify_deps_before_run: "false",
    ...pnpmStore(repository),
  };
  for (const [name, value] of Object.entries(pnpm)) {
    // pnpm reads the first form up to version 10.
    Object.assign(env, { [`npm_config_${name}`]: value, [`pnpm_config_${name}`]: value });
  }
  return { ...env, YARN_NM_MODE: "classic" };
}

/** pnpm has a store for each file system. In the folder for temporary files it might start with an empty one. */
function pnpmStore(repository: string): { store_dir?: string } {
  const file = join(repository, PACKAGES, ".modules.yaml");
  const text = existsSync(file) ? readFileSync(file, "utf8") : "";
  const store = /^\s*"?storeDir"?: "?(.+?)[\\/]+v\d+"?,?$/m.exec(text)?.[1];
  return store === undefined || below(repository, store) !== null ? {} : { store_dir: store };
}

export interface StepOptions {
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  /** undefined: `program` is a line for the shell. */
  readonly args: readonly string[] | undefined;
  readonly signal: AbortSignal | undefined;
}

/** The step runs in a process group of its own, so that its compilers end with it. @throws Error with its output */
export function runStep(program: string, { cwd, env, args, signal }: StepOptions): Promise<void> {
  return new Promise((resolve, reject) => {
    const child = spawn(program, args ?? [], {
      cwd,
      env,
      shell: args === undefined,
      stdio: ["ignore", "pipe", "pipe"],
      detached: process.platform !== "win32",
    });
    const end = (): void => {
      try {
        // Without a process there was nothing to end.
        if (child.pid === undefined) return;
        // Windows has no process groups. Ending the shell alone would leave npm and its compilers running.
        if (process.platform !== "win32") process.kill(-child.pid, "SIGKILL");
        else execFileSync("taskkill", ["/pid", String(child.pid), "/t", "/f"], { stdio: "ignore" });
      } catch {
        child.kill("SIGKILL");
      }
    };
    signal?.addEventListener("abort", end);
    // The build also ends when this process ends suddenly. Otherwise it would write into a removed folder.
    process.prependOnceListener("exit", end);
    let text = "";
    // Some compilers print errors on stdout.
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding("utf8").on("data", (chunk: string) => {
        text = (text + chunk).slice(-OUTPUT_CHARS);
      });
    }
    const settle = (done: () => void): void => {
      signal?.removeEventListener("abort", end);
      process.off("exit", end);
      done();
    };
    child.once("error", (error) => settle(() => reject(error)));
    child.once("close", (code) => {
      settle(() => (code === 0 ? resolve() : reject(new Error(text))));
    });
    if (signal?.aborted === true) end();
  });
}

/** The end of a build's output is the most useful part. */
const OUTPUT_CHARS = 10_000;

/**
 * The first line with an error. Names of files such as errors.js do not count. The last lines do not help: Node ends
 * with its version, and compilers end with a number of errors.
 */
export function errorLineOf(text: string): string {
  const lines = text.trim().split("\n");
  return (lines.find((line) => /error\b|\bERR_PNPM/i.test(line)) ?? lines.at(-1) ?? "").trim();
}
