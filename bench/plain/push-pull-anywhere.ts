/**
 * The rule of bench/native/push-pull-anywhere.c in plain JavaScript: typed arrays, one thread, a cheap generator. Node
 * only removes the types. node bench/plain/push-pull-anywhere.ts 1e6 [loss] [crash] [graph]
 */
const PERIOD = 200;
const WHEEL = 512;
const DEGREE = 16;
const KNOWS = 1;
const DOWN = 2;
/** In a receiver: the message is an answer. In a sender: it carries the rumor. */
const TOP = 1 << 31;

const nodes = Number(process.argv[2] ?? 1e6);
const loses = process.argv.includes("loss");
const crashes = process.argv.includes("crash");
const seed = new Int32Array(1);
const slots = Array.from({ length: WHEEL }, () => new Int32Array(2048));
const used = new Int32Array(WHEEL);
const state = new Uint8Array(nodes);

function below(bound: number): number {
  let x = (seed[0]! += 0x9e3779b9) | 0;
  x = Math.imul(x ^ (x >>> 16), 0x21f0aaad);
  x = Math.imul(x ^ (x >>> 15), 0x735a2d97);
  return (((x ^ (x >>> 15)) >>> 0) * bound * 2 ** -32) | 0;
}

function send(tick: number, to: number, from: number): void {
  if (loses && below(20) === 0) return;
  const slot = (tick + 10 + below(91)) % WHEEL;
  if (used[slot] === slots[slot]!.length) {
    const larger = new Int32Array(used[slot] * 2);
    larger.set(slots[slot]!);
    slots[slot] = larger;
  }
  slots[slot]![used[slot]!++] = to;
  slots[slot]![used[slot]!++] = from;
}

const neighbours = process.argv.includes("graph")
  ? Int32Array.from({ length: nodes * DEGREE }, () => below(nodes))
  : undefined;
const phases = Array.from({ length: PERIOD }, (): number[] => []);
for (let node = 0; node < nodes; node++) phases[below(PERIOD)]!.push(node);
const actorsAt = phases.map((list) => Int32Array.from(list));

/** @returns number of nodes that were informed */
function step(tick: number): number {
  const slot = tick % WHEEL;
  const count = used[slot]!;
  const messages = slots[slot]!;
  const actors = actorsAt[tick % PERIOD]!;
  let informed = 0;
  used[slot] = 0;
  for (let i = 0; i < count; i += 2) {
    const to = messages[i]! & ~TOP;
    if (state[to] === KNOWS && messages[i]! >= 0) send(tick, messages[i + 1]! | TOP, to | TOP);
    if (state[to] !== 0 || messages[i + 1]! >= 0) continue;
    state[to] = KNOWS;
    informed++;
  }
  for (let i = 0; i < actors.length; i++) {
    const node = actors[i]!;
    const peer = neighbours ? neighbours[node * DEGREE + below(DEGREE)]! : below(nodes);
    if ((state[node]! & DOWN) === 0) send(tick, peer, node | (state[node]! << 31));
  }
  return informed;
}

/** @returns number of crashed nodes that were not informed */
function crash(): number {
  let uninformed = 0;
  for (let node = 1; node < nodes; node++) {
    if (below(10) !== 0) continue;
    if (state[node] === 0) uninformed++;
    state[node]! |= DOWN;
  }
  return uninformed;
}

/** Processor time of this thread, as the other sides have. */
function processorMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1e3;
}

const start = processorMs();
let tick = 0;
state[0] = KNOWS;
for (let missing = nodes - 1; missing > 0; tick++) {
  if (crashes && tick === 500) missing -= crash();
  missing -= step(tick);
}
const ms = processorMs() - start;
const ns = (ms * 1e6 * PERIOD) / nodes / tick;
console.log(
  `${(tick / PERIOD).toFixed(1)} periods, ${ns.toFixed(1)} ns a node and period, trial ${ms.toFixed(0)} ms`,
);
