/** Records as one JSON list, which `hearsay report` can read. */
export function renderJson(records: readonly object[]): string {
  return `${JSON.stringify(records, null, 1)}\n`;
}
