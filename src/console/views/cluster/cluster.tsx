/** The view of the cluster itself: its brokers with their traffic, faults and partitions, and then the Raft nodes. */
import type { JSX } from 'preact';
import { memo } from 'preact/compat';
import { useState } from 'preact/hooks';
import type { DashboardState } from '../../../service/live/dashboard-state.ts';
import { useAction } from '../../components/action.ts';
import { Panel } from '../../components/panel.tsx';
import { OnlyProblems } from '../../components/search.tsx';
import { Facts, Tabs, ViewHead } from '../../components/view.tsx';
import { groupsFrom, type Groups } from '../../state/groups.ts';
import type { Selection } from '../../state/link-text.ts';
import { known } from '../../state/numbers.ts';
import { usePageState } from '../../store.ts';
import { Partitions } from '../topics/partitions.tsx';
import { Acls } from './acls.tsx';
import { Actors } from './actors.tsx';
import { BrokerLinks } from './broker-links.tsx';
import { BrokerSettings } from './broker-settings.tsx';
import { Brokers } from './brokers.tsx';
import { Charts, Traffic } from './charts.tsx';
import { Engine } from './engine.tsx';
import { EventFeed } from './event-feed.tsx';
import { Faults } from './faults.tsx';
import { GroupEditor, PartitionButton } from './group-editor.tsx';
import { Links } from './links.tsx';
import { Nodes } from './nodes.tsx';
import { RaftMessages } from './raft-messages.tsx';
import { Ring } from './ring.tsx';

const TABS = [
  { tab: undefined, name: 'Brokers and nodes', Content: Running },
  { tab: 'settings', name: 'Settings', Content: BrokerSettings },
  { tab: 'acls', name: 'ACLs', Content: Acls },
] as const;
const LINKS = TABS.map(({ tab, name }) => [name, { view: 'cluster', ...(tab && { name: tab }) }] as const);

export function ClusterView({ tab }: { readonly tab: string | undefined }): JSX.Element | null {
  const { dashboard } = usePageState();
  if (dashboard === null) return null;
  const { brokers, metadata, stateMachine } = dashboard;
  const hasBrokers = brokers.length > 0;
  const running = brokers.filter(({ state }) => state === 'running').length;
  const { name, Content } = TABS.find((each) => hasBrokers && each.tab === tab) ?? TABS[0];
  return (
    <>
      <ViewHead
        title="Cluster"
        facts={[
          hasBrokers && ['Brokers', `${running} of ${brokers.length} running`],
          stateMachine === null && ['Topics', known(metadata?.topics)],
          stateMachine === null && ['Partitions', known(metadata?.partitions)],
          ['Version', dashboard.version],
        ]}
      />
      {hasBrokers && <Tabs label="Parts of the cluster" tabs={LINKS} current={name} />}
      <Content dashboard={dashboard} />
    </>
  );
}

function Running({ dashboard }: { readonly dashboard: DashboardState }): JSX.Element {
  const { history } = usePageState();
  const { brokers, engine, stateMachine } = dashboard;
  // Without brokers, the Raft nodes are the only thing that runs, so they come first.
  const isRaftFirst = brokers.length === 0;
  return (
    <>
      {isRaftFirst && <Consensus dashboard={dashboard} />}
      {stateMachine === null && <Brokers />}
      {brokers.length > 0 && (
        <div class={brokers.length > 1 ? 'halves' : ''}>
          <Traffic history={history} />
          {brokers.length > 1 && <BrokerLinks dashboard={dashboard} />}
        </div>
      )}
      {(engine === null || dashboard.faults.length > 0) && <Faults dashboard={dashboard} />}
      {stateMachine === null && <AllPartitions />}
      {!isRaftFirst && <Consensus dashboard={dashboard} />}
    </>
  );
}

/** The nodes that agree on the log, or etcd in their place, and all actors. */
function Consensus({ dashboard }: { readonly dashboard: DashboardState }): JSX.Element {
  const { traffic, history, events } = usePageState();
  const [picked, setSelection] = useState<Selection | null>(null);
  const isMember = (id: number): boolean => dashboard.nodes.some((node) => node.id === id);
  const selection = picked !== null && isMember(picked.from) && isMember(picked.to) ? picked : null;
  const [planned, setGroups] = useState<Groups | null>(null);
  const { engine, readOnly, stateMachine, partition } = dashboard;
  const groups = planned ?? groupsFrom(partition);
  const editing = { dashboard, groups, onGroups: setGroups, action: useAction() };
  return (
    <>
      <div class="view-head part-head">
        <h2>{engine === null ? 'Raft' : 'etcd'}</h2>
        <span class="note">
          {stateMachine === null
            ? 'keeps the metadata: topics, groups and who leads each partition'
            : `replicates the state machine ${stateMachine.name}`}
        </span>
        <Facts
          facts={[
            ['Leader', <span id="leader">{leaderText(dashboard)}</span>],
            ['Term', dashboard.term],
          ]}
        />
      </div>
      <div class="columns">
        <div class="column">
          {engine === null ? (
            <>
              <Ring
                dashboard={dashboard}
                selection={selection}
                groups={groups}
                onSelect={setSelection}
                onGroups={readOnly ? null : setGroups}
              >
                <PartitionButton {...editing} suffix=" as drawn" />
              </Ring>
              <Links dashboard={dashboard} traffic={traffic} selection={selection} onSelect={setSelection} />
              {!readOnly && <GroupEditor {...editing} />}
            </>
          ) : (
            <Engine engine={engine} />
          )}
        </div>
        <div class="column">
          {engine === null && <Nodes dashboard={dashboard} />}
          {engine === null && <RaftMessages dashboard={dashboard} />}
          <Actors dashboard={dashboard} />
          <Charts history={history} dashboard={dashboard} />
          <EventFeed events={events} />
        </div>
      </div>
    </>
  );
}

function leaderText({ engine, leader }: DashboardState): string {
  if (engine === null) return leader === null ? 'none' : `node ${leader}`;
  if (engine.controller === null) return 'none';
  return engine.controller === engine.writer ? 'this process' : 'another process';
}

const AllPartitions = memo(function AllPartitions(): JSX.Element {
  return (
    <Panel title="Partitions" aside={<OnlyProblems />}>
      <Partitions topic={null} size={10} />
    </Panel>
  );
});
