/** Computes the canvas position of each drawn node (dot), in CSS pixels. */
import { ASPECT, project, type Size } from "../map.js";
import type { Film } from "./jobs.js";

export interface Positions {
  /** f32[2 * dots]: x and y. */
  readonly xy: Float32Array;
  readonly radius: number;
  readonly labels: readonly { readonly text: string; readonly x: number; readonly y: number }[];
}

/** Up to this many nodes are placed on a circle, with their messages inside. */
const RING_DOTS_MAX = 100;
const GOLDEN_ANGLE = Math.PI * (3 - Math.sqrt(5));
const MARGIN = 12;
/** The visible fraction of the world map, and its offset. The Pacific edges and Antarctica are cropped. */
const MAP = { width: 0.8, height: 0.88, east: 0.1, north: 0.09 } as const;

export function positionsOf(film: Film, size: Size): Positions {
  const { layout, ids } = film;
  if (layout.kind === "map") return onMap(film, layout.places, size);
  if (layout.kind === "zones") return inZones(film, layout.nodes, size);
  if (layout.kind === "square") return inRows(ids.length, size, layout.columns);
  return ids.length <= RING_DOTS_MAX ? onRing(ids.length, size) : inRows(ids.length, size);
}

function onRing(dots: number, { width, height }: Size): Positions {
  const xy = new Float32Array(2 * dots);
  const half = Math.min(width, height) / 2;
  const radius = Math.min(half / 8, (2.1 * half) / dots);
  const radiusY = height / 2 - radius - MARGIN;
  const radiusX = Math.min(width / 2 - radius - MARGIN, radiusY * (dots > 12 ? 1.5 : 1.25));
  for (let dot = 0; dot < dots; dot++) {
    const angle = (2 * Math.PI * dot) / dots;
    xy.set(
      [width / 2 + radiusX * Math.sin(angle), height / 2 - radiusY * Math.cos(angle)],
      2 * dot,
    );
  }
  return { xy, radius, labels: [] };
}

/** A grid with `fixedColumns` columns, or by default a honeycomb that fills the canvas. `step` is the dot spacing. */
function inRows(dots: number, size: Size, fixedColumns?: number): Positions {
  const width = size.width - 2 * MARGIN;
  const height = size.height - MARGIN;
  const [oddRowShift, rowSpacing] = fixedColumns === undefined ? [0.5, Math.sqrt(3) / 2] : [0, 1];
  const columns = fixedColumns ?? Math.ceil(Math.sqrt((dots * rowSpacing * width) / height));
  const rows = Math.ceil(dots / columns);
  const step = Math.min(width / (columns + oddRowShift), height / (rows * rowSpacing));
  const left = (size.width - step * (columns - 1 + oddRowShift)) / 2;
  const top = (size.height - step * rowSpacing * (rows - 1)) / 2;
  const xy = new Float32Array(2 * dots);
  for (let dot = 0; dot < dots; dot++) {
    const row = Math.floor(dot / columns);
    xy[2 * dot] = left + step * ((dot % columns) + oddRowShift * (row % 2));
    xy[2 * dot + 1] = top + step * rowSpacing * row;
  }
  return { xy, radius: step * (step < 4 ? 0.45 : 0.3), labels: [] };
}

/** One disc per data centre. The number of rows is chosen to maximise the disc size. */
function inZones({ ids, nodes }: Film, nodesPerZone: number, { width, height }: Size): Positions {
  const zones = Math.ceil(nodes / nodesPerZone);
  const cellSizeFor = (rows: number): number =>
    Math.min(width / Math.ceil(zones / rows), height / rows);
  let rows = 1;
  for (let more = 2; more <= zones; more++) if (cellSizeFor(more) > cellSizeFor(rows)) rows = more;
  const cell = cellSizeFor(rows);
  const columns = Math.ceil(zones / rows);
  const columnSpacing = Math.min(width / columns, cell * 1.2);
  const centres = Array.from({ length: zones }, (_, zone) => {
    const row = Math.floor(zone / columns);
    const inRow = Math.min(columns, zones - row * columns);
    const x = width / 2 + columnSpacing * ((zone % columns) - (inRow - 1) / 2);
    return [x, height / 2 + cell * (row - (rows - 1) / 2)] as const;
  });
  const discRadius = cell * 0.43;
  const step = discRadius / Math.sqrt(Math.ceil(ids.length / zones) + 0.5);
  const xy = new Float32Array(2 * ids.length);
  const counts = new Uint32Array(zones);
  for (const [dot, id] of ids.entries()) {
    const zone = Math.floor(id / nodesPerZone);
    const indexInZone = counts[zone]!++;
    xy.set(onSpiral(centres[zone]!, indexInZone + 0.5, step), 2 * dot);
  }
  const labels = centres.map(([x, y], zone) => {
    return { text: `dc ${zone}`, x: x - discRadius * 0.9, y: y - discRadius * 0.9 };
  });
  return { xy, radius: Math.min(12, step * 0.62), labels: cell > 110 ? labels : [] };
}

/**
 * Each city's nodes fill a disc around it, sorted by their final state.
 * @param places the latitude and longitude of each dot, interleaved. A city's dots are consecutive
 */
function onMap({ ids, states }: Film, places: Float32Array, size: Size): Positions {
  const evenSpacing = mapWidth(size) / Math.sqrt(ids.length);
  const radius = Math.min(6, Math.max(0.6, evenSpacing / 11));
  const step = Math.min(radius * 1.2, evenSpacing / 8);
  const finalStates = states.at(-1)!;
  const xy = new Float32Array(2 * ids.length);
  const isSameCity = (one: number, other: number): boolean =>
    places[2 * one] === places[2 * other] && places[2 * one + 1] === places[2 * other + 1];
  for (let first = 0, end = 0; first < ids.length; first = end) {
    while (end < ids.length && isSameCity(first, end)) end++;
    const centre = mapPoint(places[2 * first]!, places[2 * first + 1]!, size);
    const dots = Array.from({ length: end - first }, (_, index) => first + index);
    for (const [index, dot] of dots.sort((a, b) => finalStates[a]! - finalStates[b]!).entries()) {
      xy.set(onSpiral(centre, index, step), 2 * dot);
    }
  }
  return { xy, radius, labels: [] };
}

function mapWidth({ width, height }: Size): number {
  return Math.min(width / MAP.width, (height * ASPECT) / MAP.height);
}

export function mapPoint(lat: number, lon: number, size: Size): readonly [number, number] {
  const [x, y] = project(lat, lon);
  const half = mapWidth(size) / 2;
  return [
    size.width / 2 + (x - MAP.east) * half,
    size.height / 2 - ((y - MAP.north) * half) / ASPECT,
  ];
}

/** The point at `index` on Vogel's spiral, which fills a disc evenly. n points reach a radius of `step` × √n. */
function onSpiral([x, y]: readonly [number, number], index: number, step: number): number[] {
  const distance = step * Math.sqrt(index);
  const angle = index * GOLDEN_ANGLE;
  return [x + distance * Math.cos(angle), y + distance * Math.sin(angle)];
}
