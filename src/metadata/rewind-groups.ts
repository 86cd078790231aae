/**
 * A snapshot has no messages, so after a restore the logs of Conclave's own brokers begin again at offset 0. A group
 * would skip new messages if it kept its offsets, and also without any, if its consumers start at `latest`.
 */
import { listGroups, putMembers, putOffsets } from './groups/group-image.ts';
import { withoutLeavers } from './groups/group-types.ts';
import { listOffsets, type CommittedOffset } from './groups/offsets.ts';
import { draftOf, writeDraft } from './image-draft.ts';
import { findBroker, findPartition, findTopic, type Image } from './image.ts';
import { changeTransaction, listWithOffsets } from './transactions/transaction-image.ts';

/** Also removes the members of those groups, so that none commits its former position. `timestamp`: in Unix ms. */
export function withRewoundGroups(image: Image, timestamp: number): Image {
  const draft = draftOf(image);
  const isLost = (offset: CommittedOffset): boolean => isOnOwnBroker(image, offset);
  const rewound = ({ topic, partition }: CommittedOffset): CommittedOffset => {
    return { topic, partition, offset: 0, metadata: '', committedAt: timestamp };
  };
  for (const { group, offsets } of listGroups(image)) {
    const lost = listOffsets(offsets).filter(isLost);
    if (lost.length === 0) continue;
    putOffsets(draft, group, lost.map(rewound));
    const members = Array.from(group.members, ({ memberId }) => memberId);
    if (members.length > 0) putMembers(draft, withoutLeavers(draft, group, members, timestamp));
  }
  for (const transaction of listWithOffsets(draft)) {
    changeTransaction(draft, transaction, ({ offsets }) => {
      for (const pending of offsets)
        pending.offsets = pending.offsets.map((each) => (isLost(each) ? rewound(each) : each));
    });
  }
  const changed = { ...image };
  writeDraft(draft, changed);
  return changed;
}

/** Only Conclave's own brokers name their logs. An unregistered replica may have been one of them. */
function isOnOwnBroker(image: Image, { topic, partition }: CommittedOffset): boolean {
  const record = findTopic(image, topic);
  const replicas = (record && findPartition(record, partition)?.replicas) ?? [];
  return replicas
    .map((id) => findBroker(image, id))
    .some((broker) => broker === undefined || broker.logs !== undefined);
}
