/** Faults in short. Each is a flag of `run` that may be repeated, and a list of texts in a scenario file. */

const WHO =
  "WHO is a node's id, ids such as 3..5, a share such as 10% or a data centre such as dc:3";

export const FAULTS = {
  crash: {
    flag: "--crash <who@time>",
    sentence: "17@60s, 10%@60s, dc:3@60s, leader@5s, masters:50%@30s; 17@60s..70s restarts at 70s",
    form: `WHO@TIME, where ${WHO}, or a role such as leader`,
  },
  pause: {
    flag: "--pause <who@span>",
    sentence: "7@10s..22s: the node is frozen, and its messages wait",
    form: `WHO@FROM..UNTIL, where ${WHO}, or a role such as leader`,
  },
  slow: {
    flag: "--slow <who:delay@span>",
    sentence: "7:500ms@10s..22s: messages from and to the node take longer",
    form: "WHO:DELAY@FROM..UNTIL, such as 7:500ms@10s..22s",
  },
  partition: {
    flag: "--partition <who@span>",
    sentence: "30%@10s..40s, leader@5s..9s; 7:out@10s, 7:in@10s: one direction; 7:datagrams@10s",
    form: `WHO[:in|:out][:datagrams]@FROM..UNTIL, where ${WHO}, or a role such as leader`,
  },
  restart: {
    flag: "--restart <who@span>",
    sentence: "all@60s..65s: each node in turn, for 5 s; all:10@… ten at a time; followers@…",
    form: `WHO[:BATCH]@FROM..UNTIL, where ${WHO}, or all, or a role such as followers`,
  },
} as const;

export type FaultName = keyof typeof FAULTS;
export const FAULT_NAMES = Object.keys(FAULTS) as FaultName[];

export type ShortFaults = { readonly [Name in FaultName]?: readonly string[] | undefined };

/** A value for each kind of fault. */
export function byFault<T>(valueOf: (name: FaultName) => T): Record<FaultName, T> {
  return Object.fromEntries(FAULT_NAMES.map((name) => [name, valueOf(name)])) as Record<
    FaultName,
    T
  >;
}
