/** Tests how a machine's properties are read from system files. */
import { createHash } from "node:crypto";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { getsHugePages, jiffiesOf, readMachine } from "./machine.js";

describe("a machine", () => {
  const ROOT = "no such folder";
  const CPU = "/sys/devices/system/cpu";
  const machineOf = (files: Readonly<Record<string, string>>) =>
    readMachine(ROOT, (file) => files[file] ?? null);

  it("is unknown without its files", () => {
    expect(new Set(Object.values(machineOf({})))).toEqual(new Set([null]));
    const broken = {
      "/proc/loadavg": "1",
      "/proc/stat": "cpu 0 0 0 0 0 0 0 0",
      [join(ROOT, "asconfig.json")]: "{",
    };
    expect(machineOf(broken)).toEqual(machineOf({}));
    expect(machineOf({ "/proc/cpuinfo": "processor : 0" }).load).toBeNull();
    expect(jiffiesOf(() => "cpu 1 2 3 4 5 6 7")).toBeNull();
  });

  it("is read from its files", () => {
    const files = {
      "/proc/cpuinfo": "processor : 0\nmicrocode : 0x2a\nflags : a hypervisor b\nprocessor : 1\n",
      "/proc/loadavg": "3.0 5.0 7.0",
      "/proc/stat": "cpu  1 2 3 4 5 6 9 10 99 99\ncpu0 1",
      [`${CPU}/cpu0/cpufreq/scaling_governor`]: "powersave\n",
      [`${CPU}/intel_pstate/no_turbo`]: "1\n",
      [`${CPU}/smt/active`]: "1\n",
      [join(ROOT, "package-lock.json")]: "lock",
      [join(ROOT, "asconfig.json")]:
        '{"options":{"a":1},"targets":{"release":{"outFile":"f","b":2}}}',
    };
    expect(machineOf(files)).toEqual({
      microcode: "0x2a",
      governor: "powersave",
      boost: false,
      smt: true,
      container: "virtual machine",
      lockfile: createHash("sha256").update("lock").digest("hex").slice(0, 16),
      assemblyScript: null,
      compileFlags: '{"a":1,"b":2}',
      load: 1.5,
      steal: 0.25,
    });
    expect(machineOf({ ...files, [`${CPU}/cpufreq/boost`]: "1" }).boost).toBe(true);
  });

  it.each([
    ["/.dockerenv", "docker"],
    ["/run/.containerenv", "podman"],
    ["/var/run/secrets/kubernetes.io/serviceaccount/namespace", "kubernetes"],
  ])("with %s is a container", (file, name) => {
    expect(machineOf({ [file]: "" }).container).toBe(name);
  });
});

it.each([
  ["[always] madvise never", 1, { unasked: true, asked: true }],
  ["always [madvise] never", 1, { unasked: false, asked: true }],
  ["always madvise [never]", 1, { unasked: false, asked: false }],
  ["[always] madvise never", 0, { unasked: false, asked: false }],
  [null, 1, { unasked: false, asked: false }],
])("tells who gets huge pages in the mode %s, with THP_enabled %i", (modes, isEnabled, gets) => {
  const read = (file: string) =>
    file === "/proc/self/status" ? `Name:\tnode\nTHP_enabled:\t${isEnabled}\n` : modes;
  expect({ unasked: getsHugePages(false, read), asked: getsHugePages(true, read) }).toEqual(gets);
});
