/** The pixels of pictures without a browser: colours, fates, places and the map of the world. */
import { describe, expect, it, vi } from "vitest";
import { gilbertCells } from "../../src/report/documents/run/picture/gilbert.js";
import {
  fatesAt,
  loadFates,
  lostColour,
  paintFates,
  paintLost,
  FATES,
} from "../../src/browser/fates.js";
import { loadMap } from "../../src/browser/map.js";
import { byArrival, mergeNearbyTowns, loadPlaces, type Places } from "../../src/browser/places.js";
import {
  BACKGROUND,
  paint,
  paintCells,
  pixel,
  plainLayout,
  RAMP,
  rasterOf,
  stepColour,
  type Raster,
} from "../../src/browser/raster.js";
import { deflated } from "../report/fixture.js";
import { Random, times } from "../random.js";
import { hashOf } from "../outcomes.js";
import { Outputs } from "./outputs.js";
import { recordingPen } from "./pen.js";

let strokes: unknown[][] = [];
vi.stubGlobal(
  "OffscreenCanvas",
  class {
    readonly size: number[];
    constructor(...size: number[]) {
      this.size = size;
    }
    getContext() {
      const { pen, calls } = recordingPen({ getImageData: { data: new Uint8Array([1, 0, 0, 0]) } });
      calls.push(this.size);
      strokes = calls;
      return pen;
    }
  },
);

const packed = (...bytes: number[]): string => deflated(Uint8Array.from(bytes));

function rasterWith(steps: ArrayLike<number>): Raster {
  const shape = { width: 3, height: 2, order: "id", steps: 4, stepUnit: "round" } as const;
  return rasterOf({ ...shape, nodes: steps.length }, Uint8Array.from(steps));
}

function placesOf(...places: (readonly [nodes: number, lat: number, lon: number])[]): Places {
  return {
    nodes: Uint32Array.from(places, ([nodes]) => nodes),
    lat: Int16Array.from(places, ([, lat]) => lat),
    lon: Int16Array.from(places, ([, , lon]) => lon),
  };
}

/** The pixels that a function puts on a canvas of 3 by 2. */
function painted(paint: (canvas: HTMLCanvasElement) => unknown): number[] {
  const data = new Uint8Array(24);
  const { pen, calls } = recordingPen({ createImageData: { data } });
  const canvas = { getContext: () => pen } as unknown as HTMLCanvasElement;
  paint(canvas);
  expect([canvas.width, canvas.height]).toEqual([3, 2]);
  expect(calls).toEqual([
    ["createImageData", 3, 2],
    ["putImageData", { data }, 0, 0],
  ]);
  return [...new Uint32Array(data.buffer)];
}

describe("colours", () => {
  it("follow the order of arrival", () => {
    const raster = rasterWith([0, ...times(21, (node) => 2 + Math.floor(node / 3))]);
    expect(pixel([1, 2, 3])).toBe(0xff030201);
    expect(times(10, (step) => stepColour(raster, step)).join(" ")).toMatchSnapshot();
    // Before each odd step another seventh of the nodes is informed: it has the next colour of the ramp.
    const even = rasterWith([2, 2, 4, 4, 6, 6, 8, 8, 10, 10, 12, 12, 14, 14]);
    expect(times(8, (index) => even.palette[2 * index + 1])).toEqual(RAMP.map(pixel));
    expect([even.palette[0], even.palette[255]]).toEqual([BACKGROUND, RAMP[7]!].map(pixel));
    expect(rasterWith([0]).palette[9]).toBe(pixel(RAMP[0]!));
  });

  it("are painted up to a step", () => {
    const raster = rasterWith([1, 3, 0, 2, 4]);
    const [background, one, two] = raster.palette;
    expect(painted((canvas) => paint(canvas, raster, 2))).toEqual([
      one,
      background,
      background,
      two,
      background,
      0,
    ]);
    const layout = { ...plainLayout(raster), waiting: [1, 0, 0] as const };
    expect(painted((canvas) => paint(canvas, raster, 1, layout)).slice(0, 2)).toEqual([
      one,
      0xff000001,
    ]);
  });

  it.each([
    ["middle", [9, 4, 9, 9, 2, 6]],
    ["highest", [9, 7, 9, 9, 5, 6]],
  ] as const)("of nodes that share a cell are those of the %s one", (pick, pixels) => {
    const layout = {
      width: 3,
      height: 2,
      cells: Uint32Array.of(1, 1, 1, 4, 4, 5),
      order: Uint32Array.of(5, 4, 3, 2, 1, 0),
      background: new Uint32Array(6).fill(9),
    };
    const states = Uint8Array.of(6, 5, 2, 1, 4, 7);
    const palette = Uint32Array.from(times(8, (at) => at));
    expect(painted((canvas) => paintCells(canvas, layout, states, palette, pick))).toEqual(pixels);
  });
});

