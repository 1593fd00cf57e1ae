/** Files that refer to each other, keys that contradict each other, and what the reader must refuse. */
import { describe, expect, it } from "vitest";
import {
  valuesOf,
  type Configuration,
} from "../../src/optional/advice/study/read/configuration.js";
import type { ReadOptions } from "../../src/optional/advice/study/read/rules.js";
import { compose, read, REDIS, service, type Files } from "./inputs.js";

const MAIN = [
  "election-timeout",
  "cluster-node-timeout",
  "gossip_lan.probe_interval",
  "phi_convict_threshold",
];
const mainOf = (configuration: Configuration): number | undefined =>
  MAIN.map((key) => valuesOf(configuration)[key]).find((value) => value !== undefined);

const ETCD = "etcd --initial-cluster-state new";

describe("the value that the system would use", () => {
  it.each<[string, Files, number]>([
    [
      "a file and CLUSTER INFO",
      `${REDIS}cluster_state:ok\ncluster_known_nodes:6\ncluster_size:3\n`,
      4000,
    ],
    [
      "a folder with other files",
      { "./": "", "redis.conf": REDIS, "meta.json": "{}", "a.yml": "[" },
      4000,
    ],
    [
      "a folder with an include",
      { "./": "", "a.conf": "cluster-node-timeout 9", "b.conf": `include a.conf\n${REDIS}` },
      4000,
    ],
    [
      "the override of Compose",
      {
        "compose.yml": compose("image: etcd"),
        "compose.override.yml": compose("command: --election-timeout=5000"),
      },
      5000,
    ],
    [
      "mounts in Consul's folder",
      {
        "c.yml": compose(
          "image: consul",
          "volumes: [./1:/consul/config/z.hcl, ./2:/consul/config/a.hcl]",
        ),
        "./1": 'gossip_lan { probe_interval = "2s" }',
        "./2": 'gossip_lan { probe_interval = "3s" }',
      },
      2000,
    ],
    // As loadServerConfig of Redis does it.
    [
      "an include after dir",
      { f: "dir $HERE/d\ninclude c", c: "cluster-node-timeout 9000", "d/c": REDIS },
      4000,
    ],
    [
      "an include among the flags",
      {
        f: "redis-server a --cluster-node-timeout 900 --include b",
        a: "cluster-node-timeout 9000",
        b: REDIS,
      },
      4000,
    ],
    [
      "a flag after an include",
      { f: "redis-server --include b --cluster-node-timeout 900", b: REDIS },
      900,
    ],
    ["a file on stdin", `#!/bin/sh\nredis-server - <<EOF\n${REDIS}EOF\n`, 4000],
    ["the default of k3s", "cluster-init: true", 5000],
    ["a variable that k3s ignores", "ETCD_ELECTION_TIMEOUT=7000 k3s server --cluster-init", 5000],
    ["an etcd beside k3s", `k3s server --tls-san a\n${ETCD}`, 1000],
    ["a flag of k3s", 'EXEC="server --etcd-arg election-timeout=7000" sh -', 7000],
    [
      "a drop-in of RKE2",
      {
        "config.yaml": "etcd-arg: snapshot-count=1",
        "config.yaml.d/a.yaml": "etcd-arg+:\n- --election-timeout=8000",
      },
      8000,
    ],
    ["the variable of a role", 'etcd_deployment_type: host\netcd_election_timeout: "5000"', 5000],
    [
      "an include at its written path",
      {
        "node/r.conf": "include $HERE/all/c.conf",
        "all/c.conf": REDIS,
        "node/c.conf": "cluster-node-timeout 30000",
      },
      4000,
    ],
    [
      "an include with a pattern",
      { "r.conf": "include $HERE/conf.d/*.conf", "conf.d/a.conf": REDIS },
      4000,
    ],
    [
      "a copy of such a folder",
      { "r.conf": "include /etc/madeup/conf.d/*.conf", "conf.d/a.conf": REDIS },
      4000,
    ],
    [
      "-hcl before -config-dir",
      {
        s: `consul agent -hcl='gossip_lan { probe_interval = "3s" }' -config-dir=d`,
        "d/a.hcl": 'gossip_lan { probe_interval = "2s" }',
      },
      3000,
    ],
    [
      "env_file",
      { "c.yml": compose("image: etcd", "env_file: e"), e: "ETCD_ELECTION_TIMEOUT=5000" },
      5000,
    ],
    [
      "environment over env_file",
      {
        "c.yml": compose("environment: [ETCD_ELECTION_TIMEOUT=3000]", "env_file: [e]"),
        e: "ETCD_ELECTION_TIMEOUT=5000",
      },
      3000,
    ],
    [
      ".env of Compose",
      { "c.yml": compose("environment:", "  ETCD_ELECTION_TIMEOUT: ${T:-2000}"), ".env": "T=5000" },
      5000,
    ],
    [
      "a mounted file",
      {
        "c.yml": compose(
          "command: redis-server /etc/r.conf",
          "volumes: [./conf/one:/etc/r.conf:ro]",
        ),
        "conf/one": REDIS,
      },
      4000,
    ],
    [
      "a file that the image reads",
      {
        "c.yml": compose("image: cassandra", "volumes: [./one:/etc/cassandra/cassandra.yaml]"),
        one: "phi_convict_threshold: 12",
      },
      12,
    ],
    [
      "a built image",
      {
        "c.yml": compose("build: ."),
        Dockerfile: 'FROM redis\nCOPY one /r.conf\nCMD ["redis-server", "/r.conf"]',
        one: REDIS,
      },
      4000,
    ],
    ["a sourced file", { s: `. ./vars\n${ETCD} --election-timeout=$T`, vars: "T=5000" }, 5000],
    ["a variable that changes later", `T=5000\n${ETCD} --election-timeout=$T\nT=2000`, 5000],
    [
      "a variable with a default",
      `ELECTION_TIMEOUT=\${ELECTION_TIMEOUT:-5000}\n${ETCD} --election-timeout=$ELECTION_TIMEOUT`,
      5000,
    ],
    ["flags in an array", `ARGS=(\n  --election-timeout=5000\n)\n${ETCD} "\${ARGS[@]}"`, 5000],
    [
      "two branches that agree",
      `if [ -d a ]; then\n${ETCD} --election-timeout=5000\nelse\netcd --election-timeout=5000\nfi`,
      5000,
    ],
    [
      "a last line that overrides two branches",
      `if [ -d a ]; then\nexport ETCD_ELECTION_TIMEOUT=2000\nelse\nexport ETCD_ELECTION_TIMEOUT=3000\nfi\nexport ETCD_ELECTION_TIMEOUT=5000\n${ETCD}`,
      5000,
    ],
    [
      "a last line that overrides a line and a branch",
      `export ETCD_ELECTION_TIMEOUT=2000\n[ -d a ] && export ETCD_ELECTION_TIMEOUT=3000\nexport ETCD_ELECTION_TIMEOUT=5000\n${ETCD}`,
      5000,
    ],
    [
      "a last line that overrides a branch within its own",
      `{% if cluster %}\n{% if slow %}\ncluster-node-timeout 9000\n{% endif %}\n${REDIS}{% endif %}`,
      4000,
    ],
    ["a template that is one branch", `{% if cluster %}\n${REDIS}{% endif %}`, 4000],
    ["a unit with an empty variable", "[Service]\nExecStart=/usr/bin/etcd $DAEMON_ARGS", 1000],
    [
      "a unit and its drop-in as one text",
      `[Service]\nExecStart=${ETCD} --election-timeout=900\nExecStart=\nExecStart=${ETCD}`,
      1000,
    ],
    [
      "another program's variable",
      compose("image: etcd") +
        service("b", "image: kafka", "environment: [KAFKA_HEARTBEAT_INTERVAL_MS=3]"),
      1000,
    ],
    [
      "a template and its variable",
      {
        "./": "",
        "a.j2": "election-timeout: {{ etcd_election_timeout }}",
        "b.yml": "etcd_election_timeout: 5000",
      },
      5000,
    ],
    [
      "a file from printf",
      'printf "cluster-enabled yes\\ncluster-node-timeout 4000\\n" > r.conf\nredis-server r.conf',
      4000,
    ],
    ["the old form of ENV", "FROM alpine\nENV ETCD_ELECTION_TIMEOUT 5000 \n", 5000],
    [
      "the other pool",
      'gossip_wan { probe_interval = "9s" }\n/* gossip_lan {\nprobe_interval = "2s" } */',
      1000,
    ],
    [
      "flags that are anchors",
      `x-flags:\n  election_timeout: &election_timeout --election-timeout=2000\n${compose("command: [etcd, *election_timeout]")}`,
      2000,
    ],
    [
      "flags in one string after an entrypoint",
      compose("entrypoint: /bin/etcd", "command: --name=a --election-timeout=2000"),
      2000,
    ],
    [
      "a here-document with tabs",
      "#!/bin/sh\ncat > a <<-EOF\n\tname: a\n\telection-timeout: 3000\nEOF",
      3000,
    ],
    [
      "a command that a later file replaces",
      {
        "./": "",
        "compose.yml": compose(
          "image: etcd",
          "command: [--initial-cluster-state=new, --election-timeout=2000]",
        ),
        "compose.override.yml": compose("command: [--initial-cluster-state=existing]"),
      },
      1000,
    ],
    [
      "a command that replaces that of its image",
      {
        "c.yml": compose("build: .", `command: ${ETCD} --election-timeout=3000`),
        Dockerfile: 'FROM etcd\nCMD ["etcd", "--election-timeout=2000"]',
      },
      3000,
    ],
    [
      "a file as the only argument",
      {
        "c.yml": compose("image: redis", "command: /r.conf", "volumes: [./one:/r.conf]"),
        one: REDIS,
      },
      4000,
    ],
    ["an empty variable", 'ETCD_ELECTION_TIMEOUT=3000\nETCD_ELECTION_TIMEOUT=""', 1000],
    ["usual values of other keys", `${REDIS}hz 100\ncluster-slave-no-failover no`, 4000],
  ])("%s", (_, files, value) => expect(mainOf(read(files))).toBe(value));

  it.each([
    [compose("image: etcd:${V:-v3.4.27}"), 0],
    [compose("image: etcd:${V:-v3.5.3}"), 1],
    ["etcd_version: v3.4.13\netcd_election_timeout: 5000", 0],
    [`version: "3.4"\n${compose("image: etcd")}`, 1],
  ])("has the pre-vote of etcd's release in case %#", (text, value) => {
    expect(valuesOf(read(text))["pre-vote"]).toBe(value);
  });

  it.each([
    [" ", "Another mention of performance.raft_multiplier", 1],
    ["\n", "performance.raft_multiplier", 3],
  ])("tells free text from the key that counts, with %j between them", (gap, what, line) => {
    const text = `{"performance":{"raft_multiplier":2},${gap}"node_meta":{"a":"b",${gap}"raft_multiplier":"9"}}`;
    const { notes } = read({ "a.json": text }, { pool: "raft" });
    const found = notes.filter((note) => note.text.includes("no effect"));
    expect(found.map((note) => [note.text.split(" has ")[0], note.at?.line])).toEqual([
      [what, line],
    ]);
  });

  it("names the reason for a line without effect", () => {
    const { notes } = read({
      s: "redis-server r.conf --cluster-node-timeout 900",
      "r.conf": REDIS,
    });
    expect(notes.map(({ text, at }) => [text, at?.line])).toContainEqual([
      "cluster-node-timeout has no effect here: a flag overrides it.",
      2,
    ]);
  });

  it.each<[Files, number | undefined, number]>([
    [
      {
        s: "redis-server r.conf\nredis-cli --cluster create $NODES --cluster-replicas 0",
        "r.conf": REDIS,
      },
      undefined,
      0,
    ],
    [
      {
        s: "redis-server r.conf\nredis-cli --cluster create a b c --cluster-replicas 2",
        "r.conf": REDIS,
      },
      undefined,
      2,
    ],
    [
      `if [ "$1" = create ]; then redis-trib.rb create --replicas 2 $NODES; fi\nredis-server --cluster-enabled yes`,
      undefined,
      2,
    ],
    ["containers:\n- command: [sh, -c, 'REDIS_NODES=/data/nodes.conf']", undefined, 0],
    [compose("image: bitnami/valkey-cluster", "environment: [VALKEY_NODES=a b c d e f]"), 6, 1],
    [compose("environment: [REDIS_NODES=a b c d e f, REDIS_CLUSTER_REPLICAS=0]"), 6, 0],
    [
      compose("environment: [REDIS_NODES=a b c d e f]", "command: redis-cli --cluster create a b"),
      6,
      0,
    ],
  ])("finds the size and the replicas in case %#", (files, nodes, replicas) => {
    const { size, facts } = read(files);
    expect([size?.nodes, facts[0]!.value]).toEqual([nodes, replicas]);
  });
});

