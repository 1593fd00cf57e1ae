/** Broadcast and multicast, by the rules of Linux's ip(7) and socket(7). Real ones would leave the machine, so none is sent here. */
import { expect, it } from "vitest";
import { runNodes, type Trial } from "../../../../bench/nodes/trial.js";

const GROUP = "239.1.2.3";
const JOIN = `socket.addMembership("${GROUP}");`;
const ALLOW = "socket.setBroadcast(true);";

/** Each of three nodes binds port 7, and runs `setup`. Node 0 then sends one datagram. */
async function send(to: string, setup: string, trial: Trial = {}) {
  const start = `({ id, address }, need) => {
    const open = (name, host) => need("dgram").createSocket({ type: "udp4", reuseAddr: true }, () => console.log(name)).bind(7, host);
    const socket = open("a").on("listening", () => { ${setup} });
    if (id === 0) setTimeout(() => socket.send("hello", 7, "${to}", (error) => error && console.log(error.code)), 2000);
  }`;
  const { printed, sent } = await runNodes(start, { nodes: 3, seconds: 3, ...trial });
  return { heard: [0, 1, 2].map((node) => printed(node).sort().join("")), sent };
}

it.each([
  ["255.255.255.255", "", ["EACCES", "", ""]],
  ["255.255.255.255", ALLOW, ["a", "a", "a"]],
  ["198.19.255.255", `${ALLOW} open("b"); open("c", address);`, ["ab", "ab", "ab"]],
  ["127.255.255.255", ALLOW, ["a", "", ""]],
  [GROUP, `if (id === 1) ${JOIN}`, ["", "a", ""]],
  [GROUP, `${JOIN} open("b", "${GROUP}"); open("c", "239.9.9.9");`, ["ab", "ab", "ab"]],
  [GROUP, `${JOIN} if (id === 1) socket.dropMembership("${GROUP}");`, ["a", "", "a"]],
  [GROUP, `${JOIN} socket.setMulticastLoopback(false);`, ["", "a", "a"]],
  [GROUP, `${JOIN} socket.setMulticastTTL(0);`, ["a", "", ""]],
  [GROUP, `${JOIN} socket.setMulticastInterface("127.0.0.1");`, ["", "", ""]],
  ["198.18.0.2", 'open("b");', ["", "b", ""]],
  ["198.18.0.2", 'open("b", address); open("c");', ["", "b", ""]],
])("a datagram to %s after `%s` reaches %j", async (to, setup, heard) => {
  expect((await send(to, setup)).heard).toEqual(heard);
});

it("applies the faults of each link to its copy, and counts one write", async () => {
  expect(await send(GROUP, JOIN, { partition: ["2@1s"] })).toEqual({
    heard: ["a", "a", ""],
    sent: { payloadBytes: 5, writes: 1 },
  });
});
