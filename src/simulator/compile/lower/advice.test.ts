/** Each advice in a message leads to steps that compile, and one run reports all errors. */
import { resolve } from "node:path";
import { expect, it } from "vitest";
import { completeProtocol } from "../../../protocols/define.js";
import type { Model } from "../../../protocols/model.js";
import { vocabularyOf } from "../vocabulary/vocabulary.js";
import { FOR_FORMS, FOR_MEMBERS, FOR_NAMES } from "./advice.js";
import { lowering } from "./lower.js";

const model: Model = {
  measuredAs: "own",
  enums: { Role: ["follower", "leader"] },
  types: { Entry: { age: "u8" }, Peers8: "Node[<=8]" },
  node: {
    a: "u32",
    i: "i32",
    x: "f64",
    flag: "bool",
    role: "Role",
    peer: "Node?",
    set: "bits[8]",
    fixed: "u32[4]",
    list: "u32[<=8]",
    reals: "f64[<=4]",
    view: "Entry[<=4]",
    peers: "Peers8",
  },
  scratch: { list: "u32[<=8]" },
  messages: { ping: { term: "u32" } },
  timers: { ring: {} },
  counts: { odd: "" },
};
const words = vocabularyOf(
  completeProtocol({ summary: "", parameters: {}, model }, "own"),
  "protocol.ts",
);
const HEAD = 'import {} from "./model.js";\n';

function errorsOf(steps: string, more = ""): string[] {
  const files = { [resolve("steps.ts")]: HEAD + steps, [resolve("more.ts")]: HEAD + more };
  const vocabularyAt = (path: string) => (path === resolve("model.ts") ? words : undefined);
  const lower = lowering({ read: (path) => files[path], vocabularyAt });
  try {
    lower(resolve("steps.ts"), { steps: "hearsay/steps", isMain: true, withImports: true });
    return [];
  } catch (error) {
    return (error as Error).message.split("\n");
  }
}

/** @param text statements of a handler; after ## those outside of it */
function errorsIn(text: string): string[] {
  const [body, top = ""] = text.split("##");
  return errorsOf(
    `export function onRing() {}\nexport function onPing(node: Node, m: Ping) { ${body} }\n${top}`,
  );
}

