/** The messages for mistakes in models and steps. test/models/readable-steps.slow.test.ts runs what the lowering makes. */
import { resolve } from "node:path";
import { expect, it } from "vitest";
import { completeProtocol } from "../../../protocols/define.js";
import type { Model } from "../../../protocols/model.js";
import { vocabularyOf } from "../vocabulary/vocabulary.js";
import { lowering } from "./lower.js";

const MODEL: Model = {
  measuredAs: "own",
  enums: { Role: ["follower", "leader"] },
  node: { term: "u32", role: "Role", keys: "u16[size]", votes: "bits[nodes]" },
  messages: { vote: { term: "u32", isGranted: "bool" } },
};
const HANDLER = "export function onVote(node: Node, m: Vote): void {}";

function wordsOf(model: Model) {
  const parameters = { size: { description: "", default: 4, min: 1, max: 9 } };
  return vocabularyOf(completeProtocol({ summary: "", parameters, model }, "own"), "protocol.ts");
}

/** @param text from line 2 of steps.ts on */
function lower(text: string, model = MODEL): string {
  const words = wordsOf(model);
  const files = {
    [resolve("steps.ts")]: `import {} from "./model.js";\n${text}`,
    [resolve("more.ts")]: "",
  };
  const vocabularyAt = (path: string) => (path === resolve("model.ts") ? words : undefined);
  const options = { steps: "hearsay/steps", isMain: true };
  return lowering({ read: (path) => files[path], vocabularyAt })(resolve("steps.ts"), options);
}

it("keeps each statement on its line", () => {
  const lines = lower(
    `/**\n */\n${HANDLER}\nfunction f(): u32 {\n\n  const a =\n 7;\n  return a;\n}`,
  ).split("\n");
  const starts = ["export function onVote", "function f", "const a", "return a"];
  expect(starts.map((start) => lines.findIndex((line) => line.startsWith(start)) + 1)).toEqual([
    4, 5, 7, 9,
  ]);
});

it.each([
  ["node.trem = 1;", "Node has no trem; did you mean term?"],
  ["node.role = Role.leeder;", "Role has no leeder; did you mean leader?"],
  ["node.term = nwo;", "cannot find nwo; did you mean now?"],
  ["node.term = 1 / 2;", "1 / 2 is f64, must be u32; use Math.floor to get an integer"],
  ["node.term = -1;", "-1 is i32, must be u32; write `as u32` if it cannot be negative"],
  ["node.role = 1;", "1 is u32, must be Role"],
  ["node.term = null;", "null is null, must be u32"],
  ["if (node == node.role) return;", "Node and Role are incompatible"],
  ["node.term[0] = 1;", "u32 is not a list"],
  ["node.keys = node.keys;", "node.keys cannot be changed; use copy"],
  ["settings.size = 1;", "settings.size cannot be changed"],
  ["node.term;", "this has no effect"],
  ["node.term();", "node.term is not a function"],
  ["const n = node.votes.count;", "node.votes.count must be called"],
  ["const n = onVote;", "onVote must be called"],
  ["node.votes.add();", "node.votes.add takes (element: u32)"],
  ["onVote(node);", "onVote takes (node: Node, m: Vote)"],
  ["node.send.vote(node, { term: 1 });", "node.send.vote takes { term, isGranted }"],
  [
    "node.gossip.vote({ term: 1, isGranted: true }, { after: 1 });",
    "node.gossip.vote takes { bytes?, isCopy?",
  ],
  [
    "node.gossip.vote({ term: 1, isGranted: true }, {}, 1);",
    "node.gossip.vote has too many arguments",
  ],
  ["let a = null;", "a needs a type, such as Node | null"],
  ["const a = node.neighbours;", "node.neighbours cannot be stored"],
  [
    "const a: Nod = node;",
    "a type must be u32, i32, f64, bool or declared in the model, got Nod; did you mean Node?",
  ],
  ["const a: f64 | null = 1;", "f64 cannot be null"],
  ["for (const a of node.term) {}", "cannot iterate over u32"],
  ['const a = "text";', 'steps do not support this: "text"'],
  ["const a = [1, 2];", "steps do not support this: [1, 2]"],
  ["throw 1;", "steps do not support this: throw 1"],
  ["return 1;", "1 is u32, must be void"],
  ["if (", "unexpected token, at: }"],
  ["const a: 0 | 1 = 0;", "a type must be u32, i32, f64, bool or declared in the model, got 0 | 1"],
  [
    "let a: readonly u32[];",
    "a type must be u32, i32, f64, bool or declared in the model, got readonly",
  ],
  [
    "let a: Array<u32>;",
    "a type must be u32, i32, f64, bool or declared in the model, got Array<u32>",
  ],
  [
    "let a: u32 | undefined;",
    "a type must be u32, i32, f64, bool or declared in the model, got u32 | un",
  ],
  [
    "const a = 1 as const;",
    "a type must be u32, i32, f64, bool or declared in the model, got const",
  ],
  ["node.term = 1 satisfies u32;", "steps do not support satisfies: 1 satisfies u32"],
  ["node.term = popcount<u32>(1);", "steps do not support generics: popcount<u32>(1)"],
])("refuses %s with its line", (statement, message) => {
  const text = `${HANDLER}\nexport function onTurn(node: Node): void {\n${statement} }`;
  expect(() => lower(text)).toThrow(`steps.ts:4: ${message}`);
});

