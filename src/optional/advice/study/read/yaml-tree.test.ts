import { expect, it } from "vitest";
import { SourceFile, Text } from "./text.js";
import { documentsOf, type Node } from "./yaml-tree.js";

/** Each scalar with the line and column of its first character, and with its last character in the file. */
function shown(node: Node): unknown {
  if (!(node instanceof Text)) return node.items.map(shown);
  const last = node.slice(0, node.text.trimEnd().length);
  return `${node.text}|${node.place.slice(2)}|${node.file.text[last.end - 1]}`;
}

const read = (text: string): unknown[] =>
  documentsOf(Text.of(new SourceFile("f", 1, text))).map(shown);

it.each<[string, unknown[]]>([
  ["a: !x &b 'c''d'\ne: *b", [["a|1:1|a", "c'd|1:11|d", "e|2:1|e", "c'd|1:11|d"]]],
  ['- "a\\tb\\u00e4\\\n  \\"c"\n---\n[d]', [['a\tbä"c|1:4|c'], ["d|4:2|d"]]],
  ["- >-\n  a\n  b\n- |\n  'c\n", [["a b|2:3|b", "'c\n|5:3|c"]]],
])("keeps the positions in %j", (text, documents) => expect(read(text)).toEqual(documents));

it("accepts any indentation within brackets and quotes, as libyaml does", () => {
  const text = 'a:\n  b: [\n  c, # d\ne\n  ]\n  f: "g\nh"\n  i: |\n    {\n    }\n';
  expect(read(text)).toEqual([
    [
      "a|1:1|a",
      ["b|2:3|b", ["c|3:3|c", "e|4:1|e"], "f|6:3|f", "g h|6:7|h", "i|8:3|i", "{\n}\n|9:5|}"],
    ],
  ]);
});

it.each([
  ["a: [\nb\n]\nc: d: e", "f:4:5: this is not valid YAML (bad indentation of a mapping entry)"],
  ["a: [\nb\nc: d\n", /^f:\d:\d: this is not valid YAML/],
  ["a: !madeup^ b", /^f:1:\d+: this is not valid YAML \(bad tag or directive\)$/],
  ["a: !madeup!b c", /^f:1:\d+: this is not valid YAML \(bad tag or directive\)$/],
  ["a: *madeup", /^f:1:4: this alias has no matching anchor earlier in the file$/],
])("refuses %j without quoting it", (text, message) => expect(() => read(text)).toThrow(message));
