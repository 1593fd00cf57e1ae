/** The microscope without a browser: words, traces, pages and strokes of generated recordings. See outputs.ts. */
import { describe, expect, it } from "vitest";
import { factText } from "../../src/report/facts.js";
import { causesOf, traceOf, StateCursor } from "../../src/optional/microscope/report/trace.js";
import type { Trace } from "../../src/optional/microscope/report/trace.js";
import { Drawing, firstFrom } from "../../src/optional/microscope/report/drawing.js";
import type { Colours, Shown, Viewport } from "../../src/optional/microscope/report/drawing.js";
import { recordingLines } from "../../src/optional/microscope/report/lines.js";
import { renderMicroscope } from "../../src/optional/microscope/report/page.js";
import {
  shortTime,
  stepText,
  storyOf,
  timeText,
} from "../../src/optional/microscope/report/words.js";
import { parseRecording, type SeenEvent } from "../../src/optional/microscope/records/record.js";
import { Random, times } from "../random.js";
import { randomRecording } from "./random-recordings.js";
import { Outputs } from "./outputs.js";
import { recordingPen } from "./pen.js";

const NAMES = "plain good doubt bad ink muted rule paper panel now font".split(" ");
const COLOURS = Object.fromEntries(NAMES.map((name) => [name, name])) as unknown as Colours;

function strokesOf(trace: Trace, view: Viewport, shown: Shown): unknown[] {
  const { pen, calls } = recordingPen();
  return [new Drawing(pen, trace, view, COLOURS).draw(shown), calls];
}

it.each([
  [0, "ms", "0 ms", "0 s"],
  [0.126, "ms", "0.13 ms", "0.13 ms"],
  [99.5, "ms", "99.5 ms", "99.5 ms"],
  [100.4, "ms", "100 ms", "100.4 ms"],
  [999, "ms", "999 ms", "999 ms"],
  [1000, "ms", "1,000 ms", "1 s"],
  [12_345, "ms", "12,345 ms", "12.3 s"],
  [0, "rounds", "the start", "the start"],
  [1, "rounds", "1 round", "1 round"],
  [2.5, "rounds", "2.5 rounds", "2.5 rounds"],
] as const)("writes %d %s", (at, unit, long, short) => {
  const texts = [timeText(at, unit), shortTime(at, unit)];
  expect(texts.map((text) => text.replace("\u202f", " "))).toEqual([long, short]);
});

it("finds the first event at or after a time", () => {
  const list = [1, 2, 2, 2, 5];
  const places = (isAfter: boolean): number[] =>
    [0, 1, 2, 3, 5, 6].map((time) => firstFrom(list, time, (at) => at, isAfter));
  expect(places(false)).toEqual([0, 0, 1, 4, 4, 5]);
  expect(places(true)).toEqual([0, 1, 4, 4, 5, 5]);
});

it("answers in words", () => {
  const stories = times(24, (seed) => storyOf(traceOf(randomRecording(seed))));
  expect(
    stories
      .map(({ answer, facts, notes }) =>
        [answer, ...facts.map((fact) => `${fact.name}: ${factText(fact)}`), ...notes].join(" | "),
      )
      .join("\n"),
  ).toMatchSnapshot();
});

it("counts the nodes that are up at the end among those that know of a crash", () => {
  const heading = { ...randomRecording(0, { nodes: 4 }).heading, until: 5 };
  const answerFor = (events: SeenEvent[]): string => storyOf(traceOf({ heading, events })).answer;
  const events: SeenEvent[] = [
    { at: 1, node: 0, is: "down" },
    { at: 2, node: 1, knows: { 0: "dead" } },
    { at: 2, node: 2, knows: { 0: "dead" } },
    { at: 3, node: 1, is: "down" },
  ];
  expect(answerFor(events)).toContain("Only 1 of 2 nodes know that node 0 is down");
  expect(answerFor([...events, { at: 4, node: 1, is: "up" }])).toContain("Only 2 of 3 nodes");
});

