/** A user's protocol and `bitRounds`: a false declaration is found, and a missing one is suggested. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { hearsayHere } from "../cli/in-process.js";
import { onlyInFull } from "../sample.js";

const folder = mkdtempSync(join(tmpdir(), "hearsay-bit-rounds-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Checks a push in which an informed node sends when `sends` is true. */
function check(name: string, declared: string, sends: string) {
  mkdirSync(join(folder, name));
  writeFileSync(
    join(folder, name, "protocol.ts"),
    `import { defineProtocol, fanout } from "hearsay/protocol";
export default defineProtocol({ summary: "a push", parameters: { fanout }, ${declared}
  model: { measuredAs: "rumor", messages: { copy: { hops: "u32" } }, copies: ["copy"] } });`,
  );
  writeFileSync(
    join(folder, name, "steps.ts"),
    `import { Copy, Node, stayActive } from "./model";
export function onTurn(node: Node): void {
  if (!node.isInformed || !(${sends})) return;
  stayActive();
  node.gossip.copy({ hops: node.hops });
}
export function onCopy(node: Node, m: Copy): void { node.inform(m.hops); }`,
  );
  const env = { XDG_CACHE_HOME: join(folder, "cache") };
  return hearsayHere(["check", `./${name}`, "--cases", "8", "--seed", "1"], folder, env);
}

const PUSH = "bitRounds: { push: true, pull: false },";
const MESSAGE = "the steps give a different result from the fast path that bitRounds declares";

it("suggests bitRounds for a protocol that is a plain push", async (context) => {
  onlyInFull(context);
  const { code, stdout } = await check("plain", "", "true");
  expect(code).toBe(0);
  expect(stdout).toContain(`\n  ${PUSH}`);
});

it("accepts a true declaration", async (context) => {
  onlyInFull(context);
  const { code, stdout } = await check("right", PUSH, "true");
  expect(stdout).toMatch(/^right passed 8 cases[^\n]*\n$/);
  expect(code).toBe(0);
});

it("refuses a declaration that a first small trial contradicts", async () => {
  const { code, stderr } = await check("even", PUSH, "node % 2 == 0");
  expect(stderr).toContain(`protocol.ts: ${MESSAGE}`);
  expect(code).toBe(2);
});

it("finds a declaration that only larger trials contradict", async (context) => {
  onlyInFull(context);
  const { code, stderr } = await check("large", PUSH, "node < 120");
  expect(stderr.replaceAll(/\s+/g, " ")).toContain(`violates an invariant: ${MESSAGE}`);
  expect(code).toBe(4);
});
