/**
 * The same protocols in plain code, straight from the papers. A view is an array of entries, and a
 * small generator makes the choices. Between exchanges, entries are stored in typed arrays, because
 * the objects of a million nodes would not fit.
 */

interface Entry {
  readonly id: number;
  age: number;
}

export type PlainProtocol = "cyclon" | "framework" | "healer" | "newscast";

/** What the protocols' benches set; see src/library/views/options.ts. */
export interface PlainShape {
  readonly view: number;
  readonly shuffle: number;
  readonly healer: number;
  readonly swapper: number;
}

export class PlainViews {
  readonly #protocol: PlainProtocol;
  readonly #shape: PlainShape;
  readonly #nodes: number;
  readonly #ids: Uint32Array;
  readonly #ages: Uint16Array;
  readonly #order: Uint32Array;
  #state = 1;
  #round = 0;
  #turns = 0;

  constructor(protocol: PlainProtocol, shape: PlainShape, nodes: number) {
    this.#protocol = protocol;
    this.#shape = shape;
    this.#nodes = nodes;
    this.#ids = new Uint32Array(nodes * shape.view);
    this.#ages = new Uint16Array(nodes * shape.view);
    this.#order = Uint32Array.from({ length: nodes }, (_, node) => node);
    for (let node = 0; node < nodes; node++) {
      const row = this.#ids.subarray(node * shape.view, (node + 1) * shape.view);
      row.fill(node);
      for (let slot = 0; slot < shape.view; slot++) {
        let peer = node;
        while (row.includes(peer)) peer = this.#below(nodes);
        row[slot] = peer;
      }
    }
  }

