import { setTimeout as sleep } from "node:timers/promises";
import { expect, it } from "vitest";
import { runWithWatchdog } from "./endless.js";

const LIMIT_MS = 200;

it("stops a round with an endless loop, but not one that waits for a busy machine", async () => {
  let open = true;
  const computes = runWithWatchdog(
    {
      async runTrial(_backend, _seed, watch) {
        while (open) {
          const start = performance.now();
          while (performance.now() - start < 20);
          watch(3, 0);
          await sleep(0);
        }
        return await new Promise<never>(() => undefined);
      },
    },
    ...(["ts", 1, LIMIT_MS] as const),
  );
  await expect(computes).rejects.toThrow("infinite loop");
  open = false;
  const waits = runWithWatchdog(
    {
      async runTrial(_backend, _seed, watch) {
        for (let turn = 0; turn < 8; turn++) {
          watch(3, 0);
          await sleep(LIMIT_MS / 4);
        }
        throw new Error("the end");
      },
    },
    ...(["ts", 1, LIMIT_MS] as const),
  );
  await expect(waits).rejects.toThrow("the end");
});
