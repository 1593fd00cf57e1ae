/** Lines that look like settings, and that no server reads. */
import { describe, expect, it } from "vitest";
import { valuesOf } from "../../src/optional/advice/study/read/configuration.js";
import { compose, read, REDIS, service } from "./inputs.js";

const SEEDS = "seed_provider:\n- parameters:\n  - seeds: a\n";

describe("two files as arguments", () => {
  it.each([
    [REDIS, REDIS.replace("4000", "9000"), "neither overrides the other"],
    [REDIS, "cluster-node-timeout 9000", "neither overrides the other"],
    [REDIS, "cluster-enabled yes", "has the default"],
    ["cluster-enabled yes", "cluster-node-timeout 9000", "a server reads only one file"],
    ["election-timeout: 2000", "election-timeout: 3000", "neither overrides the other"],
    ["initial-cluster: a=1", "initial-cluster: a=1\nelection-timeout: 3000", "has the default"],
    [`${SEEDS}phi_convict_threshold: 12`, SEEDS, "has the default"],
  ])("are not merged: %j and %j", (a, b, message) => {
    expect(() => read({ a, b }, {}, 2)).toThrow(message);
  });

  it.each([
    [REDIS, REDIS],
    ["cluster-enabled yes\ncluster-node-timeout 1\ninclude b", "cluster-node-timeout 4000"],
    ["cluster-node-timeout 1", `include a\n${REDIS}`],
    ["redis_cluster_node_timeout: 1", "redis_cluster_node_timeout: 4000"],
  ])("give one value: %j and %j", (a, b) => {
    expect(valuesOf(read({ a, b }, {}, 2))["cluster-node-timeout"]).toBe(4000);
  });
});

describe("a ConfigMap", () => {
  const manifest = (data: string, container: string, volume = "emptyDir: {}"): string =>
    `{kind: ConfigMap, metadata: {name: own}, data: {${data}}}\n---\n` +
    `{kind: StatefulSet, metadata: {name: own}, spec: {replicas: 3, template: {spec: {containers: [{${container}}], volumes: [{name: own, ${volume}}]}}}}`;
  const FILE = `r.conf: ${JSON.stringify(REDIS)}`;
  const SERVER = "command: [redis-server, /c/r.conf]";
  const VARIABLE = 'ETCD_ELECTION_TIMEOUT: "4000"';
  const byKey = (name: string): string =>
    `command: [etcd], env: [{name: ETCD_ELECTION_TIMEOUT, valueFrom: {configMapKeyRef: {name: ${name}, key: T}}}]`;

  it.each([
    manifest(FILE, SERVER, "configMap: {name: own}"),
    manifest(FILE, SERVER, "projected: {sources: [{configMap: {name: own}}]}"),
    manifest(VARIABLE, "image: etcd, envFrom: [{configMapRef: {name: own}}]"),
    manifest('T: "4000"', byKey("own")),
  ])("counts when the workload refers to it: %#", (text) => {
    expect(Object.values(valuesOf(read(text)))).toContain(4000);
  });

  it.each([
    manifest(VARIABLE, "image: etcd"),
    manifest('T: "4000"', byKey("other")),
    manifest(FILE, "image: redis", "configMap: {name: other}"),
  ])("stops the run when it does not: %#", (text) => {
    expect(() => read(text)).toThrow("no server workload refers to this ConfigMap");
  });

  it("does not stand for the file of another ConfigMap", () => {
    const text = manifest("r.conf: cluster-enabled yes", SERVER, "configMap: {name: other}");
    expect(() => read(text)).toThrow("was not found");
  });
});

describe("Cassandra", () => {
  const started = (flags: string): string =>
    compose("image: cassandra", `environment: ["JVM_OPTS=-Xmx1g ${flags}"]`);
  const ALLOW = "-Dcassandra.config.allow_system_properties=true";

  it("takes a key from a property only where that is allowed", () => {
    const property = "-Dcassandra.settings.phi_convict_threshold=12";
    expect(valuesOf(read(started(`${ALLOW} ${property}`)))["phi_convict_threshold"]).toBe(12);
    for (const flags of [property, `${ALLOW} -Dcassandra.phi_convict_threshold=12`])
      expect(() => read(started(flags))).toThrow("cannot determine its value");
  });

  it("has no advice for another failure detector", () => {
    expect(() => read(`${SEEDS}failure_detector: org.example.Own`)).toThrow("f:4:1");
    expect(read(`${SEEDS}failure_detector: FailureDetector`).family).toBe("cassandra");
  });

  it("has the cluster's name of the variable, not that of the file", () => {
    const node = (name: string): string[] => [
      "image: cassandra",
      "volumes: [./c.yaml:/etc/cassandra/cassandra.yaml]",
      `environment: [CASSANDRA_CLUSTER_NAME=${name}]`,
    ];
    const sizeWith = (name: string): number | undefined =>
      read({
        "compose.yml": compose(...node("one")) + service("b", ...node(name)),
        "c.yaml": `cluster_name: Test Cluster\n${SEEDS}`,
      }).size?.nodes;
    expect([sizeWith("one"), sizeWith("two")]).toEqual([2, undefined]);
  });
});
