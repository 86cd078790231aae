/** All supported APIs, by key. */
import type { Api } from './api.js';
import * as administration from './schemas/administration.js';
import * as authentication from './schemas/authentication.js';
import * as cluster from './schemas/cluster.js';
import * as groups from './schemas/groups.js';
import * as quotas from './schemas/quotas.js';
import * as records from './schemas/records.js';
import * as security from './schemas/security.js';
import * as transactions from './schemas/transactions.js';

export const APIS: ReadonlyMap<number, Api> = new Map(
  [administration, authentication, cluster, groups, quotas, records, security, transactions]
    .flatMap((apis) => Object.values(apis) as unknown as Api[])
    .map((api) => [api.key, api]),
);
