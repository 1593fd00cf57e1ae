/** Recordings for the microscope with invented events. Times are multiples of one step, so that many are equal. */
import type { Known, Recording, SeenEvent } from "../../src/records/microscope/record.js";
import { Random, times } from "../random.js";

type Subject = "members" | "rumor" | "leader" | "entries";

function newsOf(samples: Random, subject: Subject, nodes: number): Known {
  const about = String(samples.pick(0, 0, 0, nodes - 1));
  switch (subject) {
    case "members":
      return {
        [about]: samples.pick("alive", "suspected", "dead", "dead", "down", "left"),
        ...samples.maybe(0.2, { 1: "up", score: 3.14159, name: "" }),
      };
    case "rumor":
      return { informed: samples.chance(0.85) };
    case "leader":
      return { role: samples.pick("leader", "candidate", "follower"), term: samples.int(1, 3) };
    case "entries":
      return samples.maybe(0.9, { decided: samples.pick(0, 1, 1, 2) });
  }
}

export interface Sizes {
  readonly nodes?: number;
  /** The recording has exactly so many messages, and few other events. */
  readonly messages?: number;
}

export function randomRecording(seed: number, sizes: Sizes = {}): Recording {
  const samples = new Random(seed);
  const { nodes = samples.pick(1, 2, 2, 3, 3, 5, 11, 30) } = sizes;
  const unit = samples.pick("ms", "ms", "rounds");
  const step = unit === "ms" ? samples.pick(0.125, 12.5, 50, 250) : 0.5;
  const subject = samples.pick("members", "members", "rumor", "leader", "entries");
  const node = (): number => samples.int(0, nodes - 1);
  const events: SeenEvent[] = times(samples.pick(0, nodes), (index) => {
    return { at: 0, node: index, knows: newsOf(samples, subject, nodes) };
  });
  let [at, count] = [0, 0];
  const after = () =>
    samples.maybe(count > 0 ? 0.5 : 0, { after: samples.int(Math.max(1, count - 2), count) });
  const messageOf = (): SeenEvent => {
    const arrives = at + step * samples.int(1, 4);
    const end = samples.pick(
      { lost: "on its way" },
      { arrives, lost: "at its receiver" },
      null,
      null,
      null,
    );
    const sent = { at, ...after(), kind: samples.pick("ping", "ack"), from: node(), to: node() };
    return { ...sent, message: ++count, ...(end ?? { arrives }) };
  };
  const otherOf = (): SeenEvent => {
    if (samples.chance(0.7))
      return { at, node: node(), knows: newsOf(samples, subject, nodes), ...after() };
    if (samples.chance(0.3))
      return { at, apart: times(samples.int(0, Math.min(3, nodes)), (each) => each) };
    return { at, node: samples.pick(0, node()), is: samples.pick("down", "down", "paused", "up") };
  };
  const length = samples.pick(0, 3, 12, 12, 25, 25);
  while (sizes.messages === undefined ? events.length < length : count < sizes.messages) {
    at += step * samples.pick(0, 1, 1, 2);
    events.push(
      samples.chance(sizes.messages === undefined ? 0.4 : 0.95) ? messageOf() : otherOf(),
    );
  }
  if (samples.chance(0.1)) events.push({ at, node: node(), broken: "two leaders" });
  const heading = {
    schema: "hearsay.record/2",
    kind: "messages",
    title: "Gossip",
    protocol: "gossip",
    nodes,
    unit,
    until: at + step * samples.pick(0, 2),
    isWhole: samples.chance(0.8),
    ...samples.maybe(0.5, { command: "hearsay run gossip", kinds: { ping: "are you there" } }),
  } as const;
  return { heading, events };
}
