// js-libp2p with gossipsub. It builds its own mesh, so each node dials four random others instead of the topology.
import { gossipsub } from "@libp2p/gossipsub";
import { identify } from "@libp2p/identify";
import { plaintext } from "@libp2p/plaintext";
import { tcp } from "@libp2p/tcp";
import { yamux } from "@libp2p/yamux";
import { multiaddr } from "@multiformats/multiaddr";
import { defineNode } from "hearsay/node";
import { createLibp2p } from "libp2p";

const DIALS = 4;

export default defineNode({
  async start({ id, nodes, addressOf, serve }) {
    const at = (node: number) => `/ip4/${addressOf(node)}/tcp/4001`;
    const libp2p = await createLibp2p({
      addresses: { listen: [at(id)] },
      transports: [tcp()],
      connectionEncrypters: [plaintext()],
      streamMuxers: [yamux()],
      connectionManager: { maxIncomingPendingConnections: 100 },
      // Otherwise a ping that waits for a partition closes its connection, and nobody dials again.
      connectionMonitor: { abortConnectionOnPingFailure: false },
      services: {
        identify: identify(),
        pubsub: gossipsub({ globalSignaturePolicy: "StrictNoSign", floodPublish: false }),
      },
    });
    const { pubsub } = libp2p.services;
    const values = new Set<number>();
    pubsub.addEventListener("message", ({ detail }) =>
      values.add(Number(String(Buffer.from(detail.data.slice())))),
    );
    pubsub.subscribe("values");

    // Only nodes of the next half of the ring, so that no pair has two links.
    const half = Math.max(1, Math.floor((nodes - 1) / 2));
    const peers = new Set<number>();
    while (peers.size < Math.min(DIALS, half))
      peers.add((id + 1 + Math.floor(Math.random() * half)) % nodes);
    setTimeout(
      () => peers.forEach((peer) => libp2p.dial(multiaddr(at(peer))).catch(console.log)),
      1000,
    );

    serve({
      async broadcast({ message }) {
        values.add(message);
        await pubsub.publish("values", Buffer.from(String(message)));
      },
      read: () => ({ messages: [...values] }),
    });
  },
});
