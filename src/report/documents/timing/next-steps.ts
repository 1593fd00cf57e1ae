/** The section of a failed gate's page that says how to find the cause, and how to accept the change. */
import { acceptAdvice } from "../../../records/timing/accept-advice.js";
import type { TimingOptions } from "../../../records/timing/ending.js";
import type { TimingRecord } from "../../../records/timing/record.js";
import { argumentsOf } from "../../command-text.js";
import { type Block, text, type Section } from "../../content.js";
import { judgedRows } from "./listed.js";
import { failsRun, type Measured } from "./rows.js";
import { escape } from "../../escape.js";

/** A stored record does not know the accept file, so its page assumes a new one. */
const NEW_FILE = { path: "hearsay.accept.yaml", text: "" };

export function nextSteps(
  records: readonly TimingRecord[],
  all: readonly Measured[],
  { accepted = [], advice: given }: TimingOptions,
): Section[] {
  const gates = records.filter(({ header }) => header.purpose === "gate");
  const advice =
    given ??
    acceptAdvice(
      gates.flatMap(({ rows }) => rows),
      accepted,
      NEW_FILE,
    );
  if (advice === undefined) return [];
  const command = judgedRows(all).find(failsRun)?.record.header.command ?? "";
  const args = argumentsOf(command);
  const canProfile = args[0] === "gate" && !args.includes("--profile");
  // These flags would hide the profile.
  const shown = command.replaceAll(/ --(json|quiet|no-report)(?= |$)/g, "");
  const profile = [text("To see where the time goes:"), text(`${shown} --profile`, "command")];
  const yaml = advice.lines.map(escape).join("\n");
  const accept: Block[] = [
    text(advice.lead),
    { kind: "html", html: `<pre class="command">${yaml}</pre>` },
  ];
  const blocks = [...(canProfile ? profile : []), ...accept];
  return [{ id: "next", name: "Next", title: "What to do next", blocks }];
}
