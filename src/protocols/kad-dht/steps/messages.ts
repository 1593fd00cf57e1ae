/**
 * The sizes of Kademlia's messages, in the formats of BitTorrent and libp2p. The kinds of message are:
 *
 *     query      answer   purpose
 *     findNode   nodes    lists the nodes nearest to an id
 *     getPeers   peers    the same, in a search for a stored record
 *     announce   (none)   stores a record
 *     ping       pong     checks that a node is up
 */
import { CONTROL, bytesOf } from "../../../../assembly/internal";
import { Kind, Transport, c, count, settings } from "../model";

// --- BitTorrent (bencoded, BEP 5)

const FIND_NODE_BYTES: u32 = 92;
const GET_PEERS_BYTES: u32 = 95;
const ANNOUNCE_BYTES: u32 = 147;
/** A `peers` answer has a token that permits an `announce`: 8 bytes, after the 9 bytes of "5:token8:". */
const TOKEN_BYTES: u32 = 17;
const PING_BYTES: u32 = 56;
const PONG_BYTES: u32 = 47;
/** An answer without its list of nodes. */
const ANSWER_BYTES: u32 = 55;
/** One node in that list: 20 bytes of id, 4 of address and 2 of port. */
const NODE_BYTES: u32 = 26;

// --- libp2p (dht.proto in go-libp2p-kad-dht). The sizes of fields include their protobuf tags.

/** What every message has: its length, and the fields `type` and `clusterLevelRaw`. */
const PROTOBUF_BYTES: u32 = 5;
/** The id of a peer with an Ed25519 key. */
const PEER_ID_BYTES: u32 = 40;
/** The key of a record, a SHA-256 multihash. */
const KEY_BYTES: u32 = 36;
/** The model assumes that a peer has four addresses, for TCP and QUIC over IPv4 and IPv6. */
const ADDRESSES_BYTES: u32 = 70;
/** The tag and length of a listed peer, and its field `connection`. */
const PEER_OVERHEAD_BYTES: u32 = 4;
/** One node in a list. */
const PEER_BYTES: u32 = PEER_OVERHEAD_BYTES + PEER_ID_BYTES + ADDRESSES_BYTES;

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
 * @param nodes the number of nodes listed in an answer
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
/**
 * Counts a message as upkeep, the traffic that maintains routing tables. `bytesOf` adds the transport's headers, whose
 * size the engine's context `c` holds for CONTROL messages.
 */
export function countUpkeep(kind: Kind, nodes: u32 = 0): void {
  count.upkeepBytes += bytesOf(c, CONTROL, sizeOf(kind, nodes));
}