it("judges a crash by the table of states while the node is down", () => {
  const heading = {
    ...randomRecording(0, { nodes: 3 }).heading,
    unit: "rounds",
    until: 9,
  } as const;
  const answerFor = (...events: SeenEvent[]): string =>
    storyOf(traceOf({ heading, events: events.toSorted((a, b) => a.at - b.at) })).answer;
  const believes = (at: number, node: number, state: string) => ({ at, node, knows: { 0: state } });
  const crash = { at: 2, node: 0, is: "down" } as const;
  const restart = [
    { at: 6, node: 0, is: "up" } as const,
    believes(7, 1, "alive"),
    believes(8, 2, "alive"),
  ];
  const afterThree = "All nodes know of the crash 3 rounds after node 0 goes down.";
  expect(answerFor(crash, believes(3, 1, "dead"), believes(5, 2, "dead"), ...restart)).toBe(
    afterThree,
  );
  // A false alarm from before the crash counts too.
  expect(answerFor(crash, believes(1, 1, "dead"), believes(5, 2, "dead"))).toBe(afterThree);
  expect(answerFor(crash, believes(3, 1, "dead"), ...restart)).toBe(
    "Only 1 of 2 nodes know that node 0 is down when it returns.",
  );
  expect(answerFor(crash, believes(3, 1, "dead"), believes(4, 1, "alive"))).toBe(
    "No surviving node considers node 0 dead when the recording ends.",
  );
});

it("traces, steps and pages", () => {
  const outputs = new Outputs();
  for (let seed = 0; seed < 300; seed++) {
    const recording = randomRecording(seed);
    const trace = traceOf(recording);
    const { steps, heading: _, changes, marks, ...rest } = trace;
    outputs.add("story", storyOf(trace));
    outputs.add("trace", [rest, steps.length, changes.length, marks.length]);
    outputs.add("steps", steps.map((step) => stepText(trace, step)).join("\n"));
    outputs.add(
      "causes",
      steps.map((_, index) => [...causesOf(trace, index)]),
    );
    if (seed < 30)
      outputs.addMarkup("page", renderMicroscope(recording, "2026-03-14T09:20:00.000Z"));
  }
  outputs.addMarkup("page", renderMicroscope(randomRecording(1, { messages: 410 }), "2026"));
  expect.soft(outputs.flaws()).toEqual([]);
  expect(outputs.text()).toMatchSnapshot();
});

it("has the same state at a step, whether it moves there from the start or from the end", () => {
  for (let seed = 0; seed < 30; seed++) {
    const trace = traceOf(randomRecording(seed));
    const back = new StateCursor(trace);
    for (let index = trace.steps.length - 1; index >= -1; index--) {
      const now = trace.first.map((knows) => ({ ...knows }));
      const fates = now.map(() => "up");
      for (const step of trace.steps.slice(0, index + 1)) {
        if ("knows" in step) Object.assign(now[step.node]!, step.knows);
        if ("is" in step) fates[step.node] = step.is;
      }
      back.goTo(index);
      expect([back.at, back.now, back.fates]).toEqual([index, now, fates]);
    }
  }
});

it("names and shades only the nodes that are cut off", () => {
  const recording = randomRecording(0, { nodes: 7 });
  const cutOff = (apart: number[]) => traceOf({ ...recording, events: [{ at: 0, apart }] });
  const view = { isTall: false, width: 900, height: 300, offset: 0, scale: 1 };
  const bandsOf = (apart: number[]): unknown[] =>
    (strokesOf(cutOff(apart), view, { kinds: [] })[1] as unknown[][]).filter(
      ([name], index, calls) =>
        name === "fillRect" &&
        calls
          .slice(index - 5, index)
          .flat()
          .includes(0.13),
    );
  const trace = cutOff([0, 1, 2, 5]);
  expect(stepText(trace, trace.steps[0]!)).toContain("nodes 0 to 2, 5 and the rest");
  expect(bandsOf([0, 1, 2, 5])).toEqual([...bandsOf([0, 1, 2]), ...bandsOf([5])]);
  expect(bandsOf([0, 1, 2, 5])).toHaveLength(2);
});

it("labels the ticks of a short, late span with their exact times", () => {
  const { heading } = randomRecording(0, { nodes: 2 });
  const trace = traceOf({ heading: { ...heading, unit: "ms", until: 30_000 }, events: [] });
  const view = { isTall: false, width: 900, height: 300, offset: 58_600, scale: 2 };
  expect((strokesOf(trace, view, { kinds: [] })[1] as unknown[][]).flat()).toContain(
    "29.35\u202fs",
  );
});

