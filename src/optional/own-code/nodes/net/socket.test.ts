/** What sockets do over time, which a comparison with real ones would have to wait for. */
import { expect, it } from "vitest";
import { runNodes } from "../../../../../bench/nodes/trial.js";

it("copies a buffer as it is written, and counts the idle time from the last bytes", async () => {
  const { printed } = await runNodes(({ id, addressOf }, need) => {
    const net = need("node:net");
    if (id === 0) {
      const server = net.createServer((socket) => {
        const begin = Date.now();
        socket.on("data", (bytes) => console.log(String(bytes)));
        socket.setTimeout(500, () => console.log("idle", Date.now() - begin));
      });
      return void server.listen(1);
    }
    const socket = net.connect(1, addressOf(0));
    setTimeout(() => {
      const bytes = Buffer.from("first");
      socket.write(bytes);
      bytes.write("later");
    }, 320);
    return undefined;
  });
  // The server learns of the connection after 30 ms, and gets the bytes after 330 ms.
  expect(printed(0)).toEqual(["first", "idle 800"]);
});

it("ignores code that runs on after catching the error of process.exit", async () => {
  const { printed } = await runNodes(({ id, addressOf }, need) => {
    const net = need("node:net");
    const udp = need("node:dgram").createSocket("udp4");
    udp.on("message", () => console.log("a late datagram")).bind(1);
    if (id === 1) {
      const socket = net.connect({ port: 1, host: addressOf(0) });
      socket.on("data", () => console.log("late bytes")).on("end", () => console.log("end"));
      return void socket.on("error", ({ code }: NodeJS.ErrnoException) => console.log(code));
    }
    udp.connect(1, addressOf(1));
    const server = net.createServer((socket) => {
      try {
        process.exit(1);
      } catch {
        udp.send("late");
        socket.write("late");
        socket.resetAndDestroy();
      }
    });
    return void server.listen(1);
  });
  expect(printed(1)).toEqual(["end"]);
});
