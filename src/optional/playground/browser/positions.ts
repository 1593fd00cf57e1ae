/** Computes the canvas position of each drawn node (dot), in CSS pixels. */
import { ASPECT, project, type Size } from "../../../browser/map.js";
import type { Film } from "./jobs.js";

export interface Positions {
  /** A dot is at (`xy[2 * dot]`, `xy[2 * dot + 1]`). */
  readonly xy: Float32Array;
  readonly radius: number;
  readonly labels: readonly { readonly text: string; readonly x: number; readonly y: number }[];
}

/** Up to this many nodes are placed on a circle, with their messages inside. */
const RING_DOTS_MAX = 100;
const GOLDEN_ANGLE = Math.PI * (3 - Math.sqrt(5));
const MARGIN = 12;
/** The fractions of the world map's width and height that must be visible. The Pacific and Antarctica are cropped. */
const MAP_VISIBLE = { width: 0.8, height: 0.88 } as const;
/** The point of the map at the centre of the canvas. On the map, x (east) and y (north) each run from -1 to 1. */
const MAP_CENTRE = { x: 0.1, y: 0.09 } as const;
/** A zone's label is left out unless its cell is larger than this. */
const LABELLED_CELL_MIN = 110;

// The proportions below affect only the looks. A "step" sets the spacing of the dots.
/** How much wider than high a ring may be. A ring of up to `fewDots` dots stays rounder. */
const RING_STRETCH_MAX = { usual: 1.5, ofFewDots: 1.25, fewDots: 12 } as const;
/** A dot's radius in a grid, in steps. Dots that are less than `denseBelow` pixels apart almost touch. */
const GRID_RADIUS = { usual: 0.3, dense: 0.45, denseBelow: 4 } as const;
/** The radius of a zone's disc, and the widest spacing of zones in a row, relative to the side of a zone's cell. */
const ZONE_PER_CELL = { discRadius: 0.43, spacingMax: 1.2 } as const;
/** A dot's radius in a zone: in steps, and at most in pixels. */
const ZONE_RADIUS = { steps: 0.62, max: 12 } as const;
/** The limits of a dot's radius on the map, in pixels. */
const MAP_RADIUS = { min: 0.6, max: 6 } as const;

type Point = readonly [x: number, y: number];

/** @param film the recorded trial. `film.ids[dot]` is the node that a dot shows; a large network is only sampled */
export function positionsOf(film: Film, size: Size): Positions {
  const { layout, ids } = film;
  if (layout.kind === "map") return onMap(film, layout.places, size);
  if (layout.kind === "zones")
    return inZones({ ...film, ids: layout.positions ?? film.ids }, layout.nodes, size);
  if (layout.kind === "square") return inRows(ids.length, size, layout.columns);
  return ids.length <= RING_DOTS_MAX ? onRing(ids.length, size) : inRows(ids.length, size);
}

/** Places the dots on an ellipse, clockwise from the top. */
function onRing(dots: number, { width, height }: Size): Positions {
  const xy = new Float32Array(2 * dots);
  const half = Math.min(width, height) / 2;
  // A circle of radius `half` gives each dot an arc of 2π × half / dots. A dot's radius is up to about a third of it.
  const dotRadius = Math.min(half / 8, (2.1 * half) / dots);
  const radiusY = height / 2 - dotRadius - MARGIN;
  const stretchMax =
    dots > RING_STRETCH_MAX.fewDots ? RING_STRETCH_MAX.usual : RING_STRETCH_MAX.ofFewDots;
  const radiusX = Math.min(width / 2 - dotRadius - MARGIN, radiusY * stretchMax);
  for (let dot = 0; dot < dots; dot++) {
    const angle = (2 * Math.PI * dot) / dots;
    xy.set(
      [width / 2 + radiusX * Math.sin(angle), height / 2 - radiusY * Math.cos(angle)],
      2 * dot,
    );
  }
  return { xy, radius: dotRadius, labels: [] };
}

/** A grid with `fixedColumns` columns, or by default a honeycomb that fills the canvas. `step` is the dot spacing. */
function inRows(dots: number, size: Size, fixedColumns?: number): Positions {
  const width = size.width - 2 * MARGIN;
  const height = size.height - MARGIN;
  // In a honeycomb, neighbours form equilateral triangles. The shift and the spacing are measured in steps.
  const isHoneycomb = fixedColumns === undefined;
  const oddRowShift = isHoneycomb ? 0.5 : 0;
  const rowSpacing = isHoneycomb ? Math.sqrt(3) / 2 : 1;
  // The default gives the honeycomb the shape of the canvas: columns / (rows × rowSpacing) = width / height.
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
  const radiusInSteps = step < GRID_RADIUS.denseBelow ? GRID_RADIUS.dense : GRID_RADIUS.usual;
  return { xy, radius: step * radiusInSteps, labels: [] };
}

