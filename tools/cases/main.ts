/**
 * `npm run cases -- NAME ...`: adds cases to test/cases/NAME.jsonl. It searches for scenarios that reach the steps of the
 * protocol, puts each small error into these steps, and stores a scenario when the stored cases miss an error that it
 * notices. Then `npx vitest run test/cases -u` stores their outcomes.
 */
import { writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import type { Protocol } from "../../src/protocols/protocol.js";
import { findProtocol } from "../../src/protocols/registry.js";
import { seededStream } from "../../src/shared/seeded.js";
import { fileOf, readCases } from "../../test/cases/run-case.js";
import { buildScript } from "./bundle.ts";
import { Search, type Found } from "./search.ts";
import { cover, Judge, likeliest, placesOf, type Place } from "./select.ts";

const { values: flags, positionals: names } = parseArgs({
  allowPositionals: true,
  options: {
    seed: { type: "string", default: "1" },
    /** Estimated time of the search for each protocol. */
    seconds: { type: "string", default: "10" },
    /** Prints the errors that no case notices. */
    survivors: { type: "boolean", default: false },
  },
});

/** The budgets for each error, in estimated ms: for stored cases, and for other cases. */
const STORED_MS = 150;
const OTHERS_MS = 100;
/** Stored cases may be longer than random cases. */
const STORED_TURNS_MAX = 50_000_000;

const script = await buildScript();
const search = new Search(script);
const judge = new Judge(script);
const places = placesOf(script);

async function addCases(protocol: Protocol): Promise<void> {
  const stored: Found[] = [];
  for (const [index, settings] of readCases(protocol.id).entries()) {
    const found = await search.runTrial(protocol.id, settings, STORED_TURNS_MAX);
    if (found === undefined) throw new Error(`${fileOf(protocol.id)}:${index + 1} cannot be run`);
    stored.push(found);
  }
  const stream = seededStream(Number(flags.seed), 0);
  const candidates = await search.run(protocol, stored, 1000 * Number(flags.seconds), stream);
  const own = places.filter(({ declaration }) => declaration.file.includes(`/${protocol.id}/`));
  const kept = new Set(stored);
  cover(candidates, kept, new Set(own.flatMap(({ probes }) => probes)));
  const survivors: Place[] = [];
  for (const place of own) {
    const others = candidates.filter((found) => !kept.has(found));
    const cases = [...likeliest(place, kept, STORED_MS), ...likeliest(place, others, OTHERS_MS)];
    const noticer = await judge.noticer(place, cases);
    if (noticer === undefined) survivors.push(place);
    else kept.add(noticer);
  }
  const lines = [...kept].map(({ settings }) => `${JSON.stringify(settings)}\n`);
  writeFileSync(fileOf(protocol.id), lines.join(""));
  console.log(
    `${protocol.id}: ${kept.size} cases, ${kept.size - stored.length} of them new; ` +
      `${survivors.length} of ${own.length} errors survive`,
  );
  if (flags.survivors) for (const place of survivors) console.log(lineOf(place));
}

function lineOf({ declaration: { file, start, end }, error }: Place): string {
  const text = script.text.slice(start, end);
  const line = text.split("\n")[error.line - 1]!.trim();
  return `  ${file}: ${line}   [${text.slice(error.start, error.end)} -> ${error.text}]`;
}

if (names.length === 0) throw new Error("name at least one protocol");
for (const name of names) {
  const protocol = findProtocol(name);
  if (protocol === undefined) throw new Error(`unknown protocol ${name}`);
  await addCases(protocol);
}
for (const [failure, settings] of search.failures) {
  console.log(`${failure}\n  ${JSON.stringify(settings)}`);
}