describe("a refusal", () => {
  const set = (text: string): ReadOptions => ({ set: [text] });
  const ignore = (place: string): ReadOptions => ({ ignore: [place] });
  const stated = set("election-timeout=5000");
  it.each<[Files, string, ReadOptions, number]>([
    [
      `[Service]\nEnvironment=ETCD_ELECTION_TIMEOUT=5000\nExecStart=etcd --election-timeout=2000`,
      "f:3:16: etcd 3.4 or later refuses to start",
      stated,
      5000,
    ],
    [
      `ETCD_ELECTION_TIMEOUT=5000\n${ETCD}`,
      "f:1:6: election-timeout is mentioned here",
      ignore("f:1"),
      1000,
    ],
    [
      `${ETCD} \\\n# madeup\n  --election-timeout=5000`,
      "f:3:5: election-timeout is mentioned here",
      stated,
      5000,
    ],
    [
      `${ETCD}\nmadeup --heartbeat-interval=5`,
      "f:2:10: heartbeat-interval is mentioned here",
      ignore("f:2"),
      1000,
    ],
    [
      `${ETCD} --election-timeout=2000\n${ETCD} --election-timeout=5000`,
      "is 5000 here and 2000 at",
      stated,
      5000,
    ],
    [`${ETCD} --election-timeout=5000 &\n${ETCD}`, "f:2:1 has the default", stated, 5000],
    [
      `[ -n "$SLOW" ] && export ETCD_ELECTION_TIMEOUT=5000\n${ETCD}`,
      "is set under a condition",
      stated,
      5000,
    ],
    [
      `case $S in\na) export ETCD_ELECTION_TIMEOUT=5000 ;;\n*) export ETCD_NAME=b ;;\nesac\n${ETCD}`,
      "is set under a condition",
      stated,
      5000,
    ],
    [
      `export ETCD_NAME=b\ncase $S in\na) ;;\n*)\nexport ETCD_ELECTION_TIMEOUT=5000\n;;\nb) ;;\nesac`,
      "is set under a condition",
      stated,
      5000,
    ],
    [
      `if madeup; then T=5000; else T=2000; fi\n${ETCD} --election-timeout=$T`,
      "has a placeholder",
      { env: new Map([["T", "5000"]]) },
      5000,
    ],
    [
      "election-timeout: {{ madeup * 1000 }}",
      "f:1:19: election-timeout has a placeholder",
      stated,
      5000,
    ],
    [
      `${ETCD} $MADEUP`,
      "f:1:34: this placeholder may hold flags",
      { env: new Map([["MADEUP", "--election-timeout 5000"]]) },
      5000,
    ],
    [
      compose("image: etcd", "env_file: madeup.env"),
      "f:4:15: this file was not found",
      ignore("f:4"),
      1000,
    ],
    [
      "containers:\n- image: etcd\n  envFrom:\n  - configMapRef: { name: madeup }",
      "f:4:27: this ConfigMap or Secret is not in the input",
      ignore("f:4"),
      1000,
    ],
    [
      `${REDIS}{% include "madeup" %}`,
      "f:3:1: this placeholder may hold keys",
      ignore("f:3"),
      4000,
    ],
    [
      `${REDIS}{% if a %}\ncluster-node-timeout 9000\n{% endif %}`,
      "f:4:22: cluster-node-timeout is ",
      ignore("f:4"),
      4000,
    ],
    [
      `${REDIS}include /madeup/*.conf`,
      "f:3:9: the included file was not found",
      ignore("f:3"),
      4000,
    ],
    [
      "redis-server /madeup.conf --cluster-node-timeout 900",
      "f:1:14: this file or folder was not found",
      ignore("f:1:14"),
      900,
    ],
    [
      "containers:\n- image: consul\n  volumeMounts:\n  - mountPath: /consul/config",
      "f:4:16: the source of this mount was not found",
      ignore("f:4:16"),
      1000,
    ],
    [
      { "./": "", "c.yml": compose(`command: ${ETCD}`), ".env": "ETCD_ELECTION_TIMEOUT=5000" },
      ".env:1:6: election-timeout is mentioned",
      ignore(".env:1"),
      1000,
    ],
    [
      {
        "./": "",
        "c.yml": compose("command: redis-server --cluster-enabled yes"),
        "r.conf": REDIS,
      },
      "r.conf:2:1: cluster-node-timeout is set here, but the server at",
      ignore("r.conf:2"),
      15_000,
    ],
    [
      {
        "config.yaml": "etcd-arg: [election-timeout=3000]",
        "config.yaml.d/a.yaml": "etcd-arg: snapshot-count=1",
      },
      "config.yaml:1:29: election-timeout is 3000 here, but the server at",
      stated,
      5000,
    ],
    [
      `${REDIS}cluster-slave-validity-factor 1`,
      "f:3:31: a replica that lost its election may never try again",
      { set: ["cluster-replica-validity-factor=10"] },
      4000,
    ],
    [
      compose("image: redis", "command: redis-server --replicaof m 6379"),
      "this server is not in a cluster",
      { set: ["cluster-enabled=yes"] },
      15_000,
    ],
    [
      compose("image: etcd:v3.4.1") + service("b", "image: etcd:v3.5.1"),
      "f:3:12: pre-vote is off by default in this release, but enabled in the release at",
      { set: ["pre-vote=true"] },
      1000,
    ],
    [
      "election-timeout: 2000\netcd_election_timeout: 5000",
      "f:2:6: election-timeout is mentioned",
      ignore("f:2"),
      2000,
    ],
    [
      { "./": "", "a.conf": REDIS, "b.conf": "cluster-enabled yes" },
      "b.conf:1:1 has the default",
      set("cluster-node-timeout=4000"),
      4000,
    ],
    [
      {
        "t.yml": "- template: src=r.conf.j2\n- cluster-enabled: yes",
        "templates/r.conf.j2": REDIS,
      },
      "r.conf.j2:2:9: cluster-node-timeout is mentioned",
      set("cluster_node_timeout=4000"),
      4000,
    ],
    [
      `${REDIS}cluster-slave-no-failover yes`,
      "f:3:27: no replica replaces a master",
      set("cluster-replica-no-failover=no"),
      4000,
    ],
    [
      `${REDIS}${"a".repeat(40)} a:1 slave,nofailover - 0 0 1 connected`,
      "f:3:46: no replica replaces a master",
      set("cluster-replica-no-failover=no"),
      4000,
    ],
    [
      "election-timeout: 01750",
      "f:1:19: election-timeout must be a whole number with no leading zero",
      stated,
      5000,
    ],
    [
      ". ./madeup\nredis-server --cluster-node-timeout ${T:-900}",
      "f:1:3: this script was not found",
      ignore("f:1:3"),
      900,
    ],
    [
      compose("image: redis", "command: [/madeup.conf, --cluster-node-timeout, 900]"),
      "f:4:15: this file or folder was not found",
      ignore("f:4:15"),
      900,
    ],
    [`${REDIS}hz 1`, "f:3:4: the cluster's timers run less often", set("hz=10"), 4000],
    [
      `${REDIS}cluster-ping-interval 100`,
      "f:3:23: nodes ping at a different interval",
      ignore("f:3"),
      4000,
    ],
    [
      `${ETCD} --force-new-cluster`,
      "f:1:34: the member starts a cluster of its own",
      set("force-new-cluster=false"),
      1000,
    ],
    [
      "consul agent -dev -encrypt=madeup",
      "f:1:14: the agent uses the short timers",
      set("dev=false"),
      1000,
    ],
    [
      {
        "./": "",
        "cassandra.yaml": "phi_convict_threshold: 9",
        "jvm.options": "-Xss256k\n-Dcassandra.fd_max_interval_ms=9000",
      },
      "jvm.options:2:32: the failure detector differs",
      set("fd_max_interval_ms=2000"),
      9,
    ],
  ])("names the line and a way forward in case %#", (files, message, way, value) => {
    expect(() => read(files)).toThrow(message);
    expect(() => read(files)).toThrow(way.set ? "--set" : way.env ? "--env" : /--ignore|--set/);
    expect(() => read(files)).not.toThrow(/madeup/i);
    expect(mainOf(read(files, way))).toBe(value);
  });

  it.each<[ReadOptions, string]>([
    [
      set("requirepass=madeup"),
      "--set must be KEY=VALUE, where KEY is one of cluster-node-timeout",
    ],
    [set("cluster-node-timeout=madeup"), "--set: cluster-node-timeout must be a whole number"],
    [ignore("madeup:1"), "--ignore must be FILE:LINE"],
  ])("of the wrong flag %j does not repeat it", (options, message) => {
    expect(() => read(REDIS, options)).toThrow(message);
    expect(() => read(REDIS, options)).not.toThrow("madeup");
  });
});

it("does not take a file whose keys no reader knows for one without keys", () => {
  const other = 'init: true\nmore:\n  - "election-timeout=5000"\n';
  expect(() => read(other)).toThrow(":3:6: a key is mentioned here");
  expect(() => read(other, { system: "etcd" })).toThrow("election-timeout is mentioned here");
});

it("refuses files of Compose whose result it cannot know", () => {
  const files = { "./": "", "a.yml": compose("image: etcd"), "b.yml": compose("image: etcd") };
  expect(() => read(files)).toThrow(/b\.yml:1:1: the folder also has .* files in order/);
  expect(() => read(compose("image: etcd", "environment: !reset []"))).toThrow(":4:18: this tag");
});

it.each<[Files, string, boolean]>([
  ["election-timeout: 2000", "assumes etcd 3.5 or later", true],
  ["election-timeout: 2000\npre-vote: true", "assumes", false],
  [compose("image: etcd:v2.3.8"), "pre-vote is off by default", true],
  ["etcd_election_timeout: 2000", "no chart, role or image", true],
  [{ f: "include ./c", c: REDIS }, "from its working directory", true],
])("states what it assumes about %j", (files, text, isStated) => {
  expect(read(files).notes.some((note) => note.text.includes(text))).toBe(isStated);
});
