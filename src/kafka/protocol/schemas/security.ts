/** APIs that change who may connect to the brokers, and what each client may do. */
import { api } from '../api.ts';
import { bytes, int16, int32, int8, list, listOrNull, string, stringOrNull } from '../fields.ts';

export const describeUserScramCredentials = api(
  [50, 'DescribeUserScramCredentials'],
  { versions: '0-0', flexibleFrom: 0 },
  /** Null or none: all users. */
  { users: listOrNull({ name: string() }) },
  {
    throttleTimeMs: int32('0+', 0),
    errorCode: int16(),
    errorMessage: stringOrNull(),
    results: list({
      user: string(),
      errorCode: int16(),
      errorMessage: stringOrNull(),
      credentialInfos: list({ mechanism: int8(), iterations: int32() }),
    }),
  },
);

export const alterUserScramCredentials = api(
  [51, 'AlterUserScramCredentials'],
  { versions: '0-0', flexibleFrom: 0 },
  {
    deletions: list({ name: string(), mechanism: int8() }),
    upsertions: list({
      name: string(),
      mechanism: int8(),
      iterations: int32(),
      salt: bytes(),
      saltedPassword: bytes(),
    }),
  },
  {
    throttleTimeMs: int32('0+', 0),
    results: list({ user: string(), errorCode: int16(), errorMessage: stringOrNull() }),
  },
);

const filter = {
  resourceTypeFilter: int8(),
  resourceNameFilter: stringOrNull(),
  patternTypeFilter: int8('1+', 3),
  principalFilter: stringOrNull(),
  hostFilter: stringOrNull(),
  operation: int8(),
  permissionType: int8(),
};
const entry = { principal: string(), host: string(), operation: int8(), permissionType: int8() };

export const describeAcls = api([29, 'DescribeAcls'], { versions: '0-3', flexibleFrom: 2 }, filter, {
  throttleTimeMs: int32('0+', 0),
  errorCode: int16(),
  errorMessage: stringOrNull(),
  resources: list({ resourceType: int8(), resourceName: string(), patternType: int8('1+', 3), acls: list(entry) }),
});

export const createAcls = api(
  [30, 'CreateAcls'],
  { versions: '0-3', flexibleFrom: 2 },
  { creations: list({ resourceType: int8(), resourceName: string(), resourcePatternType: int8('1+', 3), ...entry }) },
  { throttleTimeMs: int32('0+', 0), results: list({ errorCode: int16(), errorMessage: stringOrNull() }) },
);

export const deleteAcls = api(
  [31, 'DeleteAcls'],
  { versions: '0-3', flexibleFrom: 2 },
  { filters: list(filter) },
  {
    throttleTimeMs: int32('0+', 0),
    filterResults: list({
      errorCode: int16(),
      errorMessage: stringOrNull(),
      matchingAcls: list({
        errorCode: int16(),
        errorMessage: stringOrNull(),
        resourceType: int8(),
        resourceName: string(),
        patternType: int8('1+', 3),
        ...entry,
      }),
    }),
  },
);
