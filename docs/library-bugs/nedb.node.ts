// A node begins with a database of 100 old records. It adds one each second, and then tells its neighbour.
import { createSocket } from "node:dgram";
import { writeFileSync, openSync, fsyncSync } from "node:fs";
import util from "node:util";
import { isFixed } from "./version.ts";

const FILE = "/records.db";
const OLD = 100;

function install(disk) {
  const lines = Array.from({ length: OLD }, (_, id) => `{"_id":"${id}","isOld":true}\n`);
  writeFileSync(FILE, lines.join(""), { flush: true });
  fsyncSync(openSync("/", "r"));
  disk.set("installed", true);
}

export default {
  nodes: 3,
  within: 10,
  async start(context) {
    // Node 23 has removed these.
    const { isDate, isRegExp } = util.types;
    Object.assign(util, { isArray: Array.isArray, isDate, isRegExp });
    const nedb = await (isFixed(context) ? import("nedb-fixed") : import("nedb-bug"));
    if (!context.disk.get("installed")) install(context.disk);
    const db = new nedb.default({ filename: FILE, autoload: true });
    db.persistence.setAutocompactionInterval(5000);
    const socket = createSocket("udp4").bind(7000);
    const tell = () => socket.send("x", 7000, context.addressOf((context.id + 1) % context.nodes));
    setInterval(() => db.insert({ isOld: false }, tell), 1000);
    const old = await util.promisify(db.count).call(db, { isOld: true });
    return () => old;
  },
  always: { "old records survive": (views) => views.every((old) => old === OLD) },
};
