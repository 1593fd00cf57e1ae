import { expect, it } from "vitest";
import type { Fault } from "../../src/optional/hunt/records/record.js";
import { RECORD_SCHEMA } from "../../src/records/head.js";
import { faultMarks } from "../../src/optional/hunt/report/fault-marks.js";
import { sequenceMarkup } from "../../src/optional/microscope/report/sequence.js";
import { traceOf } from "../../src/optional/microscope/report/trace.js";
import { briefContent } from "../../src/optional/microscope/report/words.js";

it("marks the faults that a recording has no event for, up to the failure", () => {
  const faults: Fault[] = [
    { kind: "partial", first: 0, count: 1, others: { first: 2, count: 1 }, from: 10, until: 30 },
    { kind: "reset", first: 0, count: 2, from: 20 },
    { kind: "kill", first: 1, count: 1, from: 40, until: 50 },
    { kind: "loss", first: 0, count: 0, amount: 50, from: 55, until: 900 },
  ];
  const trace = traceOf({
    heading: {
      schema: RECORD_SCHEMA,
      kind: "messages",
      title: "a",
      protocol: "a",
      nodes: 3,
      unit: "ms",
      until: 60,
      isWhole: true,
    },
    events: [
      { at: 40, node: 1, is: "down" },
      { at: 50, node: 1, is: "up" },
      { at: 60, broken: "a law" },
    ],
  });
  const markup = sequenceMarkup(trace, faultMarks({ faults, unit: "ms" }));
  expect([...markup.matchAll(/>([^<]+)<tspan>/g)].map(([, label]) => label)).toEqual([
    "partial partition: node 0/2",
    "reset: node 0..1",
    "partial partition ends: node 0/2",
    "killed process: node 1",
    "down",
    "up",
    "loss burst",
    "the property is violated",
  ]);
  expect(markup.match(/class="cut partial"/g)).toHaveLength(2);
});

it.each([
  ["POST /a", 'POST /a HTTP/1.1\r\nhost: node-1\r\n\r\n["v0"]', '["v0"]'],
  ["HTTP 200", "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok", "ok"],
  ["GET /", "GET / HTTP/1.1\r\nhost: node-1\r\n\r\n", ""],
])("shows the body beside %s, not the headers", (kind, text, brief) => {
  const message = { at: 0, message: 1, from: 0, to: 1, kind, text, bytes: text.length };
  expect(briefContent(message)).toBe(brief);
});
