/** Says where open transactions hide messages, in the same words for the console, the command and the helpers. */

const NAMED_PARTITIONS = 5;

/** A clause, or null if no partition has a `lastStable` offset. */
export function describeHeldBack(
  partitions: readonly { readonly partition: number; readonly lastStable?: number }[],
): string | null {
  const places = partitions.flatMap(({ partition, lastStable }) =>
    lastStable === undefined ? [] : `partition ${partition} from offset ${lastStable}`,
  );
  if (places.length === 0) return null;
  const more = places.length > NAMED_PARTITIONS ? `, and ${places.length - NAMED_PARTITIONS} more` : '';
  return `an open transaction holds back the messages of ${places.slice(0, NAMED_PARTITIONS).join(', ')}${more}`;
}
