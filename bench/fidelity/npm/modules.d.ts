/**
 * Types for the parts of this folder's packages that its programs use, so that type checks work
 * without installing them.
 */
declare module "libp2p" {
  import type { GossipSub } from "@libp2p/gossipsub";
  interface Named {
    toString(): string;
  }
  interface Libp2p {
    readonly peerId: Named;
    readonly services: { readonly pubsub: GossipSub };
    getMultiaddrs(): readonly Named[];
    dial(addresses: readonly Named[]): Promise<unknown>;
  }
  export function createLibp2p(options: {
    readonly addresses: { readonly listen: readonly string[] };
    readonly transports: readonly unknown[];
    readonly streamMuxers: readonly unknown[];
    readonly connectionEncrypters: readonly unknown[];
    readonly connectionManager: Readonly<Record<string, number>>;
    readonly connectionGater: { denyDialMultiaddr(address: Named): boolean };
    readonly services: Readonly<Record<string, unknown>>;
  }): Promise<Libp2p>;
  export type { Libp2p, Named };
}
declare module "@libp2p/gossipsub" {
  import type { Named } from "libp2p";
  interface GossipSub {
    readonly topicValidators: Map<string, () => Promise<string>>;
    subscribe(topic: string): void;
    publish(topic: string, data: Uint8Array): Promise<unknown>;
    getMeshPeers(topic: string): readonly string[];
    getSubscribers(topic: string): readonly object[];
    addEventListener(name: "gossipsub:heartbeat", heard: () => void): void;
    addEventListener(
      name: "gossipsub:message",
      heard: (event: { detail: { msgId: string; propagationSource: Named } }) => void,
    ): void;
  }
  type Count = () => void;
  interface MetricsRegister {
    gauge(config: { name: string }): { inc: Count; set: Count; addCollect: Count };
    histogram(): { startTimer: () => Count; observe: Count; reset: Count };
    avgMinMax(): { set: Count };
  }
  export function gossipsub(options: {
    readonly globalSignaturePolicy: "StrictNoSign";
    readonly floodPublish: boolean;
    readonly idontwantMinDataSize: number;
    readonly scoreParams: { readonly IPColocationFactorWhitelist: ReadonlySet<string> };
    readonly metricsRegister: MetricsRegister;
    readonly metricsTopicStrToLabel: ReadonlyMap<string, string>;
  }): unknown;
  export type { GossipSub, MetricsRegister };
}
declare module "@libp2p/identify" {
  export function identify(): unknown;
}
declare module "@libp2p/plaintext" {
  export function plaintext(): unknown;
}
declare module "@libp2p/tcp" {
  export function tcp(): unknown;
}
declare module "@libp2p/yamux" {
  export function yamux(): unknown;
}
declare module "k-rpc-socket" {
  import type { Socket } from "node:dgram";
  interface RpcSocket {
    readonly inflight: number;
  }
  export default function krpcSocket(options: {
    readonly socket: Socket;
    isIP(host: string): number;
  }): RpcSocket;
  export type { RpcSocket };
}
declare module "k-rpc" {
  import type { RpcSocket } from "k-rpc-socket";
  interface Contact {
    readonly id: Buffer;
  }
  interface Question {
    readonly q: string;
    readonly a: Readonly<Record<string, Buffer>>;
  }
  interface Rpc {
    readonly id: Buffer;
    readonly nodes: { toArray(): readonly Contact[] };
    address(): { readonly port: number };
    populate(target: Buffer, question: Question, done: () => void): void;
    closest(
      target: Buffer,
      question: Question,
      visit: (answer: { r: { id: Buffer; nodes?: Buffer } }) => void,
      done: () => void,
    ): void;
  }
  export default function krpc(options: {
    readonly krpcSocket: RpcSocket;
    readonly nodes: readonly { readonly host: string; readonly port: number }[];
    readonly k: number;
    readonly concurrency: number;
  }): Rpc;
  export type { Contact, Rpc };
}
declare module "bittorrent-dht" {
  import type { Rpc } from "k-rpc";
  import type { EventEmitter } from "node:events";
  export default class DHT extends EventEmitter {
    constructor(options: { readonly krpc: Rpc; readonly bootstrap: false });
    listen(port: number, host: string): void;
  }
}