it.each([
  ["let turns = 0;", "steps.ts:3: a variable outside functions must be a const"],
  [
    "const LAST = settings.size - 1;",
    "steps.ts:3: settings and state can be read only in functions",
  ],
  ["class A {}", "steps.ts:3: steps do not support this: class A {}"],
  ["function f(a?: u32): void {}", "steps.ts:3: steps do not support optional parameters: a?: u32"],
  ["function f<T>(a: T): void {}", "steps.ts:3: steps do not support generics: function f<T>"],
  ["async function f() {}", "steps.ts:3: steps do not support async functions or generators"],
  ["function f(): void;\nfunction f() {}", "steps.ts:3: steps do not support overloads"],
  ["declare const A: u32;", "steps.ts:3: steps do not support declare: declare const A"],
  ["namespace A {}", "steps.ts:3: steps do not support namespaces"],
  ['export type { A } from "./more.js";', "steps.ts:3: steps do not support exports of types"],
  ["interface A { readonly a?: u32 }", "steps.ts:3: steps do not support this: interface A"],
  ["function f(): u32 { return; }", "steps.ts:3: must return u32"],
  [
    "function f(a: u32 = now): void { f(); }",
    "steps.ts:3: a parameter's default value must be a number",
  ],
  [
    'import { g } from "./less.js"; function f(): void { g(); }',
    "steps.ts:3: cannot find ./less.js",
  ],
  [
    'import { g } from "./more.js"; function f(): void { g(); }',
    'steps.ts:3: "./more.js" has no g',
  ],
  [
    "export function onTrun(node: Node): void {}",
    "onTrun does not match any message or timer in the model; did you mean onTurn?",
  ],
  ["export function onTurn(node: u32): void {}", "steps.ts:3: must be onTurn(node: Node): void"],
  ["function onTurn(node: Node): void {}", "steps.ts: must export the function onTurn(node: Node)"],
  [
    "export function measure(): void {}",
    "steps.ts:3: a model with measuredAs cannot define measure()",
  ],
])("refuses %s", (text, message) => {
  expect(() => lower(`${HANDLER}\n${text}`)).toThrow(message);
});

const LINKED: Model = { ...MODEL, link: {}, direct: ["vote"] };
const VOTE = "node.send.vote(node, { term: 1, isGranted: true }";

it.each<[string, Model, string]>([
  ["node.inform();", MODEL, 'node.inform needs measuredAs: "rumor"'],
  ["node.term = node.links.length;", MODEL, "node.links needs `link` in the model"],
  [
    "node.term = node.choosePeers().length;",
    LINKED,
    "node.choosePeers cannot be used in a model with `link`",
  ],
  ["node.term = m.link.peer;", LINKED, "m.link does not exist: vote is not sent over a link"],
  [`${VOTE}, { overTcp: true });`, MODEL, "the option overTcp needs overTcp: []"],
  [
    `${VOTE}, { overTcp: false });`,
    { ...MODEL, connections: ["vote"] },
    "the option overTcp has no effect",
  ],
])("refuses %s where it would have no effect, or use other memory", (text, model, message) => {
  expect(() => lower(HANDLER.replace("{}", `{ ${text} }`), model)).toThrow(
    `steps.ts:2: ${message}`,
  );
});

