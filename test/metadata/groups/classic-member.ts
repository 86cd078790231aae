/**
 * A client of the classic protocol, in the group `readers`. It stops reading before each join, as most clients do, and
 * lets the server assign.
 */
import { GroupTimers } from '../../../src/metadata/controller/group-timers.ts';
import type { GroupProtocol } from '../../../src/metadata/groups/group-member.ts';
import type { JoinedGroup } from '../../../src/metadata/groups/queries.ts';
import { NotYet } from '../../../src/consensus/state-machine/state-machine.ts';
import type { MetadataTester } from '../metadata-tester.ts';
import { GROUP } from './consumer-member.ts';

const PROTOCOLS: readonly GroupProtocol[] = [{ name: 'uniform', metadata: '{"topics":["orders"]}' }];

export class ClassicMember {
  readonly #metadata: MetadataTester;
  readonly #instanceId: string | undefined;
  id = '';
  generation = 0;
  /** 'reading': it has what the last sync returned. */
  phase: 'outside' | 'joining' | 'syncing' | 'reading' = 'outside';
  assignment = '';

  constructor(metadata: MetadataTester, instanceId?: string) {
    this.#metadata = metadata;
    this.#instanceId = instanceId;
  }

  /** Sends its next request, or asks whether the last one has an answer. */
  step(): void {
    if (this.phase === 'outside') this.#join();
    else if (this.phase === 'joining') this.#awaitJoin();
    else if (this.phase === 'syncing') this.#awaitSync();
    else this.#hear(this.beat());
  }

  /** The answer to a heartbeat: an error code or 'ok'. */
  beat(): string {
    const heartbeat = { groupId: GROUP, memberId: this.id, generation: this.generation };
    return new GroupTimers(0).heartbeat(this.#metadata.machine.image(), heartbeat, 0)?.code ?? 'ok';
  }

  leave(): void {
    this.#metadata.accept('leave_group', { groupId: GROUP, memberId: this.id });
    this.#stop('outside');
    this.id = '';
  }

  /** As `orders:0 orders:1`. */
  reads(): string {
    if (this.assignment === '') return '';
    const { partitions } = JSON.parse(this.assignment) as { partitions: Readonly<Record<string, readonly number[]>> };
    const all = Object.entries(partitions).flatMap(([topic, numbers]) => numbers.map((each) => `${topic}:${each}`));
    return all.sort().join(' ');
  }

  #stop(phase: ClassicMember['phase']): void {
    this.phase = phase;
    this.assignment = '';
  }

  #join(): void {
    const ids = { memberId: this.id, ...(this.#instanceId === undefined ? {} : { instanceId: this.#instanceId }) };
    const times = { sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 60_000 };
    const request = { groupId: GROUP, ...ids, ...times, protocolType: 'consumer', protocols: PROTOCOLS };
    this.id = (this.#metadata.accept('join_group', request) as { memberId: string }).memberId;
    this.#stop('joining');
    this.#awaitJoin();
  }

  #awaitJoin(): void {
    const joined = this.#ask({ type: 'await_join' });
    if (typeof joined === 'string') {
      this.#hear(joined);
      return;
    }
    this.generation = (joined as JoinedGroup).generation;
    const request = { groupId: GROUP, memberId: this.id, generation: this.generation };
    const synced = this.#metadata.apply('sync_group', request);
    this.phase = 'syncing';
    if ('error' in synced) this.#hear(synced.error.code);
    else this.#awaitSync();
  }

  #awaitSync(): void {
    const synced = this.#ask({ type: 'await_sync', generation: this.generation });
    if (typeof synced === 'string') this.#hear(synced);
    else {
      this.phase = 'reading';
      ({ assignment: this.assignment } = synced as { assignment: string });
    }
  }

  #ask(query: object): unknown {
    const answer = this.#metadata.machine.query({ groupId: GROUP, memberId: this.id, ...query });
    if (answer instanceof NotYet) return 'not yet';
    return 'error' in answer ? answer.error.code : answer.value;
  }

  #hear(code: string): void {
    if (code === 'ok' || code === 'not yet') return;
    if (code === 'UnknownMember') this.id = '';
    this.#stop('outside');
  }
}
