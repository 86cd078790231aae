/** APIs for the limits of clients. */
import { api } from '../api.ts';
import { bool, float64, int16, int32, int8, list, listOrNull, string, stringOrNull } from '../fields.ts';

const entity = list({ entityType: string(), entityName: stringOrNull() });

export const describeClientQuotas = api(
  [48, 'DescribeClientQuotas'],
  { versions: '0-1', flexibleFrom: 1 },
  { components: list({ entityType: string(), matchType: int8(), match: stringOrNull() }), strict: bool() },
  {
    throttleTimeMs: int32('0+', 0),
    errorCode: int16(),
    errorMessage: stringOrNull(),
    entries: listOrNull({ entity, values: list({ key: string(), value: float64() }) }),
  },
);

export const alterClientQuotas = api(
  [49, 'AlterClientQuotas'],
  { versions: '0-1', flexibleFrom: 1 },
  {
    entries: list({ entity, ops: list({ key: string(), value: float64(), remove: bool() }) }),
    validateOnly: bool(),
  },
  {
    throttleTimeMs: int32('0+', 0),
    entries: list({ errorCode: int16(), errorMessage: stringOrNull(), entity }),
  },
);
