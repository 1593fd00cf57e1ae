/** Which containers of a configuration are nodes of the cluster, and how many there are. */
import { expect, it } from "vitest";
import { valuesOf } from "../../src/optional/advice/study/read/configuration.js";
import { compose, read, REDIS, service, type Files } from "./inputs.js";

const NODE =
  "image: redis\n    command: redis-server --cluster-enabled yes --cluster-node-timeout 4000";
const CACHE = service("cache", "command: redis-server --maxmemory 1gb");
const CONFIG_MAP = `{kind: ConfigMap, data: {r.conf: ${JSON.stringify(REDIS)}}}`;
const workload = (kind: string, replicas: string, container: string): string =>
  `{kind: ${kind}, spec: {${replicas} template: {spec: {containers: [{${container}}]}}}}`;
const SIX = workload("StatefulSet", "replicas: 6,", "command: [redis-server, /c/r.conf]");
const AGENT = "image: consul, args: [agent, -retry-join=a]";
it.each<[string, string, number | undefined]>([
  [
    "services that extend another",
    compose(NODE) + service("b", "extends: a") + service("c", "extends: {service: b}"),
    3,
  ],
  [
    "a service of another file",
    compose(NODE) + service("b", NODE) + service("c", "extends: {file: x, service: b}"),
    undefined,
  ],
  ["a service with a profile", compose(NODE) + service("b", NODE, "profiles: [more]"), undefined],
  ["a global service", compose(NODE) + service("b", NODE, "deploy: {mode: global}"), undefined],
  [
    "only the file as argument",
    [CONFIG_MAP, workload("StatefulSet", "replicas: 6,", "image: redis, args: [/c/r.conf]")].join(
      "\n---\n",
    ),
    6,
  ],
  [
    "only an image",
    [CONFIG_MAP, workload("StatefulSet", "replicas: 6,", "image: redis, command: [/start]")].join(
      "\n---\n",
    ),
    6,
  ],
  [
    "a script of a ConfigMap",
    [
      CONFIG_MAP.replace("data: {", 'data: {s.sh: "redis-server /c/r.conf", '),
      workload("StatefulSet", "replicas: 6,", "image: redis, command: [sh, /c/s.sh]"),
      workload("Deployment", "replicas: 2,", "image: redis"),
    ].join("\n---\n"),
    6,
  ],
  ["a cache in Compose", compose(NODE) + service("b", NODE) + CACHE, 2],
  [
    "a seed without keys",
    compose("image: cassandra") +
      service("b", "image: cassandra", "environment: [CASSANDRA_SEEDS=a]") +
      service("c", "image: cassandra", "command: cqlsh a"),
    2,
  ],
  [
    "a list of kubectl",
    `kind: List\nitems:\n- ${CONFIG_MAP}\n- ${SIX}\n- ${workload("Deployment", "replicas: 4,", "image: web")}`,
    6,
  ],
  [
    "a cache in Kubernetes",
    [
      CONFIG_MAP,
      SIX,
      workload("Deployment", "replicas: 2,", "command: [redis-server, --port, '1']"),
    ].join("\n---\n"),
    6,
  ],
  [
    "a workload without replicas",
    [workload("StatefulSet", "replicas: 3,", AGENT), workload("Deployment", "", AGENT)].join(
      "\n---\n",
    ),
    4,
  ],
  [
    "a DaemonSet",
    [workload("StatefulSet", "replicas: 3,", AGENT), workload("DaemonSet", "", AGENT)].join(
      "\n---\n",
    ),
    undefined,
  ],
  [
    "a spare server that is not in the cluster",
    compose(NODE) +
      ["b", "c", "d"].map((name) => service(name, NODE)).join("") +
      service("e", "command: redis-cli -a $P --cluster create a:1 b:1 ${C}:1 --cluster-yes"),
    3,
  ],
  [
    "addresses from a variable",
    "redis-cli --cluster create a:1 b:1 c:1 $MORE\nredis-server --cluster-enabled yes",
    undefined,
  ],
  [
    "two servers in a container",
    compose(NODE) +
      service(
        "b",
        "command: sh -c 'redis-server --cluster-enabled yes --cluster-node-timeout 4000 & redis-server --cluster-enabled yes --cluster-node-timeout 4000'",
      ),
    undefined,
  ],
  [
    "a container that may be a client",
    compose("image: cassandra") + service("b", "image: cassandra", "entrypoint: /init"),
    undefined,
  ],
  [
    "two datacenters",
    compose("command: consul agent -datacenter a") +
      service("b", "command: consul agent -datacenter b"),
    undefined,
  ],
  [
    "a proxy of etcd",
    compose("image: etcd", "command: etcd --name a") +
      service("b", "image: etcd", "command: etcd --name b") +
      service("c", "image: etcd", "command: etcd grpc-proxy start"),
    2,
  ],
  [
    "a patch of the workload",
    [CONFIG_MAP, SIX, "{kind: StatefulSet, spec: {replicas: 9}}"]
      .join("\n---\n")
      .replaceAll("Set,", "Set, metadata: {name: r},"),
    undefined,
  ],
  ["an autoscaler", [CONFIG_MAP, SIX, "spec: {minReplicas: 9}"].join("\n---\n"), undefined],
  [
    "both Compose and Kubernetes",
    [compose("image: consul"), workload("StatefulSet", "replicas: 3,", AGENT)].join("\n---\n"),
    undefined,
  ],
])("counts the nodes with %s", (_, text, nodes) => expect(read(text).size?.nodes).toBe(nodes));

