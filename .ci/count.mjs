/**
 * `node .ci/count.mjs STATUS REPORT...` prints the failed tests and the sum of vitest's reports. It fails unless all went well.
 */
import { existsSync, readFileSync } from "node:fs";

/** Repeats the failures of one test file, so that they stand at the end of a long log. */
function printFailures({ name, message, assertionResults }) {
  const print = (what, text) =>
    console.log(`ci: FAILED ${what}\n  ${text.split("\n")[0].slice(0, 300)}`);
  if (message) print(name, message);
  for (const test of assertionResults)
    if (test.status === "failed")
      print(`${name} > ${test.fullName}`, test.failureMessages[0] ?? "");
}

const [status, ...files] = process.argv.slice(2);
let passed = 0;
let failed = 0;
let skipped = 0;
for (const file of files) {
  const report = existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : undefined;
  // A part that ran no test counts as one failure.
  if (!report?.numPassedTests && !report?.numFailedTests) failed++;
  if (report === undefined) continue;
  report.testResults.forEach(printFailures);
  passed += report.numPassedTests;
  failed += report.numFailedTests;
  // Of a file whose tests were chosen by name, the others have run in another part.
  if (!file.endsWith(".chosen.json")) skipped += report.numPendingTests + report.numTodoTests;
}
// So does a failure outside the tests: a file that does not load, or a check.
if (status !== "0" && failed === 0) failed++;
console.log(`${passed} passed, ${failed} failed, ${skipped} skipped`);
process.exitCode = failed === 0 ? 0 : 1;
