/** Renders test cases as JUnit XML. */
import { escape } from "../escape.js";
import { sum } from "../../shared/statistics/sum.js";

export interface JunitCase {
  readonly suite: string;
  readonly name: string;
  readonly seconds: number;
  readonly outcome: "passed" | "failure" | "error" | "skipped";
  /** The reason in one line; empty for a case that passed. */
  readonly message: string;
}

/** Suites in the order of their first case. */
export function renderJunit(name: string, cases: readonly JunitCase[]): string {
  const suites = [...new Set(cases.map(({ suite }) => suite))];
  const body = suites.map((suite) => {
    const suiteCases = cases.filter((each) => each.suite === suite);
    return `  <testsuite name="${escape(suite)}" ${countsOf(suiteCases)}>\n${suiteCases.map(caseOf).join("")}  </testsuite>\n`;
  });
  return `<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="${escape(name)}" ${countsOf(cases)}>
${body.join("")}</testsuites>
`;
}

function countsOf(cases: readonly JunitCase[]): string {
  const count = (outcome: JunitCase["outcome"]): number =>
    cases.filter((each) => each.outcome === outcome).length;
  const seconds = sum(cases, (each) => each.seconds);
  return `tests="${cases.length}" failures="${count("failure")}" errors="${count("error")}" skipped="${count("skipped")}" time="${decimal(seconds)}"`;
}

function caseOf({ suite, name, seconds, outcome, message }: JunitCase): string {
  const open = `    <testcase classname="${escape(suite)}" name="${escape(name)}" time="${decimal(seconds)}"`;
  if (outcome === "passed") return `${open}/>\n`;
  // GitLab shows the element's content, and others its attribute.
  const reason = escape(message);
  return `${open}>\n      <${outcome} message="${reason}">${reason}</${outcome}>\n    </testcase>\n`;
}

/** Formats without an exponent, because not all JUnit readers accept one. */
function decimal(seconds: number): string {
  return seconds.toFixed(9).replace(/\.?0+$/, "");
}
