/** Bodies of functions that must mean in steps what they mean in JavaScript: listed ones, and generated ones. */
import { stripTypeScriptTypes } from "node:module";
import { runInThisContext } from "node:vm";
import type { Model } from "../../src/protocols/model.js";
import type { Random } from "../random.js";

export const MODEL: Model = {
  measuredAs: "own",
  enums: { Role: ["follower", "leader"] },
  types: { Entry: { peer: "Node?", age: "u8", weight: "f64" } },
  node: {
    a: "u32",
    b: "u32",
    i: "i32",
    x: "f64",
    small: "u8",
    flag: "bool",
    role: "Role",
    peer: "Node?",
    maybe: "u32?",
    row: { low: "u32:4", high: "u32:4" },
    fixed: "u32[4]",
    list: "u32[<=6]",
    bytes: "u8[<=3]",
    reals: "f64[<=4]",
    peers: "Node[<=3]",
    view: "Entry[<=4]",
    result: "f64",
    state: "f64",
  },
};

/** Both languages read these lines. */
export const SHARED = `
const NONE = -1;
const SPAN = 3 - 2 ** 3, TWICE = 2 * SPAN;
const ROOT = Math.floor(Math.sqrt(50))
function bump(node: Node): u32 { node.a = (node.a + 1) & 3; return node.a; }
function gap(a: u32, b: u32) { return a - b; }
function byAge({ age }: Entry, other: Entry) { return age - other.age; }
function countDown(n: i32, step = 1): i32 { while (n > 2) n -= Math.floor(step); return n; }
function beyond(c: u32) { return c + Math.min(nodes.length, 4); }
const half = (x: number) => x / 2;
function setUp(node: Node, a: u32, b: u32, i: i32, x: f64): void {
  node.a = a; node.b = b; node.i = i; node.x = x; node.small = 254; node.low = 0; node.high = 0;
  node.flag = a > b; node.role = a > b ? Role.leader : Role.follower;
  node.peer = a > b ? nodes[2] : null; node.maybe = a == b ? null : a;
  for (let k = 0; k < 4; k++) node.fixed[k] = (7 * k + b) % 5;
  node.list.length = 0; node.bytes.length = 0; node.reals.length = 0; node.peers.length = 0; node.view.length = 0;
  node.list.push(b); node.list.push(9); node.list.push(a);
  node.view.push({ peer: nodes[1], age: a, weight: x }); node.view.push({ peer: null, age: b, weight: 1 });
  node.view.push({ peer: nodes[3], age: a, weight: 2 });
}
function stateOf(node: Node): f64 {
  let sum = node.a + 3 * node.b + 5 * node.i + 7 * node.small + 11 * node.low + 13 * node.high + (node.maybe ?? 17);
  for (const each of node.fixed) sum = 3 * sum + each;
  for (const each of node.list) sum = 3 * sum + each + 1;
  for (const { age, peer, weight } of node.view) sum = 3 * sum + age + (peer ?? 9) + weight;
  return sum;
}`;

/** The arguments of setUp. */
export const INPUTS = [
  [3, 7, -5, -2.5],
  [7, 3, 4, 0.5],
  [0, 0, 0, 0],
  [1, 12, -1, 6.75],
] as const;

