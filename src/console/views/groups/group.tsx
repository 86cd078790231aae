/** The view of one consumer group: its offsets and lag, its members, and its rebalances. */
import type { JSX } from 'preact';
import type { DecodedMember, GroupDescription, GroupPartition } from '../../../index.ts';
import { useAbilities } from '../../abilities.ts';
import { pathOf, remove } from '../../api.ts';
import { ConfirmedButton } from '../../components/confirmed-button.tsx';
import { DialogButton } from '../../components/dialog.tsx';
import { Listing } from '../../components/listing.tsx';
import { Name } from '../../components/name.tsx';
import { usePageOf } from '../../components/paging.ts';
import { FailureNote, Panel } from '../../components/panel.tsx';
import { usePolled } from '../../components/polling.ts';
import { ViewHead } from '../../components/view.tsx';
import { prepareToGo } from '../../location.ts';
import { known, whole } from '../../state/numbers.ts';
import { describeHeldTopics } from '../../state/open-transactions.ts';
import { GroupState, Lag } from './groups.tsx';
import { Rebalances } from './rebalances.tsx';
import { ResetOffsets } from './reset-offsets.tsx';
import type { DeletedLag } from '../../../service/results/deleted-lag.ts';
import type { LastStable } from '../../../service/results/last-stable.ts';

interface ServedGroup extends DeletedLag {
  readonly group: Omit<GroupDescription, 'members'> & { readonly members: readonly DecodedMember[] };
  readonly partitions: readonly (GroupPartition & DeletedLag & LastStable)[];
  readonly lag: number | null;
  readonly waiting: number | null;
}

const PARENT = ['Groups', { view: 'groups' }] as const;

export function GroupView({ groupId }: { readonly groupId: string }): JSX.Element {
  const { mayChange, brokers } = useAbilities();
  const { value, failure } = usePolled<ServedGroup>(pathOf('groups', groupId));
  const isMissing = failure?.code === 'GroupNotFound';
  const served = isMissing ? null : value;
  return (
    <>
      <ViewHead title={groupId} parent={PARENT} facts={served === null ? [] : factsOf(served)}>
        {mayChange && served !== null && <GroupActions {...served} />}
      </ViewHead>
      <FailureNote failure={isMissing ? null : failure} />
      {isMissing && <p class="panel none">There is no such group. It appears here once a consumer joins it.</p>}
      {served !== null && (
        <>
          <Offsets {...served} />
          <Members {...served} />
          {brokers > 0 && <Rebalances groupId={groupId} />}
        </>
      )}
    </>
  );
}

function factsOf({ group, lag, deletedLag, waiting }: ServedGroup): ([string, JSX.Element | string] | false)[] {
  return [
    ['State', <GroupState state={group.state} />],
    (group.type === 'share' || group.type === 'streams') && ['Type', `${group.type} group`],
    ['Lag', deletedLag === undefined ? known(lag) : `${known(lag)}, of which ${whole(deletedLag)} deleted`],
    ['Waiting', known(waiting)],
    ['Members', whole(group.members.length)],
    ['Generation', whole(group.generation)],
    group.protocol !== '' && ['Assignor', <Name text={group.protocol} />],
  ];
}

function GroupActions({ group: { groupId, members }, partitions }: ServedGroup): JSX.Element {
  return (
    <>
      {useAbilities().brokers > 0 && (
        <DialogButton
          text="Reset offsets"
          dialog={(onClose) => (
            <ResetOffsets
              groupId={groupId}
              partitions={partitions}
              hasOffsets={partitions.some(({ offset }) => offset !== null)}
              members={members.length}
              onClose={onClose}
            />
          )}
        />
      )}
      <ConfirmedButton
        verb="Delete"
        object={`group ${groupId}`}
        risk="Its committed offsets are deleted for good."
        onConfirm={async () => {
          const go = prepareToGo();
          await remove(pathOf('groups', groupId));
          go({ view: 'groups' });
        }}
      />
    </>
  );
}

