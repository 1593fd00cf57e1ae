/** Each call of a canvas as the SVG that it becomes. */
import { expect, it } from "vitest";
import { SvgContext } from "./svg-context.js";

const measure = {
  font: "",
  measureText: () => ({ fontBoundingBoxAscent: 9, fontBoundingBoxDescent: 3 }),
};

function plotted(draw: (pen: SvgContext) => void): string {
  const pen = new SvgContext({}, measure as unknown as CanvasRenderingContext2D, "red");
  draw(pen);
  return pen.markup();
}

function pathOf(draw: (pen: SvgContext) => void): string | undefined {
  const markup = plotted((pen) => {
    draw(pen);
    pen.fill();
  });
  return /d="([^"]*)"/.exec(markup)?.[1];
}

it("leaves the inside of a border empty", () => {
  const markup = plotted((pen) => [
    pen.rect(0, 0, 9, 9),
    pen.rect(1, 1, 7, 7),
    pen.fill("evenodd"),
  ]);
  expect(markup).toContain('fill-rule="evenodd"');
});

const LINE = 'stroke="#000" stroke-width="1" stroke-linecap="butt" stroke-linejoin="miter"';

it.each<[string, (pen: SvgContext) => void, string | undefined]>([
  ["nothing", (pen) => pen.closePath(), undefined],
  ["a line without a start", (pen) => pen.lineTo(1.006, 2.004), "M1.01 2"],
  ["a rectangle", (pen) => pen.rect(1, 2, 30, 40), "M1 2L31 2L31 42L1 42Z"],
  ["a curve", (pen) => pen.bezierCurveTo(1, 2, 3, 4, 5, 6), "C1 2 3 4 5 6"],
  ["a circle", (pen) => pen.arc(10, 20, 5, 0, 7), "M15 20A5 5 0 0 1 5 20A5 5 0 0 1 15 20"],
  [
    "a half circle backwards",
    (pen) => pen.arc(10, 20, 5, Math.PI / 2, -Math.PI / 2, true),
    "M10 25A5 5 0 0 0 15 20A5 5 0 0 0 10 15",
  ],
  ["an empty arc", (pen) => pen.arc(0, 0, 5, 0, -1), "M5 0A5 5 0 0 1 5 0A5 5 0 0 1 5 0"],
  ["a cleared path", (pen) => [pen.moveTo(1, 1), pen.clearRect()], undefined],
])("writes the path of %s", (_, draw, path) => {
  expect(pathOf(draw)).toBe(path);
});

it("moves and turns points as a canvas does", () => {
  const path = pathOf((pen) => {
    pen.setTransform(2, 3, 5, 7, 11, 13);
    pen.moveTo(10, 100);
    pen.translate(2, 3);
    pen.lineTo(0, 0);
    // Its cosine is 0.8 and its sine 0.6: the point (10, 20) comes to (-4, 22).
    pen.rotate(Math.atan2(3, 4));
    pen.lineTo(10, 20);
    pen.resetTransform();
    pen.lineTo(4, 5);
  });
  expect(path).toBe("M531 743L30 40L132 182L4 5");
});

it("restores all that it saved", () => {
  const markup = plotted((pen) => {
    pen.restore();
    pen.save();
    Object.assign(pen, { strokeStyle: "a<b", lineWidth: 2, lineCap: "round", globalAlpha: 0.5 });
    pen.setLineDash([1, 2]);
    expect(pen.getLineDash()).toEqual([1, 2]);
    pen.translate(10, 0);
    pen.moveTo(0, 0);
    pen.clip();
    pen.clip();
    pen.strokeRect(0, 0, 1, 1);
    pen.restore();
    pen.strokeRect(0, 0, 1, 1);
    pen.lineWidth = 0;
    pen.stroke();
    pen.lineWidth = 1;
    pen.beginPath();
    pen.stroke();
  });
  expect(markup.split(/\n|(?<=<\/defs>)/)).toEqual([
    '<defs><clipPath id="clip1"><path d="M10 0"/></clipPath><clipPath id="clip2" clip-path="url(#clip1)"><path d="M10 0"/></clipPath></defs>',
    '<path d="M10 0L11 0L11 1L10 1Z" fill="none" stroke="a&lt;b" stroke-opacity="0.5" stroke-width="2" stroke-linecap="round" stroke-linejoin="miter" stroke-dasharray="1 2" clip-path="url(#clip2)"/>',
    `<path d="M0 0L1 0L1 1L0 1Z" fill="none" ${LINE}/>`,
  ]);
});

it("defines the hatching once", () => {
  const markup = plotted((pen) => {
    pen.fillStyle = {};
    pen.fillRect(0, 0, 1, 1);
    pen.fillRect(2, 3, 1, 1);
  });
  expect(markup.match(/<pattern .*?stroke="red"/g)).toHaveLength(1);
  expect(markup.split("\n")[1]).toBe('<path d="M2 3L3 3L3 4L2 4Z" fill="url(#hatching)"/>');
});

it.each([
  ["alphabetic", "left", 'y="27" text-anchor="start"'],
  ["top", "center", 'y="36" text-anchor="middle"'],
  ["hanging", "right", 'y="36" text-anchor="end"'],
  ["middle", "end", 'y="30" text-anchor="end"'],
  ["bottom", "start", 'y="24" text-anchor="start"'],
])("places a text by its %s line and its %s", (textBaseline, textAlign, place) => {
  const markup = plotted((pen) => {
    Object.assign(pen, { textBaseline, textAlign, font: "normal 600 12.5px/14px A B" });
    pen.translate(5, 7);
    pen.fillText("", 0, 0);
    pen.fillText("<", 10, 20);
  });
  const font = 'font-family="A B" font-size="12.5" font-weight="600"';
  expect(markup).toBe(`<text x="15" ${place} ${font} fill="#000">&lt;</text>`);
  expect(measure.font).toBe("normal 600 12.5px/14px A B");
});

it("turns and clips the outline of a text", () => {
  const markup = plotted((pen) => {
    pen.clip();
    pen.rotate(Math.PI / 2);
    pen.strokeText("a", 10, 20);
  });
  const place = 'x="10" y="20" transform="matrix(0 1 -1 0 0 0)" text-anchor="start"';
  expect(markup.split("</defs>")[1]).toBe(
    `<g clip-path="url(#clip1)"><text ${place} font-family="sans-serif" font-size="10" fill="none" ${LINE}>a</text></g>`,
  );
});
