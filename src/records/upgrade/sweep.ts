/** Gives the record of a sweep of any release today's form. */
import type { StoredScenario } from "../run/record.js";
import type { StoredSweep, SweepRecord, SweptRun } from "../sweep/record.js";
import { upgradeSweptRun } from "../upgrade-results.js";
import { upgradeScenario } from "./scenario.js";
import { withTimeNames } from "./times.js";

export function upgradeSweep(stored: StoredSweep): SweepRecord {
  const storedTexts = new Map(Object.entries(stored.measures ?? {}));
  const texts = new Map(storedTexts);
  const runs = stored.runs.map(upgradeSweptRun).map((run) => {
    const own = run.scenario ?? sweptFields(stored, run);
    const given = { ...stored.scenario, ...own } as StoredScenario;
    const { protocol } = given;
    const described = { scenario: given, measures: storedTexts.get(protocol) };
    const { scenario, measures } = upgradeScenario(described, run.summary);
    if (measures !== undefined) texts.set(protocol, { ...texts.get(protocol), ...measures });
    const added = Object.entries(scenario).filter(
      ([field, value]) => value !== given[field as keyof StoredScenario],
    );
    return {
      ...run,
      summary: withTimeNames(run.summary, measures),
      ...(run.trialValues && { trialValues: withTimeNames(run.trialValues, measures) }),
      scenario: { ...own, ...Object.fromEntries(added) },
    };
  });
  // Only fields that every run overrides may be added to the shared scenario.
  const { answer, omitted, workload } = upgradeScenario({ scenario: stored.scenario }, {}).scenario;
  return {
    ...stored,
    scenario: { ...stored.scenario, answer, omitted, workload },
    ...(texts.size > 0 && { measures: Object.fromEntries(texts) }),
    runs,
  };
}

/** Early releases had one scenario for the whole sweep. Rebuilds the entries in which a run's scenario differs. */
function sweptFields(
  { settings, scenario }: StoredSweep,
  { values, summary, nodes }: SweptRun,
): Partial<StoredScenario> {
  // For the prefix "network.", the swept field "network.lossRatio" gives { lossRatio: this run's value }.
  const sweptValuesUnder = (prefix: string) =>
    Object.fromEntries(
      settings.flatMap(({ field }, at) =>
        field.startsWith(prefix) ? [[field.slice(prefix.length), values[at]!]] : [],
      ),
    );
  // The run's clock is not stored, but the names of its measures reveal it.
  const names = Object.keys(summary);
  const hasEventClock =
    names.includes("bytesPerNodeSecond") || names.some((name) => name.startsWith("latencyMsTo"));
  const protocolIndex = settings.findIndex(({ field }) => field === "protocol");
  return {
    nodes,
    protocol: protocolIndex < 0 ? scenario.protocol : String(values[protocolIndex]),
    parameters: { ...scenario.parameters, ...sweptValuesUnder("parameters.") },
    network: { ...scenario.network, ...sweptValuesUnder("network.") },
    clock: { ...scenario.clock, kind: hasEventClock ? "event" : "round" },
  };
}
