import { expect, it, onTestFinished, vi } from "vitest";
import { hearsayHere } from "./in-process.js";

it("ends a model's trial in one line when the machine's memory runs out", async () => {
  const free = vi.spyOn(process, "availableMemory").mockReturnValue(100 * 2 ** 20);
  const limit = vi.spyOn(process, "constrainedMemory").mockReturnValue(2 ** 30 + 1);
  onTestFinished(() => [free, limit].forEach((spy) => spy.mockRestore()));
  const run =
    "run swim-basic --nodes 1000 --max-rounds 10000 --trials 1 --backend wasm --no-report --quiet";
  const { code, stderr } = await hearsayHere(run.split(" "));
  expect([code !== 0, stderr]).toEqual([
    true,
    expect.stringMatching(/out of memory: this machine .*\n$/),
  ]);
});
