/** Renders gauges in the OpenMetrics 1.0 text format. Missing values are omitted, because the format has no null. */

export interface Family {
  /** The metric's name. It ends with the unit, if there is one: "seconds", "bytes" or "ratio". */
  readonly name: string;
  readonly help: string;
  readonly samples: readonly Sample[];
}

export interface Sample {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number | null;
}

/** Families without a sample are left out. */
export function renderOpenMetrics(families: readonly Family[]): string {
  const blocks = families.map(({ name, help, samples }) => {
    const lines = samples.flatMap(({ labels, value }) =>
      value === null ? [] : [`${name}${labelText(labels)} ${numberText(value)}`],
    );
    if (lines.length === 0) return "";
    const unit = /_(seconds|bytes|ratio)$/.exec(name)?.[1];
    const unitLine = unit === undefined ? [] : [`# UNIT ${name} ${unit}`];
    const about = [`# TYPE ${name} gauge`, ...unitLine, `# HELP ${name} ${escapeLabel(help)}`];
    return `${[...about, ...lines].join("\n")}\n`;
  });
  return `${blocks.join("")}# EOF\n`;
}

/** GitLab reads "#" as the start of a comment, also within quotes, and then refuses the whole file. */
function labelText(labels: Readonly<Record<string, string>>): string {
  const pairs = Object.entries(labels).map(
    ([key, value]) => `${key}="${escapeLabel(value).replaceAll("#", "%23")}"`,
  );
  return pairs.length === 0 ? "" : `{${pairs.join(",")}}`;
}

/**
 * Escapes backslash, quote and line feed, as section 3.1 of the format requires. Lone surrogates
 * are not valid UTF-8.
 */
function escapeLabel(text: string): string {
  return text
    .toWellFormed()
    .replaceAll("\\", "\\\\")
    .replaceAll('"', '\\"')
    .replaceAll("\n", "\\n");
}

function numberText(value: number): string {
  if (Number.isFinite(value)) return String(value);
  return Number.isNaN(value) ? "NaN" : value > 0 ? "+Inf" : "-Inf";
}
