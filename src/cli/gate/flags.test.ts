import { Command } from "commander";
import { expect, it } from "vitest";
import { wasmCommand } from "../wasm/command.js";
import { timingFlags } from "./flags.js";

it.each([
  [timingFlags, "--only a --only b", { only: ["a", "b"] }],
  [timingFlags, "--also usage,tails --also growth,usage", { also: ["usage", "tails", "growth"] }],
  [wasmCommand.flags!, "--only size --only memory", { only: ["size", "memory"] }],
  [wasmCommand.flags!, "--engine node,bun --engine firefox", { engine: "node,bun,firefox" }],
])("a repeated flag takes all its values, case %#", (declare, line, flags) => {
  const command = declare(new Command()).parse(line.split(" "), { from: "user" });
  expect(command.opts()).toMatchObject(flags);
});
