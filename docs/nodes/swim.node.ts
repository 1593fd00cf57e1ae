// The package swim as a failure detector. It reports members, so it has the measures of the model swim-basic.
import { defineNode } from "hearsay/node";
import Swim from "swim";

const ALIVE = 0;
const FAULTY = 2;

export default defineNode({
  reportsMembers: true,
  start({ id, nodes, addressOf, setting, report }) {
    const hosts = Array.from({ length: nodes }, (_, node) => `${addressOf(node)}:7000`);
    const others = hosts.toSpliced(id, 1);
    const swim = new Swim({
      local: { host: hosts[id] },
      // The default, msgpack, is a native add-on.
      codec: "json",
      interval: setting("interval", 1000),
      pingTimeout: 300,
      pingReqTimeout: 600,
      suspectTimeout: setting("suspectTimeout", 5000),
    });
    swim.on("update", ({ host, state }: { host: string; state: number }) => {
      if (state === FAULTY) report.down(hosts.indexOf(host));
      if (state === ALIVE) report.up(hosts.indexOf(host));
    });
    swim.bootstrap(others.slice(0, 3), () => {});
    // The package does not heal a split cluster, so an application joins again.
    setInterval(
      () => swim.join([others[Math.floor(Math.random() * others.length)]], () => {}),
      10_000,
    );
    return (): number => swim.members().length;
  },
  eventually: {
    "all lists are right": (views) => views.every((count) => count === views.length - 1),
  },
});
