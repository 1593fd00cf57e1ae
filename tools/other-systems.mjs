// A preload that gives Linux three limits of macOS or Windows. tools/smoke.ts also takes its namespaces away.
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { resolve } from "node:path";

const { openSync, readFileSync, readdirSync, readlinkSync, renameSync, symlinkSync } = fs;
const refusal = (/** @type {string} */ call) =>
  Object.assign(new Error(`EPERM: operation not permitted, ${call}`), { code: "EPERM" });

// No counters of waits or of load.
const COUNTERS = /schedstat|^\/proc\/(stat|loadavg|self\/task)|^\/sys\//;
for (const [name, read] of Object.entries({ openSync, readFileSync, readdirSync })) {
  Reflect.set(
    fs,
    name,
    (/** @type {unknown} */ path, /** @type {unknown[]} */ ...rest) =>
      /** @type {unknown} */ (
        Reflect.apply(read, fs, [COUNTERS.test(String(path)) ? "/missing" : path, ...rest])
      ),
  );
}

// No links to files.
fs.symlinkSync = (target, path, type) => {
  if (type === "file") throw refusal("symlink");
  symlinkSync(target, path, type);
};

// No replacing of a file that this process has open.
fs.renameSync = (from, to) => {
  const open = readdirSync("/proc/self/fd")
    .map((number) => `/proc/self/fd/${number}`)
    .filter((link) => fs.existsSync(link))
    .map((link) => readlinkSync(link));
  if (open.includes(resolve(String(to)))) throw refusal("rename");
  renameSync(from, to);
};
syncBuiltinESMExports();
