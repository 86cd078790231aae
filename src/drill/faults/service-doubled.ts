/** Delivery pauses until a second instance has joined the group. It exposes state that only one instance has. */
import type { CaughtRequest } from '../../kafka/broker/faults/fault-messages.ts';
import type { Fault } from './fault.ts';
import { hasReadOn } from './recovery.ts';
import { GROUP_READS } from '../places/request-kinds.ts';
import { textIn } from '../recording.ts';
import { momentsOfPause, whilePaused } from './delivery.ts';
import { joinSecond } from './second-instance.ts';

/** The request fields by which Kafka recognizes a new client as the successor of an old one, which it then fences. */
const IDENTITIES = {
  groupInstanceId: 'group.instance.id',
  instanceId: 'group.instance.id',
  transactionalId: 'transactional.id',
};

export const serviceDoubled: Fault = {
  name: 'service-doubled',
  requestKind: GROUP_READS,
  needsService: true,
  takesMs: 5_000,
  moments: momentsOfPause,
  describe: ({ client, subject }) =>
    `A second instance of the service joined the group of ${client} during the work on ${subject}.`,
  async inject(context) {
    await whilePaused(context, async ([group = '']) => {
      const known = new Set((await context.supervisor.requests()).flatMap(identitiesOf));
      await joinSecond(context, group, {
        api: ['InitProducerId'],
        admit(request) {
          const same = identitiesOf(request).find((each) => known.has(each));
          return same === undefined ? null : `both instances have the ${same}; CONCLAVE_INSTANCE can tell them apart`;
        },
      });
    });
  },
  hasRecovered: hasReadOn,
};

function identitiesOf(request: Pick<CaughtRequest, 'request'>): string[] {
  return Object.entries(IDENTITIES).flatMap(([field, setting]) =>
    textIn(request, field) === '' ? [] : [`${setting} ${textIn(request, field)}`],
  );
}
