/** Why a run without a fault shows that the test cannot be drilled. */
import type { Recording } from '../recording.ts';
import type { Trial } from './verdict.ts';
import { seconds } from '../words.ts';

/** What differs between the command and the library. */
export interface Advice {
  /** Advice on how to point a client at the brokers. */
  readonly addressAdvice: string;
  /** How to give topics one partition. Null if the user has chosen their number. */
  readonly onePartition: string | null;
}

const DRILL_PARTITIONS = 3;
const OWN_CLUSTER =
  'The test started its own cluster with startCluster(), and no client connected to the brokers of the drill. Take the cluster from testCluster() of conclave/vitest, conclave/jest or conclave/node-test, which borrows the cluster of the drill, or pass the test to drill().';

/** Returns why the test cannot be drilled, or null if it can. `step` is the number of the quiet run, 1 or 2. */
export function problemOf(
  { end, recording, hasOwnCluster = false }: Trial,
  step: number,
  { onePartition, addressAdvice }: Advice,
): string | null {
  const { requests, startedAt, endedAt } = recording;
  if (hasOwnCluster && requests.length === 0) return OWN_CLUSTER;
  const unconnected = `No Kafka client connected to the brokers of the drill. If the test has one, ${addressAdvice}.`;
  if (end === 'passed') {
    return requests.length > 0
      ? null
      : `${unconnected} Its result must not come from a cache, as with go test without -count=1.`;
  }
  const broke = `The test ${end === 'failed' ? 'failed' : `did not end within ${seconds(endedAt - startedAt)}`} without any fault.`;
  if (requests.length === 0) return `${broke} ${unconnected}`;
  if (step > 1)
    return `${broke} It passed the first time, so it is flaky or must clean up, since only Kafka is reset between runs.`;
  const topic = topicWithDefault(recording);
  if (onePartition === null || topic === undefined) return broke;
  return `${broke} A drill gives topics such as "${topic}" three partitions, since a single partition hides bugs. If the test needs one, use ${onePartition}.`;
}

/** A topic that a client has used, and whose number of partitions no client has chosen. */
function topicWithDefault({ requests, topics }: Recording): string | undefined {
  const listed = (api: string): { name: string; numPartitions?: number; assignments?: unknown[] }[] =>
    requests.flatMap((each) => (each.api === api ? (each.request['topics'] as []) : []));
  const chosen = [
    ...listed('CreateTopics').filter(
      ({ numPartitions, assignments = [] }) => numPartitions !== -1 || assignments.length > 0,
    ),
    ...listed('CreatePartitions'),
  ].map(({ name }) => name);
  const used = new Set(
    requests.flatMap(({ batches, delivered }) => [...batches, ...delivered].map(({ topic }) => topic)),
  );
  return topics.find(
    ({ name, numPartitions }) => numPartitions === DRILL_PARTITIONS && used.has(name) && !chosen.includes(name),
  )?.name;
}
