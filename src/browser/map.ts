/**
 * Lays out nodes on a world map in the equal-area Equal Earth projection (Šavrič, Patterson, Jenny 2018). Nodes fill
 * the free cells (pixels) nearest to their place. In large networks, several nodes share a cell.
 */
import { COAST } from "./coast.js";
import { inflate } from "./inflate.js";
import type { Places } from "./places.js";
import { cssColour, type CellLayout, type Raster, type Rgb } from "./raster.js";

/** Ratio of the projection's width and height. */
export const ASPECT = 2.0546;
const COLUMNS_MIN = 640;
const COLUMNS_MAX = 2600;
/** The map's width in cells, divided by the square root of the node count. Most nodes then fit near their location. */
const COLUMNS_PER_ROOT = 8.2;
/** Maximum number of occupied cells. With more, nodes in dense regions would spill into the sea. */
const CELLS_FILLED_MAX = 100_000;
const GRATICULE_DEGREES = 30;
const OCEAN: Rgb = [16, 20, 28];
const GRATICULE: Rgb = [32, 39, 51];
const LAND: Rgb = [34, 40, 52];
const COAST_LINE: Rgb = [72, 84, 104];
/**
 * The colour of uninformed nodes. It is lighter than the land, so cities are visible from the
 * start.
 */
const WAITING: Rgb = [72, 80, 98];

/**
 * Builds the map layout for a raster, the unpacked picture of a trial. Its `steps` has one entry per node, and its
 * `order` lists the nodes in drawing order: place by place.
 */
export async function loadMap(places: Places, { steps, order }: Raster): Promise<CellLayout> {
  const nodes = steps.length;
  const nodesPerCell = Math.max(1, Math.ceil(nodes / CELLS_FILLED_MAX));
  const wanted = Math.round(Math.sqrt(nodes / nodesPerCell) * COLUMNS_PER_ROOT);
  const width = Math.min(COLUMNS_MAX, Math.max(COLUMNS_MIN, wanted));
  const height = Math.round(width / ASPECT);
  return {
    width,
    height,
    order,
    waiting: WAITING,
    cells: fillCells(places, nodes, nodesPerCell, { width, height }),
    background: drawBackground({ width, height }, await coastLines()),
  };
}

export interface Size {
  readonly width: number;
  readonly height: number;
}

/**
 * Returns the cell (pixel index) of each node, in drawing order. Each place's nodes take the free cells around it,
 * nearest first, `nodesPerCell` at a time.
 */
function fillCells(places: Places, nodes: number, nodesPerCell: number, size: Size): Uint32Array {
  const { width, height } = size;
  const cells = new Uint32Array(nodes);
  const taken = new Uint8Array(width * height);
  const searchRadius = width >>> 3;
  const offsets = nearestFirst(searchRadius);
  let node = 0;
  for (let place = 0; place < places.nodes.length; place++) {
    // Coordinates are in hundredths of a degree.
    const [x, y] = project(places.lat[place]! / 100, places.lon[place]! / 100);
    const column = Math.round(((x + 1) / 2) * (width - 1));
    const row = Math.round(((1 - y) / 2) * (height - 1));
    const end = Math.min(nodes, node + places.nodes[place]!);
    // Walk outwards from the place, skipping cells that are off the map or taken.
    for (let index = 0; node < end && index < offsets.length; index += 2) {
      const cellX = column + offsets[index]!;
      const cellY = row + offsets[index + 1]!;
      if (cellX < 0 || cellY < 0 || cellX >= width || cellY >= height) continue;
      const cell = cellY * width + cellX;
      if (taken[cell] === 1) continue;
      taken[cell] = 1;
      const nextNode = Math.min(end, node + nodesPerCell);
      cells.fill(cell, node, nextNode);
      node = nextNode;
    }
    // Nodes that found no free cell share the place's own cell, which is taken by now.
    cells.fill(row * width + column, node, end);
    node = end;
  }
  return cells;
}

/** Offsets of all cells within a radius, nearest first, as interleaved dx and dy values. */
function nearestFirst(radius: number): Int16Array {
  const side = 2 * radius + 1;
  const area = side * side;
  // The cells of a square around the centre are numbered row by row. Each gets the sort key
  // `distanceSquared * area + cell`, which sorts by distance and gives the cell back as `key % area`.
  // Sorting pairs with a comparator takes seven times as long.
  const keys = new Float64Array(area);
  let count = 0;
  for (let cell = 0; cell < area; cell++) {
    const dx = (cell % side) - radius;
    const dy = Math.floor(cell / side) - radius;
    const distanceSquared = dx * dx + dy * dy;
    if (distanceSquared <= radius * radius) keys[count++] = distanceSquared * area + cell;
  }
  const offsets = new Int16Array(2 * count);
  for (const [index, key] of keys.subarray(0, count).sort().entries()) {
    const cell = key % area;
    offsets[2 * index] = (cell % side) - radius;
    offsets[2 * index + 1] = Math.floor(cell / side) - radius;
  }
  return offsets;
}

