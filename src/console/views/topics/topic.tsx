/** The view of one topic: its figures, what can be done to it, and the tabs. */
import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { BrowsePage } from '../../../index.ts';
import type { GroupRow, TopicRow } from '../../../service/routes/browse-routes.ts';
import { useAbilities } from '../../abilities.ts';
import { pathOf, post, remove } from '../../api.ts';
import { ConfirmedButton } from '../../components/confirmed-button.tsx';
import { useServedPage } from '../../components/paging.ts';
import { FailureNote } from '../../components/panel.tsx';
import { usePolled } from '../../components/polling.ts';
import { OnlyProblems } from '../../components/search.tsx';
import { Tabs, ViewHead } from '../../components/view.tsx';
import { changeQuery, prepareToGo } from '../../location.ts';
import { known, whole } from '../../state/numbers.ts';
import { problemsText } from '../../state/reason-text.ts';
import { searchOf } from '../../state/route.ts';
import { GroupList } from '../groups/groups.tsx';
import { Messages } from './messages.tsx';
import { Partitions } from './partitions.tsx';
import { Settings } from './settings.tsx';
import { OFFSETS_NOTE, REGISTRY_TOPIC } from './topics.tsx';

interface TopicProps {
  readonly topic: string;
}

const PARENT = ['Topics', { view: 'topics' }] as const;
const TABS = [
  { tab: 'messages', name: 'Messages', Content: Messages },
  { tab: 'partitions', name: 'Partitions', Content: TopicPartitions },
  { tab: 'settings', name: 'Settings', Content: Settings },
  { tab: 'groups', name: 'Groups', Content: TopicGroups },
] as const;

export function TopicView({ topic, tab }: TopicProps & { readonly tab: string | undefined }): JSX.Element {
  const { mayChange, brokers } = useAbilities();
  const { value, failure } = usePolled<BrowsePage<TopicRow>>(`/v1/browse/topics${searchOf({ topic })}`);
  const row = value?.rows[0];
  const tabs = brokers > 0 ? TABS : TABS.slice(1);
  const current = tabs.find((each) => each.tab === tab) ?? TABS[brokers > 0 ? 0 : 1];
  return (
    <>
      <ViewHead title={topic} parent={PARENT} facts={row === undefined ? [] : factsOf(row, brokers > 0)}>
        {mayChange && row !== undefined && <TopicActions topic={topic} />}
      </ViewHead>
      <FailureNote failure={failure} />
      <Replacement row={row} />
      {value?.total === 0 && <p class="panel none">There is no such topic. It appears here once it is created.</p>}
      {row !== undefined && (
        <>
          <Tabs
            label="Parts of the topic"
            tabs={tabs.map((each) => [each.name, { view: 'topics', name: topic, tab: each.tab }])}
            current={current.name}
          />
          <current.Content key={row.id} topic={topic} topicId={row.id ?? topic} partitions={row.partitions} />
        </>
      )}
    </>
  );
}

/** Reports that the topic was re-created. Offsets in the URL would hide its first messages, so they are removed. */
function Replacement({ row }: { readonly row: TopicRow | undefined }): JSX.Element | null {
  const id = row?.id;
  const known = useRef(id);
  const [isReplaced, setReplaced] = useState(false);
  useEffect(() => {
    if (id === undefined) return;
    if (id !== (known.current ?? id)) {
      changeQuery({ offset: '', open: '', page: '' });
      setReplaced(true);
    }
    known.current = id;
  }, [id]);
  if (!isReplaced || row === undefined) return null;
  return (
    <p class="banner" role="status">
      This is a new topic. The earlier one of this name was deleted.
    </p>
  );
}

function factsOf(row: TopicRow, hasMessages: boolean): ([string, JSX.Element | string] | false)[] {
  const problems = problemsText(row.problems);
  return [
    hasMessages && ['Offsets', <span title={OFFSETS_NOTE}>{known(row.messages)}</span>],
    ['Partitions', whole(row.partitions)],
    ['Replicas', whole(row.replicationFactor)],
    problems !== '' && ['Problems', <span class="bad">{problems}</span>],
  ];
}

function TopicActions({ topic }: TopicProps): JSX.Element {
  const { brokers, hasRegistry } = useAbilities();
  const path = pathOf('topics', topic);
  const warning =
    hasRegistry && topic === REGISTRY_TOPIC ? ' The schema registry keeps all schemas in this topic.' : '';
  return (
    <>
      {brokers > 0 && (
        <ConfirmedButton
          verb="Empty"
          object={`topic ${topic}`}
          risk={`All its messages are deleted for good. The topic and its settings stay.${warning}`}
          waitsFor="the leader of each partition"
          onConfirm={() => post(`${path}/empty`)}
        />
      )}
      <ConfirmedButton
        verb="Delete"
        object={`topic ${topic}`}
        risk={`The topic is deleted for good, with its messages and the offsets of groups in it.${warning}`}
        onConfirm={async () => {
          const go = prepareToGo();
          await remove(path);
          go({ view: 'topics' });
        }}
      />
    </>
  );
}

function TopicPartitions({ topic }: TopicProps): JSX.Element {
  return (
    <div class="panel">
      <div class="toolbar">
        <OnlyProblems />
      </div>
      <Partitions topic={topic} size={50} />
    </div>
  );
}

function TopicGroups({ topic }: TopicProps): JSX.Element {
  const list = useServedPage<GroupRow>('/v1/browse/groups', { topic });
  return (
    <div class="panel">
      <GroupList list={list} none="No group subscribes to this topic or has offsets in it." />
      {list.page !== null && list.page.total > 0 && <p class="note">The lag is that of all topics of the group.</p>}
    </div>
  );
}
