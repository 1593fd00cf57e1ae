/** Initialises a report page: draws its charts and network pictures, and sets up the download buttons. */
import type { RunRecord } from "../records/run/record.js";
import { runCsv } from "../report/documents/run/exports/csv.js";
import { csvText } from "../report/formats/csv.js";
import { renderJson } from "../report/formats/json.js";
import { mountCharts } from "./charts.js";
import { keepChoices, restoreSelections } from "./choices.js";
import { byId } from "./dom.js";
import { offerDownload } from "./download.js";
import { mountPicture } from "./picture.js";

/** Adds the CSS class `ready` to the page once its charts and its picture are painted. */
export function mountPage(): void {
  const records = JSON.parse(byId("records").textContent) as RunRecord[];
  // The class `live` reveals the elements that need JavaScript.
  document.documentElement.classList.add("live");
  // The URL stores the reader's choices. Dropdowns are restored now, because they decide what is drawn.
  restoreSelections();
  const charts = mountCharts();
  // The page may also embed records of the kind "views", which describe overlay networks. The JSON download has both.
  const viewsRecordsJson = document.getElementById("views-records")?.textContent ?? "[]";
  const json = (): string =>
    renderJson([...records, ...(JSON.parse(viewsRecordsJson) as object[])]);
  offerDownload("download-json", "hearsay-records.json", "application/json", json);
  offerDownload("download-csv", "hearsay-trials.csv", "text/csv", () => csvText(runCsv(records)));
  void Promise.all([charts, mountPicture(records)]).finally(() => {
    // The sliders now have their ranges. Restore them too, and store further choices in the URL.
    keepChoices();
    document.documentElement.classList.add("ready");
  });
}
