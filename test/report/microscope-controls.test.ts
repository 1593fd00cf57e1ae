/** The controls of the microscope: step, zoom, scrolling, table and strokes after each action, in a window of a fixed size. */
import { describe, expect, it } from "vitest";
import { renderMicroscope } from "../../src/optional/microscope/report/page.js";
import type { Recording, SeenEvent } from "../../src/optional/microscope/records/record.js";
import { times } from "../random.js";
import { randomRecording } from "../documents/random-recordings.js";
import { Outputs } from "../documents/outputs.js";
import { chromium, drive } from "./driven.js";

const AT = "2026-03-14T09:20:00.000Z";
const PHONE = { viewport: { width: 390, height: 800 } };
const { heading: HEADING } = randomRecording(0);

const EVENTS: readonly SeenEvent[] = [
  { at: 0, node: 0, knows: { 1: "alive", 2: "up", term: 1 } },
  { at: 5, message: 1, kind: "ping", from: 0, to: 1, arrives: 12 },
  { at: 12, node: 1, knows: { 0: "suspected", 2: "odd" }, after: 1 },
  { at: 20, message: 2, kind: "ack", from: 1, to: 2, lost: "on its way" },
  { at: 30, message: 3, kind: "ping", from: 2, to: 0, arrives: 34.5 },
  { at: 40, node: 2, is: "down" },
  { at: 60, node: 1, is: "paused" },
  { at: 70, message: 4, kind: "ack", from: 1, to: 0, arrives: 75, after: 1 },
  { at: 90, node: 0, knows: { 2: "dead", term: 2 } },
];

function pageOf(events: readonly SeenEvent[], nodes = 3): string {
  const until = Math.max(100, events.at(-1)?.at ?? 0);
  const recording: Recording = { heading: { ...HEADING, unit: "ms", nodes, until }, events };
  return renderMicroscope(recording, AT);
}

/** Runs in the page. An action is a key, a button (#id), a node (=1), a click (@x), or a scrolling (>x). */
async function acted(actions: string): Promise<{ lines: string[]; strokes: unknown[] }> {
  const { byId, choose, frame, press, recordingPen, until } = tools;
  const window = byId("timeline");
  const canvas = byId<HTMLCanvasElement>("lines");
  const size = { width: "356px", height: "348px", minHeight: "0", maxHeight: "none", border: "0" };
  Object.assign(window.style, size, { scrollbarWidth: "none" });
  await until(() => canvas.style.width === size.width && canvas.style.height === size.height);
  const { pen, calls } = recordingPen();
  Object.assign(canvas, { getContext: () => pen });
  const strokes: unknown[] = [];
  const lines = actions.split(" ").map((action) => {
    const sign = action[0];
    const rest = action.slice(1);
    let taken = "";
    if (sign === "#" || sign === "[") document.querySelector<HTMLElement>(action)!.click();
    else if (sign === "=") choose("node", rest);
    else if (sign === "@") canvas.onclick!({ offsetX: +rest, offsetY: +rest } as PointerEvent);
    else if (sign === ">") {
      window.scrollTo({ left: +rest, top: +rest, behavior: "instant" });
      window.dispatchEvent(new Event("scroll"));
      window.dispatchEvent(new Event("scroll"));
      taken = `, ${frame(0)} frame`;
    } else {
      const [key, held] = action.split(":");
      const target = held === "node" ? byId("node") : document.body;
      taken = press(target, key!, { [`${held}Key`]: true }) ? "" : ", ignored";
    }
    strokes.push(calls.splice(0));
    const { width, height } = byId("space").style;
    const place = `${width || "auto"} by ${height || "auto"} at ${Math.round(window.scrollLeft)},${Math.round(window.scrollTop)}`;
    return `${action}: ${location.hash}, ${place}, ${canvas.dataset["inSight"]} in sight${taken}`;
  });
  return { lines, strokes };
}

function kept({ lines, strokes }: Awaited<ReturnType<typeof acted>>): string {
  const outputs = new Outputs();
  outputs.addDrawing("strokes", strokes);
  return [...lines, outputs.text()].join("\n");
}

const STEPS =
  "Home ArrowLeft ArrowRight #forward #change #back ArrowLeft:shift ArrowRight:shift End ArrowRight " +
  "Home:alt Home:ctrl Home:meta Home:node x [data-kind='1'] #back Home #forward #forward [data-kind='1'] " +
  "=2 End #back Home #forward #forward =0 #back = @40 @85 @86 @300";
const ZOOMS =
  "Home + #more + + End Home #forward #forward #forward #forward #back >100 @90 >0 - #less - - -";

