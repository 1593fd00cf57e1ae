import { expect, it } from "vitest";
import { harmfulProgram, programsOfLine } from "./programs.js";

it.each([
  ["git rev-parse HEAD", undefined],
  ['git log -1 --format="%h|%s" 2> /dev/null', undefined],
  ["getconf GNU_LIBC_VERSION 2>&1 || true; ldd --version 2>&1 || true", undefined],
  ["'/my tools/esbuild' --version", undefined],
  ["git push", "git"],
  ["git rev-parse HEAD && node reset.js", "node"],
  ["git status\nnode reset.js", "node"],
  ["git log | psql", "psql"],
  ["git log $(node reset.js)", "sh"],
  ["PGPASSWORD=secret /usr/bin/psql -c 'truncate users'", "psql"],
  ["sh -c 'redis-cli flushall'", "redis-cli"],
  ["esbuild-seed", "esbuild-seed"],
])("in %j, the program that may change data is %s", (line, program) => {
  expect(harmfulProgram(programsOfLine(line))).toBe(program);
});

it("reads the shell and the paths of Windows", () => {
  const inShell = (line: string) => ["C:\\Windows\\cmd.exe", "/d", "/s", "/c", `"${line}"`];
  expect(harmfulProgram([inShell("net use"), ["C:\\a b\\esbuild.exe"]])).toBeUndefined();
  expect(harmfulProgram([inShell("git status & psql.exe")])).toBe("psql");
});
