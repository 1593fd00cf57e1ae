import { expect, it } from "vitest";
import { callUntilWarm } from "./warm-up.js";

it("goes by the time in which the calls could run", async () => {
  let ms = 0;
  // Batches of 8 to 128 calls take 24.8 ms, so one of 256 is the last.
  expect(
    await callUntilWarm(
      (calls) => (ms += calls / 10),
      undefined,
      () => ms,
    ),
  ).toBe(512);
});
