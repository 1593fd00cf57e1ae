/** The scenarios that a name on the command line opens: programs, their mixes, and files that name them. */
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { packageRoot } from "../shared/artifacts.js";
import { findProtocol } from "../protocols/registry.js";
import { loadSuite } from "../simulator/scenario/load.js";
import { openProtocol, openSuite } from "./suite.js";

const folder = mkdtempSync(join(tmpdir(), "hearsay-suite-"));
afterAll(() => rmSync(folder, { recursive: true }));

function file(name: string, content: object | string): string {
  const path = join(folder, name);
  writeFileSync(path, typeof content === "string" ? content : JSON.stringify(content));
  return path;
}

function program(name: string, from: string): string {
  copyFileSync(join(packageRoot, "test", "programs", `${from}.wasm`), join(folder, name));
  return join(folder, name);
}

it("gives a file's programs their mix, and an id that no other protocol has", async () => {
  program("Push.wasm", "node");
  const old = program("old.wasm", "node");
  const scenarios = [
    { name: "a", protocol: ["pull", "Push.wasm"] },
    { name: "b", protocol: "push" },
  ];
  const plain = await openSuite(file("plain.json", { scenarios }));
  expect(plain.scenarios.map(({ settings }) => settings.protocol)).toEqual([
    ["pull", expect.stringMatching(/^push-[\da-f]{6}$/)],
    "push",
  ]);
  const mixed = await openSuite(file("mixed.json", { name: "a", protocol: "Push.wasm" }), [
    `${old}:30%`,
  ]);
  expect(mixed.scenarios[0]!.settings.protocol).toBe("push-mixed");
  const { key, mixed: others } = findProtocol("push-mixed")!.program!;
  expect([key.length, others]).toMatchObject([32, [{ file: old, when: ":30%", share: 0.3 }]]);
});

it.each(["swim", "raft", "demo", "mimir"])(
  "runs the program %s.wasm, not the built-in of that name",
  async (name) => {
    const path = program(`${name}.wasm`, "node");
    const { scenarios } = await openSuite(path);
    expect(scenarios).toHaveLength(1);
    expect(findProtocol(scenarios[0]!.settings.protocol as string)!.program!.file).toBe(path);
  },
);

it("reports that a script without the ending is no node, and what else a path is not", async () => {
  const script = file("node.mjs", "export function onMessage() {}");
  const withDefault = file("class.mjs", "export default class Node {}");
  const naming = file("script.json", { name: "a", protocol: "node.mjs" });
  for (const open of [openSuite, openProtocol]) {
    for (const path of [script, withDefault])
      await expect(open(path)).rejects.toThrow("only if its name ends in .node.ts");
    await expect(open("./push")).rejects.toThrow("./push cannot be read: no such file");
  }
  await expect(openSuite(naming)).rejects.toThrow("only if its name ends in .node.ts");
  await expect(openProtocol(naming)).rejects.toThrow("is neither a protocol folder nor");
});

it("refuses a mix of a rumor and a detector, and names the field of the file", async () => {
  program("rumor.wasm", "node");
  program("watch.wasm", "watch");
  const path = file("kinds.json", { name: "a", protocol: "watch.wasm", mix: ["rumor.wasm:5%"] });
  await expect(openSuite(path)).rejects.toThrow(
    /kinds.json: mix \S*rumor.wasm:5%: \S*rumor.wasm spreads a rumor, \S*watch.wasm does not$/,
  );
});

it("refuses names that cannot be opened", async () => {
  const mix = ["old.wasm:5%"];
  mkdirSync(join(folder, "folder.wasm"));
  const refusals: [() => Promise<unknown>, string | RegExp][] = [
    [() => openSuite("push", mix), "--mix needs a program (node.wasm) as the protocol, got push"],
    [() => openSuite(folder, mix), "--mix needs a program"],
    [
      () => openSuite(file("model.json", { name: "a", protocol: "push", mix })),
      "mix needs a program (node.wasm) as the protocol",
    ],
    [() => openSuite(join(folder, "none.wasm")), "cannot be read: no such file"],
    [() => openSuite(join(folder, "folder.wasm")), "cannot be read: it is a folder"],
    [() => openSuite("cyclon"), "cyclon is a network: hearsay run push-pull --network cyclon"],
    [() => openSuite("webtorren"), /did you mean webtorrent\?$/],
    [() => openSuite("pool"), /; there are serf-wan, consul-wan$/],
    [() => openSuite("one"), /got "one"(?!; there are)/],
    [() => openProtocol("psh"), /^PROTOCOL must be/],
  ];
  for (const [open, message] of refusals) await expect(open()).rejects.toThrow(message);
  expect((await openProtocol("pull")).id).toBe("pull");
  expect((await openSuite("mimir")).title).toMatch(/^Mimir's ring of ingesters/);
});

it("reads a scenario file of up to 16 MiB, and finds a trace beside it", async () => {
  const environment = { churn: { law: "trace", file: "hosts.csv" } };
  const text = JSON.stringify({ name: "a", protocol: "push", answer: "rounds", environment });
  const { settings } = (await loadSuite(file("long.json", text.padEnd(2 ** 24)))).scenarios[0]!;
  expect(join(process.cwd(), settings.environment!.churn!.file!)).toBe(join(folder, "hosts.csv"));
  expect(settings.answer).toEqual(["rounds"]);
  await expect(loadSuite(file("long.json", text.padEnd(2 ** 24 + 1)))).rejects.toThrow(
    "long.json is too large: 16777217 bytes, the limit is 16777216 bytes",
  );
});
