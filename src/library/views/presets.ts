/**
 * Named overlay presets: each protocol with its defaults, plus the blind, healer and swapper configurations of the
 * generic peer sampling framework (Jelasity et al. 2007, section 4).
 */
import type { PeerSamplingOptions } from "./options.js";

type WithoutNodes<T> = T extends unknown
  ? Omit<T, "nodes" | "nodesMax" | "seed" | "backend">
  : never;

export type OverlaySettings = WithoutNodes<PeerSamplingOptions>;

const frameworkPreset = (healer: number, swapper: number): OverlaySettings => ({
  protocol: "framework",
  view: 30,
  peerSelection: "rand",
  exchange: "push-pull",
  healer,
  swapper,
  timeout: "keep",
});

export const OVERLAYS = {
  cyclon: { protocol: "cyclon" },
  newscast: { protocol: "newscast" },
  scamp: { protocol: "scamp" },
  hyparview: { protocol: "hyparview" },
  "framework-blind": frameworkPreset(0, 0),
  "framework-healer": frameworkPreset(15, 0),
  "framework-swapper": frameworkPreset(0, 15),
} as const satisfies Record<string, OverlaySettings>;

export type OverlayName = keyof typeof OVERLAYS;

export const OVERLAY_NAMES = Object.keys(OVERLAYS) as readonly OverlayName[];
