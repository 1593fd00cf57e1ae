/** Exact rows as a whole: of behaviour, from a simulated command line, and of the sizes of files. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { brotliCompressSync, gzipSync } from "node:zlib";
import { afterAll, describe, expect, it } from "vitest";
import {
  behaviourRows,
  ownProtocols,
  type Ask,
} from "../../../src/harness/measures/exact/behaviour.js";
import { sizeRows } from "../../../src/harness/measures/exact/sizes.js";
import { moduleSize } from "../../../src/harness/measures/binary/size.js";
import type { TimingRow } from "../../../src/records/timing/record.js";
import { hashOf, lineOf, outcomesOf } from "../../outcomes.js";

const root = mkdtempSync(join(tmpdir(), "hearsay-exact-"));
afterAll(() => rmSync(root, { recursive: true }));

function folder(files: Readonly<Record<string, string | Uint8Array>>, name = "side"): string {
  const path = mkdtempSync(join(root, `${name}-`));
  for (const [file, content] of Object.entries(files)) {
    mkdirSync(dirname(join(path, file)), { recursive: true });
    writeFileSync(join(path, file), content);
  }
  return path;
}

const shown = (rows: readonly TimingRow[]): string[] =>
  rows.map(({ id, metric, verdict, exact, rounds, status }) =>
    [id, metric, status, verdict.state, exact?.base, exact?.head, rounds.length, verdict.note]
      .join(" ")
      .trimEnd(),
  );

interface Scenario {
  readonly name: string;
  readonly protocol: string;
  readonly trials: number;
}
const world = {
  suites: [] as Scenario[][],
  metrics: (_protocol: string, _isHead: boolean, _seed: number): object => ({}),
};

/** The command line of a side. */
const answer: Ask = (main, [command, file]) => {
  const protocols = [..."abcdefghij"].map((name) => ({ name }));
  if (command === "list") return Promise.resolve(JSON.stringify({ protocols }));
  const { scenarios } = JSON.parse(readFileSync(file!, "utf8")) as { scenarios: Scenario[] };
  world.suites.push(scenarios);
  const records = scenarios.map(({ name, protocol, trials }) => {
    const metrics = (seed: number) =>
      world.metrics(protocol, `${main}${protocol}`.includes("/head-"), seed);
    const finished = Array.from({ length: trials }, (__, seed) => ({
      digest: "123456789a",
      rounds: 7,
      metrics: metrics(seed),
    }));
    return { scenario: { name }, arms: [{ trials: finished }] };
  });
  return Promise.resolve(JSON.stringify(records.length === 1 ? records[0] : records));
};

describe("behaviour", () => {
  const settingsOf = (): string[] =>
    [
      ...new Set(world.suites.flat().map(({ name: _, protocol: __, ...rest }) => lineOf(rest))),
    ].sort();

  it("of eight changed protocols is averaged over seeds, where all values are above zero", async () => {
    world.suites = [];
    world.metrics = (name, isHead, seed) => ({
      messages: name === "a" ? 1 : 1 + Number(isHead),
      ...(name === "b" && seed === 3 && isHead ? {} : { bytes: 9 }),
    });
    const [base, head] = ["base", "head"].map((name) => folder({ "dist/cli/main.js": "" }, name));
    const rows = await behaviourRows({ base: base!, head: head! }, { runCli: answer });
    const some = shown(rows.filter(({ id }) => /\/[abij]$/.test(id)));
    expect([...settingsOf(), ...some, hashOf(lineOf(rows))].join("\n")).toMatchSnapshot();
  });

  it("of programs has their times of spreading or of detection", async () => {
    const node = readFileSync(join(import.meta.dirname, "../../programs/node.wasm"));
    const others = {
      "p/protocol.ts": "",
      "p/steps.ts": "",
      "q/protocol.ts": "",
      "text.wasm": "a",
      "deps/copy.wasm": node,
    };
    const [base, head] = ["base", "head"].map((name) =>
      folder({ ...others, "rumor.wasm": node, "watch.wasm": node }, name),
    );
    world.suites = [];
    world.metrics = (name, isHead) =>
      name.endsWith("watch.wasm")
        ? { firstKnows: isHead ? null : 5, falseAlarmsPerNodeHour: isHead ? 1.23456 : 0 }
        : { timeTo99: isHead ? 40 : null };
    expect(ownProtocols(base!)).toEqual(["p", "rumor.wasm", "watch.wasm"]);
    const rows = await behaviourRows(
      { base: base!, head: head! },
      { isUsersProject: true, runCli: answer },
    );
    expect([...settingsOf(), ...shown(rows), hashOf(lineOf(rows))].join("\n")).toMatchSnapshot();
  });
});

