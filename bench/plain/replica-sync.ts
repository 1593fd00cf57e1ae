/**
 * The rule of bench/native/replica-sync.c as a JavaScript programmer would write it: typed arrays, one thread, a cheap
 * generator, no read-ahead. Node only removes the types.
 * node bench/plain/replica-sync.ts 1e6
 */
const KEYS = 64;
const UPDATES = 8;
const FANOUT = 3;
const EVERY = 4;
/** The sums of a tree, and where those of its inner nodes begin. Its leaves are the versions. */
const TREE = 5;
const INNER = 1;

const nodes = Number(process.argv[2] ?? 1e6);
const pairs = nodes * UPDATES;
const trees = new Int32Array(nodes * TREE);
const versions = new Uint16Array(nodes * KEYS);
const filters = new Int32Array(nodes * 16);
const state = new Int32Array(1);
/** Lists of (node, update), and of (node, key). */
const hot = new Int32Array(pairs * 2);
const sent = new Int32Array(pairs * FANOUT * 2);
const pulled = new Int32Array(pairs * 2);
const peers = new Int32Array(nodes);

function mix(word: number): number {
  let x = Math.imul(word ^ (word >>> 16), 0x21f0aaad);
  x = Math.imul(x ^ (x >>> 15), 0x735a2d97);
  return x ^ (x >>> 15);
}

function below(bound: number): number {
  return ((mix((state[0]! += 0x9e3779b9) | 0) >>> 0) * bound * 2 ** -32) | 0;
}

function store(node: number, key: number, version: number): void {
  const change = mix(key * 65536 + version) - mix(key * 65536 + versions[node * KEYS + key]!);
  versions[node * KEYS + key] = version;
  trees[node * TREE + INNER + (key >> 4)]! += change;
  trees[node * TREE]! += change;
}

function unseen(node: number, update: number): number {
  const h = mix(Math.imul(node, 31) + mix(update));
  const block = node * 16 + (h >>> 31) * 8;
  let missing = 0;
  for (let i = 0; i < 8; i++) {
    const bit = 1 << (Math.imul(h, Math.imul(0x9e3779b1, 2 * i + 1)) >>> 27);
    missing |= bit & ~filters[block + i]!;
    filters[block + i]! |= bit;
  }
  return missing === 0 ? 0 : 1;
}

function sample(hots: number, round: number): number {
  let count = 0;
  for (let i = 0; i < hots; i++) {
    for (let k = 0; k < FANOUT; k++) {
      sent[2 * count] = below(nodes);
      sent[2 * count + 1] = hot[2 * i + 1]!;
      if (below(10) !== 0) count++;
    }
  }
  if (round < UPDATES) {
    sent[2 * count] = below(nodes);
    sent[2 * count++ + 1] = round;
  }
  for (let node = round % EVERY; node < nodes; node += EVERY) peers[node] = below(nodes);
  return count;
}

function dedup(count: number): number {
  let hots = 0;
  for (let i = 0; i < count; i++) {
    hot[2 * hots] = sent[2 * i]!;
    hot[2 * hots + 1] = sent[2 * i + 1]!;
    hots += unseen(sent[2 * i]!, sent[2 * i + 1]!);
  }
  return hots;
}

function diff(round: number): number {
  let pulls = 0;
  for (let node = round % EVERY; node < nodes; node += EVERY) {
    const peer = peers[node]!;
    const a = node * TREE;
    const b = peer * TREE;
    if (trees[a] === trees[b]) continue;
    for (let group = 0; group < 4; group++) {
      if (trees[a + INNER + group] === trees[b + INNER + group]) continue;
      for (let key = group * 16; key < group * 16 + 16; key++) {
        if (versions[peer * KEYS + key]! <= versions[node * KEYS + key]!) continue;
        pulled[2 * pulls] = node;
        pulled[2 * pulls++ + 1] = key;
      }
    }
  }
  return pulls;
}

function update(list: Int32Array, length: number, hasKeys: boolean): number {
  let stored = 0;
  for (let i = 0; i < length; i++) {
    const node = list[2 * i]!;
    const key = hasKeys ? list[2 * i + 1]! : (list[2 * i + 1]! * 37) % KEYS;
    if (versions[node * KEYS + key] !== 0) continue;
    store(node, key, 1);
    stored++;
  }
  return stored;
}

const ms = { sampling: 0, dedup: 0, diffing: 0, updating: 0 };
function timed(part: keyof typeof ms, work: () => number): number {
  const start = performance.now();
  const result = work();
  ms[part] += performance.now() - start;
  return result;
}

trees.fill(0);
versions.fill(0);
filters.fill(0);

let round = 0;
let repaired = 0;
for (let pushed = 0, hots = 0; pushed + repaired < pairs; round++) {
  const count = timed("sampling", () => sample(hots, round));
  hots = timed("dedup", () => dedup(count));
  const pulls = timed("diffing", () => diff(round));
  pushed += timed("updating", () => update(hot, hots, false));
  repaired += timed("updating", () => update(pulled, pulls, true));
}
const share = ((100 * repaired) / pairs).toFixed(1);
const parts = Object.entries(ms).map(([name, time]) => `${name} ${time.toFixed(1)}`);
const all = Object.values(ms).reduce((sum, time) => sum + time);
console.log(
  `${nodes} nodes, ${round} rounds, ${share} % repaired by trees; ms: ${parts.join(", ")}; trial ${all.toFixed(1)} ms`,
);
