/** Presets for BitTorrent. */
import type { Presets } from "../../simulator/settings/preset.js";
import { HOMES } from "../shared/presets.js";

export const presets: Presets = {
  // libtorrent 2.1: connections_limit, max_peerlist_size and max_pex_peers of settings_pack.cpp, max_peer_entries of
  // ut_pex.cpp. The limit of connections is for all torrents of a client. The unreachable share is an assumption.
  bittorrent: {
    summary:
      "a BitTorrent swarm with libtorrent's defaults: 200 connections, peer exchange every minute",
    parameters: {
      connections: 200,
      candidates: 3000,
      pexMs: 60_000,
      added: 100,
      accepted: 50,
      unreachable: 0.5,
    },
    network: HOMES,
    clock: { tickMs: 5 },
  },
};
