/** "17@60s", "10%@60s", "dc:3@60s": crashes in a few characters, as outages. */
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { formatShare } from "../../shared/units.js";
import type { OutageSpec } from "../network/environment.js";
import type { Environment } from "../network/network.js";

const FORM = /^(?:([\d.]+)%|dc:(\d+)|(.+))@\s*(\S.*)$/;

/**
 * @param field name of the setting in messages: "--crash"
 * @param hasNames whether the file of the network gives nodes names: then a number is a name
 */
export function parseCrash(field: string, text: string, hasNames: boolean): OutageSpec {
  const [, percent, dc, node, time = ""] = FORM.exec(text.trim()) ?? [];
  // A time without a unit is one in rounds.
  const from = /^\d+$/.test(time) ? Number(time) : time;
  const whole = { from, tracked: true } as const;
  if (node !== undefined && hasNames) return { ...whole, first: node };
  if (node !== undefined && /^\d+$/.test(node)) return { ...whole, first: Number(node) };
  if (percent !== undefined) return { ...whole, share: Number(percent) / 100 };
  if (dc !== undefined) return { ...whole, dc: Number(dc) };
  throw new InputError(
    `${field} must be WHO@TIME, where WHO is a node's id, a share such as 10% or a data centre ` +
      `such as dc:3, got ${shown(text)}`,
  );
}

/** Notes on outages whose share is less than half a node. They hit one, so that something happens. */
export function smallShares({ outages }: Environment, nodes: number): string[] {
  return outages.flatMap(({ nodes: who }) => {
    const isSmall =
      who.kind === "share" &&
      who.of === "nodes" &&
      who.share > 0 &&
      Math.round(who.share * nodes) === 0;
    return isSmall
      ? [`${formatShare(who.share)} of ${nodes} nodes is less than one: one is hit`]
      : [];
  });
}
