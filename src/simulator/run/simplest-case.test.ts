import { expect, it } from "vitest";
import { InputError } from "../../shared/errors.js";
import { simplestCase, type BrokenCase } from "./simplest-case.js";

it("leaves out what a broken law does not need", async () => {
  const first: BrokenCase = {
    law: "two leaders; node 7",
    settings: {
      nodes: 100,
      parameters: { voters: 9, fanout: 2 },
      network: { latency: "uniform", latencyMsMin: 1, latencyMsMax: 80, lossRatio: 0.1 },
      environment: { duplicateRatio: 0.2, partitions: [{ from: 1, until: 2, share: 0.3 }] },
    },
  };
  // Only a partition of 9 voters breaks the law; fewer than 10 nodes are refused, and without loss another law breaks.
  const runTrial = (settings: BrokenCase["settings"]): BrokenCase | undefined => {
    if (Number(settings.nodes) < 10) throw new InputError("too few nodes");
    if (settings.network?.lossRatio === undefined) return { law: "lost", settings };
    const breaks = settings.parameters?.["voters"] === 9 && settings.environment?.partitions;
    return breaks ? { law: `two leaders; node ${String(settings.nodes)}`, settings } : undefined;
  };
  expect(
    await simplestCase(first, (settings) => Promise.resolve().then(() => runTrial(settings))),
  ).toEqual({
    law: "two leaders; node 10",
    settings: {
      nodes: 10,
      parameters: { voters: 9 },
      network: { lossRatio: 0.1 },
      environment: { partitions: [{ from: 1, until: 2, share: 0.3 }] },
    },
  });
});
