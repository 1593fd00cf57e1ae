/** Makes `fetch` read files in Node and Bun, because glue for browsers fetches its module by URL. */
import { readFileSync } from "node:fs";

let fetchesFiles = false;

/** Glue may fetch as early as during its import, so call this before any of the user's code is imported. */
export function allowFileFetch(): void {
  if (fetchesFiles) return;
  fetchesFiles = true;
  const realFetch = fetch;
  globalThis.fetch = async (address, options) => {
    const url = address instanceof Request ? address.url : String(address);
    const isPath = /^([a-z]:)?[\\/]/i.test(url);
    if (!url.startsWith("file:") && !isPath) return realFetch(address, options);
    const headers = { "content-type": "application/wasm" };
    return new Response(readFileSync(isPath ? url : new URL(url)), { headers });
  };
}