  /** The next `turns` turns; a new random order begins when all nodes had theirs. */
  runTurns(turns: number): void {
    if (this.#turns === 0) this.#shuffle(this.#order, this.#nodes);
    for (let turn = 0; turn < turns; turn++) this.#act(this.#order[this.#turns + turn]!);
    this.#turns += turns;
    if (this.#turns < this.#nodes) return;
    this.#turns = 0;
    this.#round++;
  }

  /**
   * Checks the views. Returns undefined when all are full, and contain neither the node itself nor
   * duplicates.
   */
  check(): string | undefined {
    for (let node = 0; node < this.#nodes; node++) {
      const ids = this.#load(node).map(({ id }) => id);
      if (new Set(ids).size < this.#shape.view) return `node ${node} has a duplicate peer`;
      if (ids.includes(node)) return `node ${node} knows itself`;
    }
    return undefined;
  }

  #act(node: number): void {
    if (this.#protocol === "cyclon") this.#cyclon(node);
    else if (this.#protocol === "newscast") this.#newscast(node);
    else this.#framework(node);
  }

  #cyclon(node: number): void {
    const view = this.#load(node);
    for (const entry of view) entry.age++;
    const oldest = view.reduce((most, entry) => (entry.age > most.age ? entry : most));
    const peerView = this.#load(oldest.id);
    const others = this.#sample(
      view.filter((entry) => entry !== oldest),
      this.#shape.shuffle - 1,
    );
    const sent = [{ id: node, age: 0 }, ...others];
    const answer = this.#sample(peerView, this.#shape.shuffle);
    this.#store(oldest.id, exchanged(peerView, sent, answer, oldest.id));
    this.#store(node, exchanged(view, answer, [oldest, ...others], node));
  }

  #framework(node: number): void {
    const view = this.#load(node);
    const peer = view.reduce((most, entry) => (entry.age > most.age ? entry : most)).id;
    const peerView = this.#load(peer);
    const sent = this.#buffer(view, node);
    const answer = this.#buffer(peerView, peer);
    this.#store(node, aged(this.#select(view, answer, node)));
    this.#store(peer, aged(this.#select(peerView, sent, peer)));
  }

  /** Permutes the view in place, moves the oldest H to its end; returns what is sent. */
  #buffer(view: Entry[], self: number): Entry[] {
    const { healer } = this.#shape;
    this.#shuffle(view, view.length);
    const old = view.toSorted((a, b) => b.age - a.age).slice(0, healer);
    view.splice(0, view.length, ...view.filter((entry) => !old.includes(entry)), ...old);
    const head = view.slice(0, Math.floor(this.#shape.view / 2) - 1);
    return [{ id: self, age: 0 }, ...head.map((entry) => ({ ...entry }))];
  }

  #select(view: readonly Entry[], buffer: readonly Entry[], self: number): Entry[] {
    const { healer, swapper, view: length } = this.#shape;
    let joined = youngest([...view, ...buffer]).filter(({ id }) => id !== self);
    const excess = (): number => Math.max(0, joined.length - length);
    const old = new Set(
      joined.toSorted((a, b) => b.age - a.age).slice(0, Math.min(healer, excess())),
    );
    joined = joined.filter((entry) => !old.has(entry));
    joined = joined.slice(Math.min(swapper, excess()));
    while (joined.length > length) joined.splice(this.#below(joined.length), 1);
    return joined;
  }

  /** Here an age is the round of creation, so newer entries have larger ones. */
  #newscast(node: number): void {
    const view = this.#load(node);
    const peer = view[this.#below(view.length)]!.id;
    const now = this.#round + 1;
    const fresh = [node, peer].map((id) => ({ id, age: now }));
    const joined = [...fresh, ...view, ...this.#load(peer)].toSorted((a, b) => b.age - a.age);
    for (const self of [node, peer]) {
      const seen = new Set([self]);
      const kept = joined.filter(({ id }) => !seen.has(id) && seen.add(id));
      this.#store(self, kept.slice(0, this.#shape.view));
    }
  }

  #load(node: number): Entry[] {
    const first = node * this.#shape.view;
    return Array.from({ length: this.#shape.view }, (_, slot) => {
      return { id: this.#ids[first + slot]!, age: this.#ages[first + slot]! };
    });
  }

  #store(node: number, view: readonly Entry[]): void {
    const first = node * this.#shape.view;
    view.forEach(({ id, age }, slot) => {
      this.#ids[first + slot] = id;
      this.#ages[first + slot] = age;
    });
  }

  #sample(entries: readonly Entry[], count: number): Entry[] {
    const list = [...entries];
    this.#shuffle(list, count);
    return list.slice(0, count);
  }

  /** Fisher-Yates as far as the first `count`. */
  #shuffle<T>(list: { [index: number]: T; readonly length: number }, count: number): void {
    for (let index = 0; index < count; index++) {
      const other = index + this.#below(list.length - index);
      const value = list[index]!;
      list[index] = list[other]!;
      list[other] = value;
    }
  }

  /** Mulberry32 and a product: fast, and good enough for a baseline. */
  #below(bound: number): number {
    this.#state = (this.#state + 0x6d2b79f5) | 0;
    let word = Math.imul(this.#state ^ (this.#state >>> 15), 1 | this.#state);
    word = (word + Math.imul(word ^ (word >>> 7), 61 | word)) ^ word;
    return Math.floor(((word ^ (word >>> 14)) >>> 0) * 2 ** -32 * bound);
  }
}

function aged(view: Entry[]): Entry[] {
  for (const entry of view) entry.age++;
  return view;
}

/** A view after a shuffle. New items replace the items that were sent; all other items stay. */
function exchanged(
  view: readonly Entry[],
  received: readonly Entry[],
  sent: readonly Entry[],
  self: number,
): Entry[] {
  const known = new Set(view.map(({ id }) => id));
  const fresh = received.filter(({ id }) => id !== self && !known.has(id));
  const gone = new Set(sent.slice(0, fresh.length));
  return [...view.filter((entry) => !gone.has(entry)), ...fresh];
}

/** The youngest entry of each id, in the order of first appearance except for replaced ones. */
function youngest(entries: readonly Entry[]): Entry[] {
  const best = new Map<number, Entry>();
  for (const entry of entries) {
    const other = best.get(entry.id);
    if (other !== undefined && other.age <= entry.age) continue;
    best.delete(entry.id);
    best.set(entry.id, entry);
  }
  return [...best.values()];
}
