// Runs both sides of each probe in this process, on loopback. `node real.mjs > real.txt` renews the record.
import { once } from "node:events";
import { createServer } from "node:net";
import { probes, side } from "./probes.mjs";

const HOST = "127.0.0.1";
let lines;
process.on("uncaughtException", (error) => lines.client.push(`uncaught ${error.message}`));
process.removeAllListeners("warning");
for (const name of Object.keys(probes)) {
  const free = createServer().listen(0, HOST);
  await once(free, "listening");
  const { port } = free.address();
  await once(free.close(), "close");
  lines = { server: [], client: [] };
  const roles = Object.keys(lines);
  const ends = await Promise.all(
    roles.map((role) => side(name, role, port, HOST, HOST, lines[role])),
  );
  for (const end of ends) end();
  for (const role of roles.filter((each) => probes[name][each]))
    console.log(`${name}, ${role}: ${lines[role].join("; ")}`.trim());
}
process.exit(0);
