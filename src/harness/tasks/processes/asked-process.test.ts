import type { ChildProcess } from "node:child_process";
import { EventEmitter } from "node:events";
import { expect, it, onTestFinished } from "vitest";
import { wantProtection } from "../../project/protection.js";
import { openCopies, type OpenCopy } from "../../sides/copies/origins.js";
import { AskedProcess, forkChild } from "./asked-process.js";
import { collectingStops, type Stop } from "./stops.js";

const MIRROR = "/mirror";
const newCopy = () => ({ trees: [] }) as unknown as OpenCopy;

it.for([
  ["is still open", (): void => undefined, ["a.bench.js"]],
  ["is closed", () => openCopies.delete(MIRROR), []],
  ["belongs to the next comparison", () => openCopies.set(MIRROR, newCopy()), []],
] as const)(
  "a refusal counts only for its own comparison: the copy %s",
  async ([, goOn, files]) => {
    // This protection needs no probe of the machine.
    wantProtection("one at a time");
    openCopies.set(MIRROR, newCopy());
    const child = new EventEmitter() as ChildProcess;
    onTestFinished(() => {
      child.emit("exit", 0, null);
      openCopies.delete(MIRROR);
      wantProtection("isolated");
    });
    const asked = new AskedProcess(
      forkChild({ file: ["measure", "child.js"], flags: [], writable: [MIRROR] }, () => child),
    );
    goOn();
    const stops = new Map<string, Stop>();
    const stop: Stop = { suite: "a.bench.js", lacks: "access", name: "a write" };
    await collectingStops(stops, () => Promise.resolve(child.emit("message", { stop })));
    expect([...stops.keys()]).toEqual(files);
    await expect(asked.ask({})).rejects.toThrow("refused a write");
  },
);
