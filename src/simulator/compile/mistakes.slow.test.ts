/** One run reports the errors of the declaration and of the steps, and none that follows from another. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it, vi } from "vitest";
import { loadSteps } from "../../runs/own-protocol.js";

const root = mkdtempSync(join(tmpdir(), "hearsay-mistakes-"));
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(root, { recursive: true, force: true });
});

async function errorsOf(name: string, declaration: string, steps: string): Promise<string[]> {
  vi.stubEnv("XDG_CACHE_HOME", root);
  mkdirSync(join(root, name));
  writeFileSync(join(root, name, "protocol.ts"), `export default { ${declaration} };`);
  writeFileSync(join(root, name, "steps.ts"), `import {} from "./model.js";\n${steps}`);
  const { message } = (await loadSteps(join(root, name)).catch((error: unknown) => error)) as Error;
  return message.split("\n").map((line) => line.replace(/^\S*\//, ""));
}

const containing = (...texts: string[]): unknown[] =>
  texts.map((text) => expect.stringContaining(text) as unknown);

it("reports each wrong part of a declaration, and the errors of the steps", async () => {
  const declaration = `dise: true, answer: { calm: ["agee"] },
    parameters: { size: { description: "", default: 3, min: 1, max: 9 }, wait: { description: "", default: 0, min: 1, max: 9 } },
    model: { measuredAs: "own", node: { view: "Entry[size]", role: "Rol", olds: "Old[2]", term: "u32" },
      types: { Entry: { age: "u9", peer: "Node" }, Old: "u8[sise]" }, mesages: { ping: {} }, needsLinks: true,
      timers: { ring: {} }, gauges: { rounds: "", term: "" } }`;
  const steps = `export function onPing(node: Node, m: Ping): void {}
export function onRing(node: Node): void {
  const age = node.view[0].age + node.olds[0][0] + settings.wait;
  node.term = age + node.role;
  node.send.ping(node);
  node.view[0].pear = node;
}`;
  const [head, ...errors] = await errorsOf("many", declaration, steps);
  expect(head).toBe("the protocol has 12 errors:");
  expect(errors).toEqual(
    expect.arrayContaining(
      containing(
        'unknown declaration entry "dise"',
        '"agee"',
        "parameters.wait.default",
        "role: there is no type Rol",
        "Entry.age: there is no type u9",
        "sise is neither",
        "no entry mesages",
        "needsLinks belongs outside the model",
        "hearsay measures rounds itself",
        "summary must describe",
        "steps.ts:7: Entry has no pear",
        "steps.ts: must have a function term(",
      ),
    ),
  );
});

it("goes on after an error that the declaration throws while it is loaded", async () => {
  const declaration = `summary: "a test", parameters: {},
    model: { measuredAs: "rumor", messages: { rumor: {}, ack: "rumer" }, copies: ["rumor"] }`;
  const steps = `export function onAck(node: Node): void {}
export function onRumor(node: Node): void { node.infrom(); }`;
  expect(await errorsOf("two", declaration, steps)).toEqual(
    containing(
      "the protocol has 2 errors:",
      "messages.ack must be a mapping of members",
      "steps.ts:3: Node has no infrom",
    ),
  );
});

it("reports only the first error when the kind of the protocol is unknown", async () => {
  const declaration = 'summary: "a test", model: { node: { a: "u32" } }';
  expect(await errorsOf("one", declaration, "export function onTurn(): void { b; }")).toEqual(
    containing("the model needs measuredAs"),
  );
});
