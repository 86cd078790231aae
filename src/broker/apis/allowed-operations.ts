/** The operations that a client may perform, as clients can ask for them. */
import { NOT_REQUESTED } from '../../kafka/protocol/fields.js';
import { Operation } from '../security/access-rules.js';

const SETTINGS = [Operation.DescribeConfigs, Operation.AlterConfigs];
const CHANGES = [Operation.Create, Operation.Alter, Operation.Describe];

const KNOWN = {
  topic: [...SETTINGS, ...CHANGES, Operation.Read, Operation.Write, Operation.Delete],
  group: [...SETTINGS, Operation.Read, Operation.Describe, Operation.Delete],
  cluster: [...SETTINGS, ...CHANGES, Operation.ClusterAction, Operation.IdempotentWrite],
};

/** One bit for each allowed operation. */
export function operationsOn(resource: keyof typeof KNOWN, isAllowed: (operation: number) => boolean): number {
  return KNOWN[resource].filter(isAllowed).reduce((bits, operation) => bits | (1 << operation), 0);
}

/** All that exist. Where there are access control lists, `required-access.ts` leaves out what the client may not do. */
export function allowedOn(resource: keyof typeof KNOWN, isRequested: boolean): number {
  return isRequested ? operationsOn(resource, () => true) : NOT_REQUESTED;
}