/** What was written, the advice, and what follows it. */
const CASES = `
node.a = node.a / 2; ⇒ use Math.floor to get an integer ⇒ node.a = Math.floor(node.a / 2);
node.i = node.x; ⇒ use Math.floor to get an integer ⇒ node.i = Math.floor(node.x);
node.fixed[node.x] = 1; ⇒ use Math.floor to get an integer ⇒ node.fixed[Math.floor(node.x)] = 1;
node.a /= 2; ⇒ use Math.floor to get an integer ⇒ node.a = Math.floor(node.a / 2);
## function f(node: Node, k: number) { node.a = Math.max(node.a, k); } ⇒ declare a whole number as u32, or use Math.floor ⇒ ## function f(node: Node, k: u32) { node.a = Math.max(node.a, k); }
node.i = f(); ## function f(): number { return -1; } ⇒ declare a whole number as i32 ⇒ node.i = f(); ## function f(): i32 { return -1; }
## const A = B + 1; const B = 2; ⇒ declare it first ⇒ node.a = A; ## const B = 2; const A = B + 1;
const override = 1; node.a = override; ⇒ give it another name ⇒ const forced = 1; node.a = forced;
node.list.some((of) => of > 1); ⇒ give it another name ⇒ node.list.some((x) => x > 1);
## function async() {} ⇒ give it another name ⇒ ## function later() {}
node.a = node.i; ⇒ write \`as u32\` if it cannot be negative ⇒ node.a = node.i as u32;
node.flag = node.a; ⇒ compare it with 0 ⇒ node.flag = node.a != 0;
node.flag = node.peer; ⇒ compare it with null ⇒ node.flag = node.peer != null;
node.a += node.flag; ⇒ use Number(x) to convert it to 1 or 0 ⇒ node.a += Number(node.flag);
node.peer = node.id + 1; ⇒ use nodes[i] to get a node by its id ⇒ node.peer = nodes[node.id + 1];
node.peer = node.i; ⇒ use nodes[i] to get a node by its id ⇒ node.peer = nodes[node.i];
node.role = node.i; ⇒ write \`as Role\` ⇒ node.role = node.i as Role;
let best = null; best = node.x; ⇒ use a sentinel value, such as -1 or Infinity ⇒ let best = Infinity; best = node.x;
let best: i32 | null = null; ⇒ use a sentinel value, such as -1 or Infinity ⇒ let best: i32 = -1;
let best = null; ⇒ needs a type, such as Node | null ⇒ let best: Node | null = null;
const ok = node.peer && node.flag; ⇒ write !!(…) to get a bool ⇒ const ok = !!(node.peer && node.flag);
node.a = node.peer?.a; ⇒ write (node.peer?.a ?? 0) ⇒ node.a = (node.peer?.a ?? 0);
if (node.peer?.peer == node) return; ⇒ write (node.peer?.peer ?? null) ⇒ if ((node.peer?.peer ?? null) == node) return;
node.flag = node.peer?.flag; ⇒ write (node.peer?.flag ?? false) ⇒ node.flag = (node.peer?.flag ?? false);
const n = (node.a ||= 1); ⇒ use \`if\` instead ⇒ if (!node.a) node.a = 1; const n = node.a;
const n = 1; n++; ⇒ declare it with let ⇒ let n = 1; n++;
var n = 1; ⇒ use let instead of var ⇒ let n = 1;
node.view[0] = node.view[1]; ⇒ use copy(from) ⇒ node.view[0].copy(node.view[1]);
const all = node.neighbours; ⇒ use it directly ⇒ for (const peer of node.neighbours) node.peer = peer;
node.x = Math.random(); ⇒ node.random() ⇒ node.x = node.random();
node.x = Math.log1p(1); ⇒ Math has floor, ⇒ node.x = Math.log(2);
node.x = Math.flor(1); ⇒ did you mean floor? ⇒ node.x = Math.floor(1);
node.x = node.pick(0, node.reals); ⇒ write node.reals[node.drawBelow(0, node.reals.length)] ⇒ node.x = node.reals[node.drawBelow(0, node.reals.length)];
node.peer = node.pick(node.peers); ⇒ node.pick(0, node.neighbours) ⇒ node.peer = node.pick(0, node.neighbours);
node.list.some(3); ⇒ such as (x) => x > 0 ⇒ node.list.some((x) => x > 0);
node.list.some((x: Node) => x); ⇒ remove its type annotation ⇒ node.list.some((x) => x);
let n = 0; node.list.some((x) => n++ > x); ⇒ use a loop with for … of ⇒ let n = 0; for (const x of node.list) if (n++ > x) break;
node.list.map((x) => node.a += x); ⇒ use a loop with for … of ⇒ for (const x of node.list) node.a += x;
for (const k in node.list) node.a++; ⇒ use a loop with for … of ⇒ for (const k of node.list) node.a++;
for (const [i, x] of node.list.entries()) node.a += x; ⇒ use an index loop, as in for (let i = 0; i < list.length; i++) ⇒ for (let i = 0; i < node.list.length; i++) node.a += node.list[i];
node.list.splice(1, 1); ⇒ a list like "u32[<=8]" has removeAt(i) and insert(i, x) ⇒ node.list.removeAt(1); node.list.insert(0, 1);
node.fixed.push(1); ⇒ only a list like "u32[<=8]" can change its length ⇒ node.list.push(1);
node.a = node.set.size; ⇒ a set has count(), and a list has length ⇒ node.a = node.set.count() + node.list.length;
node.flag = node.set.includes(1); ⇒ a set has add, delete, has and count() ⇒ node.flag = node.set.has(1);
if (node.peer === undefined) return; ⇒ write null ⇒ if (node.peer === null) return;
console.log(node.a); ⇒ use a count or a gauge, or look at the nodes with --microscope ⇒ count.odd++;
node.a = Date.now(); ⇒ use \`now\`, the current time in ticks ⇒ node.a = now;
setTimeout(f, 5); ⇒ declare a timer, and set it with node.later ⇒ node.later.ring(5);
node.role = "leader"; ⇒ use an enum from the model instead of a string ⇒ node.role = Role.leader;
const f = (a: u32) => a; node.a = f(1); ⇒ declare the function outside of other functions, and call it by its name ⇒ node.a = f(1); ## const f = (a: u32) => a;
const seen = []; seen.push(1); ⇒ declare a list, a set or a record in the model; use \`scratch\` for temporary values ⇒ const seen = scratch.list; seen.clear(); seen.push(1);
m.reply.ping({ ...m }); ⇒ name each member, as in { term: m.term } ⇒ m.reply.ping({ term: m.term });
const [first] = node.list; ⇒ declare each variable in its own statement ⇒ const first = node.list[0];
all: for (;;) for (;;) break all; ⇒ move the loops into a function, and use return to exit them ⇒ f(); ## function f() { for (;;) for (;;) return; }
if (node.a > 9) throw new Error("x"); ⇒ declare an invariant under \`never\`, or increment a count when this happens ⇒ if (node.a > 9) count.odd++;
## enum Side { left } ⇒ declare it under \`enums\` in the model ⇒ node.role = Role.follower;
## type Entry = { age: u32 }; ⇒ declare it under \`types\` in the model ⇒ const e: Entry = node.view[0];
## function f(...all: u32[]) {} ⇒ name each parameter, or pass a list declared in the model ⇒ ## function f(a: u32, b: u32) {}
node.a = 10n; ⇒ omit the BigInt suffix \`n\`; an f64 is exact up to 2^53 ⇒ node.a = 10;
## function f(a?: u32) {} ⇒ give it a default value ⇒ ## function f(a: u32 = 0) {}
## function f(list: Node[]) {} ⇒ declare a list or record type under \`types\` in the model, and use its name here ⇒ f(node.peers); ## function f(list: Peers8) {}
## function f(a) { return a; } ⇒ a needs a type, such as u32, f64 or Node ⇒ ## function f(a: u32) { return a; }
## function f(a: u32) { return a ? f(a - 1) : 0; } ⇒ needs a return type, such as ): u32 { ⇒ ## function f(a: u32): u32 { return a ? f(a - 1) : 0; }
## function f(a: u32): u32 { if (a) return 1; } ⇒ return u32 at its end ⇒ ## function f(a: u32): u32 { if (a) return 1; return 0; }
## const LAST = nodes.length - 1; ⇒ turn this constant into a function ⇒ node.a = last(); ## const last = () => nodes.length - 1;
const first = node.view[0]; if (!first) return; ⇒ test the length of the list ⇒ if (!node.view.length) return; const first = node.view[0];
node.a = node.list[0] ?? 7; ⇒ test the length of the list ⇒ node.a = node.list.length ? node.list[0] : 7;
node.a = node.view[0]?.age ?? 7; ⇒ test the length of the list ⇒ node.a = node.view.length ? node.view[0].age : 7;
let n; if (node.flag) n = 1; node.a = n ?? 7; ⇒ initialise it to null ⇒ let n = null; if (node.flag) n = 1; node.a = n ?? 7;
node.list.sort((a, b) => a > b); ⇒ as in (a, b) => a - b ⇒ node.list.sort((a, b) => a - b);
node.a = Math.max(...node.list); ⇒ use a loop with for … of ⇒ for (const x of node.list) node.a = Math.max(node.a, x);
f(3); ## export function f(c: u32) { count.odd += c; } ⇒ rename the parameter ⇒ f(3); ## export function f(k: u32) { count.odd += k; }
switch (true) { case node.flag: return; } ⇒ use if and else ⇒ if (node.flag) return;
`
  .trim()
  .split("\n")
  .map((line) => line.split(" ⇒ ") as [string, string, string]);

