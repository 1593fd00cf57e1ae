/**
 * `npm run docs -- [--check] [WORDS]` writes every part of the docs that comes from a simulation or from the program's
 * own texts, or only those whose test has the words in its name. With --check it changes nothing, and fails where a part
 * is out of date. Measured times are not among these: their benches write them.
 */
import { spawnSync } from "node:child_process";
import { parseArgs } from "node:util";

/** The tests that call `expectGenerated`. */
const TESTS = [
  "test/docs/reference",
  "test/docs/traced-message",
  "test/docs/tables",
  "test/docs/fidelity",
  "test/models/trust",
];

const options = { check: { type: "boolean" } } as const;
const { values, positionals } = parseArgs({ options, allowPositionals: true });
const only = positionals.length === 0 ? [] : ["-t", positionals.join(" ")];
const env = { ...process.env, HEARSAY_FULL: "1", HEARSAY_RENEW: values.check ? "" : "1" };
const vitest = ["node_modules/vitest/vitest.mjs", "run", ...TESTS, ...only];
process.exitCode = spawnSync(process.execPath, vitest, { env, stdio: "inherit" }).status ?? 1;
