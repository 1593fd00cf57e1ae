/** The cases of a hunt share a thread, its memory and its globals. No case may depend on those before it. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { randomCase } from "../../src/optional/hunt/search/cases.js";
import type { Examination } from "../../src/optional/hunt/search/examination.js";
import { Lanes } from "../../src/optional/hunt/search/lanes.js";
import { spaceOf } from "../../src/optional/hunt/search/space.js";
import { openProtocol } from "../../src/runs/suite.js";
import { emptyFolder } from "../cli/hearsay.js";

/** Its packets and its view have the times of all that it has heard. It leaves marks in whatever outlives a trial. */
const MEDDLING = `import { createSocket } from "node:dgram";
  import util from "node:util";
  const outer = Function("return this")();
  const holders = [outer, Array.prototype, Math, util, createSocket("udp4").constructor.prototype];
  export default { nodes: 4, within: 4,
    always: { "it ends": (views) => views.every(({ up }) => up < 3000) },
    start({ id, nodes, addressOf }) {
      const first = performance.now(), heard = [Math.abs.name, ...holders.map((each) => each.starts ?? 0), Math.random()];
      for (const each of holders) Object.defineProperty(each, "starts", { value: (each.starts ?? 0) + 1, writable: true });
      Math.abs = function own(value) { return value < 0 ? -value : value; };
      const socket = createSocket("udp4").bind(1).on("message", () => heard.push(performance.now()));
      setInterval(() => socket.send(String(heard), 1, addressOf((id + 1) % nodes)), 400);
      return () => ({ heard: String(heard), up: performance.now() - first });
    } };`;

it("gives each case the same outcome in any order, and on any number of threads", async () => {
  const file = join(emptyFolder(), "meddling.node.ts");
  writeFileSync(file, MEDDLING);
  const protocol = await openProtocol(file);
  const space = await spaceOf(protocol, { seed: 1 });
  const cases = Array.from({ length: 12 }, (_, index): Examination => ({
    protocol: protocol.id,
    case: randomCase(space, 1, index, undefined),
    depth: { laws: "all", watchesStates: index % 2 === 0 },
  }));
  const outcomesOf = async (all: readonly Examination[], width: number) => {
    const lanes = new Lanes(width);
    return Promise.all(all.map((each) => lanes.examine(each))).finally(() => lanes.close());
  };
  const inOrder = await outcomesOf(cases, 1);
  const views = inOrder.flatMap(({ findings }) => findings.flatMap((each) => each.views ?? []));
  expect(views.join()).toContain("heard: 'abs,0,0,0,0,0,");
  expect((await outcomesOf(cases.toReversed(), 2)).toReversed()).toEqual(inOrder);
});