export const LISTED = `
let p = node.a; if ((p = 2) && node.flag) node.b++; return p;
let p = node.a; if ((p = 0) || node.flag) node.b++; return p;
let p = node.a; const both = (p = 2) > 1 && node.flag; return p + Number(both);
let p = node.a; while (!(p = 0) && node.b > 1) node.b--; return p;
let p = node.a; const q = (p = 2) ? node.b : 1; return p + q + ((p = 0) || 3) + p;
let sum = 0; node.list.forEach((x) => (sum = 3 * sum + x)); return sum;
let sum = 0; node.view.forEach(({ age }, k) => { if (k == 1) return; sum += age * (k + 1); }); return sum;
let n = 0; node.list.forEach((x) => { node.list.forEach((y, k) => { if (y < x) n += k; }); }); return n;
let n = 0; node.list.length = Math.min(node.list.length, 2); node.list.forEach((x) => { n++; node.list.push(x); }); return n;
let n = 0; node.list.forEach((x) => { n += x; node.list.pop(); }); return n;
return (node.list.at(-1) ?? 70) + 3 * (node.list.at(1) ?? 11) + (node.list.at(-9) ?? 5) + (node.view.at(-1)?.age ?? 9);
return Math.round(1e9 * (Math.sin(node.x % 1000) + 3 * Math.cos(node.i % 1000) + Math.hypot(node.small, -4)));
return Math.cos(0) + Math.sin(0) + 3 * Math.sin(Math.PI / 2) + 9 * Math.cos(Math.PI) + Math.hypot(3, 4);
let n = 0; node.fixed[n++] = 5; node.fixed[n++] = n; node.fixed[++n] += n--; return n;
let n = 1; node.fixed[n] = n++ + n++; return n;
let n = node.a; return n++ * 10 + n;
return node.small++ + node.small++ + node.small + ++node.small;
return node.a++ + node.a * 2 + --node.i + node.i--;
let p = 0, q = 0; p = q = node.b + 1; return p + q + (node.small = 300) + node.small;
node.low = node.high++ + 2; node.high += node.low++; return node.low;
node.fixed[node.a & 3] = bump(node); node.fixed[bump(node)]++; node.a += bump(node); return node.a + bump(node) * node.a;
node.view[node.a & 1].age = bump(node) + bump(node); return node.view[bump(node) & 1].age++;
let n = 3; let turns = 0; while (n--) turns++; return 10 * turns + n;
let sum = 0; for (let k = node.list.length - 1; k >= 0; k--) sum = 2 * sum + node.list[k]; return sum;
let sum = 0; for (let k = 0, j = 5; k < j; k++, j--) sum += k - j; return sum;
let sum = 0; for (let k = -2; k <= 2; k++) sum += k * node.a - 1; return sum;
let sum = 0; for (const each of node.list) sum += each / 2; return sum;
[node.a, node.b] = [node.b, node.a]; [node.fixed[0], node.fixed[3]] = [node.fixed[3], node.fixed[0]]; return node.a;
let [p, q] = [node.a, 2]; [p, q] = [q - p, p]; const { a, b: other } = node; return p * q + a - other;
return node.a - node.b;
return node.a - node.b < 0 ? 1 : node.a - node.b > 2 ? 2 : 3;
const d = node.a - node.b; return d < 0 ? -d : d + 0.5;
const d = Math.abs(node.a - node.b); node.b = Math.min(d, 10 - d + 2); return d;
node.a = Math.max(0, node.a - node.b); return Math.min(node.b - 5, 1) + Math.max(node.i, node.b, -2);
return (node.a - node.b) % 3 + 10 * (((node.a - node.b) % 3 + 3) % 3) + node.x % 2 + node.i % 3;
return node.a % node.b;
return Math.floor(node.a / node.b);
return Math.floor((node.a - node.b) / 3) + 10 * Math.ceil(node.i / 2) + 100 * Math.trunc(node.x);
node.i = Math.round(node.x); return Math.sign(node.a - node.b) + 10 * Math.sign(node.x) + Math.round(-node.a / 2);
return ((node.a / 2) | 0) + ((node.a - node.b) | 0) + ~~node.x + ~node.a + ((node.a - node.b) >> 1);
return ((node.a - node.b) >>> 0) + ((node.a - node.b) & 255) + (node.b & ~node.a) + (node.i >>> 28) + (node.i << 2);
return node.b * 4000000000 + 4000000000 + (node.a + 4294967295 > 4294967295 ? 1 : 0);
let n = 4294967295; n++; let m = 3000000000; m += m; return n + m;
const big = node.a + 3000000000 >>> 0; return (big > node.i ? 1 : 0) + (big == node.i ? 2 : 0) + Math.max(big, node.i);
return 2 ** (node.a - node.b) + 2 ** 40 + Math.pow(node.i, 3) + (-2) ** node.a + 16 ** 0.5;
return Math.ceil(Math.log2(8)) + Math.floor(Math.log10(1000)) + Math.floor(Math.PI) + Math.imul(node.a - node.b, 7);
return Math.max(node.a / node.b, 1);
return Number(Number.isInteger(node.x)) + 2 * +isNaN(node.a / node.b) + 4 * Number(Number.isFinite(1 / node.b));
node.b = 1e3; return NONE + SPAN + TWICE + ROOT + (SPAN < 0 ? 100 : 0);
return gap(node.a, node.b) + half(node.a) + beyond(2) + countDown(9) + countDown(9, 4);
return (node.a ? 1 : 0) + (!node.i ? 2 : 0) + (node.a - node.b ? 4 : 0) + (node.x / node.x ? 8 : 0) + (node.role ? 16 : 0);
return (node.peer ? 1 : 0) + (!node.peer ? 2 : 0) + (node.maybe ? 4 : 0) + (node.list.length && !node.flag ? 8 : 0);
return (node.a || 5) + 10 * (node.a && node.i) + 100 * (node.maybe ?? 7) + 1000 * (node.maybe || 8) + (node.x || node.a - 2);
return (node.peer ?? nodes[1]) + 10 * (node.peer || nodes[3]) + ((node.peer && node.b) ?? 50);
node.flag && bump(node); node.flag || node.b++; node.i < 0 ? node.i-- : node.i++; return (node.b++, node.b);
node.maybe ??= 4; node.a ||= 9; node.i &&= 2; let n = node.a; n **= 2; n %= 7; n -= 10; return n;
const first = node.view.find((e) => e.age > 5); return (first?.weight ?? -1) + (first?.peer ? 10 : 0) + (first?.peer ?? 7);
let best = null; for (const e of node.view) if (!best || e.age > best.age) best = e; return best!.weight;
let best = -1; let least = Infinity; for (let k = 0; k < 4; k++) if (node.fixed[k] < least) { least = node.fixed[k]; best = k; } return node.fixed[best] + best;
let n; if (node.flag) n = node.b - node.a; else n = 0.5; let m: u32; m = 2; return n + m;
switch (Math.sign(node.a - node.b)) { case -1: return 1; case 0: node.a++; default: return node.a; }
switch (node.role) { case Role.follower: return 1; case Role.leader: return 2; } return 0;
while (true) { if (++node.a > 9) return node.a; }
return node.list.push(4) + node.list.indexOf(9) + 10 * node.list.indexOf(99) + (node.list.includes(7) ? 100 : 0);
return node.list.pop()! + 10 * node.list.shift()! + 100 * node.list.unshift(5) + node.list[node.list.indexOf(9)];
let sum = 0; for (const each of node.list) { if (node.list.length < 5) node.list.push(each + 1); sum += each; } return sum;
node.list.sort((p, q) => p - q); node.fixed.sort(); return node.list[0];
node.list.sort((p, q) => q - p); node.fixed.reverse(); node.list.length = 2; return node.list.reverse()[0];
const near = node.a - 2; node.list.sort((p, q) => Math.abs(p - near) - Math.abs(q - near) || q - p); return near;
node.view.sort(byAge); return node.view[0].weight;
node.view.sort((p, q) => { if (p.age == q.age) return q.weight - p.weight; return p.age < q.age ? 1 : -1; }); return 0;
node.view.shift(); node.view.push({ age: bump(node), weight: node.a, peer: node.peer }); node.view.reverse(); return node.view.length;
return Number(node.list.some((p) => p > node.b + 3)) + 2 * Number(node.list.every((p, k) => p >= k)) + 4 * node.list.findIndex((p) => !p);
return node.view.findIndex((e) => node.list.some((p) => p == e.age && p > 3)) + (node.list.find((p) => p > 9) ?? 0.5);
node.reals.push(node.x); node.reals.push(NaN); node.fixed.fill(node.a); return node.reals.indexOf(NaN) + 10 * Number(node.reals.includes(NaN));
node.bytes.push(1); node.bytes.push(node.b); node.bytes.unshift(8); node.bytes.sort((p, q) => p - q); return node.bytes[1] + node.bytes.shift()!;
`
  .trim()
  .split("\n");

