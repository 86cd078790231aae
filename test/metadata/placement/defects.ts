/**
 * Properties of every partition that a rack-aware strategy places. The check repeats none of the strategy's steps. The
 * tests of placement and the model of all operations use it.
 */
import type { BrokerInfo, PartitionInfo } from '../../../src/metadata/model.ts';
import type { MetadataMachine } from '../../../src/metadata/metadata-state-machine.ts';

type PlacedBroker = Pick<BrokerInfo, 'id' | 'rack' | 'status'>;

/** Undefined for a correct placement. `usable` are the brokers that may take replicas. */
export function defectOf(
  replicas: readonly number[],
  replicationFactor: number,
  usable: readonly PlacedBroker[],
): string | undefined {
  if (replicas.length !== replicationFactor) return `${replicas.length} where the factor is ${replicationFactor}`;
  if (new Set(replicas).size !== replicas.length) return 'a broker twice';
  const chosen = replicas.map((id) => usable.find((broker) => broker.id === id));
  if (chosen.includes(undefined)) return 'a broker that may take none';
  if (chosen[0]?.status !== 'alive') return 'a leader that is fenced';
  for (const rack of new Set(usable.map((broker) => broker.rack))) {
    const defect = defectOfRack(rack, replicas, usable);
    if (defect !== undefined) return `rack "${rack}": ${defect}`;
  }
  return undefined;
}

/** A rack may have one more replica than another only if the other has no broker left. Fenced brokers are used last. */
function defectOfRack(rack: string, replicas: readonly number[], usable: readonly PlacedBroker[]): string | undefined {
  const held = (name: string): number =>
    usable.filter((broker) => broker.rack === name && replicas.includes(broker.id)).length;
  for (const other of usable) {
    if (held(rack) > held(other.rack) + 1 && !replicas.includes(other.id)) {
      return `${held(rack)} replicas, where rack "${other.rack}" has ${held(other.rack)} and broker ${other.id}`;
    }
  }
  const members = usable.filter((broker) => broker.rack === rack);
  const isFencedTaken = members.some(({ id, status }) => status !== 'alive' && replicas.includes(id));
  const idle = members.find(({ id, status }) => status === 'alive' && !replicas.includes(id));
  return isFencedTaken && idle !== undefined ? `a fenced broker before broker ${idle.id}` : undefined;
}

/** The replicas of a topic's partitions. */
export function placedIn(machine: MetadataMachine): (topic: string) => number[][] {
  return (topic) => {
    const answer = machine.query({ type: 'list_partitions', topic });
    return 'value' in answer ? (answer.value as PartitionInfo[]).map(({ replicas }) => replicas) : [];
  };
}
