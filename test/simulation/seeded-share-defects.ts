/** Defects that seeds with a share group find, nearly all in its locks and its stored state. */
import type { SeededDefect } from './seeded-defect.ts';

const defects: readonly (Omit<SeededDefect, 'detector' | 'row'> & { readonly row?: number })[] = [
  {
    row: 88,
    name: 'a broker takes the answer to a question of its earlier life',
    file: 'kafka/broker/broker',
    text: 'this.options.incarnationId} ',
    replacement: '0} ',
  },
  {
    name: 'the end of one lock releases all messages',
    file: 'kafka/broker/share/deliveries',
    text: 'run.lockEnd <= which.now',
    replacement: 'true',
  },
  {
    name: 'a closing session releases the messages of other members',
    file: 'kafka/broker/share/deliveries',
    text: 'run.memberId === which.memberId',
    replacement: 'true',
  },
  {
    name: 'a message that is held is stored as finished',
    file: 'kafka/broker/share/deliveries',
    text: "isHeld ? 'available' : state",
    replacement: "isHeld ? 'finished' : state",
  },
  {
    name: 'a new session forgets the locks of the partition',
    file: 'kafka/broker/share/share-partitions',
    text: 'result.claim !== partition.claim',
    replacement: 'true',
  },
  {
    name: 'an acknowledgement is confirmed before it is stored',
    file: 'kafka/broker/apis/shared/acknowledgements',
    text: 'sharePartitions.store(shared, done);',
    replacement: 'sharePartitions.store(shared), done(errorCode);',
  },
  {
    name: 'a write that was given up replaces a later one',
    file: 'metadata/groups/share/share-state',
    text: 'sequence <= stored.sequence',
    replacement: 'false',
  },
  {
    name: 'a former leader overwrites the state of its successor',
    file: 'metadata/groups/share/share-state',
    text: 'info.leaderEpoch % (MAX_LEADER_EPOCH + 1) === leaderEpoch',
    replacement: 'true',
  },
];

export const SHARE_DEFECTS: readonly SeededDefect[] = defects.map((defect) => ({
  row: 94,
  ...defect,
  detector: 'share groups',
}));
