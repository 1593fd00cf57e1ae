import { expect, it } from "vitest";
import { withNodeNames } from "./node-names.js";

it("names the addresses of the cluster, and no others", () => {
  const text = "198.18.0.2:7000, ::ffff:198.18.0.1. /ip4/198.18.1.0/tcp";
  expect(withNodeNames(text, 300)).toBe("node-1:7000, node-0. /ip4/node-255/tcp");
  const others = "198.18.0.4 198.18.0.0 1198.18.0.1 198.18.0.1.5 198.18.0.21";
  expect(withNodeNames(others, 3)).toBe(others);
});
