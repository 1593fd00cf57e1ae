import { expect, it } from "vitest";
import { importsIn } from "./imports.js";

it.each([
  [true, 'import * as a from "a"'],
  [true, 'import {\n  b,\n} from "a"'],
  [true, "const a = require('a')"],
  [true, 'const kind = "import";\nexport * from "a"'],
  [false, 'import "a"'],
  [false, "await import(`a`)"],
  [false, '// import a from "a"'],
  [false, ' * const a = require("a")'],
  [false, 'Buffer.from("a")'],
])("finds an import that is certain: %s, in %j", (isCertain, text) => {
  expect(importsIn(text)).toContain("a");
  expect(importsIn(text, "certain")).toEqual(isCertain ? ["a"] : []);
});
