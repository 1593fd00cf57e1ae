import { reproduces } from "./reproduces.js";

// The noise of the quick effort is a third of these cases' tolerance.
reproduces("kademlia-static-tables", "quick");
reproduces("bittorrent-dht-loopback", "quick");
reproduces("dht-measurements", "quick");
reproduces("bittorrent-messages-pex", "quick");
