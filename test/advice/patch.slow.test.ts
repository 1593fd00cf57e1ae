/** The printed diff, given to the real `patch` and `git apply`. */
import { spawnSync } from "node:child_process";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { diffOf } from "../../src/optional/advice/study/diff.js";
import { patchPathsOf } from "../../src/optional/advice/study/patch.js";
import { valuesOf } from "../../src/optional/advice/study/read/configuration.js";
import { readConfiguration } from "../../src/optional/advice/study/read/index.js";
import type { Values } from "../../src/optional/advice/study/read/rules.js";
import { diffBlocks } from "../../src/optional/advice/report/diff.js";
import { renderBlocks } from "../../src/report/formats/terminal.js";

const root = realpathSync(mkdtempSync(join(tmpdir(), "hearsay-patch-")));
afterAll(() => rmSync(root, { recursive: true }));

const REDIS = { "cluster-node-timeout": 7000 };
const ETCD = { "election-timeout": 400, "heartbeat-interval": 40 };
const node = (name: string, line: string): string =>
  `  ${name}:\n    image: etcd\n    environment:\n      - ETCD_NAME=madeup\n${line}`;

/** The text, the change, and whether the line after each hunk can be shown. */
const CASES: readonly (readonly [string, Values, boolean])[] = [
  [
    "port 7000\ncluster-enabled yes\ncluster-node-timeout 15000\nappendonly yes\nrequirepass madeup\n",
    REDIS,
    true,
  ],
  ["cluster-node-timeout 15000\nrequirepass madeup\n", REDIS, false],
  ["requirepass madeup\ncluster-node-timeout\t15000\n", REDIS, true],
  ["cluster-enabled yes\nrequirepass madeup\n", REDIS, true],
  ["requirepass madeup\ncluster-enabled yes\n", REDIS, true],
  ["name: madeup\nheartbeat-interval: 100\nelection-timeout: 1000\n", ETCD, true],
  ["name: madeup\nelection-timeout: 1000\n\ninitial-cluster-token: madeup\n", ETCD, true],
  [`services:\n${node("a", "")}${node("b", "")}`, ETCD, false],
  [
    `services:\n${["a", "b"].map((name) => node(name, "      - ETCD_ELECTION_TIMEOUT=${ELECTION_TIMEOUT:-900}\n")).join("")}`,
    ETCD,
    false,
  ],
  [
    'encrypt = "madeup"\ngossip_lan {\n\tprobe_interval = "2s"\n}\n',
    { "gossip_lan.probe_interval": 1500 },
    true,
  ],
];

const SAVED: Readonly<Record<string, (text: string) => string>> = {
  LF: (text) => text,
  CRLF: (text) => text.replaceAll("\n", "\r\n"),
  "no last line end": (text) => text.trimEnd(),
  "BOM, CRLF and no last line end": (text) => `\ufeff${text.trimEnd().replaceAll("\n", "\r\n")}`,
};

function printed(path: string, change: Values): { output: string; wanted: Values } {
  const configuration = readConfiguration([path]);
  const wanted = { ...valuesOf(configuration), ...change };
  const hunks = diffOf(configuration, wanted);
  const blocks = diffBlocks(hunks, () => path, patchPathsOf(configuration.files, hunks));
  return { output: `An answer.\n${renderBlocks(blocks, process.stdout)}\n`, wanted };
}

describe.each(["patch", "git"])("%s", (program) => {
  it.for(Object.entries(SAVED))("applies the diff to files with %s", ([, save], { skip }) => {
    skip(spawnSync(program, ["--version"]).status !== 0, `${program} is not installed`);
    for (const [text, change, hasContext] of CASES) {
      const folder = mkdtempSync(join(root, "a folder-"));
      const path = join(folder, "my node.conf");
      writeFileSync(path, save(text));
      const { output, wanted } = printed(path, change);
      expect(output).not.toContain("madeup");
      const command = new RegExp(`^  (${program} .*)$`, "m").exec(output)![1]!;
      const run =
        hasContext && !save(text).startsWith("\ufeff")
          ? command.replace(" --unidiff-zero", "")
          : command;
      const { status, stderr } = spawnSync("sh", ["-c", run], {
        input: output,
        cwd: root,
        encoding: "utf8",
      });
      expect(status, output + stderr).toBe(0);
      const after = readFileSync(path, "utf8");
      expect(valuesOf(readConfiguration([path])), output).toEqual(wanted);
      expect(save(`${after.replace(/\r|^\ufeff/g, "").trimEnd()}\n`), output).toBe(after);
      expect(readdirSync(folder)).toEqual(["my node.conf"]);
    }
  });
});

it("asks for a change by hand in a file that is not UTF-8, and names the file that an image reads", () => {
  mkdirSync(join(root, "hand"));
  const path = join(root, "hand", "a");
  writeFileSync(path, "\ufeffcluster-node-timeout 15000\n", "utf16le");
  expect(printed(path, REDIS).output).toContain("Make this change by hand.");
  writeFileSync(
    path,
    "services:\n  a:\n    image: valkey-cluster\n    environment: [VALKEY_NODES=a b]",
  );
  expect(printed(path, REDIS).output).toContain(
    "/opt/bitnami/valkey/mounted-etc/overrides.conf @@",
  );
});
