/** Text tables under their earlier names, for the commands that do not print a document yet. */
export {
  filledOnly,
  renderTable,
  TERMINAL_COLUMNS,
  wrapLines as folded,
  wrapped,
} from "../../report/formats/text-table.js";
