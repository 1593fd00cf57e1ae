import { expect, it, vi } from "vitest";
import { published, revealed, terminalOnly, valueText, withMarked } from "./terminal-only.js";

const message = `a fails: ${terminalOnly("bad k3y\nand k3y")} (TypeError)`;

it("shows marked text only at the terminal, however the message is cut", () => {
  expect(revealed(message)).toBe("a fails: bad k3y\nand k3y (TypeError)");
  expect(published(message)).toBe("a fails: see the run's log (TypeError)");
  const cuts = [...message.split("\n"), message.slice(0, message.indexOf("3y") + 2)];
  expect(cuts.map(published).join()).not.toContain("k3y");
});

it("lets no text end its own mark", () => {
  expect(published(terminalOnly(`a\ufdd1k3y\rk3y ${message}`))).toBe("see the run's log");
});

it.for([
  ['"k3y"', false],
  ["{k3y: 1}", false],
  [".k3y[2]", false],
  ["Error: k3y", false],
  ["[1, -2.5e-7, 12345678901234567890n, NaN, null, … 40 items]", true],
  ["a list of 3", true],
] as const)("shows the value %s in a log: %s", ([preview, isShown], { onTestFinished }) => {
  const text = terminalOnly(`it gives ${valueText(preview)}`);
  for (const stream of [process.stdout, process.stderr]) {
    const { isTTY } = stream;
    onTestFinished(() => void Object.assign(stream, { isTTY }));
    stream.isTTY = true;
  }
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv("CI", "");
  expect(revealed(text)).toBe(`it gives ${preview}`);
  vi.stubEnv("CI", "true");
  expect(revealed(text).includes(preview)).toBe(isShown);
  vi.stubEnv("CI", "");
  process.stdout.isTTY = false;
  expect(revealed(text).includes(preview)).toBe(isShown);
  expect(published(text)).toBe("see the run's log");
});

it("changes marked text at any depth, and leaves the original", () => {
  const record = {
    rows: [{ id: "a", notes: ["plain", terminalOnly("k3y")], ns: [NaN] }],
    header: {},
  };
  const changed = withMarked(record, (text, name) => `${name}: ${revealed(text)}`);
  expect(changed.rows[0]!.notes).toEqual(["plain", "a: k3y"]);
  expect([record.rows[0]!.notes[1], changed.header === record.header]).toEqual([
    terminalOnly("k3y"),
    true,
  ]);
});