/** Where JavaScript has no such thing, or docs/simulate/steps.md names a difference: the result for the first input. */
export const OWN: Readonly<Record<string, number>> = {
  "let hash = node.a; for (let k = 0; k < 3; k++) { hash *= 0x85ebca6b; hash ^= hash >>> 13; } return hash % 1000003;": 147385,
  "node.peer = nodes[0]; return (node.peer ? 1 : 0) + (!node.peer ? 2 : 0) + (node.peer || nodes[3]).id;": 1,
  "return nodes[3].id % 2 + (nodes[1].id - nodes[3].id);": -1,
  "let n = 0; while (node.list.push(n) != 0) n++; return n + 10 * node.list.length + 100 * Number(node.list.isFull()) + 1000 * node.list.insert(0, 1) + node.list[0];": 170,
  "node.list.clear(); node.view.clear(); node.view.pop(); return (node.list.pop() ?? 1) + (node.list.shift() ?? 2) + (node.pick(0, node.list) ?? 4) + node.view.length;": 7,
  "return Number(node.list.remove(9)) + 2 * Number(node.list.remove(9)) + 4 * Number(node.list.removeAt(-1)) + 10 * node.list[1] + 100 * node.list.length;": 231,
  "node.list.insert(1, 4); node.list.insert(9, 5); node.list.sort(); let n = 0; for (const p of node.list) n = 10 * n + p; return n;": 34_579,
  "node.view.insert(0, node.view[2]); node.view.removeAt(1); node.view.push({ age: 1 }); return node.view[0].weight + node.view[3].weight + 10 * node.view.push({ age: 2 }) + 100 * node.view[1].age;": 702,
  "node.peers.push(nodes[0]); node.peers.push(nodes[5]); return Number(node.pick(4, node.peers) == node.peers[node.drawBelow(4, 2)] && node.pick(1, node.neighbours) != node);": 1,
  "node.a = node.a - node.b >>> 0; node.b = Math.floor(Math.abs(node.x) / 9); return node.a + node.b;":
    2 ** 32 - 4,
  "return (node.a << 30) + ((node.a << 30) | 0);": 2 ** 31,
  "let hash = node.a; for (let k = 0; k < 3; k++) hash = hash * 0xfffffff1 + 1; node.a = hash; return node.a;":
    2 ** 32 - 9914,
};

