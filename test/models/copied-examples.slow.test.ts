/** The examples of docs/simulate/steps.md, copied out of the repository and run as protocols of a user. */
import { cpSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { packageRoot } from "../../src/shared/artifacts.js";
import { hearsayHere } from "../cli/in-process.js";
import { sample } from "../sample.js";

const page = readFileSync(join(packageRoot, "docs/simulate/steps.md"), "utf8");
const links = page.matchAll(/\]\(\.\.\/\.\.\/src\/protocols\/([^/)]+)\/steps\.ts\)/g);
const examples = [...new Set([...links].map(([, id]) => id!))];

let root = "";
beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), "hearsay-copies-"));
  vi.stubEnv("XDG_CACHE_HOME", join(root, "cache"));
});
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(root, { recursive: true, force: true, maxRetries: 20, retryDelay: 100 });
});

function copyOf(id: string): string {
  const folder = join(root, `my-${id}`);
  cpSync(join(packageRoot, "src/protocols", id), folder, { recursive: true });
  return folder;
}

const FLAGS = "--backend ts --trials 1 --seed 1 --no-report --json".split(" ");

async function digestsOf(protocol: string): Promise<unknown> {
  const { code, stdout, stderr } = await hearsayHere([
    "run",
    protocol,
    "--nodes",
    "100",
    "--loss",
    "0.1",
    ...FLAGS,
  ]);
  expect(code, stderr).toBe(0);
  return stdout.match(/"digest": ?"[0-9a-f]{16}"/g);
}

it.each(sample(examples, 2))("a copy of %s gives the digests of the built-in model", async (id) => {
  const builtIn = await digestsOf(id);
  expect(builtIn).not.toBeNull();
  expect(await digestsOf(copyOf(id))).toEqual(builtIn);
});

it("a copy refuses settings as the built-in model does", async () => {
  const { code, stderr } = await hearsayHere(["run", copyOf("flood"), "--nodes", "5000", ...FLAGS]);
  expect(stderr).toContain("supports at most 4096 nodes");
  expect(code).toBe(2);
});
