/**
 * A broker with its test instrumentation: fault injection, connection records, and the steps of a reset and a clear.
 * The broker thread and the simulator both use it, and supply its clients, peers and scheduling.
 */
import type { Disk } from '../../../consensus/storage/disk.ts';
import { readRequest, writeResponse } from '../../protocol/frames.ts';
import { APIS } from '../apis/handlers.ts';
import { findLogEnd, type LogEnd } from '../apis/list-offsets.ts';
import { listSettings, type BrokerSetting } from '../apis/shared/broker-configs.ts';
import { Broker } from '../broker.ts';
import type { Activity } from '../clients/activity.ts';
import type { ClientInfo } from '../clients/client-info.ts';
import { Connections } from '../clients/connections.ts';
import { LoneStarts } from '../clients/lone-starts.ts';
import { ConnectionLimits } from '../connection/connection-limits.ts';
import { dispatch } from '../connection/dispatch.ts';
import type { ExceptionGuard } from '../connection/exception-guard.ts';
import type { ServerContext } from '../connection/served-connection.ts';
import { DisturbedClients } from '../faults/disturbance.ts';
import type { Disturbance } from '../faults/fault-messages.ts';
import type { ClientRequest } from '../faults/recorded-requests.ts';
import type { NamedPartition } from '../log/partition-state.ts';
import { rulesInWords, type Acl } from '../security/access-rules.ts';
import type { BrokerOptions, BrokerShell } from '../shell.ts';
import type { ClearedOffsets } from '../shortcuts/cleared-offsets.ts';
import { cleanUp } from './clean-up.ts';
import { CopyRecords, type CopiedMessage } from './copy-records.ts';
import type { BrokerNotice, BrokerQueries } from './host-messages.ts';
import { findLogTail, type LogPosition, type LogTail } from './log-tails.ts';
import { logEndsOf, writtenSince, type LogEnds, type Written } from './written-since.ts';
import { takeBrokerSnapshot, type BrokerSnapshot } from './broker-snapshot.ts';
import type { ReadPosition } from '../shortcuts/former-topics.ts';
import { POLLED_MS } from '../wait-durations.ts';

export interface ControlShell extends Omit<BrokerShell, 'sendReason' | 'onSettings'> {
  readonly guard: ExceptionGuard;
  readonly notify: (notice: BrokerNotice) => void;
  /** Asks for a call of `flush` once everything that has arrived by now is handled. */
  readonly flushSoon: () => void;
  /** Resolves after the current turn, and after the inputs that are waiting. */
  readonly nextTurn: () => Promise<void>;
  /** Resolves with true once the broker's writes to the metadata are applied, and with false if there is no quorum. */
  readonly drainStore: () => Promise<boolean>;
}

export class ControlledBroker implements BrokerQueries {
  readonly broker: Broker;
  readonly connections: Connections;
  readonly limits: ConnectionLimits;
  readonly faults: DisturbedClients;
  /** The state shared by every `ServedConnection`. */
  readonly serving: ServerContext;
  readonly #shell: ControlShell;
  readonly #copies: CopyRecords;
  /** The number of pending calls to the metadata store. */
  #openCalls = 0;
  /** Whether a store call has failed since the last drain. Such a call may still take effect. */
  #hasFailedCall = false;

