/**
 * The environment in which a time was measured. Times are only compared within one class: same CPU model, same Node
 * major.minor, same V8, same flags, and for hearsay's own trials the same use of huge pages (classes.ts).
 */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import os from "node:os";
import { artifact, packageRoot } from "../shared/artifacts.js";
import { isolatedEnv } from "../shared/git-env.js";
import { asksForHugePages } from "../shared/memory/huge-pages.js";
import { sha256 } from "../shared/sha256.js";
import { hashOfClass } from "./classes.js";
import { getsHugePages, readMachine } from "./machine.js";
import type { Environment } from "./head.js";

export function readEnvironment(): Environment {
  const cpu = os.cpus()[0]?.model.trim() ?? "unknown";
  // Bun also reports versions of Node and V8: those that it imitates.
  const { bun } = process.versions;
  const { node, v8 } = bun === undefined ? process.versions : { node: "", v8: "" };
  const flags = [...process.execArgv];
  const hugePages = getsHugePages(asksForHugePages());
  // Only the exception is named, so that a machine with the usual settings keeps the class of its older records.
  const isDenied = !hugePages && process.platform === "linux" && bun === undefined;
  return {
    node,
    v8,
    ...(bun !== undefined && { bun }),
    os: `${os.type()} ${os.release()}`,
    arch: process.arch,
    cpu,
    cores: os.availableParallelism(),
    memoryBytes: os.totalmem(),
    ...readCheckout(packageRoot),
    wasmHash: moduleHash("hearsay.wasm"),
    flags,
    hugePages,
    class: hashOfClass({ cpu, node, v8, bun, flags }, isDenied),
    machine: readMachine(packageRoot),
  };
}

/** @param file in dist/ */
export function moduleHash(file: string): string {
  return sha256(readFileSync(artifact(file)), 16);
}

/** Both are null where there is no git or no checkout. Before the first commit, only `commit` is. */
export function readCheckout(folder: string): Pick<Environment, "commit" | "dirty"> {
  // Under Node's permission model, the gate would withhold a result for the refused program.
  if (process.permission !== undefined) return { commit: null, dirty: null };
  // The lines of the header start with "#". Each other line is a changed or untracked file.
  const status = git(folder, "status", "--porcelain=v2", "--branch", "--no-ahead-behind");
  // `status` also fails on a damaged index. The commit is then still known.
  if (status === null) return { commit: git(folder, "rev-parse", "--verify", "HEAD"), dirty: null };
  const commit = /^# branch\.oid ([\da-f]+)$/m.exec(status)?.[1] ?? null;
  return { commit, dirty: status.split("\n").some((line) => !line.startsWith("#")) };
}

/** Output of a git command; null if it fails. */
function git(cwd: string, ...args: string[]): string | null {
  try {
    return execFileSync("git", args, {
      cwd,
      env: { ...isolatedEnv(), GIT_OPTIONAL_LOCKS: "0" },
      encoding: "utf8",
      maxBuffer: Infinity,
      stdio: ["ignore", "pipe", "ignore"],
    }).trim();
  } catch {
    return null;
  }
}