it("names the function that a message, a gauge or an offered measure lacks", () => {
  expect(() => lower("")).toThrow(
    "steps.ts: must have a function onVote(node: Node, m: Vote): void",
  );
  expect(() => lower(HANDLER.replace("m: Vote", "m: Role"))).toThrow("steps.ts:2: must be onVote(");
  expect(() => lower(HANDLER, { ...MODEL, gauges: { load: "" } })).toThrow(
    "function load(node: Node): f64",
  );
  expect(() => lower(HANDLER, { ...MODEL, measuredAs: "election" })).toThrow(
    "leaderOf(node: Node): Node | null",
  );
  expect(() => lower(HANDLER, { ...MODEL, measuredAs: "detector" })).toThrow(
    "believesDown(node: Node, subject: Subject): bool",
  );
});

it.each<[object, string]>([
  [{ mesages: {} }, "it has no entry mesages; did you mean messages?"],
  [{ measuredAs: "rumour" }, "got rumour; did you mean rumor?"],
  [
    { measuredAs: "rumor" },
    'a rumor model must list the messages that carry the rumor, such as copies: ["vote"]',
  ],
  [{ measuredAs: undefined, counts: { a: "" } }, "counts and gauges require measuredAs"],
  [
    { measuredAs: "detector", counts: { falseAlarms: "" } },
    "the measure falseAlarms already exists",
  ],
  [{ copies: ["vot"] }, "copies: vot is not a message; did you mean vote?"],
  [{ node: { "a-b": "u32" } }, 'node must be a mapping with alphanumeric keys, got "a-b"'],
  [
    { node: { a: "u32 durabel" } },
    'a must be a type like "u32", "Node?[8]" or "Node[<=8]", got "u32 durabel"',
  ],
  [{ node: { a: "Rol" } }, "a: there is no type Rol; did you mean Role?"],
  [{ node: { a: "u8[sise]" } }, "a: sise is neither a parameter nor a size; did you mean size?"],
  [{ node: { a: "bits" } }, 'a: a set must have a size, as in "bits[nodes]"'],
  [{ node: { a: "bits?[4]" } }, "a: only a number can be nullable (?) or have a bit width"],
  [{ node: { a: "f64?" } }, "a: f64 cannot be null"],
  [{ node: { a: "u32:33" } }, "a: a bit width requires an unsigned integer type"],
  [{ node: { a: "u32:3[4]" } }, "a: the entries of a list must have 8, 16, 32 or 64 bits"],
  [{ node: { row: { a: "u16 @0.20" } } }, "row.a crosses a word boundary"],
  [{ node: { a: "u8", row: { a: "u8" } } }, "the name a is taken"],
  [
    { node: { row: { a: "u8 durable", b: "u8" } } },
    "row: either all members of a row must be durable, or none",
  ],
  [
    { types: { A: { a: "u8 durable" } }, node: { a: "A" } },
    "A.a: only members declared under node can be durable",
  ],
  [{ types: { A: { next: "A" } } }, "A contains itself"],
  [{ types: { Node: { a: "u8" } } }, "the name Node is taken"],
  [
    { messages: { a: "b" } },
    'messages.a must be a mapping of members or the name of an earlier message, got "b"',
  ],
  [
    { messages: { a: { from: "Node" } } },
    "a.from: every message already has a member with this name",
  ],
  [{ timers: { vote: {} } }, "vote and vote have the same name or number"],
  [{ numbers: { vote: 64 } }, "the number of vote must be from 1 to 63, got 64"],
])("refuses the model %j", (change, message) => {
  expect(() => wordsOf({ ...MODEL, ...change })).toThrow(message);
});

it.each([
  ["export function eachTick(node: Node): void {}", "must be eachTick(): void"],
  ["export function hasTurns(): void {}", "must be hasTurns(): bool"],
  [
    "export function afterTurns(): void {}\nexport function act(): void {}",
    "afterTurns is never called, because the steps define their own act function",
  ],
])("refuses the hook %s", (text, message) => {
  expect(() => lower(`${HANDLER}\n${text}`)).toThrow(message);
});

it("refuses a name in whileDown that is no timer", () => {
  expect(() => wordsOf({ ...MODEL, whileDown: ["vote"] })).toThrow(
    "whileDown: vote is not a timer",
  );
});

it("refuses caps that the engine cannot count or the report cannot explain", () => {
  const cap = { meaning: "it dropped something", remedy: "raise size" };
  const withCaps = (length: number, each: object) => () => {
    const caps = Object.fromEntries(Array.from({ length }, (_, index) => [`cap${index}`, each]));
    return wordsOf({ ...MODEL, caps } as Model);
  };
  expect(withCaps(8, cap)).not.toThrow();
  expect(withCaps(9, cap)).toThrow("at most 8");
  expect(withCaps(1, { meaning: cap.meaning })).toThrow("caps.cap0");
});
