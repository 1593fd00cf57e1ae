/** The limits of a trial of TypeScript nodes, and its digest in threads. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { runNodes } from "../../bench/nodes/trial.js";
import { words } from "../cli/examples.js";
import { emptyFolder, hearsay } from "../cli/hearsay.js";
import { recordOf } from "./project.js";
import { onlyInFull, sample } from "../sample.js";

function folderWith(text: string): string {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "a.node.ts"), text);
  return cwd;
}

const SMALL_HEAP = { NODE_OPTIONS: "--max-old-space-size=200 --max-semi-space-size=4" };
const SHORT_CALLS = { HEARSAY_CALL_SECONDS: "1" };

it.each(
  sample(
    [
      ["a loop", "for (;;);", SHORT_CALLS, /node 5 did not return from a timer within 1 s/],
      [
        "a loop of promises",
        "for (;;) await 0;",
        SHORT_CALLS,
        /node 5 did not return from a timer/,
      ],
      [
        "a leak",
        "setInterval(() => kept.push(new Array(1e5).fill(0.5)), 1);",
        SMALL_HEAP,
        /out of memory: the trial and its 6 nodes hold more than [\d.]+ Mi?B; use fewer nodes/,
      ],
      [
        "a call that fills buffers",
        "for (;;) kept.push(Buffer.alloc(1e6, 1));",
        SMALL_HEAP,
        /out of memory: the trial exceeded [\d.]+ Mi?B during a call to node 5/,
      ],
      [
        "a call that fills the heap",
        "for (;;) kept.push(new Array(1e4).fill(0.5));",
        SMALL_HEAP,
        /out of memory: .* during a call to node 5/,
      ],
    ],
    2,
  ),
)("%s stops the trial with one line", (_, code, env, message) => {
  const cwd = folderWith(`const kept = [];
    export default { nodes: 6, within: 5, start({ id }) { if (id === 5) setTimeout(async () => { ${code} }, 100); } };`);
  const line = "run ./a.node.ts --trials 1 --workers 1 --no-report --quiet";
  const { code: exit, stderr } = hearsay(words(line), { cwd, env });
  expect(stderr.trim().split("\n")).toEqual([expect.stringMatching(message)]);
  // The first trial, which reads the settings, meets it.
  expect(exit).toBe(env === SMALL_HEAP ? 3 : 2);
});

it("a hunt that runs out of memory reports no failure", () => {
  // The leak begins after the end of the first trial, which reads the settings.
  const cwd = folderWith(`const kept = [];
    const leak = () => setInterval(() => kept.push(new Array(1e5).fill(0.5)), 1);
    export default { nodes: 2, within: 60, start() { setTimeout(leak, 20_000); }, always: { holds: () => true } };`);
  const line = "hunt ./a.node.ts --cases 1 --seed 1 --workers 1 --no-report";
  const { code, stdout, stderr } = hearsay(words(line), { cwd, env: SMALL_HEAP });
  expect([code, stdout, stderr]).toEqual([
    3,
    "",
    expect.stringMatching(/^hearsay: .*out of memory.*$/m),
  ]);
});

it("a loop that waits for a clock is refused, but as many readings at two times are not", async (context) => {
  onlyInFull(context);
  const start = `({ id }) => {
    const read = [Date.now, () => performance.now(), Date.now][id];
    const readOften = () => { for (let n = 0; n < 6e6; n++) read(); console.log("done"); };
    if (id === 2) for (const ms of [1, 2]) setTimeout(readOften, ms);
    else for (const first = read(); read() === first; );
  }`;
  const { crashes, printed } = await runNodes(start, { nodes: 3, seconds: 2 });
  const cause = expect.stringContaining("polling the clock is not simulated") as unknown;
  expect(crashes.toSorted((a, b) => a.node - b.node)).toMatchObject([
    { node: 0, cause },
    { node: 1, cause },
  ]);
  expect(printed(2)).toEqual(["done", "done"]);
});

it("a seed gives the same bytes in any thread, after any other trial, on both backends", async () => {
  const cwd = folderWith(`import { generateKeyPairSync, sign } from "node:crypto";
    import { connect, createServer } from "node:net";
    let count = 0;
    export default { nodes: 4, within: 3, start({ nodes, addressOf }) {
      const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
      const outer = Function("return this")();
      createServer((socket) => socket.on("error", () => {}).pipe(socket)).listen(1);
      setInterval(() => {
        const text = [count++, (outer.total = (outer.total ?? 0) + 1), Date.now(), crypto.randomUUID()].join();
        connect(1, addressOf(Math.floor(Math.random() * nodes))).on("error", () => {}).resume()
          .end(sign("sha256", Buffer.from(text), privateKey));
      }, 300);
    } };`);
  const digests = async (flags: string): Promise<string[]> => {
    const { arms } = await recordOf(cwd, `./a.node.ts --loss 0.05 --crash 2@1s..2s ${flags}`);
    return arms[0]!.trials.map(({ digest }) => digest);
  };
  const inTurn = await digests("--seed 1 --trials 3 --workers 1");
  expect(new Set(inTurn).size).toBe(3);
  // Seed 2 is now the first trial of its thread.
  expect(await digests("--seed 2 --trials 2 --workers 2 --backend ts")).toEqual(inTurn.slice(1));
});
