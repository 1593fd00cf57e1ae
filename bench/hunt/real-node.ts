/** Runs one node of a NAME.node.ts as a real process on loopback, and sends its view to the parent. Argument: RealNode as JSON. */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { deserialize, serialize } from "node:v8";
import type { NodeContext, NodeDefinition } from "../../src/node.js";
import { loadFile } from "../built.ts";

export interface RealNode {
  readonly file: string;
  readonly id: number;
  readonly nodes: number;
  /** The folder of its disk. */
  readonly folder: string;
  readonly settings: Readonly<Record<string, number>>;
}

const LOOPBACK = "127.0.0.1";
const LOOK_MS = 500;

const { file, id, nodes, folder, settings } = JSON.parse(process.argv[2]!) as RealNode;
const pathOf = (key: string): string => join(folder, encodeURIComponent(key));
const disk: NodeContext["disk"] = {
  has: (key) => existsSync(pathOf(key)),
  get: <Value>(key: string) =>
    disk.has(key) ? (deserialize(readFileSync(pathOf(key))) as Value) : undefined,
  set: (key, value) => writeFileSync(pathOf(key), serialize(value)),
  delete: (key) => disk.has(key) && (rmSync(pathOf(key)), true),
  keys: () => readdirSync(folder).map(decodeURIComponent),
};
const refuse = (): never => {
  throw new Error("real nodes share one address, and measure no rumor and no members");
};

process.on("disconnect", () => process.exit());
const definition = (await loadFile<{ default: NodeDefinition }>(file)).default;
const view = await definition.start({
  id,
  nodes,
  address: LOOPBACK,
  addressOf: () => LOOPBACK,
  nodeOf: refuse,
  disk,
  setting: (name, otherwise) => settings[name] ?? otherwise,
  report: { informed: refuse, up: refuse, down: refuse },
  serve: () => undefined,
  onRumor: refuse,
  stdin: { write: refuse, end: refuse },
  onStdout: refuse,
});
setInterval(() => process.send!(view!()), LOOK_MS);
