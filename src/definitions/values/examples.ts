/** Values of the types of format 5, to try on a schema. */
import { hasTemporal, TEMPORAL_TYPES } from './temporal.ts';
import { TYPED_ARRAYS } from './typed-arrays.ts';

/** The names of those that this Node has. */
export const EXAMPLE_TYPES = [...(hasTemporal ? TEMPORAL_TYPES : []), ...TYPED_ARRAYS].map(({ name }) => name);

export interface Example {
  readonly unixMs: number;
  readonly timeZone: string;
  readonly durationMs: number;
  /** Integers, for a typed array. */
  readonly elements: readonly number[];
}

export function exampleOf(type: string, { unixMs, timeZone, durationMs, elements }: Example): object {
  if (type.endsWith('Array'))
    return Reflect.construct(Reflect.get(globalThis, type) as Float64ArrayConstructor, [
      elements.map(String),
    ]) as object;
  if (type === 'Duration') return Temporal.Duration.from({ milliseconds: durationMs }).round({ largestUnit: 'days' });
  const instant = Temporal.Instant.fromEpochMilliseconds(unixMs);
  if (type === 'Instant') return instant;
  if (type === 'ZonedDateTime') return instant.toZonedDateTimeISO(timeZone);
  return Temporal[type as 'PlainDate'].from(instant.toZonedDateTimeISO('UTC').toPlainDateTime().toString());
}
