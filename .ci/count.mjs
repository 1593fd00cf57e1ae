/**
 * `node .ci/count.mjs STATUS REPORT...` prints the sum of vitest's reports, and fails unless all went well.
 * It is JavaScript, because it also runs when the pinned Node could not be installed.
 */
import { existsSync, readFileSync } from "node:fs";

const [status, ...files] = process.argv.slice(2);
let [passed, failed, skipped] = [0, 0, 0];
for (const file of files) {
  const report = existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : undefined;
  // A part that ran no test counts as one failure.
  if (!report?.numTotalTests) failed++;
  if (report === undefined) continue;
  passed += report.numPassedTests;
  failed += report.numFailedTests;
  skipped += report.numPendingTests + report.numTodoTests;
}
// So does a failure outside the tests: a file that does not load, or a check.
if (status !== "0" && failed === 0) failed++;
console.log(`${passed} passed, ${failed} failed, ${skipped} skipped`);
process.exitCode = failed === 0 ? 0 : 1;
