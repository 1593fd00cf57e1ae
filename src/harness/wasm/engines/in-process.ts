/** Entry point of the measuring script (script.ts) in Node and Bun. Built into dist/measure/engine-process.js. */
import { setFlagsFromString } from "node:v8";
import { runningMs } from "../../../shared/running-clock.js";
import { allowFileFetch } from "../../tasks/wasm/file-fetch.js";
import { MESSAGE_PREFIX, V8_FLAG, type Message, type Work } from "./messages.js";
import { asScript } from "./module-script.js";
import { runWork } from "./script.js";

function send(message: Message): Promise<unknown> {
  const line = `\n${MESSAGE_PREFIX}${JSON.stringify(message)}\n`;
  return new Promise((resolve) => process.stdout.write(line, resolve));
}

interface BunLoader {
  onLoad(files: { filter: RegExp }, load: (file: { path: string }) => object): void;
}

const { Bun } = globalThis as {
  Bun?: { plugin(plugin: { name: string; setup(loader: BunLoader): void }): void };
};
// Bun imports a .wasm file as its path, but wasm-pack's output for bundlers expects its exports.
Bun?.plugin({
  name: "modules",
  setup(loader) {
    loader.onLoad({ filter: /\.wasm$/ }, ({ path }) => ({
      contents: `${asScript(path)}\nexport default ${JSON.stringify(path)};`,
      loader: "js",
    }));
  },
});
// Set the flag here: on the command line, it would be fatal for a version of Node that does not know it.
if (Bun === undefined) setFlagsFromString(V8_FLAG);
allowFileFetch();
const work = JSON.parse(process.env["HEARSAY_ENGINE_WORK"]!) as Work & { folderUrl: string };
await runWork(work, work.folderUrl, { now: runningMs, send });
