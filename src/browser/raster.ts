/** Paints the network picture: maps nodes to cells (pixels), coloured by the step at which they were informed. */
import type { Picture } from "../records/run/record.js";
import { gilbertCells } from "../report/documents/run/picture/gilbert.js";
import { inflate } from "./inflate.js";
import { byArrival, loadPlaces, type Places } from "./places.js";
import { sum } from "../shared/statistics/sum.js";

/** A picture without its packed pixels. */
export type PictureShape = Omit<Picture, "data" | "places">;

/**
 * Where nodes are in a picture. Nodes are drawn in a sequence, and a "drawing position" is an index into it. Position p
 * paints node `order[p]` into pixel `cells[p]`.
 */
export interface CellLayout {
  readonly width: number;
  readonly height: number;
  /** u32[nodes]: maps each drawing position to a cell. Undefined means the identity mapping. */
  readonly cells: Uint32Array | undefined;
  /** u32[nodes]: maps each drawing position to a node. Undefined means the identity mapping. */
  readonly order: Uint32Array | undefined;
  /** u32[width * height]: pixels beneath the nodes; transparent where undefined. */
  readonly background?: Uint32Array;
  /** Colour of uninformed nodes. Default: the background colour. */
  readonly waiting?: Rgb;
}

/** An unpacked picture. A "step" is a time slot of the trial, from 1 to 255. */
export interface Raster {
  readonly picture: PictureShape;
  /** u8[nodes]: the step that informed the node; 0 = never. */
  readonly steps: Uint8Array;
  /** As in CellLayout: the cells along a Hilbert curve, or undefined to fill the picture row by row. */
  readonly cells: Uint32Array | undefined;
  /** As in CellLayout: the nodes of each place sorted by step, or undefined for id order if there are no places. */
  readonly order: Uint32Array | undefined;
  /** The places on the world map that hold the nodes. Undefined if the nodes have no locations. */
  readonly places: Places | undefined;
  /** u32[256]: the number of nodes newly informed at each step. Index 0 counts those never informed. */
  readonly counts: Uint32Array;
  /** u32[256]: the RGBA colour of the nodes informed at each step. */
  readonly palette: Uint32Array;
}

export type Rgb = readonly [red: number, green: number, blue: number];

/** Colours from first to last informed. They darken steadily, but stay well above the background's brightness. */
export const RAMP: readonly Rgb[] = [
  [255, 246, 204],
  [254, 214, 110],
  [252, 172, 74],
  [244, 128, 88],
  [228, 92, 136],
  [186, 84, 192],
  [132, 88, 222],
  [72, 96, 224],
];
/** The colour of uninformed nodes. It is the same in both themes. */
export const BACKGROUND: Rgb = [16, 20, 28];

export async function loadRaster(picture: Picture): Promise<Raster> {
  const steps = await inflate(picture.data);
  const places = picture.places === undefined ? undefined : await loadPlaces(picture.places);
  return rasterOf(picture, steps, places);
}

/** @param steps u8[nodes] */
export function rasterOf(picture: PictureShape, steps: Uint8Array, places?: Places): Raster {
  const counts = new Uint32Array(256);
  for (const step of steps) counts[step]!++;
  return {
    picture,
    steps,
    counts,
    places,
    palette: paletteOf(counts),
    cells: picture.order === "hilbert" ? gilbertCells(picture.width, picture.height) : undefined,
    order: places === undefined ? undefined : byArrival(places, steps),
  };
}

/**
 * Assigns colours by arrival rank rather than time, because most nodes are informed within a few rounds and would
 * otherwise look alike. Each step uses the colour of its median node.
 */
function paletteOf(counts: Uint32Array): Uint32Array {
  const informed = sum(counts.subarray(1));
  const palette = new Uint32Array(256);
  palette[0] = pixel(BACKGROUND);
  let before = 0;
  for (let step = 1; step < 256; step++) {
    const share = informed === 0 ? 0 : (before + counts[step]! / 2) / informed;
    palette[step] = pixel(rampColour(share));
    before += counts[step]!;
  }
  return palette;
}

/** The colour at a fraction from 0 to 1 along RAMP, interpolated between its entries. */
export function rampColour(share: number): Rgb {
  const index = share * (RAMP.length - 1);
  const low = RAMP[Math.floor(index)]!;
  const high = RAMP[Math.ceil(index)]!;
  const fraction = index - Math.floor(index);
  const mix = (channel: 0 | 1 | 2): number =>
    Math.round(low[channel] + fraction * (high[channel] - low[channel]));
  return [mix(0), mix(1), mix(2)];
}

export const cssColour = (colour: Rgb): string => `rgb(${colour.join(" ")})`;

/** RGBA in the byte order of ImageData on a little-endian machine, the only kind browsers run on. */
export function pixel([red, green, blue]: Rgb): number {
  return (0xff000000 | (blue << 16) | (green << 8) | red) >>> 0;
}

/** "#rrggbb" of a step, for the key. */
export function stepColour({ palette }: Raster, step: number): string {
  const value = palette[step]!;
  const channels = [value & 255, (value >>> 8) & 255, (value >>> 16) & 255];
  return `#${channels.map((channel) => channel.toString(16).padStart(2, "0")).join("")}`;
}

/** The default, near-square layout, which fills the cells row by row or along a Hilbert curve. */
export function plainLayout({ picture: { width, height }, cells, order }: Raster): CellLayout {
  return { width, height, cells, order };
}

/** Paints the nodes that are informed by `step`; cells without a node stay transparent. */
export function paint(
  canvas: HTMLCanvasElement,
  raster: Raster,
  step: number,
  layout = plainLayout(raster),
): void {
  const colourByStep = raster.palette.slice();
  if (layout.waiting !== undefined) colourByStep[0] = pixel(layout.waiting);
  // Nodes informed after this step get the colour of uninformed nodes.
  colourByStep.fill(colourByStep[0]!, step + 1);
  paintCells(canvas, layout, raster.steps, colourByStep, "middle");
}

/**
 * Paints one pixel per cell, coloured by the state of the cell's nodes.
 * @param states u8[nodes]
 * @param palette the RGBA colour of each state
 * @param pick which state is shown where nodes share a cell: that of the middle node, or the highest
 */
export function paintCells(
  canvas: HTMLCanvasElement,
  { width, height, cells, order, background }: CellLayout,
  states: Uint8Array,
  palette: Uint32Array,
  pick: "middle" | "highest",
): void {
  const ctx = canvas.getContext("2d");
  if (ctx === null) return;
  canvas.width = width;
  canvas.height = height;
  const image = ctx.createImageData(width, height);
  const pixels = new Uint32Array(image.data.buffer);
  if (background !== undefined) pixels.set(background);
  const stateAt = (position: number): number => states[order?.[position] ?? position]!;
  for (let first = 0; first < states.length;) {
    const cell = cells?.[first] ?? first;
    // Nodes that share a cell have consecutive positions.
    let end = first + 1;
    while (cells !== undefined && cells[end] === cell) end++;
    let state = stateAt((first + end - 1) >>> 1);
    if (pick === "highest") {
      for (let position = first; position < end; position++) {
        state = Math.max(state, stateAt(position));
      }
    }
    pixels[cell] = palette[state]!;
    first = end;
  }
  ctx.putImageData(image, 0, 0);
}
