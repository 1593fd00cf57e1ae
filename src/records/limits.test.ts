/** Pins the numeric limits of the record schemas, so that stored records stay readable. */
import { expect, it } from "vitest";
import * as z from "zod";
import { schemasByKind } from "../cli/records/read.js";

it.each(["run", "sweep", "validate", "views"] as const)(
  "keeps the limits of a record of %s",
  async (kind) => {
    const limitsOf = (schema: unknown, path: string): string[] => {
      if (typeof schema !== "object" || schema === null) return [];
      const entries = Object.entries(schema);
      const own = entries.filter(
        ([name, value]) => /^(min|max)/.test(name) && Math.abs(value as number) < 2 ** 52,
      );
      const below = entries.flatMap(([name, value]) =>
        limitsOf(value, /^(properties|items|anyOf|\d+)$/.test(name) ? path : `${path}.${name}`),
      );
      return own.length === 0 ? below : [`${path} ${own.flat().join(" ")}`, ...below];
    };
    const { parse } = (await schemasByKind())[kind];
    expect(limitsOf(z.toJSONSchema(parse), "").join("\n")).toMatchSnapshot();
  },
);
