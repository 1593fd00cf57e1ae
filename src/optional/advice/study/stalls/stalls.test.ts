import { describe, expect, it } from "vitest";
import { pointOf } from "../pauses.js";
import { judgeNeedless, needlessOf } from "./needless.js";
import { readStalls } from "./stalls.js";

const DAY_MS = 86_400_000;
const read = (text: string) => readStalls("f", text, DAY_MS);
const lengths = (text: string): number[] =>
  read(text).bins.flatMap(({ toMs, count }) => Array<number>(count).fill(toMs));

function histogram(name: string, labels: string, counts: readonly number[]): string {
  return ["0.5", "1", "2", "+Inf"]
    .map((le, index) => `${name}_bucket{${labels}le="${le}"} ${counts[index]}\n`)
    .join("");
}

describe("a column", () => {
  it.each([
    "350ms\n1.2s\n",
    "# from the log\r\n350 ms\r\n\r\n1.2 sec\r\n",
    "350000µs\n0m1.2s",
    "ms\n350\n1200\n",
    "Pause (s)\n0.35\n1.2e0\n",
    "pause in seconds\n0.35\n1.2\n",
    'timestamp_ms,reason,duration_s\n1700000000000,"young, full",0.35\n1700000001000,,1.2\n',
    "Time;tookMs\n10:00;350\n10:05;1200\n",
    "time\tstall\n10:00\t350ms\n10:05\t1.2s\n",
    "sep=;\ntime;duration_s\n10:00;0,35\n;\n10:05;1,200\n",
    "GC pause [ms]\n350\n1200\n",
    "s\n0,35\n1,2\n",
    "account,duration_ms\n7,350\n7,1200\n",
    "2026-01-05 10:00:00 350 ms\n2026-01-05 10:05:00 1.2s\n",
  ])("is read from %j", (text) => {
    expect(lengths(text)).toEqual([350, 1200]);
  });

  it("takes counts and nodes from their columns", () => {
    const text = "host,duration_ms,count\na,350,2\nb,1200,1\n";
    expect([lengths(text), read(text).nodes]).toEqual([[350, 350, 1200], 2]);
  });
});

describe("a histogram", () => {
  it("is found among etcd's metrics, and counts each stall once", () => {
    const text = `# TYPE x histogram\n${histogram("other_seconds", "", [1, 1, 1, 1])}go_gc{quantile="1"} 2\n${histogram("etcd_disk_wal_fsync_duration_seconds", "", [1e3, 1003, 1003, 1004])}`;
    expect(read(text).bins).toEqual([
      { fromMs: 0, toMs: 500, count: 1000 },
      { fromMs: 500, toMs: 1000, count: 3 },
      { fromMs: 2000, toMs: Infinity, count: 1 },
    ]);
  });

  it("counts nodes by their labels, and adds the other series", () => {
    const labels = ['instance="a",gc="y,}",', 'instance="a",gc="old",', 'instance="b",gc="old",'];
    const { nodes, bins } = read(
      labels.map((each) => histogram("gc_milliseconds", each, [0, 0, 2, 2])).join(""),
    );
    expect([nodes, bins]).toEqual([
      2,
      Array.from(labels, () => ({ fromMs: 1, toMs: 2, count: 2 })),
    ]);
  });

  const FSYNC = "etcd_disk_wal_fsync_duration_seconds";
  it.each([
    ["a pair of servers", FSYNC, 'instance="N",prometheus_replica="C",', 2],
    ["two jobs", "gc_seconds", 'instance="N",job="C",', 2],
    ["OpenTelemetry", "gc_seconds", 'k8s_pod_name="N",', 1],
    ["any label of etcd's series", FSYNC, 'machine="N",', 1],
  ])("has three nodes with 4 stalls each, with %s", (_, name, labels, copies) => {
    const text = ["a", "b", "c"].flatMap((node) =>
      Array.from({ length: copies }, (__, copy) => {
        const own = labels.replace("N", node).replace("C", String(copy));
        return histogram(name, own, [0, 0, 4 - copy, 4 - copy]);
      }),
    );
    const bin = { fromMs: 1000, toMs: 2000, count: 4 };
    expect(read(text.join(""))).toMatchObject({ nodes: 3, bins: [bin, bin, bin] });
  });

  it("has no stall where two buckets differ by rounding", () => {
    const text = histogram(
      "a_seconds",
      "",
      [1234.5678901234567, 1234.567890123456, 1234.567890123457, 1234.567890123457],
    );
    expect(read(text).bins.map(({ toMs }) => toMs)).toEqual([500]);
  });

  it("may be the result of a query, below a line with its unit", () => {
    const text = '{instance="a", le="2"} => 1.5 @[1]\n{instance="a", le="+Inf"} => 1.5 @[1]\n';
    expect(() => read(text)).toThrow("f:1: these buckets have no name");
    expect(read(`seconds\n${text}`).bins).toEqual([{ fromMs: 0, toMs: 2000, count: 1.5 }]);
  });
});