describe.skipIf(chromium === undefined)("the microscope", () => {
  it("steps, filters and zooms in a wide window", async () => {
    const page = await drive(pageOf(EVENTS));
    expect(page.url()).toMatch(/#step-5$/);
    const limit = `${"+ ".repeat(14)}-`;
    expect(kept(await page.evaluate(acted, `${STEPS} ${ZOOMS} ${limit}`))).toMatchSnapshot();
  });

  it("zooms and scrolls down on a phone", async () => {
    const page = await drive(pageOf(EVENTS), { ...PHONE, deviceScaleFactor: 2 }, "#step-2");
    expect(kept(await page.evaluate(acted, `x ${ZOOMS}`))).toMatchSnapshot();
    const size = await page.$eval("canvas", ({ width, height }) => [width, height]);
    expect(size).toEqual([712, 696]);
  });

  it("shows all that nodes know and all messages, and saves them", async () => {
    const broken = { at: 95, node: 1, broken: "a law" };
    const page = await drive(pageOf([...EVENTS, broken]), {}, "#step-99");
    const texts = await page.evaluate(async () => {
      const { byId, pixelsOf, press, saved, until } = tools;
      const all = [byId("node").innerHTML];
      for (const key of ["x", "ArrowLeft", "Home", "ArrowRight"]) {
        press(document.body, key);
        all.push(
          `${byId("now").innerHTML} ${byId("known-title").textContent}`,
          byId("known").innerHTML,
        );
      }
      byId("messages").closest("details")!.open = true;
      await until(() => byId("messages").childElementCount > 0);
      const kind = document.querySelector<HTMLElement>("[data-kind]")!;
      kind.click();
      all.push(byId("messages").innerHTML, `pressed: ${kind.ariaPressed}`);
      const { width, height } = byId<HTMLCanvasElement>("lines");
      for (const id of ["save-png", "save-svg", "save-lines"]) {
        const [name, blob] = await saved(byId(id));
        const text = id === "save-png" ? JSON.stringify(await pixelsOf(blob)) : await blob.text();
        const sized = text.replaceAll(String(width), "W").replaceAll(String(height), "H");
        all.push(`${name} ${blob.type} ${sized.slice(0, 128)} ${text.includes(">violation<")}`);
      }
      return all;
    });
    expect(texts.join("\n").replaceAll(' class=""', "")).toMatchSnapshot();
  });

  it("starts with few of many messages, and keeps the row of new knowledge visible", async () => {
    const sent = times(2100, (at) => ({
      at,
      message: at + 1,
      kind: "a",
      from: 0,
      to: 1,
      arrives: at + 1,
    }));
    const known = [30, 34, 35, 33, 32].map((node) => ({ at: 2100, node, knows: { term: 1 } }));
    const page = await drive(pageOf([...sent, ...known], 41));
    const { lines } = await page.evaluate(acted, "Home - - - - - - -");
    const widths = lines.map((line) => Math.round(Number(/([\d.]+)px/.exec(line)![1]) - 56));
    // At first 80 messages are visible, and never more than 2000.
    expect(widths).toEqual([7875, 4922, 3076, 1923, 1202, 751, 469, 315]);
    const tops = await page.evaluate(() => {
      const table = tools.byId<HTMLTableElement>("known");
      const frame = { scrollTop: 0, clientHeight: 100 };
      Object.defineProperty(table, "parentElement", { value: frame });
      for (const [node, row] of [...table.tBodies[0]!.rows].entries()) {
        Object.defineProperties(row, {
          offsetTop: { value: 10 * node },
          offsetHeight: { value: 10 },
        });
      }
      const keys = ["ArrowRight", "ArrowRight", "ArrowRight", "ArrowRight", "ArrowRight"];
      const all = keys.map((key, at) => {
        if (at >= 3) frame.scrollTop = 330;
        tools.press(document.body, key, { shiftKey: true });
        return frame.scrollTop;
      });
      return [...all, tools.byId("timeline").classList.contains("crowded")];
    });
    expect(tops).toEqual([250, 250, 300, 330, 270, true]);
  });

  it.each([
    [{ at: 1, node: 0, is: "down" }, EVENTS[8]!, 1],
    [EVENTS[1]!, EVENTS[2]!, 2],
  ] as const)("starts at the most important step, case %#", async (first, second, step) => {
    const page = await drive(pageOf([first, second]));
    expect(page.url()).toMatch(new RegExp(`#step-${step}$`));
  });

  it("reports when nothing happened", async () => {
    const page = await drive(pageOf([], 40));
    const state = await page.evaluate(() => {
      const { byId } = tools;
      return [
        byId("now").textContent,
        byId("timeline").className,
        byId("lines").dataset["inSight"],
      ];
    });
    expect(state).toEqual(["Nothing happened.", "live-only", "0"]);
  });
});