/** A body of random statements. Its numbers are small, and it never divides a whole number by 0. */
export function generated(random: Random): string {
  const one = <T>(...choices: (() => T)[]): T => random.oneOf(choices)();
  const place = (): string =>
    random.pick("p", "q", "node.i", "node.small", "node.low", `node.fixed[${random.below(4)}]`);
  const free = (): string => random.pick("p", "q", "node.i");
  const whole = (depth: number): string => {
    if (depth === 0)
      return one(place, () => random.pick("node.a", "node.b", "r", "2", "5", "(-3)", "bump(node)"));
    const x = () => whole(depth - 1);
    const y = () => whole(random.below(depth));
    return one(
      () => `(${x()} ${random.pick("+", "-", "-", "*", "&", "|", "^", "&&", "||")} ${y()})`,
      () => `(${y()} - ${x()})`,
      () => `(${x()} % (${y()} || 3))`,
      () => `(${x()} ${random.pick(">>", "<<")} ${random.below(3)})`,
      () => `(${random.pick("-", "~")}${x()})`,
      () => `Math.${random.pick("floor", "ceil", "round", "trunc")}(${x()} / (${y()} || 2))`,
      () => `Math.${random.pick("min", "max")}(${x()}, ${y()})`,
      () => `Math.${random.pick("abs", "sign")}(${x()})`,
      () => `(${test(depth - 1)} ? ${x()} : ${y()})`,
      () => random.pick(`(${place()}++)`, `(++${place()})`, `(${free()}--)`, `(--${free()})`),
      () => `(${free()} ${random.pick("=", "+=", "-=")} ${x()} % 50)`,
      () => `node.fixed[${x()} & 3]`,
      () => `(node.fixed[${y()} & 3] ${random.pick("=", "+=")} ${x()} & 15)`,
    );
  };
  const test = (depth: number): string =>
    one(
      () => `(${whole(depth)} ${random.pick("<", "<=", ">", ">=", "===", "!=")} ${whole(depth)})`,
      () => `!${whole(depth)}`,
      () =>
        `(${whole(depth)} ${random.pick("&&", "||")} ${random.pick("node.flag", "node.peer", "node.x")})`,
    );
  const statement = (): string =>
    one(
      () => `${free()} = ${whole(2)} % 100;`,
      () => `if (${test(1)}) ${place()}++;`,
      () => `for (let k = ${whole(1)} % 4; k >= -1; k--) q += k;`,
    );
  return `const r = node.a ${random.pick("+", "-")} node.b; let p = node.a; let q = ${random.pick("0", "node.b", "node.i")}; ${statement()} ${statement()} return ${whole(3)};`;
}

/** A node of JavaScript. Its numbers lie in typed arrays, or are cut to their bits. */
function plainNode(): object {
  const node = { fixed: new Uint32Array(4), list: [], bytes: [], reals: [], peers: [], view: [] };
  for (const [name, bits] of Object.entries({ a: 32, b: 32, i: 0, small: 8, low: 4, high: 4 })) {
    let held = 0;
    const set = (value: number): void =>
      void (held = bits === 0 ? value | 0 : (value >>> 0) % 2 ** bits);
    Object.defineProperty(node, name, { get: () => held, set });
  }
  return node;
}

/** For each body and each input: the result, and that of stateOf. */
export function inJavaScript(bodies: readonly string[]): (readonly [number, number])[][] {
  const list = bodies.map((body) => `(node: Node) => { ${body} }`).join();
  const run = "(f, node, input) => { setUp(node, ...input); return [f(node), stateOf(node)]; }";
  const program = `(nodes, Role, inputs, fresh) => { ${SHARED}\nreturn [${list}].map((f) => inputs.map((input) => (${run})(f, fresh(), input))); }`;
  const evaluate = runInThisContext(stripTypeScriptTypes(program)) as (
    ...given: unknown[]
  ) => [number, number][][];
  return evaluate([0, 1, 2, 3], { follower: 0, leader: 1 }, INPUTS, plainNode);
}
