/** Known keys within hundreds of generated wrappers. Each gives the value or a refusal, and never the default. */
import { expect, it } from "vitest";
import { valuesOf } from "../../src/optional/advice/study/read/configuration.js";
import { readConfiguration } from "../../src/optional/advice/study/read/index.js";
import type { ReadOptions } from "../../src/optional/advice/study/read/rules.js";
import { InputError } from "../../src/shared/errors.js";
import { sample } from "../sample.js";

interface Core {
  readonly system: NonNullable<ReadOptions["system"]>;
  readonly key: string;
  readonly value: number;
  readonly kind: "command" | "file" | "other";
  readonly text: string;
}

const coresOf = (
  [system, key, value]: readonly [Core["system"], string, number],
  texts: Readonly<Record<Core["kind"], readonly string[]>>,
): Core[] =>
  Object.entries(texts).flatMap(([kind, all]) =>
    all.map((text) => ({ system, key, value, kind: kind as Core["kind"], text })),
  );

/** The texts of "other" have spellings and syntaxes that the system itself does not have. */
const CORES = [
  ...coresOf(["etcd", "election-timeout", 6000], {
    command: [
      "etcd --name a --initial-cluster-token madeup --election-timeout 6000",
      "/usr/bin/etcd -election-timeout=6000 --initial-cluster-token=madeup",
      "ETCD_ELECTION_TIMEOUT=6000 etcd --initial-cluster-token=madeup",
    ],
    file: [
      "initial-cluster-token: madeup\nelection-timeout: 6000",
      'ETCD_INITIAL_CLUSTER_TOKEN=madeup\nETCD_ELECTION_TIMEOUT="6000"',
      '{"initial-cluster-token":"madeup","election-timeout":6000}',
    ],
    other: [
      'etcd_election_timeout: "6000"',
      "cfg.ElectionTimeout = 6000 // madeup",
      "etcd-arg:\n  - election-timeout=6000",
      "election:\n  timeout: 6000",
      "<election-timeout>6000</election-timeout>",
    ],
  }),
  ...coresOf(["redis", "cluster-node-timeout", 4000], {
    command: [
      "redis-server --requirepass madeup --cluster-enabled yes --cluster-node-timeout 4000",
    ],
    file: [
      "requirepass madeup\ncluster-enabled yes\n# cluster-node-timeout 15000\ncluster-node-timeout 4000",
      "CLUSTER-NODE-TIMEOUT\t4000",
    ],
    other: [
      "sed -i 's/# cluster-node-timeout 15000/cluster-node-timeout 4000/' redis.conf",
      "redis-cli -a madeup config set cluster-node-timeout 4000",
      "cluster:\n  nodeTimeout: 4000",
      "REDIS_CLUSTER_NODE_TIMEOUT=4000",
      "default['redis']['cluster_node_timeout'] = 4000",
    ],
  }),
  ...coresOf(["consul", "gossip_lan.probe_interval", 3000], {
    command: [`consul agent -encrypt=madeup -hcl='gossip_lan { probe_interval = "3s" }'`],
    file: [
      'bootstrap_expect=3\nencrypt="madeup"\ngossip_lan {\n  probe_interval="3s"\n}',
      '{\n  "encrypt": "madeup",\n  "gossip_lan": { "probe_interval": "3s" }\n}',
    ],
    other: ["gossipLAN:\n  probeInterval: 3s", "'gossip_lan' => { 'probe_interval' => '3s' },"],
  }),
  ...coresOf(["cassandra", "phi_convict_threshold", 12], {
    command: [],
    file: ["keystore_password: madeup\n# phi_convict_threshold: 8\nphi_convict_threshold: 12"],
    other: ["-Dcassandra.settings.phi_convict_threshold=12", "CASSANDRA_PHI_CONVICT_THRESHOLD=12"],
  }),
];

const indent = (text: string, by: number): string => text.replace(/^/gm, " ".repeat(by));
const json = (text: string): string => JSON.stringify(text);
const FIRST_LINES = ["#!/bin/sh", "umask 077", "sleep 5", "ulimit -Sn 65535", "set -eu", "cd /srv"];

type Wrapper = (text: string) => string;