it.each([
  ["", "f: the file contains no stalls"],
  ["ms\n", "f: the file contains no stalls"],
  ["350\n", "f:1: this number has no unit"],
  ["1s\n-2s\n", "f:2: this is not a duration"],
  ["1s\nmadeup\n", "f:2: this is not a duration"],
  ["ms\n350\n1,500\n", "f:3: the comma in this number is ambiguous"],
  ["time;pause_ms\n1;350\n2;1.200\n", "f:3: the point in this number is ambiguous"],
  ["host,pause_ms\na,350\nTotal,350\n", "f:3: this is a summary row"],
  ["Number,pause_ms\n1,350\n2,900\n3,700\n", "f:2: the counts increase by one"],
  ["pause_ms,events\n100,9\n500,4\n900,1\n", "f:1: column 2 may hold stall counts"],
  ["time_s,value\n10,0.4\n20,1.1\n30,0.2\n", "f:1: column 2 may hold stall counts or durations"],
  ["Time,p99 fsync (s)\n10:00,0.4\n", "f:1: this column name suggests an aggregate"],
  ['job:a_seconds_bucket:rate5m{le="+Inf"} 5\n', "no NAME_bucket"],
  ["pause_s;count\n0,5;1.200\n", "f:2: the count must be a number without a thousands"],
  ["pause_s,count\n#DIV/0!,3\n2,1\n", "f:2: this is not a duration"],
  ["1,5s\n", "f:1: give one duration per line"],
  ["1s 3\n", "f:1: give one duration per line"],
  ['{"took":"1.2s","token":"madeup"}\n', "f:1: give one duration per line"],
  ["> 5s\n1s\n", "f:1: give one duration per line"],
  ["2026-01-05 madeup took 1.2s\n", "f:1: give one duration per line"],
  ["pause_ms,stall_ms\n1,2\n", "f:1: exactly one column"],
  ["time,pause_ms\n1,2,3\n", "f:2: this line has 3 columns"],
  ["s\n90000\n", "longer than the --stalls-over period"],
  ['madeup_seconds{quantile="0.99"} 1\n', "the quantiles of a summary"],
  [histogram("madeup", "", [1, 1, 1, 1]), "f:1: the metric name must end with the unit"],
  [
    histogram("a_seconds", "", [1, 1, 1, 1]) + histogram("b_seconds", "", [1, 1, 1, 1]),
    "2 histograms",
  ],
  [histogram("a_seconds", "", [1, 1, 1, 1]).repeat(2), "f:5: duplicate bucket"],
  [histogram("a_seconds", "", [2, 1, 2, 2]), "f:2: bucket counts must be cumulative"],
  [histogram("a_seconds", "", [1, NaN, 2, 2]), "f:2: a bucket must have the form"],
  ['a_seconds_bucket{le="1"} 5\n', 'le="+Inf" is missing'],
])("refuses %j without quoting it", (text, reason) => {
  expect(() => read(text)).toThrow(reason);
  expect(() => read(text)).not.toThrow("madeup");
});

it("refuses a line of another kind of file by its length", () => {
  expect(() => read("1".repeat(20_000))).toThrow("f:1: the line is too long");
});

describe("needless failovers", () => {
  const curve = {
    safeMs: 800,
    asked: null,
    points: [pointOf(1000, 0, 300), pointOf(1500, 50, 100), pointOf(2000, 100, 100)],
  };
  const of = (text: string, nodes = 1, stretch = 1) =>
    needlessOf(curve, { stalls: read(text), nodes, stretch });

  it("are the risks of all stalls, in a week and on all nodes that matter", () => {
    expect(of("700ms\n1.25s\n1.5s\n9s\n", 3).perWeek).toBeCloseTo(7 * 3 * (0 + 0.25 + 0.5 + 1));
    expect(of("host,ms\na,9000\nb,700\n").perWeek).toBeCloseTo(3.5);
  });

  it("are fewer if only a failover draws new timeouts", () => {
    const kept = (text: string): number =>
      needlessOf(curve, {
        stalls: readStalls("f", text, 7 * DAY_MS),
        nodes: 1,
        stretch: 1,
        keepsTimeouts: true,
      }).perWeek;
    // Each failover has an even chance to leave a timeout that outwaits all further stalls.
    expect(kept("1.5s\n".repeat(3))).toBeCloseTo(1 / 2 + 1 / 4 + 1 / 8);
    expect(kept("ms,count\n1500,50000\n")).toBeCloseTo(1);
    expect(kept("ms,count\n9000,50000\n")).toBeCloseTo(50_000);
  });

  it("have a bound of 0 only for stalls that the timers prove", () => {
    expect(of("800ms\n").high).toBe(0);
    expect(of("800ms\n", 1, 1.1)).toMatchObject({ perWeek: 0, high: expect.closeTo(0.07, 2) });
  });

  it("lie between the ends of a bucket, and a goal between the bounds is undecided", () => {
    const found = of(histogram("a_seconds", "", [1e4, 1e4, 1e4 + 1, 1e4 + 1]));
    expect(found).toMatchObject({ low: 0, perWeek: expect.closeTo(3.5), high: 7 });
    const states = ["7", "4"].map(
      (limit) => judgeNeedless(`needlessPerWeek <= ${limit}`, found, 1).state,
    );
    expect([...states, judgeNeedless("needlessPerWeek < 1", of("9s"), 1).state]).toEqual([
      "met",
      "undecided",
      "missed",
    ]);
  });
});
