/** Which of hearsay's sources can affect a measurement. The build imports this file directly, so it imports nothing. */

/**
 * Commands, reports and the harness are the subject of no benchmark. The list names what is not measured, so that a
 * new folder is measured until somebody decides otherwise.
 */
const UNMEASURED = [
  /^src\/(browser|cli|harness|records|report)\//,
  /^src\/optional\/(advice|hunt|microscope|playground|queue|own-code\/cli)\//,
];

/** @param path relative to the root of the repository */
export function isMeasuredSource(path: string): boolean {
  return /^src\/[^/]+\//.test(path) && !UNMEASURED.some((folders) => folders.test(path));
}
