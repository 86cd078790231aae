/** FindCoordinator. */
import * as fc from 'fast-check';
import type { ResponseOf } from '../../../../src/kafka/protocol/api.ts';
import { findCoordinator } from '../../../../src/kafka/protocol/schemas/groups.ts';
import { mostly, operation, versionOf } from '../../scenario.ts';
import type { GroupState } from './group-members.ts';

const given = fc.record({
  version: versionOf(findCoordinator),
  keyType: mostly(fc.constantFrom(0, 1), -1, 2, 3),
  keys: fc.array(fc.constantFrom('@g', '@unknown', ''), { maxLength: 3 }),
});

export const findCoordinators = operation(4, given, (clients, { version, keyType, keys }, { user }: GroupState) => {
  const anyNode = <Found extends { readonly nodeId?: number | undefined }>(found: Found): Found => ({
    ...found,
    nodeId: Math.sign(found.nodeId ?? 0),
  });
  const normalise = (response: ResponseOf<typeof findCoordinator>): unknown => ({
    ...anyNode(response),
    coordinators: response.coordinators.map(anyNode),
  });
  return clients.ask(
    findCoordinator,
    version,
    { key: keys[0] ?? '@g', keyType, coordinatorKeys: keys },
    { user: keyType === 0 || keyType === 1 ? user : 'admin', normalise },
  );
});
