/** Recordings for the microscope with invented events. Times are multiples of one step, so that many are equal. */
import type { Known, Recording, SeenEvent } from "../../src/optional/microscope/records/record.js";
import { Random, times } from "../random.js";

type Subject = "members" | "rumor" | "leader" | "entries";

function newsOf(random: Random, subject: Subject, nodes: number): Known {
  const about = String(random.pick(0, 0, 0, nodes - 1));
  switch (subject) {
    case "members":
      return {
        [about]: random.pick("alive", "suspected", "dead", "dead", "down", "left"),
        ...random.maybe(0.2, { 1: "up", score: 3.14159, name: "" }),
      };
    case "rumor":
      return { informed: random.chance(0.85) };
    case "leader":
      return { role: random.pick("leader", "candidate", "follower"), term: random.int(1, 3) };
    case "entries":
      return random.maybe(0.9, { decided: random.pick(0, 1, 1, 2) });
  }
}

export interface Sizes {
  readonly nodes?: number;
  /** The recording has exactly this many messages, and few other events. */
  readonly messages?: number;
}

export function randomRecording(seed: number, sizes: Sizes = {}): Recording {
  const random = new Random(seed);
  const { nodes = random.pick(1, 2, 2, 3, 3, 5, 11, 30) } = sizes;
  const unit = random.pick("ms", "ms", "rounds");
  const step = unit === "ms" ? random.pick(0.125, 12.5, 50, 250) : 0.5;
  const subject = random.pick("members", "members", "rumor", "leader", "entries");
  const node = (): number => random.int(0, nodes - 1);
  const events: SeenEvent[] = times(random.pick(0, nodes), (index) => {
    return { at: 0, node: index, knows: newsOf(random, subject, nodes) };
  });
  let at = 0;
  let count = 0;
  const after = () =>
    random.maybe(count > 0 ? 0.5 : 0, { after: random.int(Math.max(1, count - 2), count) });
  const messageOf = (): SeenEvent => {
    const arrives = at + step * random.int(1, 4);
    const end = random.pick(
      { lost: "on its way" },
      { arrives, lost: "at its receiver" },
      null,
      null,
      null,
    );
    const sent = { at, ...after(), kind: random.pick("ping", "ack"), from: node(), to: node() };
    return { ...sent, message: ++count, ...(end ?? { arrives }) };
  };
  const otherOf = (): SeenEvent => {
    if (random.chance(0.7))
      return { at, node: node(), knows: newsOf(random, subject, nodes), ...after() };
    if (random.chance(0.3))
      return { at, apart: times(random.int(0, Math.min(3, nodes)), (each) => each) };
    return { at, node: random.pick(0, node()), is: random.pick("down", "down", "paused", "up") };
  };
  const length = random.pick(0, 3, 12, 12, 25, 25);
  while (sizes.messages === undefined ? events.length < length : count < sizes.messages) {
    at += step * random.pick(0, 1, 1, 2);
    events.push(random.chance(sizes.messages === undefined ? 0.4 : 0.95) ? messageOf() : otherOf());
  }
  if (random.chance(0.1)) events.push({ at, node: node(), broken: "two leaders" });
  const heading = {
    schema: "hearsay.record/2",
    kind: "messages",
    title: "Gossip",
    protocol: "gossip",
    nodes,
    unit,
    until: at + step * random.pick(0, 2),
    isWhole: random.chance(0.8),
    ...random.maybe(0.5, { command: "hearsay run gossip", kinds: { ping: "are you there" } }),
  } as const;
  return { heading, events };
}
