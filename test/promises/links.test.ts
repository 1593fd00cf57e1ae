/** Links to the playground, as releases printed them. Each still opens the run of its command. */
import { expect, it } from "vitest";
import { readCommand } from "../../src/optional/playground/worker/read.js";
import type { RunRecord } from "../../src/records/run/record.js";
import { commandLine, parseAddress } from "../../src/report/playground/address.js";
import { shellWords } from "../../src/shared/shell.js";
import { emptyFolder } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";

/** What `hearsay run COMMAND --link` printed in commit b8561d0e, and the run that it means. */
const LINKS = [
  {
    link: "consul-lan&nodes=50&crash=17@10s&set=suspicionMult=2&trials=1&v=1.0.0&digest=302b4a66951e4c62",
    command: "consul-lan --nodes 50 --crash 17@10s --set suspicionMult=2 --trials 1",
    run: { nodes: 50, seed: 1, trials: 1, parameters: { suspicionMult: 2 } },
  },
  {
    link: "push&nodes=200&loss=0.1&seed=7&trials=1&v=1.0.0&digest=5b8c9be6abda9fad",
    command: "push --nodes 200 --loss 0.1 --seed 7 --trials 1",
    run: { nodes: 200, seed: 7, trials: 1, protocol: { id: "push" } },
  },
];

const scenarioOf = async (link: string): Promise<unknown> =>
  (await readCommand(parseAddress(link))).resolved.build();

it.each(LINKS)("#$link opens its run", async ({ link, command, run }) => {
  expect(await scenarioOf(link)).toMatchObject(run);
  expect(commandLine(parseAddress(link))).toBe(`hearsay run ${command}`);
  expect(parseAddress(link)).toMatchObject({ version: "1.0.0", digest: link.slice(-16) });
});

it("--link prints the same address, with the digest of the first trial", async () => {
  const { link, command } = LINKS[1]!;
  const args = shellWords(`run ${command} --link page.html --workers 1 --json --no-report --quiet`);
  const { stdout, stderr } = await hearsayHere(args, emptyFolder());
  const { digest } = (JSON.parse(stdout) as RunRecord).arms[0]!.trials[0]!;
  const printed = parseAddress(/page\.html#(\S+)/.exec(stderr)![1]!);
  expect(printed).toMatchObject({ name: "push", flags: parseAddress(link).flags, digest });
});

it("the parts that only the page has keep their meaning", async () => {
  const address = parseAddress(
    "swim&nodes=30&crash=10%@5s&backend=both&vs=crash=&vs=loss=0.1&at=12s",
  );
  expect(address.at).toBe("12s");
  expect(commandLine(address)).toBe("hearsay run swim --nodes 30 --crash 10%@5s --backend both");
  expect(commandLine(address.pinned!)).toBe(
    "hearsay run swim --nodes 30 --backend both --loss 0.1",
  );
  expect(parseAddress("push&nodes=30&vs=pull").pinned).toEqual({
    name: "pull",
    flags: [["nodes", "30"]],
  });
  expect(await scenarioOf("region&scenario=region-lost")).toMatchObject({ name: "region-lost" });
});
