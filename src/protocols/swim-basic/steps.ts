/**
 * SWIM (Das, Gupta, Motivala 2002). In each period a node pings one other member. After a timeout helpers ping it too.
 * Silence until the end of the period is a failure, or a suspicion that lasts a fixed time. Only pings and acks carry
 * news. The rules are in shared/steps/swim-*.ts.
 */
import { swimAct, swimMeasure, swimNextWork, swimReceive } from "../shared/steps/swim-run";
import { weighSubjects } from "../shared/steps/swim-tracked";
import { period, settings, shard } from "./model";

export function start(): void {
  weighSubjects();
  shard.suspicionTicks[0] = settings.suspicionPeriods * period;
}
export function receive(): void {
  swimReceive();
}
export function act(): void {
  swimAct();
}
export function nextWork(): u32 {
  return swimNextWork();
}
export function measure(): void {
  swimMeasure();
}
