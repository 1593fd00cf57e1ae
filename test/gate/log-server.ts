/** A server on loopback that stands for a database. It runs in a process of its own, so a test may block meanwhile. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { onTestFinished } from "vitest";

const SERVER = `const server = net.createServer((socket) => socket.on("error", () => {}).once("data", (line) => {
  fs.appendFileSync(process.argv[1], line + "\\n");
  socket.end();
})).listen(0, "127.0.0.1", () => console.log(String(server.address().port)));`;

/** Appends what each connection sends to the file `log`, until the test ends. @returns its port */
export async function logServer(log: string): Promise<string> {
  const server = spawn(process.execPath, ["-e", SERVER, log]);
  onTestFinished(() => void server.kill());
  return String((await once(server.stdout, "data"))[0]).trim();
}

/** Code for a promise that sends the value of an expression to the server at the port LOG_PORT. */
export const sending = (expression: string): string =>
  `new Promise((done, fail) => process.getBuiltinModule("node:net").connect(process.env.LOG_PORT, "127.0.0.1")
    .on("error", fail).on("close", done).resume().write(${expression}))`;
