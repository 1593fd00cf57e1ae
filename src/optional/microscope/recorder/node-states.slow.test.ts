/** Recordings of TypeScript nodes: their views, their log, and the end of a long trial. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { emptyFolder } from "../../../../test/cli/hearsay.js";
import { parseRecording, type Recording } from "../records/record.js";
import { recordingLines } from "../report/lines.js";
import { StateCursor, traceOf } from "../report/trace.js";
import { loadProgram } from "../../own-code/run/own-program.js";
import { resolveScenario } from "../../../simulator/scenario/resolve.js";
import { recordEnd } from "./record-trial.js";
import { onlyInFull } from "../../../../test/sample.js";

/** Node 0 sends to node 1 each `periodMs`. The law breaks when node 1 has got `last` messages. */
async function recorded(view: string, periodMs: number, last: number): Promise<Recording> {
  const file = join(emptyFolder(), `got${last}.node.ts`);
  writeFileSync(
    file,
    `import { createSocket } from "node:dgram";
    export default {
      start({ id, addressOf }) {
        let got = 0;
        const socket = createSocket("udp4").bind(7);
        socket.on("message", () => ++got <= 2 && console.log("got", got));
        if (id === 0) setInterval(() => socket.send("x", 7, addressOf(1)), ${periodMs});
        return () => (${view});
      },
      always: { few: (views) => views.every(({ got }) => got < ${last}) },
    };`,
  );
  const { id } = await loadProgram(file);
  const layer = { settings: { protocol: id, nodes: 2 }, label: String };
  const recording = await recordEnd(await resolveScenario([layer]).build(), 1);
  return parseRecording("recording", [...recordingLines(recording)].join(""));
}

function lastKnown(recording: Recording): StateCursor["now"] {
  const trace = traceOf(recording);
  const knowing = new StateCursor(trace);
  knowing.goTo(trace.steps.length - 1);
  return knowing.now;
}

it("has each field of a view, the message that changed it, and the log", async () => {
  const view = '{ got, ...(got < 2 && { gone: NaN }), long: "x".repeat(500) + got }';
  const recording = await recorded(view, 1500, 2);
  const { events } = recording;
  expect(events.filter((event) => "log" in event)).toMatchObject([
    { node: 1, log: "got 1" },
    { node: 1, log: "got 2" },
  ]);
  expect(events.slice(-2)).toMatchObject([
    { node: 1, knows: { got: 2, gone: "" }, after: 2 },
    { at: recording.heading.until, broken: "few" },
  ]);
  const [first, second] = lastKnown(recording);
  expect(first).toMatchObject({ got: 0, gone: "NaN" });
  expect(first!["long"]).not.toBe(second!["long"]);
});

it("does not split a view whose keys would stand for nodes", async () => {
  expect(lastKnown(await recorded("{ got, 1: id }", 1500, 1))).toEqual([
    { view: "{ '1': 0, got: 0 }" },
    { view: "{ '1': 1, got: 1 }" },
  ]);
});

it("drops the beginning of a long trial, and not its failure", async (context) => {
  onlyInFull(context);
  const recording = await recorded("{ got, id }", 1, 30_000);
  expect(recording.heading.from).toBeGreaterThan(0);
  expect(recording.events.length).toBeLessThan(41_000);
  expect(recording.events.at(-1)).toMatchObject({ broken: "few" });
  expect(lastKnown(recording).map(({ id }) => id)).toEqual([0, 1]);
});
