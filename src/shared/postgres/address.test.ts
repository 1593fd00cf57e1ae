/** Conversion of connection strings to URLs. */
import { expect, it } from "vitest";
import { urlOf } from "./address.js";

it("converts keyword/value pairs to a URL", () => {
  expect(urlOf("host=db user=ci dbname='my app'")).toBe("postgres:///my%20app?host=db&user=ci");
});

it.each(["host=db dbname=a#b", "host=db dbname=a?b", "/run/postgresql a#b"])(
  "refuses %s, whose URL would name another database",
  (address) => expect(() => urlOf(address)).toThrow("must not contain # or ?"),
);