it.each(CASES)("%s gets advice that leads to steps that compile", (written, advice, mended) => {
  expect(errorsIn(written)).toEqual([expect.stringContaining(advice)]);
  expect(errorsIn(mended)).toEqual([]);
});

it("has a case for each advice of the tables", () => {
  const all = [FOR_FORMS, FOR_MEMBERS, FOR_NAMES].flatMap((table) => Object.values(table));
  expect(all.filter((text) => !CASES.some(([, advice]) => advice === text))).toEqual([]);
});

it("reports the errors of all lines and files, and none that follows from another", () => {
  const steps = `import { f, g } from "./more.js";
export function onPing(node: Node, m: Ping): void {
  const wrong = node.trem;
  node.a = wrong + f(wrong);
  if (node.falg) node.a = m.trem + nwo;
  for (const each of node.lsit) node.a = each / 2 + 0.5;
  node.a = 0.5;
}
export function onTrun(node: Node): void {}`;
  const places = errorsOf(steps, "export function f(a: u32): u32 { return b; }").map(
    (line) => line.split(";")[0],
  );
  expect(places).toEqual([
    "the steps have 10 errors:",
    'steps.ts:2: "./more.js" has no g',
    "steps.ts:4: Node has no trem",
    "steps.ts:6: Node has no falg",
    "steps.ts:6: Ping has no trem",
    "steps.ts:6: cannot find nwo",
    "steps.ts:7: Node has no lsit",
    "steps.ts:8: 0.5 is f64, must be u32",
    "steps.ts:10: onTrun does not match any message or timer in the model",
    "steps.ts: must have a function onRing(node: Node, m: Ring): void",
    "more.ts:2: cannot find b",
  ]);
});
