/**
 * Broker sessions on the leader, by KRaft's rules (KIP-631): which brokers are alive, which are fenced for missed
 * heartbeats, which may return, and which may shut down. Heartbeats are not in the log. Their consequences are proposed
 * one step at a time for each broker, and retried until the metadata shows them. Unlike in KRaft, a broker is
 * supervised only from its first heartbeat on, and an unsupervised session never expires.
 */
import { must } from '../../base/errors/assert.ts';
import type { ControllerPart } from './controller-part.ts';
import { rejected, type OperationResult } from '../operation-result.ts';
import { brokerKey } from '../broker-key.ts';
import { isFenced } from '../broker-states.ts';
import { eachTopicRecord, findBroker, listBrokers, type Image } from '../image.ts';
import type { BrokerHeartbeat, BrokerInfo, BrokerResources, HeartbeatAnswer, Operation } from '../model.ts';
import type { RecordHeartbeats } from '../operations.ts';
import type { Moment } from '../../consensus/state-machine/hosted-controller.ts';
import { NotYet } from '../../consensus/state-machine/state-machine.ts';
import { update } from '../update.ts';

/** How often the resources that brokers report are written to the log, for all nodes. */
const RECORDS_PER_SESSION = 4;
/** The brokers in one operation. With all their resources, they stay below etcd's limit of 1 MiB. */
const BROKERS_PER_RECORD = 2_000;
/** A proposal without effect after this time may have been dropped on its way into the log, and is repeated. */
const PROPOSE_AGAIN_MS = 1_000;
/**
 * Fencing is retried only after this many session timeouts. With slow commits, an earlier retry could fence a broker
 * that has returned in the meantime.
 */
const FENCE_AGAIN_SESSIONS = 4;
/** A broker sends four heartbeats in a session, so it has missed one after this part of its session. */
const SILENT_AFTER_SESSIONS = 1 / 3;

export class BrokerSessions implements ControllerPart {
  readonly #timeoutMs: number;
  readonly #sessions = new Map<number, BrokerSession>();
  /** The sessions with a step in progress. */
  readonly #stepping = new Set<BrokerSession>();
  /** Brokers with heartbeats that are not in the log yet. The next `record_heartbeats` operation includes them all. */
  readonly #unrecorded = new Set<BrokerSession>();
  /**
   * Whether one of those brokers has reported new resources. Otherwise heartbeats are not written, so an idle cluster
   * writes nothing.
   */
  #hasChanges = false;
  /** Caches the image's brokers with their latest heartbeats, as readers see them. Null: not computed yet. */
  #shown: { readonly of: Image['brokers']; readonly brokers: Image['brokers'] } | null = null;
  /** The image's brokers at the last check. */
  #seen: Image['brokers'] | null = null;
  /** No session ends before this time. */
  #nextEndAt = 0;
  #nextRecordAt = 0;

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  /** Called on becoming leader. Every broker starts a new session. */
  lead(): void {
    this.#sessions.clear();
    this.#stepping.clear();
    this.#unrecorded.clear();
    this.#hasChanges = false;
    this.#shown = null;
    this.#seen = null;
    this.#nextRecordAt = 0;
  }

  onHeartbeat(image: Image, beat: BrokerHeartbeat, moment: Moment): void {
    const info = findBroker(image, beat.brokerId);
    if (info?.brokerEpoch === beat.brokerEpoch) this.#contact(info, beat, moment);
  }

