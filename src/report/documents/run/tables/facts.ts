/** Lists a run's settings and machine details as name-value pairs, for tables and comparisons. */
import { environmentFacts, type Facts } from "../../../environment-facts.js";
import { formatValue } from "../../../format.js";
import type { Run } from "../runs.js";

export function settingsOf({ record: { id, createdAt, status, scenario } }: Run): Facts {
  const { title, protocol, nodes, clock, seed, trials } = scenario;
  const isEvent = clock.kind === "event";
  return new Map<string, string | number | boolean>([
    ["record", id],
    ["created", createdAt.slice(0, 19).replace("T", " ")],
    ["status", status],
    ["title", title],
    ["protocol", protocol],
    ["nodes", formatValue(nodes, "count")],
    ["clock", clock.kind],
    ["tick", isEvent ? `${clock.tickMs} ms` : "–"],
    ["period", isEvent ? formatValue(clock.periodTicks * clock.tickMs, "duration") : "1 round"],
    ["first seed", seed],
    ["trials asked for", trials],
    ...groupedSettings(scenario).map(({ label, value }) => [label, value] as const),
  ]);
}

/** A parameter and a setting of the network may have the same name, so their labels begin with their group. */
export function groupedSettings({ parameters, choices, network }: Run["record"]["scenario"]) {
  return Object.entries({ parameter: { ...parameters, ...choices }, network }).flatMap(
    ([group, values]) =>
      Object.entries(values).map(([name, value]) => ({ label: `${group} ${name}`, name, value })),
  );
}

export function environmentOf({ record: { environment } }: Run): Facts {
  return environmentFacts(environment);
}
