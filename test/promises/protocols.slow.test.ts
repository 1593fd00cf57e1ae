/** Protocols that were written for a release still compile, on both backends. */
import { it } from "vitest";
import { expectReleasedResult } from "./written.js";

// One test: the process of esbuild stays in the folder of the first protocol, which is removed when its test ends.
it("the protocols of the docs give the results of the release", async () => {
  await expectReleasedResult("my-gossip");
  await expectReleasedResult("tell-once");
});
