/** What the simulation leaves out for long loads and large clusters changes no measure. */
import { expect, it } from "vitest";
import { sample } from "../../../test/sample.js";
import { trialsOf, type Settings } from "../../../test/trials.js";

const PROTOCOL = "replica-sync";
/** It begins after the trial. The engine must still be able to clear a node, so it keeps rows, and skips no old update. */
const UNUSED_STATE_LOSS = { from: 900, until: 901, share: 0.5, state: "lost" } as const;
const COMPARED = ["repairedShare", "lostToFilter", "bytesPerNode", "coverage", "timeToEqual"];

it.each<[string, Settings["parameters"], { from: number; until?: number; share: number }[]]>([
  ["overwritten keys", { keys: 5, updates: 130 }, []],
  ["a filter that forgets", { updates: 200, filter: "rotating", rotateRounds: 8 }, []],
  ["nodes that return with old updates", { updates: 200 }, [{ from: 3, until: 50, share: 0.3 }]],
  ["nodes that never return", { updates: 200 }, [{ from: 9, share: 0.3 }]],
])("gives the same measures in planes as in rows, with %s", async (_, load, outages) => {
  const measuresWith = async (...more: (typeof UNUSED_STATE_LOSS)[]) => {
    const [trial] = await trialsOf({
      protocol: PROTOCOL,
      nodes: 333,
      parameters: { updatesPerRound: 3, filterBits: 1024, ...load },
      network: { lossRatio: 0.1 },
      environment: { outages: [...outages, ...more] },
      stop: { minRounds: 120, maxRounds: 120 },
    });
    const { digest, metrics, series } = trial!;
    return {
      digest,
      values: [...COMPARED.map((name) => metrics[name]), series.measures!["missingShare"]],
    };
  };
  const planes = await measuresWith();
  const rows = await measuresWith(UNUSED_STATE_LOSS);
  expect(planes.digest).not.toBe(rows.digest);
  expect(planes.values).toEqual(rows.values);
  expect(planes.values[0]).toBeGreaterThan(0);
});

const NETWORKS: [string, Settings][] = [
  ["lan-dc", { preset: "lan-dc" }],
  ["multi-dc with loss", { preset: "multi-dc", network: { lossRatio: 0.1 } }],
];

it.each(sample(NETWORKS, 1))("shows no step where a crowd begins, in %s", async (_, network) => {
  const trialWith = async (nodes: number) =>
    (await trialsOf({ ...network, protocol: PROTOCOL, nodes, parameters: { updates: 3 } }))[0]!;
  const below = await trialWith(2 ** 15 - 1);
  const crowd = await trialWith(2 ** 15);
  expect(below.idleSettings?.join() ?? "").not.toContain("leaves out");
  expect(crowd.idleSettings?.join()).toContain("leaves out the links' rates");
  expect(Object.keys(crowd.metrics)).toEqual(Object.keys(below.metrics));
  for (const name of ["bytesPerNode", "messagesPerNode", "timeTo99", "repairedShare"])
    expect(crowd.metrics[name]! / below.metrics[name]!, name).toBeCloseTo(1, 1);
});
