/**
 * Wire sizes of endpoint changes and lists. A tracked node is a sample that represents many nodes, so its changes are
 * scaled up.
 */
import { LEAVING_NOW, OUTAGES_NOW, getU32, isGone, trackedNode } from "../../../../assembly/internal";
import { countNodesInOutages } from "../../shared/steps/reach";
import { Mode, c, settings, shard } from "../model";
import { allEndpoints, isEndpoint, serviceSize } from "./truth";

/**
 * The size of memberlist's message about a dead node (net.go: incarnation and two names). Nodes know the owner of each
 * endpoint, so this one message removes all endpoints of the node, or brings them back.
 */
const NODE_NEWS_BYTES = 80;

/** The number of nodes that are down or leaving, divided by the number of tracked nodes among them. */
export function nodesPerTracked(): f64 {
  let tracked = 0;
  for (let s = 0; s < settings.subjects; s++) tracked += isGone(c, trackedNode(c, settings.subjects, s));
  if (tracked == 0) return 1;
  return countNodesInOutages(c, shard.downNodes, getU32(c, OUTAGES_NOW) | getU32(c, LEAVING_NOW)) / tracked;
}

/** The size of a change in a gossip packet. A change concerns one endpoint (`isEndpoint`), or a whole tracked node. */
export function recordBytes(change: u32): f64 {
  return isEndpoint(change) ? settings.endpointBytes : floorBytes(nodesPerTracked() * NODE_NEWS_BYTES);
}

/**
 * The size of a change sent to a watcher: a full slice per endpoint, or in Consul all instances of the service. It is
 * scaled by `watchShare` to give the mean over watchers.
 */
export function watchBytes(change: u32): f64 {
  const endpoints = isEndpoint(change) ? 1.0 : settings.endpointsPerNode * nodesPerTracked();
  const size = isEndpoint(change) ? shard.changes[change].serviceSize : serviceSize(change);
  const entriesPerEndpoint = settings.mode == Mode.consul ? size : Math.min(size, settings.sliceSize);
  return floorBytes(endpoints * entriesPerEndpoint * settings.endpointBytes * settings.watchShare);
}

/** The size of a full list of the endpoints that a node watches. */
export function listBytes(): f64 {
  return floorBytes(allEndpoints() * settings.endpointBytes * settings.watchShare);
}

/** Rounds down to whole bytes, so that sums do not depend on shard order. */
function floorBytes(bytes: f64): f64 {
  return bytes < 4294967295.0 ? Math.floor(bytes) : bytes;
}
