/** Every featured run of the playground has a figure in its headline. */
import { expect, it } from "vitest";
import { MENU } from "../../src/optional/playground/browser/menu.js";
import { parseAddress } from "../../src/report/playground/address.js";
import { emptyFolder } from "../cli/hearsay.js";
import { hearsayHere } from "../cli/in-process.js";
import { sample } from "../sample.js";

it.each(sample(Object.values(MENU).flat(), 6))("%s has an answer", async (_, address) => {
  const { name, flags } = parseAddress(address);
  const words = flags.flatMap(([flag, value]) => [`--${flag}`, value]);
  const { code, stdout } = await hearsayHere(
    ["run", name, ...words, "--trials", "1", "--no-observe"],
    emptyFolder(),
  );
  expect(code).toBe(0);
  expect(stdout).toMatch(/\d/);
  expect(stdout.replaceAll(/\s+/g, " ")).not.toMatch(/is not modelled|may be wrong/);
});
