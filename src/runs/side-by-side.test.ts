/** The failures of trials that run in parallel. */
import { expect, it } from "vitest";
import { findProtocol } from "../protocols/registry.js";
import { smallScenario } from "./own-protocol.js";
import { runSideBySide } from "./side-by-side.js";

it("stops all slots when a trial fails, and reports that failure", async () => {
  const good = smallScenario(findProtocol("push")!, 10);
  const unknown = { ...good, protocol: { ...good.protocol, id: "unknown" } };
  let asked = 0;
  const next = () => ({ scenario: ++asked === 2 ? unknown : good, trial: 0 });
  await expect(
    runSideBySide(1, { nodesMax: 10, next, keep: () => undefined }),
  ).rejects.toMatchObject({
    name: "TrialFailure",
    message: "unknown protocol unknown",
  });
});