it("takes no size from lists of members that differ", () => {
  const text = "etcd --initial-cluster a=1,b=2,c=3,d=4\netcd --initial-cluster a=1,b=2,c=3";
  expect(() => read(text)).toThrow(/f:2:24: initial-cluster has 3 members here and 4 .* --nodes/);
  expect(read(text, { nodes: 4 }).size?.nodes).toBe(4);
});

it("takes no size from a list that its workload contradicts", () => {
  const container = 'command: [etcd, "--initial-cluster=a=1,b=2,c=3"]';
  for (const replicas of ["replicas: 3,", "replicas: 1,"])
    expect(read(workload("StatefulSet", replicas, container)).size?.nodes).toBe(3);
  expect(() => read(workload("StatefulSet", "replicas: 5,", container))).toThrow(
    /3 members here, and 5 containers at .* --nodes/,
  );
});

it("counts all of Consul's servers, also beyond bootstrap_expect", () => {
  const text = ["-server -bootstrap-expect 2", "-server -join a", "-server -join a", "-join a"]
    .map((flags, index) => service(`s${index}`, "image: consul", `command: agent ${flags}`))
    .join("");
  const sizeOf = (pool: "raft" | "lan" | "wan") => read(`services:\n${text}`, { pool }).size?.nodes;
  expect([sizeOf("raft"), sizeOf("lan"), sizeOf("wan")]).toEqual([3, 4, undefined]);
});

it.each([
  ["consul:1.11.2", 1],
  ["consul:1.20", 0],
  ["consul", 0],
])("with %s, raft_prevote_disabled is %d", (image, value) => {
  const text = compose(`image: hashicorp/${image}`, "command: agent -server -bootstrap-expect=3");
  expect(valuesOf(read(text, { pool: "raft" }))["raft_prevote_disabled"]).toBe(value);
});

it("takes Raft's keys only from Consul's servers", () => {
  const files = (server: string): Files => ({
    "c.yml":
      compose("image: consul", "command: agent -server -bootstrap-expect=3") +
      service("b", "image: consul", "volumes: [./b.hcl:/consul/config/b.hcl]"),
    "b.hcl": `server = ${server}\nbootstrap_expect = 0\nperformance { raft_multiplier = 1 }`,
  });
  const found = read(files("false"), { pool: "raft" });
  expect([found.size?.nodes, valuesOf(found)["performance.raft_multiplier"]]).toEqual([3, 5]);
  expect(() => read(files("true"), { pool: "raft" })).toThrow("has the default");
});
