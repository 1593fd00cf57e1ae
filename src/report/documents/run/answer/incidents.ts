/**
 * Notes on what the figures of a run hide: messages that full queues dropped, and faults or
 * settings without effect.
 */
import { formatCount } from "../../../../shared/units.js";
import { sum } from "../../../../shared/statistics/sum.js";
import { lateEvents } from "../../../../records/run/trial-end.js";
import type { Run } from "../runs.js";
import { timeText } from "../values.js";

/** If more runs than this are affected, one note summarises them. */
const NOTES_MAX = 3;

/** Names a single fault, or counts several ("3 faults"). Empty if there are none. */
export function faultsText(run: Run): string {
  const [first = "", ...more] = faultNames(run);
  return more.length === 0 ? first : `${more.length + 1} faults`;
}

/** "no node had the role leader at that time in 2 of 5 trials"; "" when each role had a node. */
export function vacancyText({ trials }: Run): string {
  const vacant = trials.filter(({ vacantRoles }) => vacantRoles !== undefined);
  if (vacant.length === 0) return "";
  const roles = [...new Set(vacant.flatMap(({ vacantRoles = [] }) => vacantRoles))].join(" or ");
  const inSomeTrials =
    vacant.length === trials.length ? "" : ` in ${vacant.length} of ${trials.length} trials`;
  return `no node had the role ${roles} at that time${inSomeTrials}, so the fault had no effect`;
}

function untrackedText({ trials }: Run): string {
  const untrackedTrials = trials.filter(({ untrackedRoles }) => untrackedRoles !== undefined);
  if (untrackedTrials.length === 0) return "";
  const roles = [
    ...new Set(untrackedTrials.flatMap(({ untrackedRoles = [] }) => untrackedRoles)),
  ].join(" or ");
  return `in ${untrackedTrials.length} of ${trials.length} trials the fault on role ${roles} hit only nodes that the model does not track, so the fault went undetected. Increase the "subjects" parameter`;
}

/** The model's own reason for being unsure of a trial's result; "" if it gave none. */
function unsureText({ trials }: Run): string {
  return trials.find(({ unsure }) => unsure !== undefined)?.unsure?.why ?? "";
}

function dropsText({ trials }: Run): string {
  const drops = sum(trials.map(({ queueDrops = 0 }) => queueDrops));
  if (drops === 0) return "";
  const dropsPerTrial = Math.ceil(drops / trials.length);
  return `full queues dropped ${formatCount(dropsPerTrial)} ${dropsPerTrial === 1 ? "message" : "messages"} per trial. environment.queueMs sets how long a message may wait for a link`;
}

/** The warnings about settings, such as those without effect. One that only some trials have says how many. */
function idleText({ trials }: Run): string {
  const warnings = trials.flatMap(({ idleSettings = [] }, trial) =>
    idleSettings.map((text) => ({ text, trial })),
  );
  // A share that a warning quotes differs between trials. The first trial's stands for all.
  const alike = Map.groupBy(warnings, ({ text }) => text.replace(/\d+ %/g, ""));
  const texts = [...alike.values()].map((group) => {
    const count = new Set(group.map(({ trial }) => trial)).size;
    const { text } = group[0]!;
    return count === trials.length ? text : `in ${count} of ${trials.length} trials, ${text}`;
  });
  return texts.join("; ");
}

/** The notes for all runs. Each function in the list describes one kind of incident in a run, or returns "". */
export function incidentNotes(runs: readonly Run[]): string[] {
  return [unsureText, vacancyText, untrackedText, dropsText, idleText].flatMap((textOf) => {
    const affected = runs.filter((run) => textOf(run) !== "");
    const texts = new Set(runs.map(textOf));
    // If all runs have the same text, one note without a run label is enough.
    if (texts.size === 1) return affected.length === 0 ? [] : [...texts];
    const notes = affected.map((run) => `${run.label}: ${textOf(run)}`);
    if (notes.length <= NOTES_MAX) return notes;
    return [`${notes[0]}; the same applies to ${notes.length - 1} more runs`];
  });
}

/** The faults that happened in a run: "node 5 down", "30 % cut off for 20 s". */
export function faultNames({ record }: Run): string[] {
  const { scenario } = record;
  // Late events were scheduled for after the end of the trials, so they never happened.
  const late = lateEvents(record);
  const events = (scenario.events ?? [])
    .filter((event) => event.name !== "" && !late.includes(event))
    .map(({ name, from, until }) => {
      const isPermanentOrInstant = until === null || until === from;
      return isPermanentOrInstant ? name : `${name} for ${timeText(scenario, until - from)}`;
    });
  return [...new Set(events), ...("churn" in scenario.network ? ["churn"] : [])];
}
