/** `hearsay doctor`: checks whether this machine is suitable for benchmarking. */
import type { Finding } from "../harness/doctor/doctor.js";
import { EXIT } from "./terminal/exit.js";
import { renderTable } from "../report/formats/text-table.js";
import { jsonText } from "./frame/result.js";
import { printableLines } from "../report/escape.js";
import type { CommandDefinition } from "./frame/command.js";

const HELP = `
Takes about half a second. Each check reports ok, warn or bad.

Examples:
  hearsay doctor
  hearsay doctor --strict --json
`;

export const doctorCommand: CommandDefinition = {
  name: "doctor",
  summary: "check whether this machine is fit for benchmarking",
  description: "Check CPU speed, cores, quotas, memory, clock and flags. Print what to fix.",
  flags: (command) => command.option("--strict", "exit 3 when a check is bad"),
  common: ["json"],
  help: HELP,
  run: async (context, flags: { strict?: true }) => {
    const { observed, findings } = await context.examineMachine();
    const isBad = findings.some(({ level }) => level === "bad");
    return {
      json: () => printableLines(jsonText({ findings, observed })),
      summary: () => printableLines(renderFindings(findings)),
      exit: isBad && flags.strict === true ? EXIT.undecided : EXIT.fine,
    };
  },
};

export function renderFindings(findings: readonly Finding[]): string {
  const columns = ["", "", "found", "what to do"].map((title) => ({
    title,
    align: "left" as const,
  }));
  const rows = findings.map(({ name, level, found, advice }) => [level, name, found, advice]);
  const count = (level: Finding["level"]): number =>
    findings.filter((finding) => finding.level === level).length;
  const totals = `${count("ok")} ok, ${count("warn")} warn, ${count("bad")} bad`;
  return `${renderTable(columns, rows)}\n${totals}`;
}
