/** Partitions with their leaders, replicas and offsets. Those that lack replicas stand out. */
import type { JSX } from 'preact';
import type { BrowsedPartition, PartitionOffsets } from '../../../index.ts';
import { useAbilities } from '../../abilities.ts';
import { pathOf } from '../../api.ts';
import { Listing } from '../../components/listing.tsx';
import { Name } from '../../components/name.tsx';
import { useServedPage } from '../../components/paging.ts';
import { usePolled } from '../../components/polling.ts';
import type { Column } from '../../components/table.tsx';
import { useQuery } from '../../location.ts';
import { known } from '../../state/numbers.ts';
import { PARTITION_PROBLEMS } from '../../state/reason-text.ts';

interface PartitionsProps {
  /** The topic. If null, the partitions of all topics are shown, without their offsets. */
  readonly topic: string | null;
  readonly size: number;
}

export function Partitions({ topic, size }: PartitionsProps): JSX.Element {
  const { onlyProblems = '' } = useQuery();
  const wanted = { topic: topic ?? '', onlyProblems };
  const list = useServedPage<BrowsedPartition>('/v1/browse/partitions', wanted, { term: 'page', size });
  const hasOffsets = useAbilities().brokers > 0 && topic !== null;
  const offsets = usePolled<PartitionOffsets[]>(hasOffsets ? `${pathOf('topics', topic)}/offsets?partial=true` : null);
  const present = offsets.failure === null ? (offsets.value ?? []) : [];
  const open = new Map(
    present.flatMap(({ partition, lastStable }) =>
      lastStable === undefined ? [] : [[partition, lastStable] as const],
    ),
  );
  const offset = (side: 'start' | 'end'): Column<BrowsedPartition> | false =>
    hasOffsets && {
      name: `${side} offset`,
      kind: 'number',
      isWideOnly: side === 'start',
      cell: ({ partition }) => known(present.find((each) => each.partition === partition)?.[side]),
    };
  return (
    <Listing
      noun="partitions"
      list={list}
      none={onlyProblems === '' ? 'There are no partitions.' : 'No partition has a problem.'}
      keyOf={(row) => `${row.topic}:${row.partition}`}
      toneOf={({ problems }) => (problems.length > 0 ? 'bad' : '')}
      columns={[
        topic === null && {
          name: 'topic',
          share: 35,
          cell: (row) => <Name text={row.topic} to={{ view: 'topics', name: row.topic, tab: 'partitions' }} />,
        },
        { name: 'partition', cell: ({ partition }) => partition },
        { name: 'leader', cell: ({ leader }) => (leader === 0 ? 'none' : leader) },
        { name: 'replicas', cell: replicasOf },
        { name: 'in sync', isWideOnly: true, cell: ({ isr }) => (isr.length === 0 ? 'none' : isr.join(', ')) },
        { name: 'state', share: 25, isWideOnly: true, cell: stateOf },
        offset('start'),
        offset('end'),
        open.size > 0 && {
          name: 'open transaction from',
          kind: 'number',
          cell: ({ partition }) => known(open.get(partition)),
        },
      ]}
    />
  );
}

/** Lists a partition's replicas. Those that are not in sync are struck out. */
function replicasOf({ replicas, isr }: BrowsedPartition): (JSX.Element | string)[] {
  return replicas.flatMap((id, index) => [
    index === 0 ? '' : ', ',
    isr.includes(id) ? String(id) : <s key={id}>{id}</s>,
  ]);
}

function stateOf({ problems, addingReplicas = [] }: BrowsedPartition): JSX.Element | string {
  if (problems.length > 0) return `! ${problems.map((problem) => PARTITION_PROBLEMS[problem]).join(', ')}`;
  return <span class="soft">{addingReplicas.length > 0 ? 'moving' : 'in sync'}</span>;
}
