import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { isolatedEnv } from "../shared/git-env.js";
import { readCheckout } from "./environment.js";

it("reads the commit of a checkout, and whether it has changes", () => {
  const cwd = mkdtempSync(join(tmpdir(), "hearsay-checkout-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const git = (...args: string[]) =>
    execFileSync("git", args, { cwd, env: isolatedEnv(), encoding: "utf8", stdio: "pipe" }).trim();
  expect(readCheckout(cwd)).toEqual({ commit: null, dirty: null });

  git("init");
  writeFileSync(join(cwd, "# notes"), "one");
  expect(readCheckout(cwd)).toEqual({ commit: null, dirty: true });

  git("add", ".");
  git("-c", "user.name=a", "-c", "user.email=a@example.org", "commit", "--no-gpg-sign", "-m", "a");
  const commit = git("rev-parse", "HEAD");
  expect(readCheckout(cwd)).toEqual({ commit, dirty: false });

  writeFileSync(join(cwd, "# notes"), "another");
  expect(readCheckout(cwd)).toEqual({ commit, dirty: true });

  // The status of these exceeds Node's default buffer of 1 MiB.
  const blob = git("rev-parse", "HEAD:# notes");
  const input = Array.from({ length: 10_000 }, (_, i) => `100644 ${blob}\tfile-${i}\n`).join("");
  execFileSync("git", ["update-index", "--index-info"], { cwd, env: isolatedEnv(), input });
  expect(readCheckout(cwd)).toEqual({ commit, dirty: true });
});
