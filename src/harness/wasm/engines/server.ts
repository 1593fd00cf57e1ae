/**
 * Serves the measuring script and its files to one browser, on loopback and at a random path. It is also the browser's proxy and forwards
 * nothing, so the browser reaches no other host.
 */
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { artifact } from "../../../shared/artifacts.js";
import type { Files, Message, Work } from "./messages.js";

export interface BundleServer {
  /** The page that starts the work. */
  readonly url: URL;
  close(): void;
}

const HEADERS = {
  // Cross-origin isolation gives the finest clock, and lets threads share memory.
  "Cross-Origin-Opener-Policy": "same-origin",
  "Cross-Origin-Embedder-Policy": "require-corp",
  "Content-Security-Policy": "default-src 'self' 'unsafe-inline' 'unsafe-eval' data: blob:",
};

/** A browser outlives a crashed tab, so the page holds a request open. If it closes, the tab has crashed. */
function pageOf(work: Work): string {
  return `<!doctype html><link rel="icon" href="data:,"><script>
const lifeline = fetch("lifeline").then((response) => response.text());
const worker = new Worker("script.js", { type: "module", name: ${JSON.stringify(JSON.stringify(work))} });
worker.onerror = ({ message: reason = "the script did not load" }) =>
  fetch("message", { method: "POST", body: JSON.stringify({ status: "failed", reason }) });
</script>`;
}

export async function serveBundle(
  files: Files,
  work: Work,
  onMessage: (message: Message) => void,
): Promise<BundleServer> {
  const base = `/${randomUUID()}/`;
  const script = readFileSync(artifact("measure", "engine-browser.js"), "utf8");
  const modules = new Map(
    Object.entries({ ...files, "script.js": script }).map(([name, text]) => [base + name, text]),
  );
  const crashed = (): void => onMessage({ status: "failed", reason: "its tab crashed" });
  // Glue code rarely says which request has failed, so the next failure does.
  let refused: string | undefined;
  const explained = (message: Message): Message => {
    if (message.status === "alive") return message;
    const file = refused;
    refused = undefined;
    if (message.status !== "failed" || file === undefined) return message;
    const cause = `it requests ${file}, which is not in the bundle. Build with -sEXPORT_ES6 (Emscripten) or --target web (wasm-pack)`;
    return { ...message, reason: `${cause}. Its error: ${message.reason}` };
  };
  const server = createServer((request, response) => {
    const send = (type: string, body: string): void => {
      response.writeHead(200, { ...HEADERS, "Content-Type": `${type}; charset=utf-8` }).end(body);
    };
    const module = modules.get(request.url ?? "");
    if (module !== undefined) return send("text/javascript", module);
    switch (request.url ?? "") {
      case base:
        return send("text/html", pageOf(work));
      case `${base}lifeline`:
        return void response.on("close", crashed).flushHeaders();
      case `${base}message`:
        return void json(request).then((message) => {
          onMessage(explained(message as Message));
          response.end();
        }, crashed);
      default:
        // The browser's own requests to other hosts have whole URLs.
        if (request.url?.startsWith("/")) refused ??= request.url.replace(base, "");
        response.writeHead(404).end();
    }
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  return {
    url: new URL(`http://127.0.0.1:${port}${base}`),
    close: () => server.close().closeAllConnections(),
  };
}
