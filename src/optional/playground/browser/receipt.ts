/**
 * The "receipt" of a run, with which a reader can reproduce it: the editable command line, and whether the run's digest
 * (a hash of the result) matches the one in the shared link or report.
 */
import type { RunRecord } from "../../../records/run/record.js";
import { commandLine, type Address, type Command } from "../../../report/playground/address.js";
import { shellWords } from "../../../shared/shell.js";
import { make } from "../../../browser/dom.js";

export interface Verdict {
  /** The digests match ("fine"), they differ ("wrong"), or there is none to compare with ("plain"). */
  readonly state: "fine" | "wrong" | "plain";
  readonly text: string;
}

/**
 * Compares a run's digest with the expected one.
 * @param address the parsed link, which may carry the expected digest and the version that produced it
 * @param version the hearsay version of this page; undefined when embedded in a report
 */
export function verdictOf(digest: string, address: Address, version: string | undefined): Verdict {
  const source = version === undefined ? "the run in this report" : "the link";
  if (address.digest === undefined) {
    return { state: "plain", text: "This command gives the same digest on any machine." };
  }
  if (address.digest === digest) return { state: "fine", text: `✓ The same digest as ${source}.` };
  // A link without a version counts as made with this one.
  const isOtherVersion = version !== undefined && (address.version ?? version) !== version;
  const text = isOtherVersion
    ? `This link was made with ${address.version}, and this version gives a different result.`
    : `This result differs from that of ${source}, whose digest is ${address.digest}.`;
  return { state: "wrong", text: `✕ ${text}` };
}

/** The digest of the first trial. */
export function digestOf({ arms: variants }: RunRecord): string {
  return variants[0]!.trials[0]!.digest;
}

export class Receipt {
  readonly #line = make("code.pg-command", {
    contenteditable: "plaintext-only",
    role: "textbox",
    "aria-label": "Command",
    spellcheck: "false",
    autocapitalize: "off",
  });
  readonly #digest = make("p.pg-digest");
  readonly element = make(
    "div.pg-receipt",
    {},
    make("small", {}, "The equivalent command. Edit it and press Enter."),
    this.#line,
    this.#digest,
  );

  /** @param onEdit receives the arguments of `hearsay run` */
  constructor(onEdit: (words: readonly string[]) => void) {
    this.#line.addEventListener("keydown", (event) => {
      if (event.key !== "Enter") return;
      event.preventDefault();
      this.#digest.replaceChildren();
      onEdit(shellWords(this.#line.textContent.replace(/^\s*(npx\s+)?(hearsay\s+)?run\s/, "")));
    });
  }

  show(command: Command): void {
    // One span per flag, so that the line wraps before a flag and never between its dashes.
    const chunks = commandLine(command).split(/ (?=--)/);
    const spans = chunks.map((chunk) => make("span", {}, chunk));
    const spacedSpans = spans.flatMap((span, index) => (index === 0 ? [span] : [" ", span]));
    this.#line.replaceChildren(...spacedSpans);
    this.#digest.replaceChildren();
  }

  showDigest(digest: string, { state, text }: Verdict): void {
    this.#digest.replaceChildren(
      "Digest ",
      make("code", {}, digest),
      make<"span">(`span.pg-${state}`, {}, text),
    );
  }
}
