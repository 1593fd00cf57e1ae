/**
 * Exact results of the peer sampling service, of overlays and of trials; defaults and limits with their complete error
 * messages.
 */
import { describe, expect, it } from "vitest";
import { grid, span } from "../../../test/random.js";
import { brief, refusals, transcript } from "../../../test/models/transcript.js";
import { checkOptions, VIEW_PROTOCOLS, type PeerSamplingOptions } from "./options.js";
import { buildOverlay } from "./overlay.js";
import { OVERLAY_NAMES, OVERLAYS, type OverlaySettings } from "./presets.js";
import { PeerSamplingService } from "./service.js";
import { roundsToMeasure, pathSourcesOf, runOverlay } from "./trial.js";

it.each<OverlaySettings>([
  { protocol: "cyclon", view: 5, start: "lattice" },
  { protocol: "framework", view: 7, start: "star" },
  { protocol: "newscast", view: 3 },
  { protocol: "hyparview", active: 3, passive: 6 },
  { protocol: "scamp" },
  { protocol: "scamp", copies: 0, leaseRounds: 3 },
  { protocol: "scamp", copies: 4, leaseRounds: 5 },
])("a service of %j", (settings) => {
  const text = transcript((note, backend) => {
    const service = new PeerSamplingService({ ...settings, nodes: 61, nodesMax: 75, backend });
    const digests = [service.digest()];
    const step = <T>(result: T): T => (digests.push(service.digest()), result);
    step(service.runTurns(74));
    step(service.run(2));
    note(
      "gone",
      step(service.leave([3, 3, 4, 60])),
      service.kill(0.25),
      service.kill(0.31),
      service.leave([4]),
    );
    note("joined", step(service.join()), step(service.join(13)), service.join(0), service.joined);
    note("node 74", service.view(74), service.passiveView(74));
    const rounds: number[] = [];
    note("healing", step(service.healing(0.5, 5, (round) => rounds.push(round))), rounds);
    const live = span(0, 74).filter((node) => service.isAlive(node));
    note(
      "live",
      service.liveNodes,
      live,
      live.map((node) => service.view(node)),
    );
    step(service.leave(live.slice(0, 3)));
    const { inDegree, ...others } = service.measures({ clusteringSample: 9, pathSources: 3 });
    note("in-degree", inDegree);
    note("measures", ...Object.values(others));
    note(`after ${service.rounds} rounds`, digests, service.links(), service.bytesPerNode);
    service.dispose();
  });
  expect(text).toMatchSnapshot();
});

it("SCAMP gets more chunks while nodes join and leave", () => {
  const text = transcript((note, backend) => {
    const options = { protocol: "scamp", nodes: 2, nodesMax: 1500, leaseRounds: 2 } as const;
    const service = new PeerSamplingService({ ...options, backend });
    service.join(1498);
    service.run(1);
    note("joined", service.digest(), service.bytesPerNode);
    const { clustering, pathLength } = service.measures();
    expect([clustering.sample, pathLength.sources]).toEqual([1000, 20]);
    service.dispose();
    const large = new PeerSamplingService({ protocol: "scamp", nodes: 500, copies: 2, backend });
    note("started", large.digest(), large.bytesPerNode);
    large.dispose();
  });
  expect(text).toMatchSnapshot();
});

it.each(["cyclon", "framework", "newscast"] as const)(
  "%s: the centre of a star has an empty view, and may act first",
  (protocol) => {
    const views = span(1, 6).map((seed) => {
      const service = new PeerSamplingService({ protocol, nodes: 2, start: "star", seed });
      service.run(1);
      const both = [service.view(0), service.view(1)];
      service.dispose();
      return brief(both);
    });
    expect(views).toMatchSnapshot();
  },
);

it("a single live node has no clustering and no paths", () => {
  const service = new PeerSamplingService({ protocol: "cyclon", nodes: 3 });
  service.kill([0, 2]);
  expect(service.measures()).toEqual({
    liveNodes: 1,
    inDegree: { mean: 0, sd: 0, min: 0, max: 0, histogram: [1], shareWithin5Percent: 1 },
    clustering: { mean: 0, sample: 1 },
    pathLength: { mean: 0, eccentricityMean: 0, sources: 1 },
    components: { count: 1, largest: 1 },
    deadLinksPerNode: 2,
  });
  service.dispose();
});

it("ages above 255, and the last round", () => {
  const options = { protocol: "framework", nodes: 2, timeout: "keep" } as const;
  const service = new PeerSamplingService(options);
  service.kill([1]);
  service.run(65_000);
  expect(service.view(0)).toEqual([{ peer: 1, age: 65_000 }]);
  expect(() => service.run(1)).toThrow("cannot run more than 65000 rounds in total");
  service.dispose();
});

