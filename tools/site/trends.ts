/** The trend pages of the site. They are rendered from stored records, in the root of the repository. */
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, existsSync } from "node:fs";
import { join } from "node:path";

/** Written by .github/workflows/hearsay-history.yml. */
const MAIN_RECORDS = "origin/hearsay-history:records";
/** Written by tools/sample-trend.ts. */
export const SAMPLE_RECORDS = "reports/sample-trend";

interface TrendPage {
  readonly title: string;
  readonly page: string;
  /** Puts the records into an empty history folder. */
  readonly fill: (store: string) => void;
}

const MAIN: TrendPage = {
  title: "Trend of main",
  page: "trend.html",
  fill(store) {
    execFileSync("git", [
      "archive",
      "--prefix=records/",
      "-o",
      join(store, "records.tar"),
      MAIN_RECORDS,
    ]);
    execFileSync("tar", ["-xf", "records.tar"], { cwd: store });
  },
};

const SAMPLE: TrendPage = {
  title: "Sample trend",
  page: "samples/trend.html",
  fill: (store) => cpSync(SAMPLE_RECORDS, join(store, "records"), { recursive: true }),
};

/** The pages whose records this clone has. */
export function trendPages(): TrendPage[] {
  const hasHistory = spawnSync("git", ["cat-file", "-e", MAIN_RECORDS]).status === 0;
  return [...(hasHistory ? [MAIN] : []), ...(existsSync(SAMPLE_RECORDS) ? [SAMPLE] : [])];
}
