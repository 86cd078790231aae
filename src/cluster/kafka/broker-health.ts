/**
 * Evaluates broker health from a cluster's status, whose `healthy` covers only the Raft nodes. The library, the HTTP
 * service and the CLI share these rules.
 */

interface Problem {
  reason: string;
  count: number;
  names: string[];
  detail: string;
}

interface Checked {
  readonly brokers?: { readonly started: readonly number[]; readonly serving: readonly number[] };
  readonly metadata: { readonly problems: readonly Problem[] } | null;
}

/** Empty unless brokers were started and no Kafka client can be served. */
export function whyNoBrokerServes({ brokers }: Checked): Problem[] {
  if (brokers === undefined || brokers.serving.length > 0) return [];
  return [problem('noServingBroker', brokers.started, 'no broker is serving Kafka clients')];
}

/** Empty if every broker that was started serves, and every partition has a leader and all replicas in sync. */
export function findBrokerProblems({ brokers = { started: [], serving: [] }, metadata }: Checked): Problem[] {
  const { started, serving } = brokers;
  const ofMetadata = (...reasons: string[]): Problem[] =>
    metadata?.problems.filter(({ reason }) => reasons.includes(reason)) ?? [];
  const fenced = ofMetadata('fencedBrokers').flatMap(({ names }) => names.map(Number));
  const absent = started.filter((id) => !serving.includes(id) || fenced.includes(id));
  const detail = absent.map((id) => `broker ${id} is not serving clients`).join('; ');
  return [
    ...(absent.length === 0 ? [] : [problem('absentBrokers', absent, detail)]),
    ...(metadata === null
      ? [{ ...problem('unknownPartitions', [], 'the state of the partitions is unknown'), count: 1 }]
      : []),
    ...ofMetadata('offlinePartitions', 'underReplicatedPartitions'),
  ];
}

function problem(reason: string, ids: readonly number[], detail: string): Problem {
  return { reason, count: ids.length, names: ids.map(String), detail };
}
