/**
 * The environment in which a time was measured. Times are only compared within one class: same CPU model, same Node
 * major.minor, same V8, same flags, and the same use of huge pages.
 */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import os from "node:os";
import { artifact, packageRoot } from "../shared/artifacts.js";
import { isolatedEnv } from "../shared/git-env.js";
import { asksForHugePages } from "../shared/memory/huge-pages.js";
import { sha256 } from "../shared/sha256.js";
import { getsHugePages, readMachine } from "./machine.js";
import type { Environment } from "./head.js";

/** The first Node with which hearsay can ask for huge pages. */
const NODE_WITH_FFI = 26;

export function readEnvironment(): Environment {
  const cpu = os.cpus()[0]?.model.trim() ?? "unknown";
  // Bun also reports versions of Node and V8: those that it imitates.
  const { bun } = process.versions;
  const { node, v8 } = bun === undefined ? process.versions : { node: "", v8: "" };
  const [major = "", minor = ""] = node.split(".");
  const runtime = bun === undefined ? [`${major}.${minor}`, v8] : [`Bun ${bun}`];
  const flags = [...process.execArgv];
  const hugePages = getsHugePages(asksForHugePages());
  // Only the exception is named, so that a machine with the usual settings keeps the class of its older records.
  const isDenied = !hugePages && process.platform === "linux" && Number(major) >= NODE_WITH_FFI;
  const identity = [cpu, ...runtime, ...flags, ...(isDenied ? ["small pages"] : [])].join("|");
  const status = git("status", "--porcelain");
  return {
    node,
    v8,
    ...(bun !== undefined && { bun }),
    os: `${os.type()} ${os.release()}`,
    arch: process.arch,
    cpu,
    cores: os.availableParallelism(),
    memoryBytes: os.totalmem(),
    commit: git("rev-parse", "HEAD"),
    dirty: status === null ? null : status !== "",
    wasmHash: moduleHash("hearsay.wasm"),
    flags,
    hugePages,
    class: sha256(identity, 12),
    machine: readMachine(packageRoot),
  };
}

/** @param file in dist/ */
export function moduleHash(file: string): string {
  return sha256(readFileSync(artifact(file)), 16);
}

/** Output of a git command in the package's checkout; null where there is no git or no checkout. */
function git(...args: string[]): string | null {
  try {
    return execFileSync("git", args, {
      cwd: packageRoot,
      env: { ...isolatedEnv(), GIT_OPTIONAL_LOCKS: "0" },
      encoding: "utf8",
      stdio: ["ignore", "pipe", "ignore"],
    }).trim();
  } catch {
    return null;
  }
}
