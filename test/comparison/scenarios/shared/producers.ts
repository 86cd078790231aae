/** Transactional producers in both protocols, for the scenarios about transactions. */
import * as fc from 'fast-check';
import { must } from '../../../../src/base/errors/assert.ts';
import { ErrorCode } from '../../../../src/kafka/protocol/error-codes.ts';
import { initProducerId } from '../../../../src/kafka/protocol/schemas/records.ts';
import {
  addOffsetsToTxn,
  addPartitionsToTxn,
  describeTransactions,
  endTxn,
} from '../../../../src/kafka/protocol/schemas/transactions.ts';
import type { ProducerEpoch } from '../../../../src/metadata/transactions/transaction.ts';
import { BROKER_IDS, type Clients } from '../../clients.ts';
import { mostly, operation, versionOf } from '../../scenario.ts';
import type { OwnPartition } from './topics.ts';

/** Kafka also limits the writes of its coordinator to this time, so it cannot be much shorter. */
export const SHORT_MS = 500;
export const LONG_MS = 600_000;

export interface Producer {
  readonly transactionalId: string;
  /** All that it was given, the newest first. */
  readonly identities: ProducerEpoch[];
  /** It follows transaction protocol 2 (KIP-890). */
  isNew: boolean;
  /** Each of its transactions times out before the next step. */
  isHasty: boolean;
}

export interface Producing {
  readonly producers: readonly Producer[];
  /** Sends the last request again. */
  repeat: () => Promise<unknown>;
  /** The partitions that cannot take a marker while a broker is down. */
  unwritable: readonly OwnPartition[];
}

export function createProducers(): Producing {
  const producers = ['@x', '@y'].map((id) => ({ transactionalId: id, identities: [], isNew: false, isHasty: false }));
  return { producers, repeat: () => Promise.resolve(), unwritable: [] };
}

/** Who sends a request, and what is wrong with that. */
export const sender = fc.record({
  producer: fc.constantFrom(0, 0, 0, 1),
  identity: mostly(fc.constant('current'), 'previous', 'previous', 'older', 'next', 'foreign', 'none', 'half'),
  fault: mostly(fc.constant(null), null, 'other broker', 'other protocol', 'other protocol', 'no id', 'unknown id'),
});
export type Sender = typeof sender extends fc.Arbitrary<infer Given> ? Given : never;

const NO_IDENTITY = { producerId: -1, producerEpoch: -1 };

export function producerOf({ producers }: Producing, { producer }: Pick<Sender, 'producer'>): Producer {
  return must(producers[producer], 'a producer');
}

export function claimOf(state: Producing, given: Sender): ProducerEpoch & { readonly transactionalId: string } {
  const { transactionalId, identities } = producerOf(state, given);
  const [current = NO_IDENTITY, previous = current, older = previous] = identities;
  const identity = {
    current,
    previous,
    older,
    next: { ...current, producerEpoch: current.producerEpoch + 1 },
    foreign: producerOf(state, { producer: given.producer === 0 ? 1 : 0 }).identities[0] ?? NO_IDENTITY,
    none: NO_IDENTITY,
    half: { ...current, producerEpoch: -1 },
  }[given.identity];
  const wrongIds: Partial<Record<string, string>> = { 'no id': '', 'unknown id': '@unknown' };
  return { transactionalId: wrongIds[given.fault ?? ''] ?? transactionalId, ...identity };
}

export function followsNewProtocol(state: Producing, given: Sender): boolean {
  return producerOf(state, given).isNew !== (given.fault === 'other protocol');
}

export function brokerFor({ fault }: Sender, right: number): number {
  return fault === 'other broker' ? (right % BROKER_IDS.length) + 1 : right;
}

/** Sends a request that `repeat` can send again. Kafka writes the markers after its response, so it waits for them. */
export async function act(clients: Clients, state: Producing, given: Sender, send: () => Promise<unknown>) {
  state.repeat = async () => {
    await send();
    await awaitOutcome(clients, state, producerOf(state, given));
  };
  await state.repeat();
}

/** Waits until every marker is written that can be. */
export async function awaitOutcome(
  clients: Clients,
  { unwritable }: Producing,
  { transactionalId, isHasty }: Producer,
): Promise<void> {
  const broker = await clients.coordinatorOf('transaction', transactionalId);
  let stalled: OwnPartition[] = [];
  await clients.until(async () => {
    const described = await clients.look(describeTransactions, 0, { transactionalIds: [transactionalId] }, { broker });
    const { transactionState = '', topics = [] } = described.transactionStates[0] ?? {};
    const pending = transactionState.startsWith('Prepare') ? topics : [];
    stalled = unwritable.filter(({ topic, partitionIndex }) =>
      pending.some((each) => each.topic === topic && each.partitions.includes(partitionIndex)),
    );
    if (stalled.length > 0) return stalled.length === pending.flatMap(({ partitions }) => partitions).length;
    return !(isHasty ? /Prepare|Ongoing/ : /Prepare/).test(transactionState);
  });
  if (stalled.some(({ leaderId }) => leaderId < 0)) clients.observe(AWAITS_OFFLINE_PARTITION, null);
}

