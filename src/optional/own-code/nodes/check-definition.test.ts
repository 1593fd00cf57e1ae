import { expect, it } from "vitest";
import { checkDefinition } from "./check-definition.js";

const start = (): void => undefined;
const holds = (): boolean => true;

it("accepts each key of a definition", () => {
  const laws = { always: { a: holds }, eventually: { b: holds } };
  const definition = { start, ...laws, within: 5, nodes: 3, rumorAt: 2, reportsMembers: false };
  expect(checkDefinition(definition)).toBe(definition);
});

it.each([
  [undefined, "must be an object such as { start() { … } }, got nothing"],
  [start, "got a function"],
  [{}, "start must be a function, got nothing"],
  [{ start, eventualy: {} }, 'got "eventualy"; did you mean eventually?'],
  [{ start, argv: "--port 1" }, "argv must be a list"],
  [{ start, env: { A: [] } }, "env.A must be a string or a number, got a list"],
  [{ start, always: holds }, "always must be an object"],
  [{ start, always: [holds] }, "got a list"],
  [{ start, always: new Map([["a", holds]]) }, "got an instance of Map"],
  [{ start, always: null }, "got null"],
  [{ start, eventually: { done: true } }, 'eventually["done"] must be a function of the views'],
  [{ start, eventually: { "a\nb": holds } }, "must be one line"],
  [{ start, within: "60" }, 'within must be a time from 1 ms to 1 d, such as "30 s", got "60"'],
  [
    { start, eventually: { a: holds }, eventuallyAlways: { a: holds } },
    'eventuallyAlways and eventually both have a property named "a"',
  ],
  [{ start, within: 0 }, "within must be a number from 1 to 86400 seconds"],
  [{ start, within: NaN }, "got NaN"],
  [{ start, nodes: 2.5 }, "nodes must be a whole number"],
  [{ start, reportsMembers: 1 }, "reportsMembers must be true or false"],
  [
    { start, rumorAt: 5, reportsMembers: true },
    "rumorAt and reportsMembers cannot be used together",
  ],
])("refuses %o", (exported, message) => {
  expect(() => checkDefinition(exported)).toThrow(message);
});