/** The wrappers that hearsay must understand, by what they wrap. */
const KNOWN: Readonly<Record<Core["kind"], readonly Wrapper[]>> = {
  command: [
    (text) => text,
    ...FIRST_LINES.map((line) => (text: string) => `${line}\n${text}`),
    (text) => `start() {\n  ${text.replaceAll(" -", " \\\n    -")}\n}\nstart`,
    (text) => `[Unit]\nDescription=a node\n[Service]\nExecStart=/usr/bin/env ${text}`,
    (text) => `FROM debian\nCMD ${text}`,
    (text) =>
      `FROM debian\nENTRYPOINT ["sh", "-c", \\\n  ${json(text.replaceAll('"', ""))}]`.replace(
        "3s",
        '\\"3s\\"',
      ),
    (text) => `services:\n  a:\n    image: a\n    command: ${json(text)}`,
    (text) =>
      `kind: Pod\nspec:\n  containers:\n  - command:\n    - sh\n    - -ec\n    - |\n${indent(text, 6)}`,
    (text) => `- name: Start the node\n  shell: >\n${indent(text, 4)}`,
  ],
  file: [
    (text) => text,
    (text) => `# madeup, with cluster_size:3 and "a quote\n\n${text}\n`,
    (text) => `kind: ConfigMap\ndata:\n  a: |\n${indent(text, 4)}`,
    (text) => `{"kind":"ConfigMap","data":{"a":${json(text)}}}`,
    (text) => `umask 077\ncat > /etc/a <<'EOF'\n${text}\nEOF`,
    (text) => `#cloud-config\nwrite_files:\n  - path: /etc/a\n    content: |\n${indent(text, 6)}`,
    (text) =>
      `job "a" {\n  group "a" {\n    task "a" {\n      template {\n        data = <<EOH\n${text}\nEOH\n      }\n    }\n  }\n}`,
    (text) => `{# a template\nof a role #}\n${text}`,
  ],
  other: [],
};

const STRANGE: readonly Wrapper[] = [
  (text) => text,
  (text) => `import os\nCONFIG = """\n${text}\n"""\nprint(CONFIG)`,
  (text) => `const config = ${json(text)};`,
  (text) => `<config>\n  <![CDATA[${text}]]>\n</config>`,
  (text) => `[server]\nextra = '''\n${text}\n'''`,
  (text) => `{ services.node.extraConfig = ''\n${indent(text, 2)}\n''; }`,
  (text) => `start:\n${text.replace(/^/gm, "\t")}`,
  (text) => `Our settings: see below\n\n${text}\n\nIt's fine`,
  (text) => `{% if slow %}\n${text}\n{% endif %}`,
  (text) => `kind: Secret\ndata:\n  a: ${Buffer.from(`${text}\n\n\n\n\n`).toString("base64")}`,
  (text) => `metadata:\n  annotations:\n    a: ${json(text)}`,
  (text) => `resource "a" "b" {\n  settings = jsonencode({ a = ${json(text)} })\n}`,
  (text) => `port 7000\n${text}\nname: a`,
  (text) => `cluster_state:ok\ncluster_size:3\n${text}`,
  (text) => text.replace(/^/gm, "> "),
];

/** The value that was read, or the message of the refusal. */
function outcome({ system, key }: Core, text: string, set: string[] = []): number | string {
  try {
    const configuration = readConfiguration([{ name: "f", text }], { system, nodes: 6, set });
    expect(JSON.stringify(configuration.notes.map((note) => note.text))).not.toContain("madeup");
    return valuesOf(configuration)[key]!;
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return error.message;
  }
}

it("reads the value in each wrapper that it knows", () => {
  const wrong = CORES.flatMap((core) =>
    KNOWN[core.kind].flatMap((wrap) => {
      const found = outcome(core, wrap(core.text));
      return found === core.value ? [] : [[wrap(core.text), found]];
    }),
  );
  expect(wrong).toEqual([]);
});

it("gives the value or a refusal in all others, and --set then gives the value", () => {
  const all = [...STRANGE, ...KNOWN.file, ...KNOWN.command];
  const single = CORES.flatMap((core) => STRANGE.map((wrap) => [core, wrap(core.text)] as const));
  // The guard decodes only one layer of base64.
  const inner = all.filter((wrap) => !wrap("").includes("Secret"));
  const pairs = CORES.flatMap((core) => all.flatMap((a) => inner.map((b) => ({ core, a, b }))));
  const double = sample(pairs, 600).map(({ core, a, b }) => [core, a(b(core.text))] as const);
  const wrong = [...single, ...double].flatMap(([core, text]) => {
    const found = outcome(core, text);
    if (found === core.value) return [];
    const isRefusal = /^f:\d+:\d+: .*--set /.test(`${found}`) && !`${found}`.includes("madeup");
    const value = core.system === "consul" ? "3s" : core.value;
    // A wrapper that folds lines also damages this key, and the refusal then asks for it.
    const asked = `${found}`.includes("--set cluster-enabled=") ? ["cluster-enabled=yes"] : [];
    const stated = outcome(core, text, [`${core.key}=${value}`, ...asked]);
    return isRefusal && stated === core.value ? [] : [[text, found, stated]];
  });
  expect(single.length).toBeGreaterThan(400);
  expect(wrong).toEqual([]);
});

it("takes a statement of a template for no key, and any other tag for unknown keys", () => {
  const core = CORES.find(({ kind, key }) => kind === "file" && key === "cluster-node-timeout")!;
  const after = (line: string) =>
    outcome(core, `{"kind":"ConfigMap","data":{"a":${json(`${line}\n${core.text}`)}}}`);
  expect(after("{% set a = 1 %}")).toBe(core.value);
  for (const line of ["{{ more }}", "{% include 'a' %}", "{% set a = 1 %} include b.conf"])
    expect(after(line)).toMatch(/this placeholder may hold keys/);
});
