/** Notes on workers that a trial cannot use. */
import { expect, it } from "vitest";
import { SHARED_VIEWS_NODES_MIN } from "../simulator/engine/bits/overlay-plan.js";
import { scenarioOf } from "../simulator/scenario/resolve.js";
import { workerNotes } from "./worker-notes.js";

it.each([
  ["replica-sync", 1e6, 16, 16, ""],
  ["replica-sync", 1e6, 32, 64, "only 16 of 32 workers can be used"],
  ["replica-sync", 1e6, 12, 16, "12 workers are no faster than 8"],
  ["replica-sync", 1e6, 8, 2, "8 workers cannot all run at once"],
  ["swim-basic", 1e5, 8, 8, "only 4 of 8 workers can be used"],
  ["push", 1e6, 12, 16, ""],
  ["push", 20, 2, 2, "only 1 of 2 workers can be used"],
])("%s with %d nodes, %d workers and %d cores", async (protocol, nodes, workers, cores, note) => {
  const notes = workerNotes(await scenarioOf({ protocol, nodes, workers }), cores);
  expect(notes.join().split(":")[0]).toBe(note);
});

it.each([
  ["cyclon", 5000, [], /views below/],
  ["cyclon", SHARED_VIEWS_NODES_MIN, ["10%@2"], /^$/],
  ["hyparview", SHARED_VIEWS_NODES_MIN, [], /^$/],
  ["hyparview", SHARED_VIEWS_NODES_MIN, ["10%@2"], /repairs/],
] as const)(
  "views of %s with %d nodes and the crashes %j",
  async (topology, nodes, crash, note) => {
    // The notes do not read the views, so a small overlay stands in for them.
    const small = await scenarioOf({
      protocol: "push",
      nodes: 50,
      workers: 2,
      network: { topology },
      crash: [...crash],
    });
    expect(workerNotes({ ...small, nodes }, 2).join()).toMatch(note);
  },
);
