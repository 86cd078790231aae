/** The whole page: the header, and the view that the URL names. */
import type { JSX } from 'preact';
import { memo } from 'preact/compat';
import { useEffect, useLayoutEffect, useMemo } from 'preact/hooks';
import type { DashboardState } from '../../service/live/dashboard-state.ts';
import { AbilitiesContext } from '../abilities.ts';
import { refreshAll } from '../components/polling.ts';
import { openByDefault, useRoute } from '../location.ts';
import type { View } from '../state/route.ts';
import { viewFor } from '../state/shown-views.ts';
import { usePageState } from '../store.ts';
import { ClientsView } from './clients/clients.tsx';
import { ClusterView } from './cluster/cluster.tsx';
import { GroupView } from './groups/group.tsx';
import { GroupsView } from './groups/groups.tsx';
import { Banner, Header, LostConnection } from './header.tsx';
import { MachineView } from './machine/machine.tsx';
import { Overview } from './overview.tsx';
import { SubjectView } from './schemas/subject.tsx';
import { SubjectsView } from './schemas/subjects.tsx';
import { TokenForm } from './token-form.tsx';
import { TopicView } from './topics/topic.tsx';
import { TopicsView } from './topics/topics.tsx';

export function App({ onToken }: { readonly onToken: (token: string | null) => void }): JSX.Element {
  const state = usePageState();
  const { connection, dashboard } = state;
  // When a run of the process has been replaced, even paused views ask again.
  useEffect(() => (dashboard === null ? undefined : refreshAll), [dashboard?.startedAt]);
  return (
    <>
      <Header state={state} />
      {connection.kind === 'tokenNeeded' ? (
        <TokenForm problem={connection.problem} onToken={onToken} />
      ) : (
        <main>
          <LostConnection connection={connection} />
          <div class={connection.kind === 'lost' ? 'view stale' : 'view'}>
            {dashboard === null ? (
              <p class="none loading">Waiting for the cluster…</p>
            ) : (
              <Connected dashboard={dashboard} />
            )}
          </div>
          <Banner state={state} />
        </main>
      )}
    </>
  );
}

function Connected({ dashboard }: { readonly dashboard: DashboardState }): JSX.Element {
  const { readOnly, brokers, schemaRegistryUrl, engine, stateMachine } = dashboard;
  const { view } = useRoute();
  const hasOnlyNodes = brokers.length === 0 && engine === null && stateMachine === null;
  useLayoutEffect(() => {
    if (hasOnlyNodes) openByDefault({ view: 'cluster' });
  }, [hasOnlyNodes]);
  const abilities = useMemo(
    () => ({ mayChange: !readOnly, brokers: brokers.length, hasRegistry: schemaRegistryUrl !== null }),
    [readOnly, brokers.length, schemaRegistryUrl],
  );
  return (
    <AbilitiesContext.Provider value={abilities}>
      <RoutedView view={viewFor(view, dashboard)} />
    </AbilitiesContext.Provider>
  );
}

/** Not redrawn on each dashboard state. The parts that show that state subscribe to it themselves. */
const RoutedView = memo(function RoutedView({ view }: { readonly view: View }): JSX.Element {
  const { name, tab } = useRoute();
  switch (view) {
    case 'overview':
      return <Overview />;
    case 'topics':
      return name === undefined ? <TopicsView /> : <TopicView key={name} topic={name} tab={tab} />;
    case 'groups':
      return name === undefined ? <GroupsView /> : <GroupView key={name} groupId={name} />;
    case 'schemas':
      return name === undefined ? <SubjectsView /> : <SubjectView key={name} subject={name} />;
    case 'clients':
      return <ClientsView />;
    case 'machine':
      return <MachineView />;
    case 'cluster':
      return <ClusterView tab={name} />;
  }
});
