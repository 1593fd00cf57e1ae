/** Deaths, restarts and refusals in the verdicts of the commands. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { check } from "../../src/optional/hunt/check.js";
import { words } from "../cli/examples.js";
import { emptyFolder } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";
import { onlyInFull, sample } from "../sample.js";

/** Nothing is replicated, so the nodes agree only when one is left. */
const nodeWith = (code: string, keys = ""): string => `import { resolve4 } from "node:dns";
  import { createSocket } from "node:dgram";
  export default { nodes: 2, within: 4, ${keys}
    start({ id, addressOf }) { ${code}
      const socket = createSocket("udp4");
      setInterval(() => socket.send("a", 1, addressOf(0)), 500);
      return () => id;
    } };`;
const AGREED = "eventually: { agreed: (views) => views.every((view) => view === views[0]) },";
const DIES = 'if (id > 0) setTimeout(() => { throw new Error("cannot sync"); }, 1000);';
const SWALLOWS = 'try { resolve4("a"); } catch {}';
const REFUSAL =
  /resolve4 of node:dns is not simulated; use dns.lookup \(called at \S*a\.node\.mjs:4\)/;

function projectWith(node: string): string {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "a.node.mjs"), node);
  return cwd;
}

async function hearsayOn(node: string, line: string) {
  const [command, ...flags] = words(line);
  const cwd = projectWith(node);
  const { code, stdout, stderr } = await hearsayHere([command!, "./a.node.mjs", ...flags], cwd);
  return { code, text: (stdout + stderr).replace(/\s+/g, " ") };
}

it.for(["", "--loss 0,1%"])(
  "misses every goal after a death, and answers with the death (%s)",
  async (sweep, context) => {
    onlyInFull(context);
    const line = `run --trials 2 --no-report --goal "min(agreedLasting) <= 5 s" ${sweep}`;
    const { code, text } = await hearsayOn(nodeWith(DIES, AGREED), line);
    expect(text).toMatch(/Node 1 died after [^:]+: Error: cannot sync at \S*a\.node\.mjs:4/);
    expect(code).toBe(1);
  },
);

it("counts a connection to a killed process as a test of reconnection", async () => {
  const node = `import net from "node:net";
    export default { within: 4, start({ id, addressOf }) {
      if (id === 0) net.createServer().listen(1);
      else net.connect(1, addressOf(0));
    } };`;
  const note = "reconnection was not tested";
  expect((await hearsayOn(node, "replay --nodes 2")).text).toContain(note);
  expect((await hearsayOn(node, "replay --nodes 2 --kill 0@2s..3s")).text).not.toContain(note);
});

it("does not let the other nodes agree while one waits for its supervisor", async () => {
  const node = nodeWith(DIES, `${AGREED} restartAfter: 60,`);
  const { code, text } = await hearsayOn(node, "replay --nodes 2");
  expect(text).toContain("the supervisor restarted a node: Error: cannot sync");
  expect(text).toContain('stuck: "agreed"');
  expect(code).toBe(4);
});

it.each(
  sample(
    [
      ["run --trials 1 --no-report", true],
      ["run --trials 1 --no-report", false],
      ["hunt --cases 2 --seed 1 --workers 1 --faults crash", true],
      ["replay --nodes 2", false],
      ["check --cases 1 --seed 1", false],
    ],
    2,
  ),
)("%s names a swallowed refusal and its caller when the invariant is %s", async (line, holds) => {
  const { code, text } = await hearsayOn(
    nodeWith(SWALLOWS, `always: { fine: () => ${holds} },`),
    line,
  );
  expect(text).toMatch(REFUSAL);
  expect(code).toBe(holds ? 0 : 4);
});

it("check() warns of a refusal in a pass", async ({ onTestFinished }) => {
  const warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  const cwd = projectWith(nodeWith(SWALLOWS, "always: { fine: () => true },"));
  const { tried } = await check(join(cwd, "a.node.mjs"), {
    cases: 2,
    workers: 1,
    faults: ["crash"],
  });
  expect(tried.refusals).toEqual([expect.stringMatching(REFUSAL)]);
  expect(warn).toHaveBeenCalledWith(expect.stringMatching(REFUSAL), "HearsayWarning");
});

it("refuses a computed list of files", async () => {
  const { code, text } = await hearsayOn(
    nodeWith("", 'files: ["a b"].flatMap((each) => each.split(" ")),'),
    "run",
  );
  expect(text).toContain("a list of string literals");
  expect(code).toBe(2);
});
