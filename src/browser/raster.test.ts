/** Tests the colours and positions in the picture of a finished run. */
import { fc, test } from "@fast-check/vitest";
import { describe, expect, it } from "vitest";
import { byArrival, mergeNearbyTowns } from "./places.js";
import { BACKGROUND, RAMP, rasterOf, stepColour, type Rgb } from "./raster.js";

/** Relative luminance, WCAG 2. */
function luminance(rgb: Rgb): number {
  const [red, green, blue] = rgb.map((value) => {
    const share = value / 255;
    return share <= 0.04045 ? share / 12.92 : ((share + 0.055) / 1.055) ** 2.4;
  }) as [number, number, number];
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

function rgbOf(colour: string): Rgb {
  return [1, 3, 5].map((at) => Number.parseInt(colour.slice(at, at + 2), 16)) as unknown as Rgb;
}

describe("colours of the picture", () => {
  it("differ in lightness from each other and from the background", () => {
    const levels = RAMP.map(luminance);
    for (const [index, level] of levels.entries()) {
      if (index > 0) expect(level).toBeLessThan(levels[index - 1]! * 0.95);
      expect((level + 0.05) / (luminance(BACKGROUND) + 0.05)).toBeGreaterThan(3);
    }
  });

  it("follow the order of arrival, not the time", () => {
    // Push-pull on 10,000 nodes, and a last node that took ten times as long.
    const counts = [0, 1, 2, 5, 16, 50, 160, 500, 1500, 3400, 3000, 1200, 165];
    const steps = Uint8Array.from([
      ...counts.flatMap((n, step) => Array<number>(n).fill(step)),
      120,
    ]);
    const shape = { nodes: steps.length, steps: 120, stepUnit: "round", width: 100, height: 100 };
    const raster = rasterOf({ ...shape, order: "id" }, steps);
    const middle = luminance(RAMP[4]!);
    const light = steps.filter((step) => luminance(rgbOf(stepColour(raster, step))) > middle);
    expect(light.length / steps.length).toBeGreaterThan(0.3);
    expect(light.length / steps.length).toBeLessThan(0.7);
  });
});

describe("nodes of a place", () => {
  it("include those of nearby towns, at the location of the largest", () => {
    // Manila, Quezon City, Cebu.
    const places = {
      nodes: Uint32Array.of(5, 8, 3),
      lat: Int16Array.of(1460, 1468, 1032),
      lon: Int16Array.of(12098, 12104, 12390),
    };
    expect(mergeNearbyTowns(places)).toEqual({
      nodes: Uint32Array.of(13, 3),
      lat: Int16Array.of(1468, 1032),
      lon: Int16Array.of(12104, 12390),
    });
  });

  const places = fc.array(fc.array(fc.integer({ min: 0, max: 255 }), { maxLength: 40 }));
  test.prop([places])("are in the order in which they were informed", (stepsOfPlaces) => {
    const steps = Uint8Array.from(stepsOfPlaces.flat());
    const nodes = Uint32Array.from(stepsOfPlaces, ({ length }) => length);
    const order = byArrival({ nodes, lat: new Int16Array(), lon: new Int16Array() }, steps);
    let first = 0;
    for (const own of stepsOfPlaces) {
      const there = [...order.subarray(first, first + own.length)];
      const ids = own.map((_, index) => first + index);
      expect(there.toSorted((a, b) => a - b)).toEqual(ids);
      const late = (step: number): number => (step === 0 ? 256 : step);
      expect(there.map((node) => steps[node]!)).toEqual(own.toSorted((a, b) => late(a) - late(b)));
      first += own.length;
    }
  });
});
