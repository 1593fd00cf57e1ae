// Node 0 runs the server of each probe, and node 1 its client.
import { setTimeout as sleep } from "node:timers/promises";
import { probes, side } from "./probes.mjs";

export default {
  async start({ id, address, addressOf }) {
    const role = id === 0 ? "server" : "client";
    const first = Date.now() - (Date.now() % 1000) + 2000;
    let lines;
    process.on("uncaughtException", (error) => lines.push(`uncaught ${error.message}`));
    for (const [index, name] of Object.keys(probes).entries()) {
      await sleep(first + 3000 * index - Date.now());
      lines = [];
      const end = await side(name, role, 7000 + index, addressOf(0), address, lines);
      if (probes[name][role]) console.log(`> ${name}, ${role}: ${lines.join("; ")}`.trim());
      await sleep(100);
      end();
    }
  },
};
