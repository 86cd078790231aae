/** The view of the cluster itself: its brokers, the Raft nodes with their links, its load, and all partitions. */
import type { JSX } from 'preact';
import { memo } from 'preact/compat';
import { useState } from 'preact/hooks';
import type { Picture } from '../../../service/picture.js';
import { Panel } from '../../components/panel.js';
import { OnlyProblems } from '../../components/search.js';
import { ViewHead } from '../../components/view.js';
import { oneGroup, type Groups } from '../../state/groups.js';
import type { Selection } from '../../state/link-text.js';
import { known } from '../../state/numbers.js';
import { usePageState } from '../../store.js';
import { Partitions } from '../topics/partitions.js';
import { Brokers } from './brokers.js';
import { Charts } from './charts.js';
import { Engine } from './engine.js';
import { EventFeed } from './event-feed.js';
import { GroupEditor } from './group-editor.js';
import { Links } from './links.js';
import { Nodes } from './nodes.js';
import { Ring } from './ring.js';

export function ClusterView(): JSX.Element | null {
  const { picture, traffic, history, events } = usePageState();
  const [selection, setSelection] = useState<Selection | null>(null);
  const [groups, setGroups] = useState<Groups>(oneGroup);
  if (picture === null) return null;
  const { engine, readOnly, metadata } = picture;
  return (
    <>
      <ViewHead
        title="Cluster"
        facts={[
          ['Leader', <span id="leader">{leaderText(picture)}</span>],
          ['Term', picture.term],
          ['Topics', known(metadata?.topics)],
          ['Partitions', known(metadata?.partitions)],
          ['Version', picture.version],
        ]}
      />
      <Brokers />
      <div class="columns">
        <div class="column">
          {engine === null ? (
            <>
              <Ring
                picture={picture}
                selection={selection}
                groups={groups}
                onSelect={setSelection}
                onGroups={readOnly ? null : setGroups}
              />
              <Links picture={picture} traffic={traffic} selection={selection} onSelect={setSelection} />
              {!readOnly && <GroupEditor picture={picture} groups={groups} onGroups={setGroups} />}
            </>
          ) : (
            <Engine engine={engine} />
          )}
          <EventFeed events={events} />
        </div>
        <div class="column">
          {engine === null && <Nodes picture={picture} />}
          <Charts history={history} picture={picture} />
          <AllPartitions />
        </div>
      </div>
    </>
  );
}

function leaderText({ engine, leader }: Picture): string {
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