function Offsets({ group, partitions }: ServedGroup): JSX.Element {
  const isShared = group.type === 'share';
  const heldBack = describeHeldTopics(partitions);
  return (
    <Panel title="Offsets">
      <Listing
        noun="offsets"
        list={usePageOf(partitions, null, { term: 'offsets', size: 15 })}
        none={isShared ? 'The group has fetched nothing yet.' : 'The group has committed no offsets.'}
        keyOf={({ topic, partition }) => `${topic}:${partition}`}
        columns={[
          { name: 'topic', share: 30, cell: ({ topic }) => <Name text={topic} to={{ view: 'topics', name: topic }} /> },
          { name: 'partition', kind: 'number', cell: ({ partition }) => partition },
          {
            name: isShared ? 'start' : 'committed',
            kind: 'number',
            cell: ({ offset }) => (offset === null ? <span class="soft">none</span> : whole(offset)),
          },
          { name: 'end', kind: 'number', isWideOnly: true, cell: ({ endOffset }) => known(endOffset) },
          { name: 'lag', kind: 'number', cell: unreadOf },
          {
            name: 'read by',
            share: 40,
            isWideOnly: true,
            cell: (partition) => readerOf(partition, isShared ? group.members : []),
          },
        ]}
      />
      {heldBack !== null && (
        <p class="banner sentence" role="status">
          {heldBack} A consumer with read_committed waits there, so its lag cannot fall to 0.
        </p>
      )}
    </Panel>
  );
}

/** `sharing`: the members of a share group, several of which may read the partition. */
function readerOf(
  { topic, partition, member }: GroupPartition,
  sharing: readonly DecodedMember[],
): JSX.Element | string {
  const reads = ({ partitions }: DecodedMember): boolean =>
    Object.entries(partitions ?? {}).some(([name, numbers]) => name === topic && numbers.includes(partition));
  const count = sharing.filter(reads).length;
  if (count > 1) return `${whole(count)} members`;
  return member === undefined ? <span class="soft">no member</span> : <Name text={member} />;
}

/**
 * Shows a partition's unread messages. Without a commit they are not lag, since the consumer's settings decide whether
 * it will read them.
 */
function unreadOf({ offset, unread, deletedLag }: GroupPartition & DeletedLag): JSX.Element {
  return offset === null && unread !== null ? (
    <span class="soft">{whole(unread)} waiting</span>
  ) : (
    <Lag lag={unread} deletedLag={deletedLag} />
  );
}

/** Its subscription, and the partitions that it has of each topic. */
function readsOf({ topics, partitions, consumer }: DecodedMember): JSX.Element | JSX.Element[] {
  if (partitions === null) return <span class="soft">known only to the client</span>;
  const assigned = new Map(Object.entries(partitions));
  const lines = Array.from(new Set([...(topics ?? []), ...assigned.keys()]), (name) => (
    <div key={name} class="with-remark">
      <Name text={name} to={{ view: 'topics', name }} />{' '}
      <span class="remark">
        {assigned
          .get(name)
          ?.toSorted((a, b) => a - b)
          .join(', ') ?? 'no partition'}
      </span>
    </div>
  ));
  return consumer?.pattern === undefined ? lines : [...lines, <Name key="" text={`/${consumer.pattern}/`} />];
}

function Members({ group: { members } }: ServedGroup): JSX.Element {
  return (
    <Panel title="Members">
      <Listing
        noun="members"
        list={usePageOf(members, null, { term: 'members', size: 15 })}
        none="No consumer is in the group now."
        keyOf={({ memberId }) => memberId}
        columns={[
          { name: 'member', share: 35, cell: ({ memberId }) => <Name text={memberId} /> },
          {
            name: 'client',
            share: 20,
            isWideOnly: true,
            cell: ({ client }) =>
              client === undefined ? (
                '–'
              ) : (
                <Name text={client.id} to={{ view: 'clients', query: { find: client.id } }} />
              ),
          },
          { name: 'host', share: 15, isWideOnly: true, cell: ({ client }) => client?.host.replace(/^\//, '') ?? '–' },
          { name: 'reads', share: 30, cell: readsOf },
          {
            name: 'partitions',
            kind: 'number',
            cell: ({ partitions }) => whole(Object.values(partitions ?? {}).flat().length),
          },
        ]}
      />
    </Panel>
  );
}
