import { expect, it } from "vitest";
import { contentOf } from "./content.js";
import { WebSockets } from "./websocket.js";

/** A masked "Hello", from RFC 6455, 5.7. */
const HELLO = Buffer.from("818537fa213d7f9f4d5158", "hex");

/** @returns a function that gives the content of the client's next packet */
function clientAfter(status: number) {
  const sockets = new WebSockets();
  sockets.read({ end: 5, body: Buffer.from(`HTTP/1.1 ${status} X\r\nUpgrade: websocket\r\n\r\n`) });
  return (body: Buffer, end = 4) => contentOf({ body, end }, sockets.read({ body, end }));
}

it("unmasks a frame, and names its connection", () => {
  expect(clientAfter(101)(HELLO)).toEqual({
    kind: "Hello",
    connection: 3,
    bytes: 11,
    hex: "818537fa213d",
    text: "Hello",
  });
});

it("follows frames that packets cut at any byte", () => {
  const long = Buffer.concat([Buffer.from("81fe010020202020", "hex"), Buffer.alloc(256, "a")]);
  const stream = Buffer.concat([HELLO, long, HELLO]);
  for (let cut = 1; cut < stream.length; cut++) {
    const send = clientAfter(101);
    const texts = [stream.subarray(0, cut), stream.subarray(cut)].map((part) => send(part).text);
    expect(texts.join("")).toBe(`Hello${"A".repeat(256)}Hello`);
  }
});

it("shows a frame that shares its packet with the upgrade as text", () => {
  const response = "HTTP/1.1 101 X\r\nUpgrade: websocket\r\n\r\n";
  const packet = { end: 5, body: Buffer.from(`${response}\x81\x05Hello`, "latin1") };
  expect(contentOf(packet, new WebSockets().read(packet))).toMatchObject({
    kind: "HTTP 101",
    hex: "8105",
    text: `${response}Hello`,
  });
});

it("leaves other connections as they are", () => {
  expect(clientAfter(401)(HELLO).hex).toBe(HELLO.toString("hex"));
  expect(clientAfter(101)(HELLO, 6).hex).toBe(HELLO.toString("hex"));
});
