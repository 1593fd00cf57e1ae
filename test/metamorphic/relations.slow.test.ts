/**
 * A harmless change leaves the measures alone. Each run of the tests takes a sample of the models for each relation;
 * HEARSAY_FULL=1 takes all. docs/simulate/your-protocols.md describes the relations.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, it } from "vitest";
import { TEMPLATES } from "../../src/cli/new/protocol-templates.js";
import { writeProtocol } from "../../src/cli/new/protocol.js";
import { findProtocol, protocols } from "../../src/protocols/registry.js";
import { CHEAP_RELATIONS } from "../../src/optional/hunt/metamorphic/warnings.js";
import { loadProtocol } from "../../src/runs/own-protocol.js";
import { isFull, onlyInFull, sample } from "../sample.js";
import { honestIntervals } from "./intervals.js";
import { countedDuplicates, finerTick, latencyTail, longerTrial } from "./resolution.js";
import { expectRelation } from "./subjects.js";

/** If intervals hold 90 % of the time, more than 5 of 16 miss once in 300 cases. */
const intervals = honestIntervals({ runs: 16, trials: 8, least: 11 });
/** The 128 trials of these take too long for a sample, so only HEARSAY_FULL=1 tests their intervals. */
const COSTLY = ["kad-dht", "bitcoin-block-compact", "k8s-endpoint-churn"];
const RELATIONS = [...Object.values(CHEAP_RELATIONS), intervals];
const OF_ENGINE = [longerTrial, finerTick, latencyTail, countedDuplicates];

describe.each(
  [...RELATIONS, ...OF_ENGINE].map((relation, index) => [relation.claim, relation, index] as const),
)("%s", (_, relation, index) => {
  const fitting = protocols
    .filter((protocol) => relation.appliesTo?.(protocol, "event") ?? true)
    .filter(({ id }) => isFull || relation !== intervals || !COSTLY.includes(id));
  // Samples of one size are equal, so each relation begins at another model.
  const turned = [...fitting.slice(index), ...fitting.slice(0, index)];
  const chosen = sample(turned, relation === intervals || relation === finerTick ? 1 : 2);
  it.each(chosen.map((protocol) => [protocol.id, protocol] as const))("%s", (__, protocol) =>
    expectRelation(relation, protocol),
  );
});

it("slight jitter changes Raft only slightly when many appends are under way", () => {
  const parameters = { entries: 200, entryInterval: 2, relay: 0 };
  return expectRelation(CHEAP_RELATIONS.slightJitter, findProtocol("raft-gossip")!, {
    nodes: 6,
    parameters,
  });
});

describe("the templates of hearsay new protocol", () => {
  const folder = mkdtempSync(join(tmpdir(), "hearsay-relations-"));
  process.env["XDG_CACHE_HOME"] = join(folder, "cache");
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  it.for(Object.keys(TEMPLATES))("%s keeps all relations", async (from, context) => {
    onlyInFull(context);
    writeProtocol(join(folder, `my-${from}`), from);
    const protocol = await loadProtocol(join(folder, `my-${from}`));
    for (const relation of RELATIONS) await expectRelation(relation, protocol);
  });
});
