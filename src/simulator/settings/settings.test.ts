/** The table of settings: its flags, its choices, and what is refused. */
import { describe, expect, it } from "vitest";
import { fieldIn, SettingsReader } from "./read.js";
import { choicesOf, settingsOfChoice, type Settings } from "./setting.js";
import { CHURN, ENVIRONMENT, OUTAGE, PARTITION } from "./environment.js";
import * as tables from "./table.js";

const { RUN, NETWORK, CLOCK, STOP } = tables;
const GROUPS: Settings[] = [RUN, NETWORK, CLOCK, STOP, ENVIRONMENT, PARTITION, OUTAGE, CHURN];

describe("the table of settings", () => {
  it("names choices that exist, and defaults within their range", () => {
    let checked = 0;
    for (const table of GROUPS) {
      for (const [name, setting] of Object.entries(table)) {
        for (const [chooser, names] of Object.entries(setting.of ?? {})) {
          const other = table[chooser];
          expect(other?.kind, `${name}: ${chooser}`).toBe("choice");
          if (other?.kind === "choice")
            expect(choicesOf(other)).toEqual(expect.arrayContaining([...names]));
        }
        if (setting.kind === "number" && setting.default !== undefined) {
          const { range, default: byDefault } = setting;
          const values = typeof byDefault === "number" ? [byDefault] : Object.values(byDefault);
          expect(Math.min(...values), name).toBeGreaterThanOrEqual(range.min);
          expect(Math.max(...values), name).toBeLessThanOrEqual(range.max);
          checked++;
        }
      }
    }
    expect(checked).toBeGreaterThan(15);
  });

  it("lists the settings that follow a kind of latency, in the order of its flag", () => {
    expect(settingsOfChoice(NETWORK, "latency", "zones")).toEqual([
      "latencyMs",
      "latencyMsAcross",
      "latencySigma",
    ]);
  });
});

describe("SettingsReader", () => {
  const read = (given: object): SettingsReader<typeof NETWORK> =>
    new SettingsReader(NETWORK, given, fieldIn("network"));

  it("takes the default that belongs to a choice", () => {
    expect(read({ topology: "ring" }).number("degree")).toBe(1);
    expect(read({ topology: "k-out" }).number("degree")).toBe(8);
    expect(read({ latency: "zones", selection: "uniform" }).number("latencySigma")).toBe(0.1);
  });
});
