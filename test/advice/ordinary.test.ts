/** Input as charts render it and as operators keep it. */
import { describe, expect, it } from "vitest";
import { valuesOf } from "../../src/optional/advice/study/read/configuration.js";
import { compose, read } from "./inputs.js";

describe("a mount", () => {
  const manifest = (volume: string, other = "emptyDir: {}"): string =>
    "{kind: ConfigMap, metadata: {name: own}, data: {a.json: '{}'}}\n---\n" +
    `{kind: StatefulSet, metadata: {name: pods}, spec: {replicas: 3, template: {spec: {volumes: [{name: a, ${other}}, {${volume}, name: b}], ` +
    "containers: [{command: [consul, agent, -retry-join=a, -config-dir=/b/], volumeMounts: [{name: a, mountPath: /a}, {mountPath: /b, name: b}]}]}}}}";

  it.each([
    "configMap: {name: own}",
    "projected: {sources: [{configMap: {name: own}}]}",
    "emptyDir: {}",
  ])("of %s gives the default", (volume) => {
    const found = read(manifest(volume));
    expect([found.size?.nodes, valuesOf(found)["gossip_lan.probe_interval"]]).toEqual([3, 1000]);
    expect(found.notes.some(({ text }) => text.includes("emptyDir"))).toBe(
      volume === "emptyDir: {}",
    );
  });

  it.each([
    manifest("configMap: {name: pods}"),
    manifest("secret: {secretName: own}"),
    manifest("hostPath: {path: /b}", "configMap: {name: own}"),
    manifest("projected: {sources: [{configMap: {name: own}}, {secret: {name: other}}]}"),
    manifest("emptyDir: {}", "configMap: {name: other}"),
  ])("whose content is not in the input stops the run: %#", (text) => {
    expect(() => read(text)).toThrow(/was not found.* -config-dir$/);
  });
});

it("takes the replicas from the pod that creates the cluster, and from no other branch", () => {
  const script = (line: string): string =>
    `export REDIS_NODES="a b c d e f g h i"\nif [ $POD = 0 ]; then\n${line}\nexport REDIS_CLUSTER_REPLICAS=2\nfi`;
  expect(read(script("export REDIS_CLUSTER_CREATOR=yes")).facts[0]!.value).toBe(2);
  expect(() => read(script("true"))).toThrow("is set under a condition");
});

it("takes no flags from the operand of a test", () => {
  const script = 'if [ "${HOSTNAME##*-}" = 0 ]; then true; fi';
  const text = compose(
    "image: redis-cluster",
    "environment: [REDIS_NODES=a b c]",
    `command: [sh, -c, '${script}']`,
  );
  expect(read(text).size?.nodes).toBe(3);
});

it("takes null in the values of a chart as unset", () => {
  const text = `server:\n  bootstrapExpect: null\n  extraConfig: '{"performance": {"raft_multiplier": 2}}'`;
  const found = read(text, { pool: "raft" });
  expect([found.size, valuesOf(found)["performance.raft_multiplier"]]).toEqual([undefined, 2]);
});

it("does not take the services of CI for those of Compose", () => {
  const files = {
    "./": "",
    ".travis.yml": "services:\n  # one\n  - docker\n",
    "compose.yml": compose("command: etcd --election-timeout=4000").replace("\n", "\n  # a - b\n"),
  };
  expect(valuesOf(read(files))["election-timeout"]).toBe(4000);
  expect(() => read({ ...files, "b.yml": compose("image: etcd") })).toThrow("files in order");
});

const HCL = 'gossip_lan { probe_interval = "2s" }\n';
const json = (more: object): string =>
  JSON.stringify({ gossip_lan: { probe_interval: "2s" }, ...more });
it.each([
  `${HCL}node_meta { probe_interval = "9s" }`,
  `node_meta = { "gossip_lan.probe_interval" = "9s" }\n${HCL}`,
  `${HCL}service {\n  tags = ["probe_interval"]\n  meta { suspicion_mult = "9" }\n}`,
  `${HCL}node_name = "probe-interval-test"`,
  json({ node_meta: { probe_interval: "9s", old: 'gossip_lan { probe_interval = "9s" }' } }),
  json({
    services: [{ tags: ["probe_interval=9s"] }],
    checks: [{ args: ["a", "--probe-interval=9s"] }],
  }),
  json({ log_file: "/var/log/probe_interval.log" }),
])("reads Consul's key beside free text with its name: %s", (text) => {
  expect(valuesOf(read(text))).toMatchObject({
    "gossip_lan.probe_interval": 2000,
    "gossip_lan.suspicion_mult": 4,
  });
});

it("still refuses such a string in a file that may not be Consul's own", () => {
  expect(() => read('datacenter = "a"\nextra = "probe_interval = 9s"')).toThrow(
    "is mentioned here",
  );
});
