/** Message sizes for BitTorrent (bencoded, BEP 5) and libp2p (dht.proto in go-libp2p-kad-dht). */
import { CONTROL, bytesOf } from "../../../../assembly/internal";
import { Kind, Transport, c, count, settings } from "../model";

const FIND_NODE_BYTES: u32 = 92;
const GET_PEERS_BYTES: u32 = 95;
/** Includes an 8-byte token, as does the get_peers response. */
const ANNOUNCE_BYTES: u32 = 147;
const TOKEN_BYTES: u32 = 17;
const PING_BYTES: u32 = 56;
const PONG_BYTES: u32 = 47;
/** An answer without its nodes. A node has 20 bytes of id, 4 of address and 2 of port. */
const ANSWER_BYTES: u32 = 55;
const NODE_BYTES: u32 = 26;
/** libp2p: length, type and cluster level. */
const PROTOBUF_BYTES: u32 = 5;
/** With their tags: the id of a peer with an Ed25519 key, and a SHA-256 multihash. */
const PEER_ID_BYTES: u32 = 40;
const KEY_BYTES: u32 = 36;
/** An assumption: a peer has four addresses, for TCP and QUIC over IPv4 and IPv6. They take 70 bytes. */
const PEER_BYTES: u32 = 2 + PEER_ID_BYTES + 70 + 2;

export function isLibp2p(): bool {
  return settings.transport == Transport.libp2p;
}
/** In libp2p, a ping is a FIND_NODE query for the peer's own id (lookupCheck), so its answer lists K nodes. */
function protobufSize(kind: Kind, nodes: u32): u32 {
  if (kind == Kind.findNode || kind == Kind.ping) return PROTOBUF_BYTES + PEER_ID_BYTES;
  if (kind == Kind.getPeers) return PROTOBUF_BYTES + KEY_BYTES;
  if (kind == Kind.announce) return PROTOBUF_BYTES + KEY_BYTES + PEER_BYTES;
  return PROTOBUF_BYTES + (kind == Kind.pong ? settings.k : nodes) * PEER_BYTES;
}

/**
 * The payload size of a message.
 * @param nodes the number of nodes listed in a response
 */
export function sizeOf(kind: Kind, nodes: u32 = 0): u32 {
  if (isLibp2p()) return protobufSize(kind, nodes);
  if (kind == Kind.findNode) return FIND_NODE_BYTES;
  if (kind == Kind.getPeers) return GET_PEERS_BYTES;
  if (kind == Kind.announce) return ANNOUNCE_BYTES;
  if (kind == Kind.ping) return PING_BYTES;
  if (kind == Kind.pong) return PONG_BYTES;
  const bytes = nodes * NODE_BYTES;
  // Bencoding writes the length of the node list before it, in decimal.
  const digits = bytes < 10 ? 1 : bytes < 100 ? 2 : 3;
  return ANSWER_BYTES + (kind == Kind.peers ? TOKEN_BYTES : 0) + digits + bytes;
}
/** Counts a table maintenance query or response as upkeep traffic. */
export function countUpkeep(kind: Kind, nodes: u32 = 0): void {
  count.upkeepBytes += bytesOf(c, CONTROL, sizeOf(kind, nodes));
}