describe("fates", () => {
  const raster = rasterWith([1, 2, 0, 1, 3, 1]);
  const losses = {
    changes: packed(0, 0, 0, 2, 4, 0, 0, 3, 0),
    cuts: [{ first: 3, end: 5, from: 2, until: 3 }],
    lost: packed(0, 1, 2, 4, 128, 255),
    lostMax: 128,
  };

  it("are shown for a step, and the highest priority wins", async () => {
    const fates = await loadFates(raster, losses);
    const texts = [1, 2, 3, 4].map((step) => fatesAt(fates, step).join(""));
    expect(texts).toEqual(["012010", "002430", "002404", "002004"]);
    expect(fatesAt(await loadFates(raster, undefined), 2).join("")).toBe("002010");
    let counts: number[] = [];
    const pixels = painted(
      (canvas) => (counts = paintFates(canvas, fates, plainLayout(raster), 2)),
    );
    expect(pixels).toEqual([0, 0, 2, 4, 3, 0].map((fate) => pixel(FATES[fate]!.colour)));
    expect(counts).toEqual([3, 0, 1, 1, 1]);
    expect(FATES.map(({ text, colour }) => `${text} ${colour.join()}`)).toMatchSnapshot();
  });

  it("show lost messages on a log scale", async () => {
    const fates = await loadFates(raster, losses);
    const colours = [FATES[1].colour, ...[7, 6, 5, 0, 0].map((index) => RAMP[index]!)];
    expect(painted((canvas) => paintLost(canvas, fates, plainLayout(raster)))).toEqual(
      colours.map(pixel),
    );
    const placeOf = (lostMax: number, count: number): number =>
      RAMP.indexOf(lostColour({ ...fates, losses: { ...losses, lostMax } }, count));
    expect([placeOf(1, 1), placeOf(1, 2), placeOf(9999, 255), placeOf(9999, 16)]).toEqual([
      7, 0, 0, 3,
    ]);
    expect(lostColour({ ...fates, losses: undefined }, 2)).toBe(RAMP[0]);
  });
});

describe("places", () => {
  it("are merged within 0.75 degrees of the first, at the location of the largest", () => {
    const near = placesOf([1, 100, 0], [3, 175, 0], [3, 101, 0], [2, 176, 0]);
    expect(mergeNearbyTowns(near)).toEqual(placesOf([7, 175, 0], [2, 176, 0]));
    // At 60 degrees a degree of longitude is half as long.
    const north = placesOf([2, 6000, 1000], [1, 6000, 1149], [1, 6000, 1151]);
    expect(mergeNearbyTowns(north)).toEqual(placesOf([3, 6000, 1000], [1, 6000, 1151]));
  });

  it("are read from a record", async () => {
    const bytes = [7, 0, 0, 0, 1, 1, 0, 0, 5, 0, 0, 4, 255, 255, 9, 0];
    expect(await loadPlaces(packed(...bytes))).toEqual(placesOf([7, 5, -1], [257, 1024, 9]));
  });

  it("order their nodes by arrival, the uninformed last", () => {
    const steps = Uint8Array.of(0, 255, 2, 1, 2, 3, 0, 1);
    expect([...byArrival(placesOf([5, 0, 0], [9, 0, 0]), steps)]).toEqual([3, 2, 4, 1, 0, 7, 5, 6]);
  });
});

describe("the map", () => {
  const mapOf = (places: Places, nodes = places.nodes.reduce((sum, each) => sum + each)) =>
    loadMap(places, { steps: new Uint8Array(nodes) } as Raster);

  it("has the equator in its middle and the date line at its edges", async () => {
    const places = placesOf([5, 0, 0], [1, 0, -18000], [1, 0, 18000], [1, 9000, 0], [1, -9000, 0]);
    const { width, height, cells } = await mapOf(places);
    expect([width, height]).toEqual([640, 311]);
    const points = [...cells!].map((cell) => `${cell % width},${Math.floor(cell / width)}`);
    expect(points.join(" ")).toBe(
      "320,155 320,154 319,155 321,155 320,156 0,155 639,155 320,0 320,310",
    );
  });

  it("cells and strokes", async () => {
    const outputs = new Outputs();
    const random = new Random(1);
    const cities = times(
      40,
      () => [random.int(1, 60), random.int(-9000, 9000), random.int(-18000, 18000)] as const,
    );
    const edges = [0, 1, 2, 3].map(
      (at) => [40, [9000, -9000, 0, 0][at]!, [0, 0, 18000, -18000][at]!] as const,
    );
    // The large crowds fill all cells around their place, and their nodes share cells.
    for (const crowd of [0, 4100, 98_500, 230_000]) {
      const places = placesOf(...cities, ...edges, [crowd, 0, -18000]);
      const { cells, background, ...rest } = await mapOf(places);
      outputs.add("cells", [rest, hashOf(cells!), [...background!]]);
      if (crowd === 0) outputs.add("strokes", strokes);
    }
    outputs.add("cells", [hashOf((await mapOf(placesOf(...cities), 500)).cells!)]);
    outputs.add("cells", (await mapOf(placesOf([9000, 0, 0]))).width);
    expect.soft(outputs.flaws()).toEqual([]);
    expect(outputs.text()).toMatchSnapshot();
  });
});

it("keeps the Hilbert curve of each size, since records are drawn along it", () => {
  const outputs = new Outputs();
  for (let width = 1; width <= 14; width++) {
    for (let height = 1; height <= 14; height++)
      outputs.add("cells", [...gilbertCells(width, height)]);
  }
  expect([...gilbertCells(4, 4)]).toEqual([0, 1, 5, 4, 8, 12, 13, 9, 10, 14, 15, 11, 7, 6, 2, 3]);
  expect(outputs.text()).toMatchSnapshot();
});
