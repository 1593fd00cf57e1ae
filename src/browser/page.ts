/** What every page does: draws its charts and pictures and offers its records. */
import type { RunRecord } from "../records/run/record.js";
import { mountCharts } from "./charts.js";
import { keepChoices, restoreSelections } from "./choices.js";
import { byId } from "./dom.js";
import { mountDownloads } from "./download.js";
import { mountPicture } from "./picture.js";

/** Returns the records that are in the page; it is `ready` once its charts and its picture are painted. */
export function mountPage(): readonly RunRecord[] {
  const records = JSON.parse(byId("records").textContent) as RunRecord[];
  document.documentElement.classList.add("live");
  restoreSelections();
  const charts = mountCharts();
  // A page of runs may hold overlays beside them: one download contains all.
  const views = document.getElementById("views-records")?.textContent ?? "[]";
  mountDownloads(records, JSON.parse(views) as object[]);
  void Promise.all([charts, mountPicture(records)]).finally(() => {
    keepChoices();
    document.documentElement.classList.add("ready");
  });
  return records;
}
