/**
 * A CRDT with an observed-remove set and a last-writer-wins register. A node sends each edit to all others once.
 * Version vectors repair what is lost. bugs.ts describes the switches.
 */
import { randomInt } from "node:crypto";
import { defineNode, type NodeContext } from "hearsay/node";
import { listen, peersOf, switchesOf, type Send } from "./wire.ts";

const BUGS = ["dotReused", "wallClockStamp", "gapSkipped", "removeBeforeAdd"] as const;

/** The edits of a node's user. Their time apart is random, and this on average. */
const EDITS = 20;
const EDIT_MS = 1000;
/** All nodes listen after this time. */
const JOIN_MS = 1000;
const REPAIR_MS = 2000;

type Change =
  | { readonly kind: "add" | "remove"; readonly element: number }
  | { readonly kind: "write"; readonly value: number; readonly stamp: number };
/** `actor` and `count` are its dot: they name it for good. */
type Edit = Change & { readonly actor: number; readonly count: number };
/** For each actor, the count up to which a node has all edits. */
type Vector = Record<number, number>;
type Message = { readonly vector: Vector } | { readonly edits: readonly Edit[] };

class Replica {
  readonly #disk: NodeContext["disk"];
  readonly #peers: number[];
  readonly #bugs: Record<(typeof BUGS)[number], boolean>;
  readonly #send: Send<Message>;
  readonly #actor: number;

  /** In the order in which they were applied. The rest of the state follows from them. */
  readonly #edits: Edit[] = [];
  readonly #vector: Vector = {};
  /** Each add has an element of its own, so the element is its tag. */
  readonly #elements = new Set<number>();
  readonly #removed = new Set<number>();
  #register = { value: 0, stamp: 0 };

  /** The elements that the user saw at the last edit. */
  #seen: number[] = [];
  #lostWrites = 0;
  #repairs = 0;

  constructor(context: NodeContext) {
    const { id, disk } = context;
    this.#disk = disk;
    this.#peers = peersOf(context);
    this.#bugs = switchesOf(context, BUGS);
    // A node without its disk does not know which counts it has used, so it becomes another actor.
    this.#actor = disk.get("actor") ?? (this.#bugs.dotReused ? id : randomInt(2 ** 31));
    disk.set("actor", this.#actor);
    for (let at = 0; disk.has(`edit ${at}`); at++) this.#apply(disk.get<Edit>(`edit ${at}`)!);
    this.#send = listen<Message>(context, (from, message) => this.#receive(from, message));
    setTimeout(() => this.#planEdit(), JOIN_MS);
    setInterval(() => this.#askNextPeer(), REPAIR_MS);
  }

  view() {
    return {
      isDone: this.#count() >= EDITS,
      lostWrites: this.#lostWrites,
      repairs: this.#repairs,
      register: this.#register.value,
      elements: this.#elements,
    };
  }

  #count(actor = this.#actor): number {
    return this.#vector[actor] ?? 0;
  }

  #planEdit(): void {
    setTimeout(() => this.#edit(), EDIT_MS / 2 + randomInt(EDIT_MS));
  }

  #edit(): void {
    if (this.#count() >= EDITS) return;
    const edit: Edit = { ...this.#chooseChange(), actor: this.#actor, count: this.#count() + 1 };
    console.log(JSON.stringify(edit));
    this.#accept(edit);
    if (edit.kind === "write" && this.#register.value !== edit.value) this.#lostWrites++;
    for (const peer of this.#peers) this.#send(peer, { edits: [edit] });
    this.#seen = [...this.#elements];
    this.#planEdit();
  }

  #chooseChange(): Change {
    const choice = randomInt(3);
    const fresh = randomInt(1, 2 ** 31);
    if (choice === 0) {
      // A hybrid clock: a write is later than all that its node has seen.
      const least = this.#bugs.wallClockStamp ? 0 : this.#register.stamp + 1;
      return { kind: "write", value: fresh, stamp: Math.max(Date.now(), least) };
    }
    if (choice === 1 || this.#seen.length === 0) return { kind: "add", element: fresh };
    return { kind: "remove", element: this.#seen[randomInt(this.#seen.length)]! };
  }

  #askNextPeer(): void {
    const peer = this.#peers.shift();
    if (peer === undefined) return;
    this.#peers.push(peer);
    this.#send(peer, { vector: this.#vector });
  }

  #receive(from: number, message: Message): void {
    if ("edits" in message) return message.edits.forEach((edit) => this.#accept(edit));
    const edits = this.#edits.filter(({ actor, count }) => count > (message.vector[actor] ?? 0));
    if (edits.length === 0) return;
    this.#repairs++;
    this.#send(from, { edits });
  }

  /** An edit after a gap is dropped. A repair brings it again, with those before it. */
  #accept(edit: Edit): void {
    const step = edit.count - this.#count(edit.actor);
    if (this.#bugs.gapSkipped ? step < 1 : step !== 1) return;
    this.#disk.set(`edit ${this.#edits.length}`, edit);
    this.#apply(edit);
  }

  #apply(edit: Edit): void {
    this.#edits.push(edit);
    this.#vector[edit.actor] = edit.count;
    if (edit.kind === "write") {
      const { value, stamp } = this.#register;
      if ((edit.stamp - stamp || edit.value - value) > 0) this.#register = edit;
    } else if (edit.kind === "remove") {
      this.#elements.delete(edit.element);
      // Only the edits of one actor keep their order, so the add may still come.
      if (!this.#bugs.removeBeforeAdd) this.#removed.add(edit.element);
    } else if (!this.#removed.has(edit.element)) this.#elements.add(edit.element);
  }
}

type View = ReturnType<Replica["view"]>;

function isSame(one: View, other: View): boolean {
  return (
    one.register === other.register &&
    one.elements.size === other.elements.size &&
    one.elements.isSubsetOf(other.elements)
  );
}

export default defineNode<View>({
  nodes: 4,
  start(context) {
    const replica = new Replica(context);
    return () => replica.view();
  },
  always: {
    "a node reads its own write": (views) => views.every(({ lostWrites }) => lostWrites === 0),
  },
  eventually: {
    "all have the same final state": (views) =>
      views.every((view) => view.isDone && isSame(view, views[0]!)),
  },
  sometimes: {
    "a node repairs another": (views) => views.some(({ repairs }) => repairs > 0),
    "two nodes differ": (views) => views.some((view) => !isSame(view, views[0]!)),
  },
  within: 45,
});
