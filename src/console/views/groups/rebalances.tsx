/** The recent rebalances of a group, and why each happened. */
import type { JSX } from 'preact';
import type { Rebalance } from '../../../index.ts';
import { pathOf } from '../../api.ts';
import { Listing } from '../../components/listing.tsx';
import { usePageOf } from '../../components/paging.ts';
import { Panel } from '../../components/panel.tsx';
import { usePolled } from '../../components/polling.ts';
import { duration, known, moment } from '../../state/numbers.ts';

export function Rebalances({ groupId }: { readonly groupId: string }): JSX.Element {
  const { value, failure } = usePolled<Rebalance[]>(`${pathOf('groups', groupId)}/rebalances`);
  return (
    <Panel title="Rebalances" aside={<span class="note">the newest first</span>}>
      <Listing
        noun="rebalances"
        list={usePageOf(value, failure, { term: 'rebalances', size: 10 })}
        none="No rebalance of this group is known."
        keyOf={({ at, generation }) => `${generation} ${at}`}
        columns={[
          { name: 'time', cell: ({ at }) => <span class="soft">{moment(at, Date.now())}</span> },
          { name: 'why', share: 100, cell: ({ causes }) => causes.map(causeOf) },
          { name: 'generation', kind: 'number', isWideOnly: true, cell: ({ generation }) => known(generation) },
          { name: 'members', kind: 'number', isWideOnly: true, cell: ({ members }) => known(members) },
          {
            name: 'took',
            kind: 'number',
            cell: ({ durationMs }) => (durationMs === null ? '–' : duration(durationMs)),
          },
        ]}
      />
    </Panel>
  );
}

function causeOf({ message, clientReason }: Rebalance['causes'][number], index: number): JSX.Element {
  return (
    <p key={index} class="sentence">
      {message}
      {clientReason !== null && (
        <span class="soft">
          {' '}
          (the client says: <bdi>{clientReason}</bdi>)
        </span>
      )}
    </p>
  );
}
