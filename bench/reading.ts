/**
 * `node bench/reading.ts`: the processor time in which `advise` reads configurations of 1 and 4 MiB, with the start of
 * the program. The aim is 5 s for 4 MiB. The files give no size, so the command ends before its trials.
 */
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { printRow, root, temporaryFolder } from "./built.ts";

const REDIS = "cluster-enabled yes\ncluster-node-timeout 4000\n";
const CASSANDRA = "phi_convict_threshold: 9\n";
const CONFIG_MAP = `kind: ConfigMap\ndata:\n  redis.conf: |\n${REDIS.replace(/^(?=.)/gm, "    ")}`;

/** The start of a file, the part that is repeated, and its end. */
type Shape = readonly [head: string, part: (at: number) => string, end?: string];

const SHAPES: Readonly<Record<string, Shape>> = {
  manifests: [
    CONFIG_MAP,
    (at) =>
      `---\nkind: Deployment\nmetadata:\n  name: app${at}\nspec:\n  replicas: 2\n  template:\n    spec:\n` +
      `      containers:\n      - name: a\n        image: app:${at}\n        env:\n        - name: A\n          value: b\n`,
  ],
  "one YAML document": [CASSANDRA, (at) => `key_${at}:\n  name: a value ${at}\n`],
  "YAML with short lines": [CASSANDRA, (at) => `k${at.toString(36)}: 1\n`],
  "YAML in 90 levels": [
    `${CASSANDRA}a: ${"{a: ".repeat(90)}{`,
    (at) => `k${at.toString(36)}: {b},`,
    "}".repeat(91),
  ],
  "YAML lists": [`${CASSANDRA}a:\n`, () => "- a: 1\n"],
  "YAML with aliases": [`${CASSANDRA}a: &a {b: 1}\n`, (at) => `k${at}:\n  <<: *a\n`],
  "YAML with brackets": [CASSANDRA, (at) => `k${at}: [\n  "a"\n]\n`],
  "YAML documents": [CASSANDRA, () => "---\na: 1\n"],
  "YAML block scalar": [CONFIG_MAP, (at) => `    user name${at} on nopass\n`],
  "YAML block scalars": [CONFIG_MAP, (at) => `  k${at}: |\n    cluster-node-timeout 4000\n`],
  "YAML line with escapes": [`${CASSANDRA}a: "`, () => "a\\n\\u00e4 ", '"'],
  Compose: [
    "services:\n",
    (at) =>
      `  s${at}:\n    command: consul agent -node s${at}\n    environment: [A=b]\n    volumes: [./d:/d]\n`,
    // With this, the services do not give the size.
    "include: []\n",
  ],
  "redis.conf": [REDIS, (at) => `user name${at} on nopass ~keys:* +get\n`],
  "one repeated key": [REDIS, (at) => `cluster-node-timeout ${1000 + (at % 1000)}\n`],
  script: ["", (at) => `T=2000\netcd --name node${at} --election-timeout=$T &\n`],
  HCL: ["retry_join = []\n", (at) => `service {\n  name = "web-${at}"\n  port = 80\n}\n`],
  "JSON on one line": ['{"retry_join":[],"a":[', (at) => `{"name":"web-${at}","port":80},`, "0]}"],
  "JSON with numbers": ['{"retry_join":[],"a":[', () => "0,", "0]}"],
  "JSON with short keys": ['{"retry_join":[],', (at) => `"${at.toString(36)}":0,`, '"a":0}'],
  "HCL with short lines": ["retry_join = []\n", () => "a = 1\n"],
  "env file": ["ETCD_NAME=a\n", (at) => `V${at.toString(36)}=1\n`],
  "script of short commands": ["#!/bin/sh\netcd --name a\n", () => "ls -l\n"],
  "script on one line": ["#!/bin/sh\netcd --name a", () => " -a=b"],
  unit: ["[Service]\nExecStart=etcd --name a\n", (at) => `Environment="V${at}=1"\n`],
  Dockerfile: ["FROM etcd\n", (at) => `ENV V${at} 1\nRUN ls -l\n`],
  "redis.conf with short lines": [REDIS, () => "port 1\n"],
  "open tags": [REDIS, () => "{{ ${ {# /* <% "],
  "empty lines": [REDIS, () => " \n"],
};

const LAST = "process.on('exit', () => console.log(JSON.stringify(process.cpuUsage())))";
const file = join(temporaryFolder("reading"), "configuration");

function seconds([head, part, end = ""]: Shape, bytes: number): string {
  let text = head;
  for (let at = 0; text.length < bytes - 1000; at++) text += part(at);
  writeFileSync(file, text + end);
  const command = ["--import", `data:text/javascript,${LAST}`, join(root, "dist/cli/main.js")];
  const { stdout, stderr } = spawnSync(process.execPath, [...command, "advise", file], {
    encoding: "utf8",
  });
  if (!/add --nodes|may hold keys/.test(stderr)) throw new Error(stderr);
  const { user, system } = JSON.parse(stdout) as NodeJS.CpuUsage;
  return `${((user + system) / 1e6).toFixed(1)} s`;
}

printRow("", "1 MiB", "4 MiB");
for (const [name, shape] of Object.entries(SHAPES)) {
  if (process.argv[2] !== undefined && !name.includes(process.argv[2])) continue;
  printRow(name, seconds(shape, 2 ** 20), seconds(shape, 2 ** 22));
}