describe("overlays", () => {
  it.each(OVERLAY_NAMES)("%s", (name) => {
    const lines = grid([12, 40], [undefined, 7]).map(([nodes, view]) => {
      const calls: string[] = [];
      const { live, ...links } = buildOverlay(name, nodes, 2, view, (...both) =>
        calls.push(both.join("/")),
      );
      expect(calls).toEqual(span(0, 19).map((round) => `${round}/20`));
      return (
        brief(live === undefined ? links : [links, live.rows]) + brief(live && { ...live, rows: 0 })
      );
    });
    expect([brief(OVERLAYS[name]), ...lines]).toMatchSnapshot();
  });
});

describe("a trial", () => {
  it("measures the first rounds, and then at even intervals up to the last round", () => {
    expect(roundsToMeasure(30)).toEqual(span(0, 30));
    expect(roundsToMeasure(31)).toEqual([...span(0, 10), ...span(5, 15).map((i) => 2 * i + 1)]);
    expect(roundsToMeasure(20, 7)).toEqual([0, 1, 2, 4, 8, 12, 16, 20]);
    expect([10, 100_000, 100_001, 666_666, 2e6].map(pathSourcesOf)).toEqual([20, 20, 19, 3, 2]);
  });

  it.each([0, 0.5])("reports its steps and times its rounds, with a crash of %d", (crash) => {
    const steps: string[] = [];
    let ms = 100;
    const trial = runOverlay({
      settings: { protocol: "cyclon", view: 4 },
      nodes: 30,
      seed: 2,
      rounds: 2,
      crash,
      healRounds: 2,
      backends: ["ts", "wasm"],
      now: () => (ms += 3),
      onStep: (backend, step) => steps.push(`${backend}: ${step}`),
    });
    const { arms: variants, looks, healing, survivors, bytesPerNode } = trial;
    expect([
      ...steps,
      ...[...variants, looks, healing, survivors, bytesPerNode].map(brief),
    ]).toMatchSnapshot();
  });

  it("measures only the chosen rounds", () => {
    const plan = { nodes: 5, seed: 1, rounds: 45, crash: 0, healRounds: 0, now: () => 0 };
    const { looks } = runOverlay({ ...plan, settings: OVERLAYS.cyclon, backends: ["wasm"] });
    expect(looks.map(([round]) => round)).toEqual(roundsToMeasure(45));
  });
});

describe("options", () => {
  it("have defaults that fit the number of nodes", () => {
    const lines = grid(VIEW_PROTOCOLS, [2, 6, 100]).map(([protocol, nodes]) =>
      Object.values(checkOptions({ protocol, nodes })).map(brief).join(" "),
    );
    const small = checkOptions({
      protocol: "hyparview",
      nodes: 9,
      active: 2,
      passive: 3,
      activeWalk: 1,
    });
    expect(small.parameters).toEqual([2, 3, 1, 1, 2, 3]);
    expect(lines).toMatchSnapshot();
  });

  it.each<[string, object, string[]]>([
    ["cyclon", {}, ["nodes", "nodesMax", "seed", "view", "shuffle", "joinWalk"]],
    ["cyclon", { view: 40 }, ["shuffle"]],
    ["framework", { view: 9 }, ["view", "healer", "swapper"]],
    ["newscast", { nodes: 9 }, ["view"]],
    ["scamp", {}, ["copies", "leaseRounds"]],
    [
      "hyparview",
      {},
      ["active", "passive", "activeWalk", "passiveWalk", "shuffleActive", "shufflePassive"],
    ],
  ])("of %s with %j have limits", (protocol, more, names) => {
    const actions = names.map(
      (name) => () =>
        checkOptions({ protocol, nodes: 100, ...more, [name]: -1 } as PeerSamplingOptions),
    );
    expect(refusals(...actions)).toMatchSnapshot();
  });

  it("of calls have limits", () => {
    const service = new PeerSamplingService({ protocol: "cyclon", nodes: 5, nodesMax: 7 });
    service.runTurns(2);
    const text = refusals(
      () => service.run(-1),
      () => service.runTurns(6),
      () => service.join(3),
      () => service.kill(1.5),
      () => service.neighbours(5),
      () => service.measures({ clusteringSample: 0 }),
      () => service.measures({ pathSources: 0 }),
      () => service.healing(1, 1),
      () => service.measures(),
      () => service.join(),
    );
    expect(service.join(0)).toBe(5);
    expect(text).toMatchSnapshot();
    service.dispose();
  });
});
