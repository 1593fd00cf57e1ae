/**
 * Starts a program in Linux namespaces of its own. Only its writes to the given folders last: those to the home folder and
 * to the system's temporary folders are discarded, and all others are refused. It has a private loopback, and reaches no
 * Unix socket of another program. It keeps its process id, which pinning needs, and its user id.
 */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { homedir, tmpdir } from "node:os";
import { basename, delimiter, isAbsolute, join, relative } from "node:path";
import { packageRoot } from "../../shared/artifacts.js";
import { findProgram, isFolder } from "../../shared/paths.js";
import { isIn, namesIn, parentsOf, realPath, remove, statsOf } from "../project/disk.js";
import { protection } from "../project/protection.js";

/** Whether this command puts the project's processes into namespaces: they work here, and --no-isolate is not given. */
export function usesNamespaces(): boolean {
  if (protection.wanted !== "isolated") return false;
  if (protection.obstacle === undefined) protection.obstacle = probeIsolation();
  return protection.obstacle === null;
}

const PROGRAMS = ["unshare", "mount", "ip", "rm", "mkdir"];
/** An ordinary user's PATH often lacks these. */
const SYSTEM_FOLDERS = ["/usr/sbin", "/sbin", "/usr/bin", "/bin"];

/**
 * Runs as the root of a new user namespace. One call of `mount` applies the whole table, so its length costs little.
 * That call skips "/", and exits with 64 if a socket has gone or a mount point is out of reach; the probe checks the result.
 * The table's relative paths lie in the stage, a folder in memory that stays in reach when an overlay covers its path.
 * The last step enters a further user namespace, in which not even root can undo a mount.
 */
const SET_UP = `
unshare=$1 mount=$2 ip=$3 rm=$4 mkdir=$5 stage=$6 folders=$7 options=$8 user=$9 group=\${10}; shift 10
[ -z "$ip" ] || "$ip" link set lo up
"$mount" --no-mtab -t tmpfs stage "$stage"
cd "$stage"
"$mkdir" $folders
"$mount" --no-mtab --no-canonicalize --all --fstab "$stage.fstab" 2>/dev/null || [ $? = 64 ]
"$mount" --no-mtab -o "$options" none /
"$rm" "$stage.fstab"
cd "$OLDPWD"
exec "$unshare" --map-user="$user" --map-group="$group" "$@"`;

const pathOf = (program: string): string | undefined =>
  findProgram([program], [process.env["PATH"], ...SYSTEM_FOLDERS].join(delimiter));

/**
 * The command line to which a program and its arguments are added. It serves one start.
 * @param writable real paths. The first is the process's own temporary folder.
 * @param caches further folders whose writes are discarded
 */
export function isolatedCommand(
  writable: readonly string[],
  { keepsNetwork = false, caches = [] as readonly string[] } = {},
): [program: string, ...args: string[]] {
  const mounts = mountsOf("self");
  // A remount must repeat flags such as nosuid. Of several mounts at one place, the last is on top.
  const remounts = new Map(
    mounts.map(({ place, options }) => [place, options.replace(/^r[wo]/, "remount,bind,ro")]),
  );
  const overlaid = discardingFolders([...remounts.keys()], caches);
  const sockets = keepsNetwork ? [] : socketFiles(mounts);
  const entries = [
    ...writable.map((folder, at) => `${escaped(folder)} kept${at} none bind`),
    ...[...remounts]
      .filter(([place]) => !/^\/proc(\/|$)/.test(place))
      .map(([place, options]) => `/dev/null ${escaped(place)} none ${options}`),
    ...overlaid
      .map(escaped)
      .map(
        (folder, at) =>
          `discarded ${folder} overlay lowerdir=${folder},upperdir=upper${at},workdir=work${at},userxattr`,
      ),
    ...writable.map((folder, at) => `kept${at} ${escaped(folder)} none bind`),
    // A read-only mount does not stop a connection.
    ...sockets
      .filter((socket) => !writable.some((folder) => isIn(folder, socket)))
      .map((socket) => `/dev/null ${escaped(socket)} none bind`),
  ];
  const stage = join(writable[0]!, ".stage");
  mkdirSync(stage, { recursive: true });
  writeFileSync(`${stage}.fstab`, `${entries.join("\n")}\n`);
  const folders = [
    ...writable.map((_, at) => `kept${at}`),
    ...overlaid.map((_, at) => `upper${at} work${at}`),
  ];
  const programs = PROGRAMS.map((name) =>
    keepsNetwork && name === "ip" ? "" : (pathOf(name) ?? name),
  );
  const ids = [process.geteuid!(), process.getegid!()].map(String);
  const values = [...programs, stage, folders.join(" "), remounts.get("/")!, ...ids];
  const namespaces = ["--map-root-user", "--mount", ...(keepsNetwork ? [] : ["--net"])];
  return [programs[0]!, ...namespaces, "/bin/sh", "-ec", SET_UP, "sh", ...values];
}