  /** Returns a `NotYet` while the broker's state is about to change, so that the response shows the new state. */
  answer(image: Image, beat: BrokerHeartbeat, moment: Moment): OperationResult<HeartbeatAnswer> | NotYet {
    const { brokerId, brokerEpoch, shuttingDown = false } = beat;
    const info = findBroker(image, brokerId);
    if (info === undefined) return rejected('BrokerNotFound', `Broker ${brokerId} is not registered.`);
    if (info.brokerEpoch !== brokerEpoch) {
      return rejected('StaleEpoch', `Broker ${brokerId} has epoch ${info.brokerEpoch}, not ${brokerEpoch}.`);
    }
    this.#observe(image, moment);
    // The broker may have been registered after its heartbeat arrived.
    const session = this.#sessionOf(info) ?? this.#contact(info, beat, moment);
    const type = session.step === null ? this.#nextStep(image, info, session, beat) : session.step.type;
    if (type === null) return { value: { fenced: isFenced(info), mayShutDown: shuttingDown && isFenced(info) } };
    this.#begin(session, type);
    return new NotYet(brokerKey(brokerId));
  }

  /** Whether the broker's heartbeat is overdue. */
  isSilent(info: Readonly<BrokerInfo>, now: number): boolean {
    const session = this.#sessionOf(info);
    return session !== undefined && now - session.contactAt > SILENT_AFTER_SESSIONS * this.#timeoutMs;
  }

