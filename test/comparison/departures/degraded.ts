/** Departures while a broker is down. */
import type { Departure, Difference } from '../departure.ts';
import { AWAITS_OFFLINE_PARTITION } from '../scenarios/shared/producers.ts';

/** Whether DescribeTransactions has shown a transaction that lacked markers, and last showed that none does. */
function hasResumed(earlier: Difference['earlier']): boolean {
  const wereStalled = earlier
    .filter(({ label }) => label.startsWith('DescribeTransactions'))
    .map(({ response }) => JSON.stringify(response).includes('"Prepare'));
  // Each step describes both producers.
  return wereStalled.includes(true) && !wereStalled.slice(-2).includes(true);
}

function hasElectedUnclean(earlier: Difference['earlier']): boolean {
  return earlier.some(
    ({ label, request }) => label.startsWith('ElectLeaders') && JSON.stringify(request).includes('"electionType":1'),
  );
}

export const departures: readonly Departure[] = [
  {
    request: 'any about a transaction that has ended while one of its partitions is offline',
    kafka: 'skips that marker and completes the transaction, which then stays open in the partition',
    here: 'writes the marker when the partition is back; until then the next transaction gets `CONCURRENT_TRANSACTIONS`',
    reason: 'committed messages must become readable; Kafka also waits like this below `min.insync.replicas`',
    matches: ({ path, here }) => path === 'next request' && here === AWAITS_OFFLINE_PARTITION,
    endsRun: true,
  },
  {
    request: 'Fetch after the coordinator of a transaction has moved while markers were missing',
    kafka: 'writes all markers again, so a partition may have two',
    here: 'each partition has one',
    reason: 'a log takes each marker only once, and consumers skip markers',
    matches: ({ api, path, kafka, here, earlier }) =>
      api === 'Fetch' && path.endsWith('.highWatermark') && Number(kafka) > Number(here) && hasResumed(earlier),
    endsRun: true,
  },
  {
    request: 'DescribeProducers after a transaction coordinator has moved',
    kafka: 'a higher `coordinatorEpoch`',
    here: '0',
    reason: 'coordinators have no state of their own, and so no epoch',
  },
  {
    request: 'DescribeTopicPartitions of a partition that has a leader and is below `min.insync.replicas`',
    kafka: 'lists the replicas that left the ISR last as eligible leaders',
    here: 'lists none',
    reason: 'only in-sync replicas are elected here',
    matches: ({ path, here }) => path.endsWith('.eligibleLeaderReplicas') && JSON.stringify(here) === '[]',
  },
  {
    request: 'an unclean election among several running replicas',
    kafka: 'elects the first of the replica list',
    here: 'elects the one whose broker has had its logs longest',
    reason: 'a wiped replica has lost more messages, and stored metadata logs are replayed by this rule',
    matches: ({ path, kafka, here, earlier }) =>
      path.endsWith('.leaderId') && Number(kafka) > 0 && Number(here) > 0 && hasElectedUnclean(earlier),
    endsRun: true,
  },
  {
    request: 'AlterPartitionReassignments with a new target that drops a replica which is still being added',
    kafka: 'may never finish the reassignment',
    here: 'finishes it once the new target is in sync',
    reason: 'the partition would keep replicas that nobody wants',
  },
  {
    request: 'any about a group or a transaction whose coordinator has stopped',
    kafka:
      '`COORDINATOR_LOAD_IN_PROGRESS` for a moment, or `COORDINATOR_NOT_AVAILABLE` while its internal topic lacks replicas',
    here: 'another broker serves it at once',
    reason: 'their state is in the metadata; a fault can inject these errors',
  },
];
