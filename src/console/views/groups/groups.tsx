/** The list of consumer groups with their lag. */
import type { JSX } from 'preact';
import type { GroupRow } from '../../../service/routes/browse-routes.ts';
import { Listing } from '../../components/listing.tsx';
import { Name } from '../../components/name.tsx';
import { useServedPage, type Paged } from '../../components/paging.ts';
import { SearchField } from '../../components/search.tsx';
import { ViewHead } from '../../components/view.tsx';
import { useQuery } from '../../location.ts';
import { known, plural, whole } from '../../state/numbers.ts';

const NO_GROUPS = 'There are no groups yet. One appears when a consumer joins it or commits an offset.';
const WAITING = 'Messages in partitions in which the group has committed no offset';

export function GroupsView(): JSX.Element {
  const { find = '' } = useQuery();
  const list = useServedPage<GroupRow>('/v1/browse/groups', { find });
  return (
    <>
      <ViewHead title="Groups" />
      <div class="panel">
        <div class="toolbar" role="search">
          <SearchField name="Find groups" />
          <span class="note">{list.page !== null && plural(list.page.total, 'group')}</span>
        </div>
        <GroupList list={list} none={find === '' ? NO_GROUPS : 'No group matches.'} />
      </div>
    </>
  );
}

export function GroupList({ list, none = NO_GROUPS }: { list: Paged<GroupRow>; none?: string }): JSX.Element {
  return (
    <Listing
      noun="groups"
      list={list}
      none={none}
      keyOf={({ groupId }) => groupId}
      columns={[
        { name: 'group', share: 60, cell: ({ groupId: name }) => <Name text={name} to={{ view: 'groups', name }} /> },
        { name: 'state', cell: ({ state }) => <GroupState state={state} /> },
        { name: 'members', kind: 'number', isWideOnly: true, cell: ({ members }) => whole(members) },
        { name: 'lag', kind: 'number', cell: ({ lag, deletedLag }) => <Lag lag={lag} deletedLag={deletedLag} /> },
        {
          name: 'waiting',
          kind: 'number',
          cell: ({ waiting }) => (
            <span title={WAITING}>
              <Lag lag={waiting} />
            </span>
          ),
        },
      ]}
    />
  );
}

/**
 * Shows a group's state in short words. Kafka's names for the rebalancing states are long, and differ between its two
 * protocols.
 */
export function GroupState({ state }: Pick<GroupRow, 'state'>): JSX.Element {
  if (state === 'Stable') return <span class="badge good">stable</span>;
  if (state === 'Empty') return <span class="badge">empty</span>;
  return (
    <span class="badge warn" title={state}>
      rebalancing
    </span>
  );
}

export function Lag({
  lag,
  deletedLag,
}: {
  readonly lag: number | null;
  readonly deletedLag?: number | undefined;
}): JSX.Element {
  if (lag === null || lag === 0) return <span class="soft">{known(lag)}</span>;
  return (
    <>
      <strong>{whole(lag)}</strong>
      {deletedLag !== undefined && (
        <div class="note" title="These offsets lie before the log start offset, so the group will skip them">
          {whole(deletedLag)} deleted
        </div>
      )}
    </>
  );
}