  /** Adds the latest heartbeats that this node has received, which are not all in the log. */
  withHeartbeats(image: Image): Image {
    if (this.#shown?.of !== image.brokers) {
      this.#shown = { of: image.brokers, brokers: image.brokers.map((bucket) => this.#withHeartbeats(bucket)) };
    }
    return { ...image, brokers: this.#shown.brokers };
  }

  operations(image: Image, moment: Moment): Operation[] {
    const { now } = moment;
    this.#observe(image, moment);
    this.#endOneSession(image, now);
    const operations: Operation[] = [];
    let recordsNow = this.#hasChanges && now >= this.#nextRecordAt;
    for (const session of this.#stepping) {
      const step = must(session.step, 'a step under way');
      if (step.proposedAt !== null && now - step.proposedAt < this.#againMs(step.type)) continue;
      step.proposedAt = now;
      const { brokerId, brokerEpoch } = session;
      if (step.type !== 'record_heartbeats') operations.push({ type: step.type, data: { brokerId, brokerEpoch } });
      else this.#unrecorded.add(session);
      // The record of a fenced broker includes the time of its last heartbeat.
      recordsNow ||=
        step.type === 'record_heartbeats' || (step.type === 'fence_broker' && this.#unrecorded.has(session));
    }
    if (recordsNow) {
      operations.push(...this.#recordAll(image, now));
      this.#nextRecordAt = now + this.#timeoutMs / RECORDS_PER_SESSION;
    }
    return operations;
  }

  nextDueAt(): number {
    let at = this.#isFencing() ? Number.POSITIVE_INFINITY : this.#nextEndAt;
    if (this.#hasChanges) at = Math.min(at, this.#nextRecordAt);
    for (const { step } of this.#stepping) {
      const { type, proposedAt } = must(step, 'a step under way');
      at = Math.min(at, (proposedAt ?? Number.NEGATIVE_INFINITY) + this.#againMs(type));
    }
    return at;
  }

  #againMs(type: StepType): number {
    return type === 'fence_broker'
      ? Math.max(PROPOSE_AGAIN_MS, FENCE_AGAIN_SESSIONS * this.#timeoutMs)
      : PROPOSE_AGAIN_MS;
  }

  // ------------------------------------------------------------ sessions

  #sessionOf({ id, brokerEpoch }: Readonly<BrokerInfo>): BrokerSession | undefined {
    const session = this.#sessions.get(id);
    return session?.brokerEpoch === brokerEpoch ? session : undefined;
  }

  #withHeartbeats(brokers: Image['brokers'][number]): Image['brokers'][number] {
    const shown = new Map(brokers);
    for (const [id, info] of brokers) {
      const heartbeat = this.#sessionOf(info)?.beatUnixMs ?? 0;
      if (heartbeat <= info.lastHeartbeat) continue;
      const latest = update(info, (broker) => {
        broker.lastHeartbeat = heartbeat;
      });
      shown.set(id, latest);
    }
    return shown;
  }

  #contact(info: Readonly<BrokerInfo>, beat: BrokerHeartbeat, { now, unixMs }: Moment): BrokerSession {
    const session = this.#sessionOf(info) ?? this.#start(info, now);
    session.contactAt = now;
    session.beatAt = now;
    session.beatUnixMs = unixMs;
    session.appliedIndex = beat.appliedIndex;
    session.resources = { ...session.resources, ...beat.resources };
    this.#unrecorded.add(session);
    this.#hasChanges ||= hasChanges(session.resources, info.resources);
    this.#shown = null;
    return session;
  }

  #start(info: Readonly<BrokerInfo>, now: number): BrokerSession {
    this.#forget(info.id);
    const session = startSession(info, now);
    this.#sessions.set(info.id, session);
    return session;
  }

  #forget(brokerId: number): void {
    const session = this.#sessions.get(brokerId);
    if (session === undefined) return;
    this.#sessions.delete(brokerId);
    this.#stepping.delete(session);
    this.#unrecorded.delete(session);
  }

  /** Updates the sessions from the broker changes in the image. */
  #observe(image: Image, { now, appliedIndex }: Moment): void {
    if (image.brokers === this.#seen) return;
    this.#seen = image.brokers;
    this.#nextEndAt = now;
    for (const brokerId of this.#sessions.keys()) {
      if (findBroker(image, brokerId) === undefined) this.#forget(brokerId);
    }
    for (const info of listBrokers(image)) {
      const session = this.#sessionOf(info) ?? (info.supervised ? this.#start(info, now) : undefined);
      if (session === undefined) continue;
      followBroker(session, info, now, appliedIndex);
      if (session.step !== null && isDone(session.step.type, info)) this.#end(session);
    }
  }

  /**
   * Expires one session at a time, starting with the oldest heartbeat. The next one follows once the metadata shows the
   * broker as fenced.
   */
  #endOneSession(image: Image, now: number): void {
    if (now < this.#nextEndAt || this.#isFencing()) return;
    let first: BrokerSession | null = null;
    let nextEndAt = Number.POSITIVE_INFINITY;
    for (const session of this.#sessions.values()) {
      if (session.step !== null || !isWatched(findBroker(image, session.brokerId))) continue;
      const endAt = session.contactAt + this.#timeoutMs;
      if (endAt > now) nextEndAt = Math.min(nextEndAt, endAt);
      else if (first === null || session.contactAt < first.contactAt) first = session;
    }
    this.#nextEndAt = first === null ? nextEndAt : now;
    if (first !== null) this.#begin(first, 'fence_broker');
  }

  // ------------------------------------------------------------ steps

  /** KRaft's `calculateNextBrokerState`. */
  #nextStep(
    image: Image,
    info: Readonly<BrokerInfo>,
    session: BrokerSession,
    { shuttingDown, appliedIndex = info.brokerEpoch }: BrokerHeartbeat,
  ): StepType | null {
    if (!info.supervised) return 'record_heartbeats';
    if (isFenced(info)) return shuttingDown !== true && appliedIndex >= info.brokerEpoch ? 'unfence_broker' : null;
    if (shuttingDown !== true) return null;
    if (leadsAny(image, info.id)) return info.status === 'alive' ? 'begin_controlled_shutdown' : null;
    return session.drainedAt === null || this.#knowOf(image, session.drainedAt) ? 'fence_broker' : null;
  }

