import { expect, it } from "vitest";
import { findProtocol } from "../../protocols/registry.js";
import { checkDeclaration, checkPlaces } from "./declaration.js";

it("refuses more kinds of messages than the engine can count", () => {
  const { defaultsAt: _, ...declared } = findProtocol("swim-basic")!;
  const check = (length: number): void => {
    const kinds = Object.fromEntries(
      Array.from({ length }, (_, kind) => [`kind${kind}`, "a kind"]),
    );
    checkDeclaration({ ...declared, kinds }, "protocol.ts");
  };
  expect(() => check(15)).not.toThrow();
  expect(() => check(16)).toThrow('protocol.ts: "kinds" can have at most 15 entries, got 16');
});

it("names the place of an entry that stands in the model by mistake", () => {
  const model = { timers: {}, sizes: {}, needsLinks: true };
  expect(() => checkPlaces({ ...findProtocol("push")!, model }, "protocol.ts")).toThrow(
    "protocol.ts: needsLinks belongs outside the model",
  );
});
