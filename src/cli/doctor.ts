/** `hearsay doctor`: what on this machine will spoil a measurement, one line each. */
import type { Finding } from "../gate/doctor.js";
import { EXIT } from "./terminal/exit.js";
import { renderTable } from "../report/formats/text-table.js";
import { defineCommand } from "./frame/command.js";
import { jsonText } from "./frame/result.js";
import { printableLines } from "../report/escape.js";

const HELP = `
Takes half a second. Exits: 0, or 3 with --strict when a line says bad.

Examples:
  hearsay doctor
  hearsay doctor --strict --json
`;

export const doctorCommand = defineCommand({
  name: "doctor",
  summary: "what on this machine will spoil a measurement",
  description: "Look at clock rates, cores, quotas, memory, clock and flags; say what to mend.",
  flags: (command) => command.option("--strict", "exit 3 when a line says bad"),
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
});

export function renderFindings(findings: readonly Finding[]): string {
  const columns = ["", "", "found", "what to do"].map((title) => ({
    title,
    align: "left" as const,
  }));
  const rows = findings.map(({ name, level, found, advice }) => [level, name, found, advice]);
  const count = (level: Finding["level"]): number =>
    findings.filter((finding) => finding.level === level).length;
  const last = `${count("ok")} ok, ${count("warn")} warn, ${count("bad")} bad`;
  return `${renderTable(columns, rows)}\n${last}`;
}
