/** The list of topics with their message counts. */
import type { JSX } from 'preact';
import type { TopicRow } from '../../../service/routes/browse-routes.ts';
import { useAbilities } from '../../abilities.ts';
import { Listing } from '../../components/listing.tsx';
import { Name } from '../../components/name.tsx';
import { useServedPage, type Paged } from '../../components/paging.ts';
import { OnlyProblems, SearchField } from '../../components/search.tsx';
import { ViewHead } from '../../components/view.tsx';
import { useQuery } from '../../location.ts';
import { known, plural, whole } from '../../state/numbers.ts';
import { problemsText } from '../../state/reason-text.ts';
import { CreateTopic } from './create-topic.tsx';

/** The schema registry keeps its state in this topic. */
export const REGISTRY_TOPIC = '_schemas';
export const OFFSETS_NOTE =
  'End offsets minus start offsets: the messages, plus transaction markers, aborted messages and the gaps of compaction';

export function TopicsView(): JSX.Element {
  const { find = '', onlyProblems = '' } = useQuery();
  const list = useServedPage<TopicRow>('/v1/browse/topics', { find, onlyProblems });
  return (
    <>
      <ViewHead title="Topics">{useAbilities().mayChange && <CreateTopic />}</ViewHead>
      <div class="panel">
        <div class="toolbar" role="search">
          <SearchField name="Find topics" />
          <OnlyProblems />
          <span class="note">{list.page !== null && plural(list.page.total, 'topic')}</span>
        </div>
        <TopicList list={list} isSearch={find + onlyProblems !== ''} />
      </div>
    </>
  );
}

interface TopicListProps {
  readonly list: Paged<TopicRow>;
  readonly isSearch?: boolean;
  /** Shows fewer columns. */
  readonly isBrief?: boolean;
}

export function TopicList({ list, isSearch = false, isBrief = false }: TopicListProps): JSX.Element {
  return (
    <Listing
      noun="topics"
      list={list}
      none={isSearch ? 'No topic matches.' : 'There are no topics yet.'}
      keyOf={({ name }) => name}
      columns={[
        { name: 'topic', share: 70, cell: (row) => <TopicCell row={row} /> },
        useAbilities().brokers > 0 && {
          name: 'offsets',
          kind: 'number',
          cell: ({ messages }) => <span title={OFFSETS_NOTE}>{known(messages)}</span>,
        },
        { name: 'partitions', kind: 'number', cell: ({ partitions }) => whole(partitions) },
        !isBrief && { name: 'replicas', kind: 'number', isWideOnly: true, cell: (row) => row.replicationFactor },
      ]}
    />
  );
}

function TopicCell({ row: { name, problems } }: { readonly row: TopicRow }): JSX.Element {
  const text = problemsText(problems);
  return (
    <div class="with-remark">
      <Name text={name} to={{ view: 'topics', name }} />
      {text !== '' && <span class="remark bad">! {text}</span>}
    </div>
  );
}