/** Each zone (data centre) is a disc of dots. A zone holds `nodesPerZone` consecutive positions, given as `ids`. */
function inZones({ ids, nodes }: Film, nodesPerZone: number, size: Size): Positions {
  const zones = Math.ceil(nodes / nodesPerZone);
  const { cell, centres } = zoneGrid(zones, size);
  const discRadius = cell * ZONE_PER_CELL.discRadius;
  const dotsPerZone = Math.ceil(ids.length / zones);
  // With this step, the spiral of a zone's dots just fills its disc. It starts off centre, at index 0.5.
  const step = discRadius / Math.sqrt(dotsPerZone + 0.5);
  const xy = new Float32Array(2 * ids.length);
  const dotsPlaced = new Uint32Array(zones);
  for (const [dot, id] of ids.entries()) {
    const zone = Math.floor(id / nodesPerZone);
    const indexInZone = dotsPlaced[zone]!++;
    xy.set(onSpiral(centres[zone]!, indexInZone + 0.5, step), 2 * dot);
  }
  const labels = centres.map(([x, y], zone) => {
    return { text: `dc ${zone}`, x: x - discRadius * 0.9, y: y - discRadius * 0.9 };
  });
  const radius = Math.min(ZONE_RADIUS.max, step * ZONE_RADIUS.steps);
  return { xy, radius, labels: cell > LABELLED_CELL_MIN ? labels : [] };
}

/** Gives each zone a square cell, in as many centred rows as make the cells largest. `cell` is the side length. */
function zoneGrid(zones: number, { width, height }: Size): { cell: number; centres: Point[] } {
  const cellSizeFor = (rows: number): number =>
    Math.min(width / Math.ceil(zones / rows), height / rows);
  let rows = 1;
  for (let candidate = 2; candidate <= zones; candidate++) {
    if (cellSizeFor(candidate) > cellSizeFor(rows)) rows = candidate;
  }
  const cell = cellSizeFor(rows);
  const columns = Math.ceil(zones / rows);
  const columnSpacing = Math.min(width / columns, cell * ZONE_PER_CELL.spacingMax);
  const centres = Array.from({ length: zones }, (_, zone) => {
    const row = Math.floor(zone / columns);
    const zonesInRow = Math.min(columns, zones - row * columns);
    const columnsFromMiddle = (zone % columns) - (zonesInRow - 1) / 2;
    const rowsFromMiddle = row - (rows - 1) / 2;
    return [
      width / 2 + columnSpacing * columnsFromMiddle,
      height / 2 + cell * rowsFromMiddle,
    ] as const;
  });
  return { cell, centres };
}

/**
 * Each city's nodes fill a disc around it, sorted by their final state.
 * @param places the latitude and longitude of each dot, interleaved. A city's dots are consecutive
 */
function onMap({ ids, states }: Film, places: Float32Array, size: Size): Positions {
  // Sizes scale with the spacing that the dots would have if spread evenly over a square as wide as the map.
  // They are about a tenth of it, because the dots crowd into a few cities.
  const evenSpacing = mapWidth(size) / Math.sqrt(ids.length);
  const radius = Math.min(MAP_RADIUS.max, Math.max(MAP_RADIUS.min, evenSpacing / 11));
  const step = Math.min(radius * 1.2, evenSpacing / 8);
  const finalStates = states.at(-1)!;
  const xy = new Float32Array(2 * ids.length);
  const isSameCity = (one: number, other: number): boolean =>
    places[2 * one] === places[2 * other] && places[2 * one + 1] === places[2 * other + 1];
  // Each iteration places one city: the dots from `first` up to, but not including, `end`.
  for (let first = 0, end = 0; first < ids.length; first = end) {
    while (end < ids.length && isSameCity(first, end)) end++;
    const centre = mapPoint(places[2 * first]!, places[2 * first + 1]!, size);
    const dots = Array.from({ length: end - first }, (_, index) => first + index);
    dots.sort((a, b) => finalStates[a]! - finalStates[b]!);
    for (const [index, dot] of dots.entries()) {
      xy.set(onSpiral(centre, index, step), 2 * dot);
    }
  }
  return { xy, radius, labels: [] };
}

/** The width of the whole map when its visible part just fits the canvas. ASPECT is the map's width over its height. */
function mapWidth({ width, height }: Size): number {
  return Math.min(width / MAP_VISIBLE.width, (height * ASPECT) / MAP_VISIBLE.height);
}

export function mapPoint(lat: number, lon: number, size: Size): readonly [number, number] {
  const [x, y] = project(lat, lon);
  const half = mapWidth(size) / 2;
  return [
    size.width / 2 + (x - MAP_CENTRE.x) * half,
    size.height / 2 - ((y - MAP_CENTRE.y) * half) / ASPECT,
  ];
}

/** The point at `index` on Vogel's spiral, which fills a disc evenly. n points reach a radius of `step` × √n. */
function onSpiral([x, y]: Point, index: number, step: number): number[] {
  const distance = step * Math.sqrt(index);
  const angle = index * GOLDEN_ANGLE;
  return [x + distance * Math.cos(angle), y + distance * Math.sin(angle)];
}
