/** Opens a user's filter or sampler in a thread of a trial. Worker 0 checks it first, once for each load. */
import type { RunningFilter } from "../../../protocols/inspection.js";
import type { Protocol } from "../../../protocols/protocol.js";
import { rowWordsOf } from "../../../protocols/shared/filters.js";
import { parametersByName } from "../../../protocols/shared/measure.js";
import { fileRoundMs, type FilterFile } from "../../../shared/filter-file.js";
import type { SamplePeers } from "../../../kernels/filter-slot.js";
import type { TrialTask } from "../../../simulator/engine/trial-run.js";
import { checkInPlace } from "./check-in-place.js";
import { importFilter, type Exports } from "./exports.js";
import { openInPlace } from "./in-place.js";
import { withOwnModules } from "./isolated.js";
import { filterMachine, type Machine } from "./machine.js";
import { checkOwnState, countingBuffers, openOwnState } from "./own-state.js";
import type { Load } from "./sample-load.js";
import { checkSampler, samplerMachine, startSampler } from "./sampler.js";

type Job = Pick<TrialTask, "plan" | "seed" | "worker"> & { readonly memory: WebAssembly.Memory };

const checked = new Set<string>();
/** By URL, so that all trials of a thread call the same functions, which V8 has optimised. */
const scripts = new Map<string, Exports>();

/** A thread imports the file in its first trial only, so the import must depend on neither its seed nor its time. */
async function loadScript(
  { file, code, form }: FilterFile,
  machine: Machine,
): Promise<Exports | undefined> {
  if (typeof code !== "string") return undefined;
  const load = () => machine.importing(file, () => withOwnModules(() => importFilter(file, code)));
  if (!scripts.has(code))
    scripts.set(code, await (form === "own-state" ? countingBuffers(load) : load()));
  return scripts.get(code);
}

/** @throws InputError with one line that names the file */
export async function openFilter(
  filter: FilterFile,
  protocol: Protocol,
  job: Job,
): Promise<RunningFilter> {
  const { plan, memory, worker, seed } = job;
  const { nodes } = plan;
  const {
    filterBits: bits = 0,
    updates = 0,
    updatesPerRound = 0,
  } = parametersByName(plan, protocol.parameters);
  const load: Load = {
    nodes,
    bits,
    rowBytes: 4 * rowWordsOf(filter.form, bits),
    updates,
    updatesPerRound,
  };
  const isInPlace = filter.form === "in-place";
  const checkKey = JSON.stringify([filter.key, bits, updates, updatesPerRound]);
  const script = await loadScript(filter, filterMachine);
  filterMachine.script = script;
  filterMachine.unfiredDelayMs = 0;
  filterMachine.roundMs = fileRoundMs(plan.clock);
  if (worker === 0 && !checked.has(checkKey)) {
    (isInPlace ? checkInPlace : checkOwnState)(filter, script, load);
    checked.add(checkKey);
  }
  filterMachine.restart(seed);
  if (isInPlace) return { addUnseen: openInPlace(filter, script, { memory, worker, nodes }) };
  return openOwnState(filter, script, load, { memory, rowsAt: plan.fields["filters"]!.at });
}

/** @throws InputError with one line that names the file */
export async function openSampler(
  sampler: FilterFile,
  { plan, memory, seed }: Job,
): Promise<SamplePeers> {
  const script = await loadScript(sampler, samplerMachine);
  const code = script ?? (sampler.code as WebAssembly.Module);
  samplerMachine.script = script;
  samplerMachine.unfiredDelayMs = 0;
  samplerMachine.roundMs = fileRoundMs(plan.clock);
  const checkKey = JSON.stringify([sampler.key, plan.nodes]);
  if (!checked.has(checkKey)) checkSampler(sampler.file, code, plan);
  checked.add(checkKey);
  const hasState = new Uint8Array(memory.buffer, plan.fields["hasSamplerState"]!.at, plan.nodes);
  return startSampler(sampler.file, code, plan, {
    seed,
    words: new Uint32Array(memory.buffer),
    hasState,
  });
}

/** Call it after a trial. It gives the longest timer of these files that never fired, or 0. */
export function unfiredDelayMs(filter?: FilterFile, sampler?: FilterFile): number {
  const machines = [filter && filterMachine, sampler && samplerMachine];
  for (const machine of machines) machine?.endTrial();
  return Math.max(...machines.map((machine) => machine?.unfiredDelayMs ?? 0));
}
