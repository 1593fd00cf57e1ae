/** Decides which of the entries that set one key are in effect. */
import type { Server, Servers } from "./servers.js";
import { NO_CONTAINER, type Entry } from "./text.js";

/**
 * The rank of each origin; higher wins. The ranks are two apart, so that `rankOf` can place an entry between two
 * origins. A program's name and a local (unexported) variable set no key.
 */
const RANKS = { program: 0, local: 0, file: 2, env: 4, flag: 6 };

/** Whether the entry is a variable that is set on one container. It outranks a variable from a ConfigMap. */
const isContainerVariable = ({ origin, member }: Entry): boolean =>
  origin === "env" && member !== NO_CONTAINER;

/** An entry's precedence; higher wins. */
export function rankOf(entry: Entry): number {
  // A "late" entry is applied after the others of its origin. It comes from Consul's -hcl, Redis's --include or
  // systemd's EnvironmentFile.
  const isLate = entry.isLate === true;
  const isFromRedisIncludeFlag = isLate && entry.syntax === "directive";
  if (isFromRedisIncludeFlag) return RANKS.flag;
  return isLate || isContainerVariable(entry) ? RANKS[entry.origin] + 1 : RANKS[entry.origin];
}

/** Tells the user why `loser` has no effect. */
export function whyOverriddenBy(winner: Entry, loser: Entry): string {
  if (rankOf(loser) === rankOf(winner)) return "a later line overrides it";
  if (rankOf(winner) === RANKS.flag) return "a flag overrides it";
  // A key in a file can outrank another entry only by being late, which for such a key means Consul's -hcl.
  if (winner.origin === "file") return "-hcl overrides it";
  return winner.isLate === true ? "an EnvironmentFile overrides it" : "a variable overrides it";
}

type OnOverridden = (loser: Entry, winner: Entry) => void;

/** The entries that apply to the same servers: to one command, to one container, or to all servers. */
interface Group {
  /** The entries that share the group's highest rank. */
  readonly top: Entry[];
  readonly lower: Entry[];
  /** An entry of another group that outranks `top` on some server. */
  beatenBy?: Entry;
  /** Set if `top` has the highest rank on at least one server. */
  winsSomewhere?: true;
}

/**
 * Applies precedence in three steps: later lines override earlier ones, higher ranks override lower ones in a group,
 * and then each server uses the best of the groups that apply to it.
 * @returns the entries in effect for at least one server, and the entry that starts a server without the key, if any
 */
export function winnersOf(
  candidates: readonly Entry[],
  servers: Servers,
  onOverridden: OnOverridden,
): { winners: Entry[]; serverWithDefault: Entry | undefined } {
  if (candidates.length === 0) return { winners: [], serverWithDefault: servers.all[0]?.at };
  const remaining = keepLastLines(candidates, onOverridden);
  // hearsay does not evaluate the conditions of templates and scripts, so a conditional entry may be in effect. It
  // does not compete by rank, and counts as a winner.
  const conditional = [...remaining].filter((entry) => servers.conditionOf(entry) !== undefined);
  for (const entry of conditional) remaining.delete(entry);
  const groups = groupsOf(remaining, servers);
  for (const server of servers.all) markWinsAndLosses(groupsFor(server, groups));

  const winners = new Set(conditional);
  for (const { top, lower, winsSomewhere, beatenBy } of groups.values()) {
    for (const entry of lower) onOverridden(entry, top[0]!);
    for (const entry of top) {
      // A group that applies to no known server neither wins nor loses, and stays in effect.
      if (winsSomewhere === true || beatenBy === undefined) winners.add(entry);
      else onOverridden(entry, beatenBy);
    }
  }
  return {
    winners: candidates.filter((entry) => winners.has(entry)),
    serverWithDefault: servers.all.find((server) => groupsFor(server, groups).length === 0)?.at,
  };
}

/** The candidates that no later line of the same list overrides. */
function keepLastLines(candidates: readonly Entry[], onOverridden: OnOverridden): Set<Entry> {
  const standingByList = new Map<string, Entry[]>();
  const remaining = new Set(candidates);
  for (const entry of candidates) {
    const list = listIdOf(entry);
    const standing = standingByList.getOrInsert(list, []);
    // Branches nest, so the lines that this one overrides are the last ones that still stand.
    const firstOverridden = standing.findLastIndex((earlier) => !runsWhenever(entry, earlier)) + 1;
    for (const earlier of standing.splice(firstOverridden, Infinity, entry)) {
      remaining.delete(earlier);
      onOverridden(earlier, entry);
    }
  }
  return remaining;
}

/** Whether a line runs whenever an earlier one does: it is unconditional, or its branch encloses the earlier line's. */
function runsWhenever({ branch }: Entry, { branch: earlier }: Entry): boolean {
  if (branch === undefined) return true;
  return (
    earlier?.file === branch.file && earlier.start >= branch.start && earlier.end <= branch.end
  );
}

/**
 * Identifies the list of lines that an entry is in: the entries of one rank in one block of a file or command. The
 * variables of a container are a single list, wherever they are written.
 */
function listIdOf(entry: Entry): string {
  const { member, unit, path } = entry;
  const block = isContainerVariable(entry) ? "" : `${unit} ${path.parent!.names.join(".")}`;
  return `${member} ${rankOf(entry)} ${block}`;
}

/** The id of the group that applies to all servers. Any other group has the id of its container or command. */
const ALL_SERVERS = 0;

/** Commands and containers never share an id above 0. Command 0 would collide with `ALL_SERVERS`, so it gets -1. */
const commandGroupId = (unit: number): number => (unit === 0 ? -1 : unit);

function groupIdOf(entry: Entry, servers: Servers): number {
  const isInServerCommand = servers.commandOf(entry) !== undefined;
  if (isInServerCommand) return commandGroupId(entry.unit);
  return servers.runsIn(entry.member) ? entry.member : ALL_SERVERS;
}

/** Sorts the entries into groups, by group id. */
function groupsOf(entries: ReadonlySet<Entry>, servers: Servers): Map<number, Group> {
  const groups = new Map<number, Group>();
  const highestRankFirst = [...entries].sort((a, b) => rankOf(b) - rankOf(a));
  for (const entry of highestRankFirst) {
    const id = groupIdOf(entry, servers);
    const group = groups.get(id);
    if (group === undefined) groups.set(id, { top: [entry], lower: [] });
    else if (rankOf(entry) === rankOf(group.top[0]!)) group.top.push(entry);
    else group.lower.push(entry);
  }
  return groups;
}

/** The groups that apply to a server: that of its command (if it has one), its container, and all servers. */
function groupsFor({ member, unit }: Server, groups: ReadonlyMap<number, Group>): Group[] {
  const ids =
    unit === undefined ? [member, ALL_SERVERS] : [commandGroupId(unit), member, ALL_SERVERS];
  return ids.map((id) => groups.get(id)).filter((group) => group !== undefined);
}

/** Compares the groups that apply to one server, and sets `winsSomewhere` or `beatenBy` on each. */
function markWinsAndLosses(groups: readonly Group[]): void {
  let best: Entry | undefined;
  for (const { top } of groups) if (!best || rankOf(top[0]!) > rankOf(best)) best = top[0];
  for (const group of groups) {
    if (rankOf(group.top[0]!) === rankOf(best!)) group.winsSomewhere = true;
    else group.beatenBy = best!;
  }
}
