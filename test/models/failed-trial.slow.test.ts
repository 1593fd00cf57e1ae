/** A trial that fails must not leave a record that looks like a result. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it, vi } from "vitest";
import { TrialFailure } from "../../src/shared/errors.js";
import { runProtocol } from "../../src/runs/run-protocol.js";

const folder = mkdtempSync(join(tmpdir(), "hearsay-failed-"));
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true, force: true });
});

const DECLARATION = `import { defineProtocol, fanout } from "hearsay/protocol";
export default defineProtocol({
  summary: "push, with a rare delay that a round clock cannot have",
  parameters: { fanout },
  model: { measuredAs: "rumor", messages: { rumor: {} }, copies: ["rumor"] },
});
`;
const STEPS = `import { type Node, type Rumor, settings } from "./model.js";
export function onTurn(node: Node): void {
  if (!node.isInformed) return;
  if (settings.fanout == 3 && node.draw(0) < 0.01) node.send.rumor(node, { after: 50 });
  node.gossip.rumor();
}
export function onRumor(node: Node, m: Rumor): void {
  node.inform(0);
}
`;

it("runProtocol throws when a trial fails, unless the caller listens", async () => {
  vi.stubEnv("XDG_CACHE_HOME", join(folder, "cache"));
  const own = join(folder, "rare-delay");
  mkdirSync(own);
  writeFileSync(join(own, "protocol.ts"), DECLARATION);
  writeFileSync(join(own, "steps.ts"), STEPS);
  const settings = {
    nodes: 8,
    parameters: { fanout: 3 },
    trials: 100,
    backend: "ts",
    clock: { kind: "round" },
  } as const;
  const failing = runProtocol(own, settings);
  await expect(failing).rejects.toThrow(TrialFailure);
  await expect(failing).rejects.toThrow(/by more than one tick on a round clock/);
  const onFailure = vi.fn<(cause: string) => void>();
  const { status } = await runProtocol(own, settings, { onFailure });
  expect([status, onFailure.mock.calls.length]).toEqual(["partial", 1]);
});
