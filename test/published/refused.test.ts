/** A case whose setting a source does not know is refused by name; later cases still run. */
import { describe, expect, it } from "vitest";
import { unknownSetting } from "../../bench/published/settings.js";
import { judge, readPublished, type Parameters } from "../../bench/published/source.js";
import { measureCase, publishedSources } from "../../bench/published/suite.js";

/**
 * The outcome of a case with these parameters: the note of its row.
 * @param isListed true: the file's `settings` list every value of the case, too
 */
async function noteOf(
  id: string,
  parameters: Parameters,
  isListed = false,
): Promise<string | null> {
  const source = publishedSources.find((each) => each.id === id)!;
  const published = { parameters, expected: {}, tolerance: null, acceptance: "hard" } as const;
  const file = readPublished(id);
  const settings = { ...file.settings };
  for (const [name, value] of isListed ? Object.entries(parameters) : []) {
    settings[name] = [...new Set([...(settings[name] ?? ["another"]), value])];
  }
  const outcome = await measureCase(source, published, "quick", { ...file, settings });
  return judge(id, { source: {}, cases: [published] }, 0, outcome, 0).note;
}

describe("a published case", () => {
  it("has only settings that its source knows", () => {
    const unknown = publishedSources.flatMap(({ id, showsReferences }) =>
      readPublished(id)
        .cases.filter(({ acceptance }) => acceptance !== "reference-only" || showsReferences)
        .map(({ parameters }) => unknownSetting(readPublished(id), parameters))
        .filter((setting) => setting !== undefined),
    );
    expect(unknown).toEqual([]);
  });

  it("is refused with a rule, a value or a name that its source does not know", async () => {
    const pairs = "n uniformly random pairs per cycle";
    expect(await noteOf("jelasity-2005-aggregation", { protocol: pairs, n: 1000 })).toBe(
      `jelasity-2005-aggregation does not know protocol "${pairs}"`,
    );
    const fuse = { filter: "binary fuse (3-wise)", fingerprint_bits: 16 };
    expect(await noteOf("bloom-family", fuse)).toBe(
      "binary-fuse filters have fingerprints of 8 bits here, not 16",
    );
    expect(await noteOf("pittel-1987-push", { mode: "push", n: 10, loss: 0.1 })).toBe(
      "pittel-1987-push does not know loss 0.1",
    );
  });

  it.each<[string, string, string, Parameters]>([
    ["bittorrent-messages-pex", "message", "get_peers", {}],
    ["jelasity-2005-aggregation", "protocol", "n uniformly random pairs per cycle", { n: 1000 }],
    ["jelasity-2005-aggregation", "protocol", "one random perfect matching per cycle", { n: 1000 }],
    ["bloom-family", "filter", "classic, with counters", { bits_per_key: 8 }],
    ["hayashibara-2004-phi-accrual", "distribution", "Weibull", { elapsed_over_mean: 2 }],
    ["das-2002-swim", "target", "the next member", {}],
    ["leitao-2007-plumtree", "protocol", "Plumtree, many senders", {}],
    ["ethereum-tx-broadcast", "transaction", "with blobs", { peers: 9 }],
    ["demers-1987", "removal", "feedback+timer", { n: 100, k: 1 }],
  ])("of %s is refused with %s %j, also when the file lists it", async (id, name, word, rest) => {
    const refusal = `${id} does not know ${name} "${word}"`;
    expect(await noteOf(id, { ...rest, [name]: word })).toBe(refusal);
    expect(await noteOf(id, { ...rest, [name]: word }, true)).toBe(refusal);
  });

  it("fails with a listed setting that its source did not read", async () => {
    const push = { mode: "push", n: 10 };
    expect(await noteOf("pittel-1987-push", push, true)).toBeNull();
    expect(await noteOf("pittel-1987-push", { ...push, loss: 0.1, graph: "ring" }, true)).toBe(
      'pittel-1987-push did not read loss 0.1, graph "ring"',
    );
  });

  it("fails with a word whose presence its source tested, but not its value", async () => {
    const rule = { entries: 1, message: "inv", prefilled: "all" };
    expect(await noteOf("bitcoin-closed-forms", rule, true)).toMatch(/did not read prefilled/);
    const { parameters } = readPublished("simblock-2019").cases.find(
      (each) => each.parameters.latency_model !== undefined,
    )!;
    expect(await noteOf("simblock-2019", { ...parameters, latency_model: "normal" }, true)).toBe(
      'simblock-2019 did not read latency_model "normal"',
    );
  });

  it("is refused when two of its settings contradict each other", async () => {
    const filter = { filter: "split block", bits_per_key: 8, blocks: 1024, keys: 52_428 };
    expect(await noteOf("bloom-family", filter)).toBe("bloom-family does not know bits_per_key 8");
  });

  it("notes a setting that the model lacks", async () => {
    const small = { nodes: 8, validators: 4, flush_wait_ms: 10, tx_bytes: 1024 };
    expect(await noteOf("cometbft-qa-testnets", small)).toBe(
      "tx_bytes 1024: blocks are empty at any load",
    );
  });

  it("fails with its reason when measuring it throws an error", async () => {
    expect(
      await noteOf("bloom-family", { filter: "classic", keys: 100, bits_per_key: -1 }),
    ).toMatch(/must be/);
  });
});
