/** Folders of protocols whose names or paths could be mistaken for something else. */
import { appendFileSync, cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it, vi } from "vitest";
import { hearsayHere } from "../../test/cli/in-process.js";
import { findProtocol } from "../protocols/registry.js";
import { loadSteps } from "./own-protocol.js";
import { openSuite } from "./suite.js";

const folder = mkdtempSync(join(tmpdir(), "hearsay-folders-"));
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

const open = (name: string) => openSuite(name, [], loadSteps);

it("runs ./swim from a path with a backslash, saved on Windows, and refuses a second swim beside it", async () => {
  vi.stubEnv("XDG_CACHE_HOME", folder);
  const own = join(folder, "a\\users", "swim");
  await hearsayHere(["new", "protocol", own], folder);
  const steps = readFileSync(join(own, "steps.ts"), "utf8");
  writeFileSync(join(own, "steps.ts"), `\ufeff${steps.replaceAll("\n", "\r\n")}`);
  const { scenarios } = await open(own);
  expect(scenarios.map(({ settings }) => settings.protocol)).toEqual(["swim"]);
  expect(findProtocol("swim")!.parameters).toHaveProperty("timeout");
  expect((await openSuite("swim")).isBuiltin).toBe(true);

  cpSync(own, join(folder, "old", "swim"), { recursive: true });
  appendFileSync(join(folder, "old", "swim", "steps.ts"), "// Another version.\n");
  const two = [own, "./old/swim"].map((protocol, index) => ({ name: `v${index}`, protocol }));
  writeFileSync(join(folder, "two.json"), JSON.stringify({ scenarios: two }));
  await expect(open(join(folder, "two.json"))).rejects.toThrow("are both called swim; rename one");
});
