/** Each command that builds an overlay refuses one that exceeds the free memory. */
import { expect, it, onTestFinished, vi } from "vitest";
import { emptyFolder } from "./hearsay.js";
import { hearsayHere } from "./in-process.js";

it.for([
  ["run replica-sync --nodes 1e6 --network cyclon --workers 2", 3],
  ["run push --nodes 1e6 --network scamp --workers 1", 3],
  ["run push --nodes 1e6 --network hyparview --workers 1 --set fanout=1,2", 3],
  ["views newscast --nodes 1e6", 3],
  ["run push --nodes 5e7 --network cyclon", 2],
] as const)("%s exits with %i", async ([line, exit], { skip }) => {
  skip(process.platform === "darwin", "half of all memory may count as free");
  const spies = (["availableMemory", "constrainedMemory"] as const).map((name) =>
    vi.spyOn(process, name).mockReturnValue(300 * 2 ** 20),
  );
  onTestFinished(() => spies.forEach((spy) => spy.mockRestore()));
  const { code, stderr } = await hearsayHere(line.split(" "), emptyFolder());
  expect(stderr).toMatch(exit === 3 ? /overlay needs about \d+ MiB/ : /4 GiB/);
  expect(code).toBe(exit);
});
