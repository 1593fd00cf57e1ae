/** Before 2.0, timeTo99 was stored as roundsTo99 or latencyMsTo99, and by most releases under both of its names. */

const TIME_WITH_UNIT = /^(?:rounds|latencyMs)To(?=(?:50|90|99|99_9|100)$)/;

/** @param declared the record's own measures, which keep their names */
export function withTimeNames<T>(
  byMeasure: Readonly<Record<string, T>>,
  declared: object = {},
): Record<string, T> {
  return Object.fromEntries(
    Object.entries(byMeasure).flatMap(([stored, value]) => {
      const name = stored in declared ? stored : stored.replace(TIME_WITH_UNIT, "timeTo");
      const isDuplicate = name !== stored && name in byMeasure;
      return isDuplicate ? [] : [[name, value]];
    }),
  );
}