// The polynomial coefficients of the Equal Earth projection, named as in the paper.
const A1 = 1.340264;
const A2 = -0.081106;
const A3 = 0.000893;
const A4 = 0.003796;
const HALF_ROOT_3 = Math.sqrt(3) / 2;
const X_MAX = Math.PI / (HALF_ROOT_3 * A1);
const Y_MAX = unscaledY(Math.PI / 3);

/** The projection's y for the parametric latitude `theta`, in radians. */
function unscaledY(theta: number): number {
  const square = theta * theta;
  return theta * (A1 + A2 * square + square ** 3 * (A3 + A4 * square));
}

/** Projects degrees to x (right) and y (up), each from -1 to 1. */
export function project(lat: number, lon: number): readonly [x: number, y: number] {
  const theta = Math.asin(HALF_ROOT_3 * Math.sin((lat * Math.PI) / 180));
  const square = theta * theta;
  // The derivative of `unscaledY`.
  const slope = A1 + 3 * A2 * square + square ** 3 * (7 * A3 + 9 * A4 * square);
  const x = ((lon * Math.PI) / 180) * (Math.cos(theta) / (HALF_ROOT_3 * slope));
  return [x / X_MAX, unscaledY(theta) / Y_MAX];
}

/** Points in degrees. */
export type Line = readonly (readonly [lat: number, lon: number])[];

/** Decodes COAST into closed rings. Each is a point count, then (longitude, latitude) deltas in tenths of a degree. */
export async function coastLines(): Promise<Line[]> {
  const numbers = new Int16Array((await inflate(COAST)).buffer);
  const rings: Line[] = [];
  for (let at = 0; at < numbers.length;) {
    const end = at + 1 + 2 * numbers[at]!;
    const ring: [number, number][] = [];
    let lat = 0;
    let lon = 0;
    for (at++; at < end; at += 2) {
      lon += numbers[at]!;
      lat += numbers[at + 1]!;
      ring.push([lat / 10, lon / 10]);
    }
    rings.push(ring);
  }
  return rings;
}

/** Returns the RGBA pixels of the empty map. */
function drawBackground({ width, height }: Size, coast: readonly Line[]): Uint32Array {
  const canvas = new OffscreenCanvas(width, height);
  const ctx = canvas.getContext("2d")!;
  const trace = (points: Line): void => {
    for (const [index, [lat, lon]] of points.entries()) {
      const [x, y] = project(lat, lon);
      const atX = ((x + 1) / 2) * width;
      const atY = ((1 - y) / 2) * height;
      if (index === 0) ctx.moveTo(atX, atY);
      else ctx.lineTo(atX, atY);
    }
  };
  const latitudes = Array.from({ length: 91 }, (_, index) => -90 + 2 * index);
  const meridian = (lon: number): Line => latitudes.map((lat) => [lat, lon]);
  ctx.lineWidth = width / 1300;

  // The ocean fills the outline of the globe, and everything else is clipped to it.
  ctx.beginPath();
  trace([...meridian(-180), ...meridian(180).toReversed()]);
  ctx.fillStyle = cssColour(OCEAN);
  ctx.fill();
  ctx.clip();

  // The graticule: meridians, then parallels.
  ctx.beginPath();
  for (let lon = -180; lon <= 180; lon += GRATICULE_DEGREES) trace(meridian(lon));
  for (let lat = -60; lat <= 60; lat += GRATICULE_DEGREES) {
    trace([
      [lat, -180],
      [lat, 180],
    ]);
  }
  ctx.strokeStyle = cssColour(GRATICULE);
  ctx.stroke();

  // The land and its coast.
  ctx.beginPath();
  for (const ring of coast) trace(ring);
  ctx.fillStyle = cssColour(LAND);
  // Lakes are rings inside land rings, and the even-odd rule leaves them unfilled.
  ctx.fill("evenodd");
  ctx.strokeStyle = cssColour(COAST_LINE);
  ctx.stroke();
  return new Uint32Array(ctx.getImageData(0, 0, width, height).data.buffer);
}
