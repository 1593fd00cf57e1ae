/**
 * The six example runs of the start page. Each picture is a small trial that runs when the page
 * opens.
 */
import { parseAddress } from "../../../report/playground/address.js";
import { make, prefersReducedMotion } from "../../../browser/dom.js";
import type { Reply } from "./jobs.js";
import { WASM_COMPARISON } from "./menu.js";
import { Painter } from "./painter.js";
import { placeholderRace } from "./race.js";
import { isEnd, Runner } from "./runner.js";

interface Card {
  readonly title: string;
  readonly text: string;
  /** The URL fragment that starts the run. */
  readonly address: string;
  /**
   * How the thumbnail is made:
   * - flags such as "nodes=700": they are appended to the address, to simulate a smaller trial;
   * - "": the run is small enough to be simulated as it is;
   * - absent: it shows a placeholder. This is for the WASM comparison, where a short trial would give misleading times.
   */
  readonly small?: string;
}

export const CARDS: readonly Card[] = [
  {
    title: "A million nodes hear a rumor",
    text: "Push-pull gossip between the world's cities, with latency based on distance.",
    address: "push-pull&nodes=1e6&latency=cities&trials=1",
    small: "nodes=20000",
  },
  {
    title: "Consul loses a node",
    text: "500 agents with the real defaults. How long until they all know of the crash?",
    address: "consul-lan&nodes=500&crash=262@2s",
    small: "nodes=294&max-rounds=18",
  },
  {
    title: "Raft loses its leader",
    text: "Five members with etcd's default timers. See every message of the election.",
    address: "etcd&nodes=5&crash=0@1s",
    small: "",
  },
  {
    title: "A region fails",
    text: "One of five data centres fails while news spreads. Do the others still receive it?",
    address: "push-pull&nodes=5000&dcs=5&latency=zones:1:40&crash=dc:1@1s",
    small: "nodes=1000",
  },
  {
    title: "An Ethereum block spreads",
    text: "A 100 kB block crosses a gossipsub mesh with consensus-layer settings.",
    address: "ethereum-consensus&nodes=2000&latency=cities",
    small: "nodes=700",
  },
  {
    title: "WASM against TypeScript",
    text: "Peer sampling, Bloom dedup and Merkle diffing, timed on this device.",
    address: WASM_COMPARISON,
  },
];

/** For accessibility, autoplaying animation must end within five seconds. */
const REPLAY_MS = 4000;

export class Cards {
  readonly element = make("ul.pg-cards");
  /** Runs a simulation in a worker. */
  readonly #runner = new Runner();
  /** Cards whose thumbnail has not been simulated yet. */
  readonly #pending: { readonly card: Card; readonly link: HTMLElement }[] = [];

  constructor() {
    for (const card of CARDS) {
      const isSimulated = card.small !== undefined;
      // `placeholderRace` makes placeholder bars for the timings of WASM and TypeScript.
      const content = isSimulated ? make("canvas") : placeholderRace();
      const picture = make("div.stage.pg-thumb", { "aria-hidden": "true" }, content);
      const parts = [picture, make("h2", {}, card.title), make("p", {}, card.text)];
      const link = make("a", { href: `#${card.address}` }, ...parts);
      this.element.append(make("li", {}, link));
      if (isSimulated) this.#pending.push({ card, link });
    }
  }

  /** Simulates the remaining thumbnails, one at a time. */
  start(): void {
    const [next] = this.#pending;
    this.element.dataset["state"] = next === undefined ? "done" : "running";
    if (next === undefined) return;
    const { card, link } = next;
    const command = parseAddress(`${card.address}&${card.small}`);
    let painter: Painter | undefined;
    // `isAllowed` starts the run without asking the user. The worker replies with the "film" (the node states over
    // time), then with any messages to draw on it, and finally with an end reply.
    this.#runner.start({ command, wants: "picture", isAllowed: true }, (reply: Reply) => {
      if (reply.kind === "film") painter = new Painter(link.querySelector("canvas")!, reply.film);
      if (reply.kind === "messages") painter!.messages = reply.messages;
      if (!isEnd(reply)) return;
      if (painter !== undefined) animate(link, painter);
      this.#pending.shift();
      this.start();
    });
  }

  stop(): void {
    this.#runner.stop();
  }
}

/** Plays the thumbnail up to a moment that makes a good still image, immediately and again on hover or focus. */
function animate(link: HTMLElement, painter: Painter): void {
  // `from`, `liveliestTime` and `time` are simulated times. `start` and `now` are wall-clock times.
  const { from } = painter.film;
  const liveliestTime = painter.liveliest;
  /** The id of the pending animation frame, or 0 while nothing plays. */
  let frame = 0;
  let time = liveliestTime;
  const replay = (): void => {
    if (frame !== 0 || prefersReducedMotion()) return;
    let start: number | undefined;
    const advance = (now: number): void => {
      start ??= now;
      const shareLeft = Math.max(0, 1 - (now - start) / REPLAY_MS);
      time = liveliestTime - (liveliestTime - from) * shareLeft;
      painter.paint(time);
      frame = time < liveliestTime ? requestAnimationFrame(advance) : 0;
    };
    frame = requestAnimationFrame(advance);
  };
  new ResizeObserver(() => painter.paint(time)).observe(link);
  for (const event of ["pointerenter", "focus"]) link.addEventListener(event, replay);
  replay();
}