it("strokes", () => {
  const outputs = new Outputs();
  for (let seed = 0; seed < 400; seed++) {
    const random = new Random(-seed);
    const trace = traceOf(randomRecording(seed));
    const { until, nodes } = trace.heading;
    const isTall = random.chance(0.4);
    // Pixels between two nodes, on both sides of each limit.
    const across = (isTall ? 74 : 54) + (nodes - 1) * random.pick(0, 4, 11, 12, 13, 14, 22, 40);
    const scale = 2 ** Math.ceil(Math.log2(random.pick(100, 400, 1500) / (until || 1)));
    const place = (): number => (random.pick(...trace.steps)?.at ?? 0) * scale;
    const offset = random.pick(0, place() + (isTall ? 32 : 40) + random.pick(0, 10, 11));
    const along = Math.max(50, place() - offset + random.pick(0, -10, -11, 129, 130, 300));
    const [width, height] = isTall ? [across, along] : [along, across];
    const step = random.int(0, trace.steps.length);
    const shown = {
      kinds: trace.kinds.map(() => random.chance(0.9)),
      ...random.maybe(0.2, { node: random.int(0, nodes - 1) }),
      ...random.maybe(0.6, { step, causes: causesOf(trace, step) }),
    };
    const view = { isTall, width, height, offset, scale };
    outputs.addDrawing(isTall ? "tall" : "wide", strokesOf(trace, view, shown));
  }
  for (const messages of [599, 600, 601]) {
    const trace = traceOf(randomRecording(3, { messages, nodes: 5 }));
    const view = { isTall: false, width: 900, height: 300, offset: 0 };
    const scale = 800 / trace.heading.until;
    outputs.addDrawing("crowded", strokesOf(trace, { ...view, scale }, { kinds: [true, true] }));
  }
  expect.soft(outputs.flaws()).toEqual([]);
  expect(outputs.text()).toMatchSnapshot();
});

describe("a file of messages", () => {
  const { heading } = randomRecording(0, { nodes: 3 });
  const sent = { at: 1, message: 1, kind: "ping", from: 0, to: 2, arrives: 2 };
  const read = (events: readonly unknown[], changes = {}) =>
    parseRecording(
      "f",
      [{ ...heading, ...changes }, ...events].map((each) => JSON.stringify(each)).join("\n"),
    );

  it("is read as it was written", () => {
    for (const recording of times(30, (seed) => randomRecording(seed))) {
      expect(parseRecording("f", [...recordingLines(recording)].join("\n"))).toEqual(recording);
    }
  });

  it.each([7, { ...sent, message: 2 }])("counts blank lines in the place of %j", (event) => {
    const text = `\n${JSON.stringify(heading)}\n\n${JSON.stringify(event)}\n`;
    expect(() => parseRecording("f", text)).toThrow("f: line 4");
  });

  it("may reach each limit", () => {
    const events = [{ at: 0, node: 99, is: "up" }];
    expect(read(events, { nodes: 100, title: "t".repeat(200), seed: 0 }).events).toEqual(events);
  });

  it.each([
    [[], { nodes: 101 }, "line 1: nodes: Too big: expected number to be <=100"],
    [[], { nodes: 0 }, "line 1: nodes: Too small: expected number to be >=1"],
    [
      [],
      { title: "t".repeat(201) },
      "line 1: title: Too big: expected string to have <=200 characters",
    ],
    [[{ ...sent, to: 100 }], {}, "line 2: to: Too big: expected number to be <=99"],
    [[{ ...sent, message: 50_001 }], {}, "line 2: message: Too big: expected number to be <=50000"],
    [[{ ...sent, more: 1 }], {}, 'line 2: it: Unrecognized key: "more"'],
    [[null], {}, 'line 2 must be a JSON object, got "null"'],
    [[7], {}, 'line 2 must be a JSON object, got "7"'],
    [[{ ...sent, to: 3 }], {}, "line 2: there is no node 3"],
    [[{ at: 1, apart: [0, 4, 3] }], {}, "line 2: there is no node 4"],
    [
      [sent, { at: 0.5, node: 0, is: "up" }],
      {},
      'line 3: "at" must not be earlier than on the previous line',
    ],
    [
      [{ ...sent, after: 1 }],
      {},
      'line 2: "after" must be the number of an earlier message, got 1',
    ],
    [[sent, sent], {}, 'line 3: "message" must be 2, got 1'],
    [
      [{ ...sent, arrives: undefined }],
      {},
      'line 2: a message needs an "arrives" or a "lost" field',
    ],
  ])("is refused, case %#", (events, changes, message) => {
    expect(() => read(events, changes)).toThrow(
      expect.objectContaining({ message: `f: ${message}` }),
    );
  });
});
