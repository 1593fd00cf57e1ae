/** Tells a CI job from a developer's machine. */

/** A job has a machine of its own, with none of a developer's data. */
export function isInCi(): boolean {
  return !/^(|0|false)$/i.test(process.env["CI"] ?? "");
}
