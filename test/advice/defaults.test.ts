/** A default counts only when the input shows the place where its key would stand. */
import { expect, it } from "vitest";
import { valuesOf } from "../../src/optional/advice/study/read/configuration.js";
import type { ReadOptions } from "../../src/optional/advice/study/read/rules.js";
import { read, type Files } from "./inputs.js";

const RAFT = { system: "consul", pool: "raft" } as const;
const NODE = `${"a".repeat(40)} 192.0.2.1:1@2 myself,master - 0 0 1 connected 0-16383\n`;
const ENABLED = "port 7000\ncluster-enabled yes\n";

it.each<[Files, ReadOptions, string | RegExp]>([
  ["hello: world", { system: "etcd" }, /f:1:1: the input does not show where .* ps -o args=/],
  ["/usr/local/bin/etcd", {}, /does not show where .* env file/],
  [NODE, {}, /does not show where cluster-node-timeout .* redis-cli config get/],
  [`a:1> config get cluster-node-timeout\n${NODE}`, {}, "does not show where"],
  [
    { "./": "", "a.yml": "a: b", "defaults/main.yml": "a:\n  raft_multiplier: 1" },
    RAFT,
    "main.yml:2:3: a key is mentioned here",
  ],
  [{ "./": "", "a.json": "{}", "main.tf": "raft_multiplier = 1" }, RAFT, "main.tf:1:1: a key"],
  [
    {
      "./": "",
      "values.yaml": "image: redis-cluster",
      "templates/a.yaml": "cluster-node-timeout 60000",
    },
    {},
    "a.yaml:1:9: a key",
  ],
  [
    'datacenter = "a"\nserver {\n  server_join {\n    retry_join = ["a"]\n  }\n  enabled = true\n}',
    {},
    "does not support Nomad",
  ],
  ...[
    '{"datacenter":"a","server":{"enabled":true}}',
    '{"datacenter":"a","server":{"heartbeat_grace":"30s"}}',
    '{"datacenter":"a","client":[{"enabled":true}]}',
    '{\n  "server": {\n    "bootstrap_expect": 3,\n    "raft_multiplier": 2\n  }\n}',
  ].map((text): [Files, ReadOptions, string] => [{ "a.json": text }, {}, "does not support Nomad"]),
  ...["imported_config", "export", "transport", "labels"].map(
    (name): [Files, ReadOptions, string] => [
      `${ENABLED}{{ redis_${name} }}`,
      {},
      "f:3:1: this placeholder may hold keys",
    ],
  ),
  ["apiVersion: v1\nimage: etcd\nlabels:\n  {{ a }}\n{{ b }}", {}, "f:5:1: this placeholder"],
])("refuses %j", (files, options, message) => {
  expect(() => read(files, options)).toThrow(message);
});

it.each<[Files, ReadOptions, number]>([
  ["server = true", RAFT, 5],
  ['#ETCD_ELECTION_TIMEOUT="1000"', { system: "etcd" }, 1000],
  [ENABLED + NODE, {}, 15_000],
  [`cluster-node-timeout\n3000\n${NODE}`, {}, 3000],
  [`{{ ansible_managed | comment }}\n${ENABLED}`, {}, 15_000],
  ["apiVersion: v1\nimage: etcd\nlabels:\n  {{ a }}", {}, 1000],
  [
    {
      "./": "",
      "a.hcl": "server = true",
      "out/a.json": '{"schema":"hearsay.record/2","kind":"advise","key":"raft_multiplier"}',
    },
    RAFT,
    5,
  ],
  [{ "./": "", "a.hcl": "server = true", "node_modules/a/a.hcl": "raft_multiplier = 1" }, RAFT, 5],
])("answers for %j", (files, options, value) => {
  expect(Object.values(valuesOf(read(files, options)))).toContain(value);
});

it("notes that a bare command of etcd does not show its variables", () => {
  const command = "etcd --name a --initial-cluster a=http://a:2380";
  const hasNote = (files: Files): boolean =>
    read(files, {}, 2).notes.some(({ text }) => text.includes("ETCD_*"));
  expect(hasNote(command)).toBe(true);
  expect(hasNote({ "a.sh": command, "a.env": "ETCD_HEARTBEAT_INTERVAL=50" })).toBe(false);
});

it.each(["utf8", "latin1"] as const)(
  "notes a key in a subfolder in %s, when the server's own file lacks it",
  (encoding) => {
    const old = Buffer.from("cluster-node-timeout 9\n# Büro", encoding);
    const { notes } = read({ "./": "", "a.conf": ENABLED, "old/a.conf": old });
    const note = notes.find(
      ({ text }) =>
        text === "This file mentions a relevant setting, but hearsay did not read the file.",
    );
    expect(note?.at?.place).toMatch(/old.a\.conf:1:9$/);
  },
);

it.each([
  ["image: redis", "does not show where"],
  ["redis-server /made/up.conf --cluster-enabled yes", "was not found"],
])("does not take CLUSTER NODES for the file of %j", (text, message) => {
  expect(() => read({ a: text, b: NODE }, {}, 2)).toThrow(message);
  const asked = read({ a: text, b: `cluster-node-timeout\n3000\n${NODE}` }, {}, 2);
  expect(valuesOf(asked)["cluster-node-timeout"]).toBe(3000);
});