const sized = (bytes: readonly number[]): number[] => [
  ...(bytes.length < 128 ? [bytes.length] : [bytes.length | 128, bytes.length >> 7]),
  ...bytes,
];
const moduleOf = (...sections: (readonly number[])[]): Uint8Array =>
  Uint8Array.from([
    0,
    0x61,
    0x73,
    0x6d,
    1,
    0,
    0,
    0,
    ...sections.flatMap(([id, ...content]) => [id!, ...sized(content)]),
  ]);

describe("sizes", () => {
  it.each([
    [1005, null, "equivalent"],
    [995, null, "equivalent"],
    [994, null, "improved"],
    [1006, null, "advisory"],
    [1250, 0.25, "advisory within the limit of 25 %"],
    [1002, 0.0012345, "regressed over the limit of 0.123 %"],
  ])("from 1000 to %i bytes with the limit %s are %s", async (bytes, limit, wanted) => {
    const [base, head] = [1000, bytes].map((length) => folder({ a: "x".repeat(length) }));
    const [{ verdict }] = (await sizeRows(base!, head!, { files: ["a"], limit })) as [TimingRow];
    expect([`${verdict.state} ${verdict.note ?? ""}`.trim(), verdict.delta]).toEqual([
      wanted,
      Math.log(bytes / 1000),
    ]);
  });

  it("of several files add up, also compressed", async () => {
    const texts = [readFileSync(import.meta.filename), Buffer.from("b")];
    const base = folder({ "a.wasm": "" });
    const head = folder({ "a.wasm": texts[0]!.subarray(0, 3000), "b.wasm": texts[1]! });
    const parts = [texts[0]!.subarray(0, 3000), texts[1]!];
    const sum = (pack: (bytes: Buffer) => Buffer): number =>
      parts.reduce((total, bytes) => total + pack(bytes).length, 0);
    const rows = await sizeRows(base, head, { files: ["*.wasm"], limit: null });
    expect(rows.map(({ exact }) => exact!.head)).toEqual([
      3001,
      sum((bytes) => gzipSync(bytes, { level: 9 })),
      sum(brotliCompressSync),
    ]);
    expect(lineOf(rows[0])).toMatchSnapshot();
    await expect(sizeRows(base, head, { files: [root], limit: null })).rejects.toThrow(
      "must be a relative path",
    );
  });

  it("of modules name the sections and the 20 functions that changed most", async () => {
    const built = (extra: number): Uint8Array => {
      const indexes = Array.from({ length: 21 }, (_, index) => index);
      const names = indexes.flatMap((index) => [1, 97 + index, 0, index]);
      const bodies = indexes.flatMap((index) =>
        sized(Array<number>(1 + extra * (index + 1)).fill(1)),
      );
      return moduleOf([7, 21, ...names], [10, 21, ...bodies], [11 + extra, 0]);
    };
    const rows = await sizeRows(folder({ "a.wasm": built(0) }), folder({ "a.wasm": built(1) }), {
      files: ["a.wasm"],
      limit: null,
    });
    expect(
      [
        ...shown(rows.slice(3, 7)),
        ...shown(rows.slice(-1)),
        lineOf(rows.slice(3, 6).map(({ verdict }) => verdict.delta)),
      ].join("\n"),
    ).toMatchSnapshot();
  });

  it("of damaged modules are refused with the place", async () => {
    const long = Array<number>(9).fill(0x80);
    const code = [10, 1, 1, 0x0b];
    const modules = [
      [[2, 2, 0, 0, 4, 0, 0x80, 0, 0, 0, 0, 0], [7, 2, 1, 97, 2, 1, 1, 98, 0, 1], code],
      [[2, 1, 0, 0, 2, 1, ...long, 0, ...long, 0], code],
      [[2, 1, 0, 0, 2, 0, ...long, 0x80, 0]],
      [[2, 1, 0, 0, 2, 1, 0, ...long, 0x80, 0]],
      [[2, 1, 0, 0, 5]],
      [[2, 0, 0]],
      [[7, 0, 0]],
      [[10, 0, 0]],
      [[10, 0xc0, 0x84, 0x3d]],
      [[10, 0xc1, 0x84, 0x3d]],
      [[10, 0xff, 0xff, 0xff, 0xff, 0x0f]],
      [[10, 0x80, 0x80, 0x80, 0x80, 0x10]],
      [[10, ...long]],
      [[10, 1, 2, 0], code],
      [[0, 4, ...Buffer.from("name"), 0, 1, 9, 1, 4, 1, 0, 1, 110], code],
    ];
    const read = await outcomesOf(
      modules,
      (sections) => moduleSize("m", moduleOf(...sections)).functions,
    );
    expect(read.replaceAll(" is not a complete WebAssembly module", "")).toMatchSnapshot();
    expect(() => moduleSize("m", Uint8Array.of(0, 0x61, 0x73, 0x6d, 2, 0, 0, 0, 1))).toThrow(
      /got 00 61 73 6d 02 00 00 00$/,
    );
  });
});
