/** Recordings for the microscope with invented events. Times are multiples of one step, so that many are equal. */
import type { Known, Recording, SeenEvent } from "../../src/records/microscope/record.js";
import { Draws, times } from "../draws.js";

type Subject = "members" | "rumor" | "leader" | "entries";

function newsOf(draws: Draws, subject: Subject, nodes: number): Known {
  const about = String(draws.pick(0, 0, 0, nodes - 1));
  switch (subject) {
    case "members":
      return {
        [about]: draws.pick("alive", "suspected", "dead", "dead", "down", "left"),
        ...draws.maybe(0.2, { 1: "up", score: 3.14159, name: "" }),
      };
    case "rumor":
      return { informed: draws.chance(0.85) };
    case "leader":
      return { role: draws.pick("leader", "candidate", "follower"), term: draws.int(1, 3) };
    case "entries":
      return draws.maybe(0.9, { decided: draws.pick(0, 1, 1, 2) });
  }
}

export interface Sizes {
  readonly nodes?: number;
  /** The recording has exactly so many messages, and few other events. */
  readonly messages?: number;
}

export function randomRecording(seed: number, sizes: Sizes = {}): Recording {
  const draws = new Draws(seed);
  const { nodes = draws.pick(1, 2, 2, 3, 3, 5, 11, 30) } = sizes;
  const unit = draws.pick("ms", "ms", "rounds");
  const step = unit === "ms" ? draws.pick(0.125, 12.5, 50, 250) : 0.5;
  const subject = draws.pick("members", "members", "rumor", "leader", "entries");
  const node = (): number => draws.int(0, nodes - 1);
  const events: SeenEvent[] = times(draws.pick(0, nodes), (index) => {
    return { at: 0, node: index, knows: newsOf(draws, subject, nodes) };
  });
  let [at, count] = [0, 0];
  const after = () =>
    draws.maybe(count > 0 ? 0.5 : 0, { after: draws.int(Math.max(1, count - 2), count) });
  const messageOf = (): SeenEvent => {
    const arrives = at + step * draws.int(1, 4);
    const end = draws.pick(
      { lost: "on its way" },
      { arrives, lost: "at its receiver" },
      null,
      null,
      null,
    );
    const sent = { at, ...after(), kind: draws.pick("ping", "ack"), from: node(), to: node() };
    return { ...sent, message: ++count, ...(end ?? { arrives }) };
  };
  const otherOf = (): SeenEvent => {
    if (draws.chance(0.7))
      return { at, node: node(), knows: newsOf(draws, subject, nodes), ...after() };
    if (draws.chance(0.3))
      return { at, apart: times(draws.int(0, Math.min(3, nodes)), (each) => each) };
    return { at, node: draws.pick(0, node()), is: draws.pick("down", "down", "paused", "up") };
  };
  const length = draws.pick(0, 3, 12, 12, 25, 25);
  while (sizes.messages === undefined ? events.length < length : count < sizes.messages) {
    at += step * draws.pick(0, 1, 1, 2);
    events.push(draws.chance(sizes.messages === undefined ? 0.4 : 0.95) ? messageOf() : otherOf());
  }
  if (draws.chance(0.1)) events.push({ at, node: node(), broken: "two leaders" });
  const heading = {
    schema: "hearsay.record/2",
    kind: "messages",
    title: "Gossip",
    protocol: "gossip",
    nodes,
    unit,
    until: at + step * draws.pick(0, 2),
    isWhole: draws.chance(0.8),
    ...draws.maybe(0.5, { command: "hearsay run gossip", kinds: { ping: "are you there" } }),
  } as const;
  return { heading, events };
}