/** Marks the place at which a departure begins. */
export const AWAITS_OFFLINE_PARTITION = 'a transaction that waits for an offline partition';

async function routeOf(clients: Clients, given: Sender, transactionalId: string): Promise<{ broker: number }> {
  return { broker: brokerFor(given, await clients.coordinatorOf('transaction', transactionalId)) };
}

function learn({ identities }: Producer, { producerId, producerEpoch }: ProducerEpoch): void {
  const isKnown = identities[0]?.producerId === producerId && identities[0].producerEpoch === producerEpoch;
  if (producerId >= 0 && !isKnown) identities.unshift({ producerId, producerEpoch });
}

interface Start {
  readonly by: Sender;
  readonly version: number;
  readonly timeoutMs: number;
  readonly isNew: boolean;
  /** It names its present identity, instead of beginning a new life. */
  readonly goesOn: boolean;
}

export async function initProducer(clients: Clients, start: Start, state: Producing): Promise<void> {
  const { by, version, timeoutMs, isNew, goesOn } = start;
  const producer = producerOf(state, by);
  const { transactionalId, ...identity } = claimOf(state, by.fault === 'unknown id' ? { ...by, fault: null } : by);
  const request = { transactionalId, transactionTimeoutMs: timeoutMs, ...(goesOn ? identity : NO_IDENTITY) };
  const route = await routeOf(clients, by, transactionalId);
  await act(clients, state, by, async () => {
    let response = await clients.ask(initProducerId, version, request, route);
    if (response?.errorCode === ErrorCode.CONCURRENT_TRANSACTIONS && version !== 2) {
      await awaitOutcome(clients, state, producer);
      response = await clients.ask(initProducerId, version, request, route);
    }
    if (response?.errorCode !== ErrorCode.NONE) return;
    learn(producer, response);
    Object.assign(producer, { isNew, isHasty: timeoutMs === SHORT_MS });
  });
}

export function starts(timeouts: fc.Arbitrary<number>): fc.Arbitrary<Start> {
  const version = versionOf(initProducerId);
  return fc.record({ by: sender, version, timeoutMs: timeouts, isNew: fc.boolean(), goesOn: fc.boolean() });
}

/** The opening, which gives each producer its first identity. */
export function startAll(timeoutMs: number) {
  return operation(0, fc.tuple(fc.boolean(), fc.boolean()), async (clients, protocols, state: Producing) => {
    for (const producer of [0, 1] as const) {
      const by = { producer, identity: 'none', fault: null } as const;
      await initProducer(clients, { by, version: 5, timeoutMs, isNew: protocols[producer], goesOn: false }, state);
    }
  });
}

export async function addPartitions(
  clients: Clients,
  state: Producing,
  { by, version }: { readonly by: Sender; readonly version: number },
  topics: readonly { readonly name: string; readonly partitions: readonly number[] }[],
): Promise<void> {
  const request = { ...claimOf(state, by), topics };
  const route = await routeOf(clients, by, request.transactionalId);
  await act(clients, state, by, () => clients.ask(addPartitionsToTxn, version, request, route));
}

export async function addGroup(
  clients: Clients,
  state: Producing,
  { by, version }: { readonly by: Sender; readonly version: number },
): Promise<void> {
  const request = { ...claimOf(state, by), groupId: '@g' };
  const route = await routeOf(clients, by, request.transactionalId);
  await act(clients, state, by, () => clients.ask(addOffsetsToTxn, version, request, route));
}

const ends = fc.record({ by: sender, version: fc.integer({ min: 0, max: 4 }), committed: fc.boolean() });

export function endTransaction(weight: number) {
  return operation(weight, ends, async (clients, { by, version, committed }, state: Producing) => {
    const request = { ...claimOf(state, by), committed };
    const route = await routeOf(clients, by, request.transactionalId);
    await act(clients, state, by, async () => {
      const response = await clients.ask(endTxn, followsNewProtocol(state, by) ? 5 : version, request, route);
      if (response?.errorCode === ErrorCode.NONE) learn(producerOf(state, by), response);
    });
  });
}

export function repeatLast(weight: number) {
  return operation(weight, fc.constant(null), (_clients, _, state: Producing) => state.repeat());
}

/** The partition of a group in `__consumer_offsets` depends on its name, which each run changes. */
export function describeAll(weight: number) {
  return operation(weight, sender, async (clients, by, state: Producing) => {
    for (const producer of [0, 1] as const) {
      const { transactionalId } = claimOf(state, { ...by, producer });
      const request = {
        transactionalIds: Array.from({ length: by.identity === 'next' ? 2 : 1 }, () => transactionalId),
      };
      await clients.ask(describeTransactions, 0, request, {
        ...(await routeOf(clients, by, transactionalId)),
        normalise: ({ transactionStates }) =>
          transactionStates.map(({ topics, ...rest }) => ({
            ...rest,
            topics: topics.map((each) => (each.topic === '__consumer_offsets' ? each.topic : each)),
          })),
      });
    }
  });
}
