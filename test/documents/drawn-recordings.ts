/** Recordings for the microscope with invented events. Times are multiples of one step, so that many are equal. */
import type { Known, Recording, SeenEvent } from "../../src/records/microscope/record.js";
import { Dice, times } from "./dice.js";

type Subject = "members" | "rumor" | "leader" | "entries";

function newsOf(dice: Dice, subject: Subject, nodes: number): Known {
  const about = String(dice.pick(0, 0, 0, nodes - 1));
  switch (subject) {
    case "members":
      return {
        [about]: dice.pick("alive", "suspected", "dead", "dead", "down", "left"),
        ...dice.maybe(0.2, { 1: "up", score: 3.14159, name: "" }),
      };
    case "rumor":
      return { informed: dice.chance(0.85) };
    case "leader":
      return { role: dice.pick("leader", "candidate", "follower"), term: dice.int(1, 3) };
    case "entries":
      return dice.maybe(0.9, { decided: dice.pick(0, 1, 1, 2) });
  }
}

export interface Sizes {
  readonly nodes?: number;
  /** The recording has exactly so many messages, and few other events. */
  readonly messages?: number;
}

export function drawnRecording(seed: number, sizes: Sizes = {}): Recording {
  const dice = new Dice(seed);
  const { nodes = dice.pick(1, 2, 2, 3, 3, 5, 11, 30) } = sizes;
  const unit = dice.pick("ms", "ms", "rounds");
  const step = unit === "ms" ? dice.pick(0.125, 12.5, 50, 250) : 0.5;
  const subject = dice.pick("members", "members", "rumor", "leader", "entries");
  const node = (): number => dice.int(0, nodes - 1);
  const events: SeenEvent[] = times(dice.pick(0, nodes), (index) => {
    return { at: 0, node: index, knows: newsOf(dice, subject, nodes) };
  });
  let [at, count] = [0, 0];
  const after = () =>
    dice.maybe(count > 0 ? 0.5 : 0, { after: dice.int(Math.max(1, count - 2), count) });
  const messageOf = (): SeenEvent => {
    const arrives = at + step * dice.int(1, 4);
    const end = dice.pick(
      { lost: "on its way" },
      { arrives, lost: "at its receiver" },
      null,
      null,
      null,
    );
    const sent = { at, ...after(), kind: dice.pick("ping", "ack"), from: node(), to: node() };
    return { ...sent, message: ++count, ...(end ?? { arrives }) };
  };
  const otherOf = (): SeenEvent => {
    if (dice.chance(0.7))
      return { at, node: node(), knows: newsOf(dice, subject, nodes), ...after() };
    if (dice.chance(0.3))
      return { at, apart: times(dice.int(0, Math.min(3, nodes)), (each) => each) };
    return { at, node: dice.pick(0, node()), is: dice.pick("down", "down", "paused", "up") };
  };
  const length = dice.pick(0, 3, 12, 12, 25, 25);
  while (sizes.messages === undefined ? events.length < length : count < sizes.messages) {
    at += step * dice.pick(0, 1, 1, 2);
    events.push(dice.chance(sizes.messages === undefined ? 0.4 : 0.95) ? messageOf() : otherOf());
  }
  if (dice.chance(0.1)) events.push({ at, node: node(), broken: "two leaders" });
  const heading = {
    schema: "hearsay.record/2",
    kind: "messages",
    title: "Gossip",
    protocol: "gossip",
    nodes,
    unit,
    until: at + step * dice.pick(0, 2),
    isWhole: dice.chance(0.8),
    ...dice.maybe(0.5, { command: "hearsay run gossip", kinds: { ping: "are you there" } }),
  } as const;
  return { heading, events };
}
