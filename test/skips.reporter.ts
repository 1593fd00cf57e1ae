/** Prints why tests were skipped. Vitest's default reporter does so only for a few of them. */
import type { Reporter, TestCase } from "vitest/node";

export default class SkipReasons implements Reporter {
  readonly #counts = new Map<string, number>();

  onTestCaseResult(test: TestCase): void {
    const result = test.result();
    // A test that a filter leaves out has no note.
    if (result.state !== "skipped" || result.note === undefined) return;
    const line = `${test.module.relativeModuleId}: ${result.note}`;
    this.#counts.set(line, (this.#counts.get(line) ?? 0) + 1);
  }

  onTestRunEnd(): void {
    for (const [line, count] of this.#counts) console.log(`skipped ${count} in ${line}`);
    this.#counts.clear();
  }
}
