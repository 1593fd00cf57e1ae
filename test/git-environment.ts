/**
 * Keeps the tests' git commands away from the contributor's repository and settings. In a hook, git sets GIT_DIR, and
 * a test that inherited it would commit to that repository from any folder.
 */
import { spawnSync } from "node:child_process";
import { mkdirSync, renameSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { sha256 } from "../src/shared/sha256.js";

/** Without these, git still reads the user's files in ~/.config/git. */
const SETTINGS = "[core]\nexcludesFile =\nattributesFile =\n";

/** Changes this process's variables. vitest.config.ts calls it, so it precedes every setup file and worker. */
export function isolateGit(): void {
  const trusted = safeDirectories().map((path) => `directory = ${JSON.stringify(path)}\n`);
  for (const name of Object.keys(process.env)) {
    // A relocated git finds its own programs by GIT_EXEC_PATH.
    if (name.startsWith("GIT_") && name !== "GIT_EXEC_PATH") delete process.env[name];
  }
  process.env["GIT_CONFIG_GLOBAL"] = writeConfig(`${SETTINGS}[safe]\n${trusted.join("")}`);
  process.env["GIT_CONFIG_NOSYSTEM"] = "1";
}

/** Add these to an environment that a test builds from scratch, if git may run in it. */
export function gitVariables(): Record<string, string> {
  const { GIT_CONFIG_GLOBAL = "", GIT_CONFIG_NOSYSTEM = "1" } = process.env;
  return { GIT_CONFIG_GLOBAL, GIT_CONFIG_NOSYSTEM };
}

/** The only setting that is kept: in a container, the checkout often belongs to another user. */
function safeDirectories(): string[] {
  const args = ["config", "--show-scope", "--get-all", "safe.directory"];
  const { status, stdout } = spawnSync("git", args, { encoding: "utf8" });
  if (status !== 0) return [];
  return [...stdout.matchAll(/^(?:system|global|command)\t(.*)$/gm)].map(([, path]) => path!);
}

/** The file is named by its content and written atomically, because several runs may share the folder. */
function writeConfig(text: string): string {
  const folder = resolve(import.meta.dirname, "../node_modules/.cache/hearsay-tests");
  const file = join(folder, `${sha256(text, 16)}.gitconfig`);
  mkdirSync(folder, { recursive: true });
  writeFileSync(`${file}.${process.pid}`, text);
  renameSync(`${file}.${process.pid}`, file);
  return file;
}
