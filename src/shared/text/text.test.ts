/** Text files as people save them, and YAML as people write it. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { gzipSync, zstdCompressSync } from "node:zlib";
import { afterAll, describe, expect, it } from "vitest";
import { contentOf, pathLabel, readTextFile, readTextStream } from "./file.js";
import { parseYaml } from "./yaml.js";

const folder = mkdtempSync(join(tmpdir(), "hearsay-text-"));
afterAll(() => rmSync(folder, { recursive: true }));

function read(bytes: Buffer, bytesMax = 1000): string {
  writeFileSync(join(folder, "f"), bytes);
  return readTextFile(join(folder, "f"), { label: "f", bytesMax });
}

describe("a text file", () => {
  const TEXT = "Büro\nMünchen\n";
  const wide = (text: string): Buffer => Buffer.from(text, "utf16le");

  it.each([
    ["UTF-8 with a mark", Buffer.from(`\ufeff${TEXT}`)],
    ["UTF-16 with a mark", wide(`\ufeff${TEXT}`)],
    ["big-endian UTF-16 with a mark", wide(`\ufeff${TEXT}`).swap16()],
    ["two files, joined", Buffer.from("\ufeffBüro\r\n\ufeffMünchen\r")],
    ["gzip", gzipSync(wide(`\ufeff${TEXT}`))],
    ["zstd", zstdCompressSync(TEXT)],
  ])("is read from %s, also on stdin", async (_, bytes) => {
    expect(read(bytes)).toBe(TEXT);
    expect(await readTextStream(Readable.from([bytes.subarray(0, 3), bytes.subarray(3)]))).toBe(
      TEXT,
    );
  });

  it("loses the fence of Markdown, and keeps the numbers of its lines", () => {
    expect(read(Buffer.from(`\`\`\`yaml\n${TEXT}\`\`\`\n`))).toBe(`\n${TEXT}`);
  });

  it.each([
    ["f is UTF-32: save it as UTF-8", Buffer.from("\xff\xfe\0\0a\0\0\0", "latin1")],
    ["f is not text", Buffer.from("\x89PNG\r\n\x1a\n\0\0", "latin1")],
    ["UTF-16 without a byte-order mark: save it as UTF-8", wide(TEXT)],
    ["f is not valid UTF-8: save it as UTF-8", Buffer.from(TEXT, "latin1")],
    ["f is not valid UTF-8", Buffer.from("café", "latin1")],
    ["f is not valid UTF-16LE", wide("\ufeffa\ud800b")],
    ["f is too large: 1001 bytes, the limit is 1000 bytes", Buffer.alloc(1001, "a")],
    ["f (unpacked) is too large: the limit is 1000 bytes", gzipSync("a".repeat(1001))],
    ["f cannot be read: the compressed file is truncated", gzipSync(TEXT).subarray(0, 15)],
  ])("is refused: %s", (message, bytes) => {
    expect(() => read(bytes)).toThrow(message);
  });

  it("may be cut off within a character, or have invalid bytes, only if its reader allows it", () => {
    expect(contentOf(Buffer.from("aü").subarray(0, 2), "f", { isWhole: false })).toBe("a");
    const latin = Buffer.from("üa", "latin1");
    expect(() => contentOf(latin, "f", { isWhole: false })).toThrow("save it as UTF-8");
    expect(contentOf(latin, "f", { isExact: false })).toBe("\ufffda");
  });

  it("is refused on a stream that never ends", async () => {
    function* endless(): Generator<string> {
      for (;;) yield "yes\n";
    }
    await expect(readTextStream(Readable.from(endless()), { bytesMax: 99 })).rejects.toThrow(
      "stdin is too large",
    );
  });

  it("keeps its name in a message", () => {
    expect(pathLabel(`${"deep/".repeat(99)}a\nb.json`)).toMatch(/^\.\.\..{180,190}\/a\?b\.json$/);
  });
});

describe("YAML", () => {
  it("merges mappings, and uses one alias a thousand times", () => {
    const text = `base: &base { a: 1, b: 1 }\nruns:\n${"  - { <<: *base, b: 2 }\n".repeat(1000)}`;
    const { value, templates } = parseYaml("f", text);
    expect(value).toEqual({ base: { a: 1, b: 1 }, runs: Array(1000).fill({ a: 1, b: 2 }) });
    expect(templates).toEqual(["base"]);
  });

  it("accepts a closing bracket at the start of a line, and keeps the lines of values", () => {
    const { value, lineOf } = parseYaml("f", "a: [\n  1,\n]\nb:\n  - c: !own x\n    d: '2'\n");
    expect(value).toEqual({ a: [1], b: [{ c: "x", d: "2" }] });
    const paths = [["a", 0], ["b", 0, "d"], ["b", 0, "missing"], ["missing"]];
    expect(paths.map(lineOf)).toEqual([2, 6, 5, undefined]);
  });

  it("reads numbers and switches by the version that a directive names", () => {
    const text = "---\na: [1_000, 010, yes]\nb: &b { c: 1 }\nd: { <<: *b }\n";
    expect(parseYaml("f", text).value).toMatchObject({ a: ["1_000", 10, "yes"], d: { c: 1 } });
    expect(parseYaml("f", `%YAML 1.1\n${text}`).value).toMatchObject({
      a: [1000, 8, true],
      d: { c: 1 },
    });
  });

  it("gives a block of text the line of its key", () => {
    expect(parseYaml("f", "a: 1\r\nb: >\r\n  text\r\n").lineOf(["b"])).toBe(2);
  });

  const laughs = Array.from(
    { length: 9 },
    (_, at) => `a${at + 1}: &a${at + 1} [${`*a${at},`.repeat(10)}]`,
  );

  it.each([
    ['f:3:1: the key "a" occurs twice', "a: 1\nb: 2\na: 3"],
    ["f:1:4: this alias has no matching anchor earlier in the file", "a: *b"],
    ["f:2:4: a key must be text; is this a placeholder", "a: 1\nb: {{ n }}"],
    ["refers to a value that contains the alias itself", "a: &a [*a]"],
    ["aliases expand to more than 1000000 values", ["a0: &a0 x", ...laughs].join("\n")],
    ["f:2:1: a second document begins here", "a: 1\n---\na: 2"],
    ["f:1:3: this is a no-break space", "a:\u00a01\nb: 2"],
  ])("is refused: %s", (message, text) => {
    expect(() => parseYaml("f", text)).toThrow(message);
  });
});