  constructor(options: BrokerOptions, disk: Disk, shell: ControlShell) {
    const { guard, notify, flushSoon } = shell;
    const broker = new Broker(options, disk, {
      ...shell,
      callStore: (method, parameters, done) => shell.callStore(method, parameters, this.#counted(done)),
      callGroups: (method, parameters, done) => shell.callGroups(method, parameters, this.#counted(done)),
      sendReason: notify,
      onSettings: (index) => {
        const { changedTopicDefaults: values, lentPartitions: partitions } = broker.settings;
        notify({ kind: 'topicDefaults', index, values, partitions });
        this.limits.review();
      },
    });
    broker.deadlines.guard = (callback) => guard.bind(callback);
    broker.findings.onEntry = (finding) => notify({ kind: 'finding', finding });
    broker.findings.onExemption = notify;
    broker.observations.onNew = notify;
    this.broker = broker;
    this.#shell = shell;
    this.#copies = new CopyRecords(broker);
    this.connections = new Connections(broker, notify);
    this.limits = new ConnectionLimits(broker);
    this.faults = new DisturbedClients(broker, notify);
    const observers = [
      this.connections,
      this.limits,
      ...(options.eager === true ? [broker.waits] : []),
      ...(options.eager === true && options.advice ? [new LoneStarts(broker)] : []),
    ];
    this.serving = { broker, guard, faults: this.faults, observers, flushSoon, resets: 0, connections: 0 };
  }

  #counted<Answer extends object>(done: (response: Answer) => void): (response: Answer) => void {
    this.#openCalls += 1;
    return (response) => {
      this.#openCalls -= 1;
      this.#hasFailedCall ||= 'error' in response;
      done(response);
    };
  }

  /** For work that belongs to no connection. */
  input(work: () => void): void {
    this.#shell.guard.run(null, work);
    this.#shell.flushSoon();
  }

  /** Ends a turn by sending pending output. Returns the latest time at which it must be called again. */
  flush(): number {
    const nextAt = this.broker.flush();
    this.#copies.sample(this.#shell.now());
    return nextAt;
  }

  // ------------------------------------------------------------ between tests

  async prepareReset(deletesTopics: boolean): Promise<boolean> {
    const { formerTopics, firstJoins } = this.broker;
    if (deletesTopics && !formerTopics.isResetting) formerTopics.note(this.#polledPositions(), this.#shell.now());
    this.serving.resets += 1;
    this.input(() => this.faults.releaseAll());
    this.input(() => firstJoins.releaseAll());
    if (this.#openCalls === 0 && !this.#hasFailedCall) return true;
    this.#hasFailedCall = false;
    const isDrained = await this.#shell.drainStore();
    this.#hasFailedCall ||= !isDrained;
    return isDrained;
  }

  /** The read positions of the consumers that are being polled. Any other consumer may seek before it continues. */
  #polledPositions(): Map<object, ReadPosition[]> {
    const since = this.#shell.unixMs() - POLLED_MS;
    const polled = (positions: readonly ReadPosition[]): ReadPosition[] => positions.filter(({ at }) => at >= since);
    return new Map(Array.from(this.connections.positions(), ([key, positions]) => [key, polled(positions)]));
  }

  async completeReset(index: number): Promise<void> {
    await this.waitForIndex(index);
    // Wait one turn, since the turn that applied the reset still completes the delayed fetches.
    await this.#shell.nextTurn();
    this.broker.formerTopics.isResetting = false;
    this.broker.fetchSessions.reset();
    this.connections.forgetGroups();
    this.#resetCounters();
  }

  clear(cleared: ClearedOffsets): boolean {
    let isDone = false;
    this.input(() => (isDone = this.broker.cleared.clear(cleared)));
    this.#resetCounters();
    return isDone;
  }

  applyCleared(cleared: ClearedOffsets): void {
    this.broker.cleared.offsets = cleared;
  }

  #resetCounters(): void {
    const { traffic, quotas, findings, observations } = this.broker;
    for (const part of [traffic, quotas, findings, observations, this.connections]) part.reset();
  }

  // ------------------------------------------------------------ other calls of the host

  waitForIndex(index: number): Promise<void> {
    return new Promise((resolve) => this.broker.awaitImage(this.broker.reaching(index), resolve));
  }

  async cleanUp(index: number, topic: string | null): Promise<void> {
    await this.waitForIndex(index);
    await new Promise<void>((resolve) => this.input(() => cleanUp(this.broker, topic, resolve)));
  }

  async exchange(frame: Uint8Array): Promise<Uint8Array> {
    const { guard, flushSoon, nextTurn } = this.#shell;
    // The image with the host's last write may still wait in another port.
    await nextTurn();
    return new Promise((resolve, reject) => {
      const fail = (): void => reject(new Error('The broker failed to handle the request.'));
      guard.run(fail, () => {
        const request = readRequest(frame, APIS);
        const respond = (message: object): void => {
          const [, ...chunks] = writeResponse(request, message);
          resolve(new Uint8Array(Buffer.concat(chunks)));
        };
        flushSoon();
        dispatch(this.broker, { ...request, isOwn: true }, guard.bind(respond));
      });
    });
  }

  problems(): readonly string[] {
    return this.broker.problems;
  }

  activity(withClosed: boolean): Activity {
    return this.connections.activity(withClosed);
  }

  async takeSnapshot(index: number): Promise<BrokerSnapshot> {
    await this.waitForIndex(index);
    return takeBrokerSnapshot(this.broker, this.connections);
  }

  waitForActivity(since: number): Promise<void> {
    this.#shell.flushSoon();
    return this.broker.activityTracker.since(since);
  }

  clients(): readonly ClientInfo[] {
    return this.connections.clients();
  }

  settings(id: number): BrokerSetting[] | null {
    return listSettings(this.broker, id);
  }

  acls(): Acl[] {
    return rulesInWords(this.broker.image);
  }

  endOffsets(partitions: readonly LogEnd[]): (number | null)[] {
    return partitions.map((partition) => findLogEnd(this.broker, partition));
  }

  logTails(positions: readonly LogPosition[]): (LogTail | null)[] {
    return positions.map((position) => findLogTail(this.broker, position));
  }

  logEnds(): LogEnds {
    return logEndsOf(this.broker);
  }

  writtenSince(ends: LogEnds): Written[] {
    return writtenSince(this.broker, ends);
  }

  recordCopies(partition: NamedPartition): void {
    this.#copies.begin(partition, this.#shell.now());
  }

  describeCopies(partition: NamedPartition, offset: number): CopiedMessage | null {
    return this.#copies.describe(partition, offset, this.#shell.now());
  }

  disturb(disturbances: readonly Disturbance[], isRecording: boolean): void {
    this.faults.disturb(disturbances, isRecording);
  }

  takeRecord(isLast: boolean): readonly ClientRequest[] {
    if (isLast) this.#shell.guard.close();
    return this.faults.takeRecord(isLast);
  }
}