/**
 * The folders that get an overlay, which keeps writes in memory. The kernel allows none on a folder with a mount below it,
 * and the overlay's options cannot hold every character. Such a folder stays read-only.
 */
function discardingFolders(mountPoints: readonly string[], caches: readonly string[]): string[] {
  const cache = process.env["XDG_CACHE_HOME"] || join(homedir(), ".cache");
  const wanted = [homedir(), cache, tmpdir(), "/tmp", "/var/tmp", "/dev/shm", ...caches];
  const isAbove = (folder: string, path: string): boolean => folder !== path && isIn(folder, path);
  const possible = [...new Set(wanted.filter(isFolder).map(realPath))].filter(
    (folder) => !/[,:"\\]/.test(folder) && !mountPoints.some((place) => isAbove(folder, place)),
  );
  // An overlay cannot write below another user's folder. So the user's own folders there get a second one.
  const topOf = (folder: string): string => {
    const outer = possible.find((other) => isAbove(other, folder));
    if (outer === undefined) return folder;
    const between = parentsOf(folder).filter((parent) => isAbove(outer, parent));
    const foreign = between.findLastIndex((parent) => statsOf(parent)?.uid !== process.geteuid!());
    return foreign < 0 ? topOf(outer) : (between[foreign + 1] ?? folder);
  };
  return [...new Set(possible.map(topOf))].sort((a, b) => a.length - b.length);
}

const linesOf = (file: string): string[] => readFileSync(file, "utf8").trimEnd().split("\n");

const escaped = (path: string): string =>
  path.replace(/[ \t\n\\#]/g, (char) => `\\${char.charCodeAt(0).toString(8).padStart(3, "0")}`);

const unescaped = (text: string): string =>
  text.replace(/\\(\d{3})/g, (_, code: string) => String.fromCharCode(parseInt(code, 8)));

/** It shows the folder `root` of a device at `place`. */
type Mount = Readonly<Record<"device" | "root" | "place" | "options", string>>;

function mountsOf(pid: string): Mount[] {
  return linesOf(`/proc/${pid}/mountinfo`).map((line) => {
    const [, , device = "", root = "", place = "", options = ""] = line.split(" ").map(unescaped);
    return { device, root, place, options };
  });
}

/** The real paths of the sockets of all networks. A container has its own, and may share a socket through a volume. */
function socketFiles(ours: readonly Mount[]): string[] {
  const pids = namesIn("/proc").filter((pid) => /^\d+$/.test(pid));
  const byNetwork = new Map(
    [...pids, "self"].map((pid) => [statsOf(`/proc/${pid}/net/unix`)?.ino, pid]),
  );
  const names = [...byNetwork.values()].flatMap((pid) => {
    try {
      // Abstract sockets, which begin with "@", stay in their network.
      const listed = linesOf(`/proc/${pid}/net/unix`).flatMap(
        (line) => /^\w+:(?: +\w+){6} ([^@].*)/.exec(line)?.[1] ?? [],
      );
      if (pid === "self" || listed.length === 0) return listed;
      const theirs = mountsOf(pid);
      return [...new Set(listed)].flatMap((name) =>
        isAbsolute(name) ? pathsHere(name, theirs, ours) : name,
      );
    } catch {
      // The process has ended.
      return [];
    }
  });
  // The list does not tell from which folder a relative name starts.
  const paths = [...new Set(names)]
    .flatMap((name) => (isAbsolute(name) ? name : pids.map((pid) => `/proc/${pid}/cwd/${name}`)))
    .filter((path) => statsOf(path)?.isSocket());
  return [...new Set(paths.map(realPath))];
}

/** The paths under which this process sees a file of another mount namespace. */
function pathsHere(name: string, theirs: readonly Mount[], ours: readonly Mount[]): string[] {
  // Most systems link /var/run to /run. Only a container's owner could read the link.
  return [...new Set([name, name.replace(/^\/var\/run\//, "/run/")])].flatMap((path) => {
    const mount = theirs.findLast(({ place }) => isIn(place, path));
    if (mount === undefined) return [];
    const onDevice = join(mount.root, relative(mount.place, path));
    return ours
      .filter(({ device, root }) => device === mount.device && isIn(root, onDevice))
      .map(({ root, place }) => join(place, relative(root, onDevice)));
  });
}

/** Runs in isolation, and prints the first thing that is wrong. */
const PROBE = String.raw`
const fs = require("node:fs"), net = require("node:net");
const [own, outside, abstract, ...readable] = process.argv.slice(1);
const end = (text) => (fs.writeSync(1, text), process.exit(0));
const works = (action) => { try { return action() ?? true; } catch { return false; } };
const connects = (target) => new Promise((done) =>
  net.connect(target).on("connect", () => done(true)).on("error", () => done(false)));
works(() => fs.writeFileSync(outside + "/a", ""));
if (!works(() => fs.writeFileSync(own + "/a", ""))) end("its own folder is not writable");
for (const path of readable) if (!works(() => fs.readdirSync(path))) end(path + " is not readable");
const O_PATH = 0o10000000;
for (const line of fs.readFileSync("/proc/self/mountinfo", "utf8").trim().split("\n")) {
  const [id, , , , text, options] = line.split(" ");
  const place = text.replace(/\\(\d{3})/g, (_, code) => String.fromCharCode(parseInt(code, 8)));
  if (line.includes(" - overlay discarded ")) continue;
  if (options.startsWith("ro") || place === own || /^\/proc(\/|$)/.test(place)) continue;
  const info = () => fs.readFileSync("/proc/self/fdinfo/" + fs.openSync(place, O_PATH), "utf8");
  if (works(() => /mnt_id:\s*(\d+)/.exec(info())[1] === id)) end(place + " stays writable");
}
const server = net.createServer().listen(0, "127.0.0.1", async () => {
  if (await connects(outside + "/s") || await connects("\0" + abstract)) end("a connection was not refused");
  end(await connects({ port: server.address().port, host: "127.0.0.1" }) ? "ok" : "there is no loopback");
});`;

/** Tries isolation once. @returns why it does not hold, or null if it does */
export function probeIsolation(): string | null {
  if (process.platform !== "linux") return "only Linux has namespaces";
  const missing = PROGRAMS.find((name) => pathOf(name) === undefined);
  if (missing !== undefined) return `the program ${missing} is not installed`;
  const outside = realPath(mkdtempSync(join(tmpdir(), "hearsay-")));
  const own = join(outside, "own");
  // Listening on a path takes effect at once. If it is too long for a socket, the abstract one is left to test.
  const servers = [join(outside, "s"), `\0${basename(outside)}`].map((path) =>
    createServer()
      .on("error", () => undefined)
      .listen({ path, exclusive: true }),
  );
  try {
    mkdirSync(own);
    const [program, ...args] = isolatedCommand([own]);
    const paths = [own, outside, basename(outside), packageRoot, process.cwd()];
    const probe = [process.execPath, "-e", PROBE, ...paths];
    const options = { encoding: "utf8", env: { LC_ALL: "C" }, timeout: 60_000 } as const;
    const { stdout, stderr, error } = spawnSync(program, [...args, ...probe], options);
    if (existsSync(join(outside, "a"))) return "a write was neither refused nor discarded";
    if (stdout === "ok") return existsSync(join(own, "a")) ? null : "a wanted write was discarded";
    return stdout || stderr?.split("\n")[0] || (error?.message ?? "unshare failed");
  } finally {
    for (const server of servers) server.close();
    remove(outside);
  }
}

/**
 * Whether the network of an isolated process has refused a connection. The kernel counts those of any driver or program.
 * @param counters the process's /proc/PID/net/snmp, or a copy
 */
export function hasRefusedConnection(counters: string): boolean {
  try {
    // Each protocol has a line of names, and then one of counts.
    const rows = linesOf(counters).map((line) => line.split(" "));
    const has = (name: string): boolean =>
      rows.some((names, at) => names.includes(name) && rows[at + 1]![names.indexOf(name)] !== "0");
    // A benchmark may have to try several times to reach a server that it has started.
    const hasFailed = (failures: string, successes: string) => has(failures) && !has(successes);
    return (
      has("OutNoRoutes") ||
      hasFailed("AttemptFails", "PassiveOpens") ||
      hasFailed("NoPorts", "InDatagrams")
    );
  } catch {
    // The process has ended.
    return false;
  }
}