  /** Whether all active brokers that report their progress have applied the metadata up to this index. */
  #knowOf(image: Image, index: number): boolean {
    for (const { brokerId, appliedIndex } of this.#sessions.values()) {
      const isActive = findBroker(image, brokerId)?.status === 'alive';
      if (isActive && appliedIndex !== undefined && appliedIndex < index) return false;
    }
    return true;
  }

  #begin(session: BrokerSession, type: StepType): void {
    session.step ??= { type, proposedAt: null };
    this.#stepping.add(session);
  }

  #end(session: BrokerSession): void {
    session.step = null;
    this.#stepping.delete(session);
  }

  #isFencing(): boolean {
    for (const { step } of this.#stepping) if (step?.type === 'fence_broker') return true;
    return false;
  }

  #recordAll(image: Image, now: number): Operation[] {
    const beats: RecordHeartbeats['brokers'][number][] = [];
    for (const session of this.#unrecorded) {
      const { brokerId, brokerEpoch, beatAt } = session;
      const agoMs = Math.round(now - must(beatAt, 'a heartbeat to record'));
      const known = findBroker(image, brokerId)?.resources;
      const changed = known !== undefined && hasChanges(session.resources, known);
      beats.push({ brokerId, brokerEpoch, agoMs, ...(changed ? { resources: session.resources } : {}) });
    }
    this.#unrecorded.clear();
    this.#hasChanges = false;
    const operations: Operation[] = [];
    for (let from = 0; from < beats.length; from += BROKERS_PER_RECORD) {
      const brokers = beats.slice(from, from + BROKERS_PER_RECORD);
      operations.push({ type: 'record_heartbeats', data: { brokers } });
    }
    return operations;
  }
}

export type StepType = 'record_heartbeats' | 'fence_broker' | 'unfence_broker' | 'begin_controlled_shutdown';

/** A change of a broker's state that was decided but is not in the metadata yet. */
interface Step {
  readonly type: StepType;
  /** Null: not proposed yet. */
  proposedAt: number | null;
}

/** What the leader's controller knows of one broker beyond the metadata. */
export interface BrokerSession {
  readonly brokerId: number;
  /** The registration that this session belongs to. */
  readonly brokerEpoch: number;
  /** The time of the broker's last contact, or of the session's start. */
  contactAt: number;
  /** The time of its last heartbeat. Null: none has reached this leader. */
  beatAt: number | null;
  beatUnixMs: number;
  appliedIndex: number | undefined;
  resources: Partial<BrokerResources>;
  wasFenced: boolean;
  /** The index at which the broker was first seen draining. Null: it is not draining. */
  drainedAt: number | null;
  step: Step | null;
}

function startSession(info: Readonly<BrokerInfo>, now: number): BrokerSession {
  return {
    brokerId: info.id,
    brokerEpoch: info.brokerEpoch,
    contactAt: now,
    beatAt: null,
    beatUnixMs: 0,
    appliedIndex: undefined,
    resources: {},
    wasFenced: isFenced(info),
    drainedAt: null,
    step: null,
  };
}

/** Updates the session with the broker's state, as seen at `now` when `appliedIndex` was applied. */
function followBroker(session: BrokerSession, info: Readonly<BrokerInfo>, now: number, appliedIndex: number): void {
  // An unfenced broker starts a full new session, whatever unfenced it.
  if (session.wasFenced && !isFenced(info)) session.contactAt = now;
  session.wasFenced = isFenced(info);
  session.drainedAt = info.status === 'draining' ? (session.drainedAt ?? appliedIndex) : null;
}

/** Whether the session expires if the broker stops sending heartbeats. */
function isWatched(info: Readonly<BrokerInfo> | undefined): boolean {
  return info?.supervised === true && !isFenced(info);
}

function isDone(type: StepType, info: Readonly<BrokerInfo>): boolean {
  switch (type) {
    case 'record_heartbeats':
      return info.supervised === true;
    case 'fence_broker':
      return isFenced(info);
    case 'unfence_broker':
      return !isFenced(info);
    case 'begin_controlled_shutdown':
      return info.status !== 'alive';
  }
}

function hasChanges(reported: Partial<BrokerResources>, known: Readonly<BrokerResources>): boolean {
  return (Object.keys(reported) as (keyof BrokerResources)[]).some((name) => reported[name] !== known[name]);
}

/** Whether a broker leads any partition. Searches all of them. */
function leadsAny(image: Image, brokerId: number): boolean {
  for (const { chunks } of eachTopicRecord(image)) {
    for (const chunk of chunks) if (chunk.some((partition) => partition?.leader === brokerId)) return true;
  }
  return false;
}
