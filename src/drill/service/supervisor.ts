/** Ends and replaces instances of the service in a run with a fault, as an orchestrator does in production. */
import type { ClientRequest } from '../../kafka/broker/faults/recorded-requests.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { RequestRecord } from '../../cluster/kafka/faults/disturbed-requests.ts';
import { Date } from '../../base/time/real-time.ts';
import type { Instance, Owns, Service } from './service.ts';
import { textIn, type Hit } from '../recording.ts';
import { seconds } from '../words.ts';

const MAX_RESTARTS = 3;
/** The time between SIGTERM and SIGKILL, the same as for `docker stop`. */
const GRACE_MS = 10_000;

export class Supervisor {
  readonly service: Service;
  readonly ended: Hit['ended'][number][] = [];
  /** What the service did by itself, one sentence each. */
  readonly remarks: string[] = [];
  readonly owns: Owns;
  readonly #cluster: Cluster;
  readonly #record: RequestRecord;
  #crashes = 0;

  constructor(cluster: Cluster, record: RequestRecord, service: Service) {
    this.service = service;
    this.#cluster = cluster;
    this.#record = record;
    this.owns = service.owns;
    const { failure } = service;
    failure.addEventListener('abort', () => this.remarks.push(`The test could not go on. ${String(failure.reason)}`));
    service.onExit = (instance, how, isNeeded) => {
      const isRestarted = isNeeded && (this.#crashes += 1) <= MAX_RESTARTS;
      const then = isRestarted ? 'was restarted' : `stayed down, after ${MAX_RESTARTS} restarts`;
      const remark = isNeeded
        ? `The service ${how} by itself, and ${then}.`
        : `One of the two instances ${how} by itself.`;
      if (!this.remarks.includes(remark)) this.remarks.push(remark);
      // Both calls reject when the run has ended.
      (isRestarted ? this.replace(instance) : this.cleanUpAfter(instance)).catch(() => undefined);
    };
  }

  /** Sends SIGKILL. As with `terminate` and `freeze`, the signal is sent before the call returns. */
  kill(): Instance {
    const instance = this.#take('dismissed');
    instance.process.signal('SIGKILL');
    instance.process.end(0);
    this.ended.push({ at: Date.now(), how: 'killed' });
    return instance;
  }

  /** Sends SIGTERM, and resolves once the instance has ended. */
  async terminate(): Promise<Instance> {
    const instance = this.#take('dismissed');
    const killAt = Date.now() + GRACE_MS;
    instance.process.end(GRACE_MS);
    await instance.process.ended;
    const isKilled = Date.now() >= killAt;
    this.ended.push({ at: Date.now(), how: isKilled ? 'killed' : 'stopped' });
    if (isKilled) this.remarks.push(`The service still ran ${seconds(GRACE_MS)} after SIGTERM, and was killed.`);
    return instance;
  }

  freeze(): Instance {
    const instance = this.#take('frozen');
    instance.process.signal('SIGSTOP');
    this.ended.push({ at: Date.now(), how: 'frozen' });
    return instance;
  }

  async replace(instance: Instance): Promise<void> {
    await this.cleanUpAfter(instance);
    this.service.start(instance.number);
  }

  /** Waits for the instance to end, then evicts its members and expires its transactions, as their timeouts would. */
  async cleanUpAfter(instance: Instance): Promise<void> {
    await instance.process.ended;
    await this.evict(instance);
    // A transactional id belongs to the instance that was the last to claim it. Only an open transaction can expire.
    const claims = (await this.#attributed()).filter(({ request }) => request.api === 'InitProducerId');
    const owners = new Map(claims.map(({ request, owner }) => [textIn(request, 'transactionalId'), owner]));
    const ids = [...owners].filter(([id, owner]) => id !== '' && owner === instance);
    await Promise.allSettled(ids.map(([id]) => this.#cluster.expireTransaction(id)));
  }

  /**
   * Removes the instance's members from their groups: those whose id it was the first to use. Some have left already.
   */
  async evict(instance: Instance): Promise<void> {
    const first = new Map((await this.#attributed()).reverse().map((each) => [memberOf(each.request), each]));
    const own = [...first].filter(([id, { owner }]) => id !== '' && owner === instance);
    await Promise.allSettled(own.map(([id, { request }]) => this.#cluster.evictMember(textIn(request, 'groupId'), id)));
  }

  /** The requests of all instances. */
  async requests(): Promise<ClientRequest[]> {
    return (await this.#record.requests()).filter(this.owns);
  }

  /** A connection is taken to belong to the instance that was the newest at its first request. */
  async #attributed(): Promise<{ request: ClientRequest; owner: Instance | undefined }[]> {
    const owners = new Map<string, Instance>();
    return (await this.requests()).map((request) => {
      const { connection, at } = request;
      const newest = this.service.instances.findLast(({ startedAt }) => startedAt <= at);
      const owner = newest === undefined ? owners.get(connection) : owners.getOrInsert(connection, newest);
      return { request, owner };
    });
  }

  #take(state: Instance['state']): Instance {
    return Object.assign(this.service.start(1), { state });
  }
}

/** The request's member id, or '' if it has none. A new member gets its id from the response. */
export function memberOf(request: ClientRequest): string {
  return textIn({ request: request.answer ?? {} }, 'memberId') || textIn(request, 'memberId');
}
