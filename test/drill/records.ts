/** Records of requests that are made up, for the pure parts of the drill. */
import { FAULTS } from '../../src/drill/faults/list.ts';
import { idOf, readChoice } from '../../src/drill/places/places.ts';
import { planDrill, type Plan, type QuietRuns } from '../../src/drill/plan/plan.ts';
import type { Owns } from '../../src/drill/service/service.ts';
import type { Recording } from '../../src/drill/recording.ts';
import { defaultTopicConfig, type ClientRequest } from '../../src/index.ts';

type Batch = ClientRequest['batches'][number];

export function request(at: number, api: string, more: Partial<ClientRequest> = {}): ClientRequest {
  const arrival = { at, api, broker: 1, version: 1, clientId: 'billing', connection: '1', request: { groupId: 'g' } };
  const answer = { answer: {}, answeredAt: at, fault: null, closed: false, error: null };
  return { ...arrival, listener: 'PLAINTEXT', ...answer, batches: [], delivered: [], commits: [], ...more };
}

/** Each letter is a message. */
export function write(
  at: number,
  letters: string,
  batch: Partial<Batch>,
  more: Partial<ClientRequest> = {},
): ClientRequest {
  const producer = { producerId: -1, producerEpoch: -1, sequence: -1 };
  const messages = { count: letters.length, digests: letters.split(''), offset: null, error: null };
  const batches = [{ topic: 'bills', partition: 0, ...producer, ...messages, ...batch }];
  return request(at, 'Produce', { request: { acks: -1 }, error: batch.error ?? null, batches, ...more });
}

export function fetch(at: number, from: number, to: number): ClientRequest {
  return request(at, 'Fetch', { request: {}, delivered: [{ topic: 'orders', partition: 0, from, to }] });
}

export function commit(at: number, offset: number, error: string | null = null): ClientRequest {
  const commits = [{ topic: 'orders', partition: 0, offset, error }];
  const fault = error === null ? null : 1;
  return request(at, 'OffsetCommit', { request: { groupId: 'g', memberId: 'm' }, commits, error, fault });
}

export function recordingOf(requests: ClientRequest[], endedAt = 1_000, names = ['orders', 'bills']): Recording {
  const topics = names.map((name) => {
    return { name, numPartitions: 3, replicationFactor: 3, config: defaultTopicConfig(), createdAt: 0, modifiedAt: 0 };
  });
  return { requests, topics, keys: new Map(), startedAt: 0, endedAt };
}

/** A service reads two orders, writes a bill for each, and commits. */
export const QUIET = recordingOf([
  request(1, 'JoinGroup'),
  fetch(2, 0, 2),
  write(10, 'a', { offset: 0 }),
  write(11, 'b', { offset: 1 }),
  commit(12, 2),
]);

export function plan(
  quiet: QuietRuns,
  given: {
    clients?: string[];
    only?: string[];
    skip?: string[];
    isAll?: boolean;
    isEachTest?: boolean;
    owns?: Owns;
  } = {},
  brokers = 3,
): Plan {
  const { clients = [], only = [], skip = [], isAll = false, isEachTest = false, owns } = given;
  const names = FAULTS.map(({ name }) => name);
  const choices = (texts: string[]): ReturnType<typeof readChoice>[] => texts.map((text) => readChoice(text, names));
  return planDrill(
    FAULTS,
    quiet,
    { clients, only: choices(only), skip: choices(skip), isAll, isEachTest, owns },
    brokers,
  );
}

export function idsOf({ steps }: Plan): string[] {
  return steps.map(({ fault, place }) => idOf(fault.name, place));
}
