/** Formats a report's provenance (machines and commands), and defines its status symbols. */
import type { Environment } from "../records/head.js";
import { formatBytes } from "../shared/units.js";
import { argumentsOf } from "./command-text.js";
import { escape, printable } from "./escape.js";
import { plural } from "./format.js";

export interface Origin {
  readonly environment: Environment;
  readonly command: string;
}

/** The symbol for each state of a report. "undecided" means that the measurements prove nothing. */
export const MARKS = { wrong: "✗", missed: "✕", partial: "△", undecided: "?", fine: "✓" } as const;

/** Further commands are collapsed, so that the results come first. */
const COMMANDS_SHOWN = 3;

/** "Node 26.10.0 (V8 14.6) · Linux x64 · AMD EPYC, 2 cores, 8 GiB memory · commit 1a2b3c". */
export function machineLine(environment: Environment): string {
  const { node, v8, bun, os, arch, cpu, cores, memoryBytes, commit, dirty } = environment;
  const parts = [
    bun === undefined ? `Node ${node} (V8 ${v8})` : `Bun ${bun}`,
    `${os} ${arch}`,
    `${cpu}, ${plural(cores, "core")}, ${formatBytes(memoryBytes)} memory`,
  ];
  if (commit !== null) {
    parts.push(`commit ${commit.slice(0, 12)}${dirty === true ? " with changes" : ""}`);
  }
  return printable(parts.join(" · "));
}

/** A warning if any record was measured with --quick. */
export function quickNotes(records: readonly Origin[]): string[] {
  const isQuick = records.some(({ command }) => argumentsOf(command).includes("--quick"));
  return isQuick ? ["This was measured with --quick, which is too short for a verdict."] : [];
}

/** Sorts by the time of the run. The order of a shell's glob means nothing, because records are named by a hash. */
export function oldestFirst<T extends { readonly createdAt: string }>(records: readonly T[]): T[] {
  return records.toSorted((a, b) => Date.parse(a.createdAt) - Date.parse(b.createdAt));
}

/** One line per distinct machine. */
export function machineLines(records: readonly Origin[]): string[] {
  return [...new Set(records.map(({ environment }) => machineLine(environment)))];
}

/** A browser would break the line after any hyphen, so each word gets its own box. */
export function commandMarkup(command: string): string {
  const words = escape(command).replace(/\S*-\S*/g, "<span>$&</span>");
  return `<pre class="command" tabindex="0"><code>${words}</code></pre>`;
}

/** Lists each command once. If there are many, all but the first ones are collapsed. */
export function renderCommands(records: readonly Origin[]): string {
  const commands = [...new Set(records.map(({ command }) => printable(command)))];
  const shown = commands.map(commandMarkup);
  const rest = shown.splice(COMMANDS_SHOWN);
  if (rest.length > 0) {
    shown.push(
      `<details><summary>${plural(rest.length, "more command")}</summary>\n${rest.join("\n")}\n</details>`,
    );
  }
  return shown.join("\n");
}
