/**
 * The controller on the leader node, which makes the time-driven changes to the metadata. Pure: it derives operations
 * from an image, the received heartbeats and the current time.
 */
import { BrokerSessions } from './broker-sessions.ts';
import type { ControllerPart } from './controller-part.ts';
import { CoordinatorStates, type StartedIds } from './coordinator-states.ts';
import { PeriodicElections, balanceLeaders, electLeaderless } from './elections.ts';
import { GroupTimers } from './group-timers.ts';
import { TransactionExpiry } from './transaction-expiry.ts';
import { clusterSetting } from '../settings/cluster-settings.ts';
import { malformed, rejected, type OperationResult } from '../operation-result.ts';
import { readResources } from '../broker-operations.ts';
import { isControllerRequest } from '../controller-requests.ts';
import { readClaims } from '../groups/claims.ts';
import { answerUnwritten, answerUnwrittenStreams } from '../groups/heartbeat.ts';
import { readConsumerHeartbeat, type ParsedHeartbeat } from '../groups/consumer/consumer-input.ts';
import { readGeneration, readGroupId, readMemberId } from '../groups/group-input.ts';
import type { GroupHeartbeat } from '../groups/queries.ts';
import { readStreamsHeartbeat, type StreamsBeat } from '../groups/streams/streams-input.ts';
import { InputReader } from '../input-reader.ts';
import { MAX_BROKER_ID } from '../limits.ts';
import type { MetadataMachine } from '../metadata-state-machine.ts';
import type { BrokerHeartbeat, Operation } from '../model.ts';
import { operationToText } from '../operation-codec.ts';
import type { ControllerRequestFields, ControllerRequestType } from '../queries/queries.ts';
import type { HostedController, Moment } from '../../consensus/state-machine/hosted-controller.ts';
import type { NotYet } from '../../consensus/state-machine/state-machine.ts';

export interface ControllerOptions {
  readonly brokerSessionTimeoutMs: number;
  readonly initialBrokerIds?: StartedIds;
}

type ControlledMachine = Pick<MetadataMachine, 'image' | 'membershipImage' | 'takeCommitters' | 'showThrough'>;

/**
 * How often the controller checks the clock per session timeout. A longer gap between two checks means that its own
 * thread stalled.
 */
const TICKS_PER_SESSION = 16;

const encoder = new TextEncoder();

/** `machine`: its image is read between batches. */
export function createController(machine: ControlledMachine, options: ControllerOptions): HostedController {
  return new Controller(machine, options);
}

class Controller implements HostedController {
  readonly #machine: ControlledMachine;
  readonly #tickIntervalMs: number;
  readonly #time: ObservedTime;
  readonly #brokers: BrokerSessions;
  #groups = new GroupTimers(0);
  readonly #coordinators: CoordinatorStates;
  readonly #periodic: readonly ControllerPart[];
  #leads = false;

  constructor(machine: ControlledMachine, { brokerSessionTimeoutMs, initialBrokerIds = [] }: ControllerOptions) {
    this.#machine = machine;
    this.#tickIntervalMs = brokerSessionTimeoutMs / TICKS_PER_SESSION;
    this.#time = new ObservedTime(2 * this.#tickIntervalMs);
    this.#brokers = new BrokerSessions(brokerSessionTimeoutMs);
    this.#coordinators = new CoordinatorStates(initialBrokerIds, this.#brokers);
    this.#periodic = [
      new PeriodicElections(
        balanceLeaders,
        (image) => clusterSetting(image, 'leader.imbalance.check.interval.seconds') * 1_000,
      ),
      new PeriodicElections(electLeaderless, (image) => clusterSetting(image, 'unclean.leader.election.interval.ms')),
      new TransactionExpiry(this.#coordinators),
    ];
    machine.showThrough((image) => (this.#leads ? this.#brokers.withHeartbeats(image) : image));
  }

  lead(moment: Moment): void {
    this.#leads = true;
    const observed = this.#observed(moment);
    this.#brokers.lead();
    this.#groups = new GroupTimers(observed.now, this.#coordinators);
    for (const part of this.#periodic) part.lead(observed);
  }

  resign(): void {
    this.#leads = false;
  }

  onRequests(requests: readonly unknown[], moment: Moment): void {
    if (!this.#leads) return;
    for (const request of requests) {
      const read = readControllerRequest(request);
      if (read === undefined || 'error' in read) continue;
      const { type, beat } = read.value;
      if (type === 'broker_heartbeat') this.#brokers.onHeartbeat(this.#machine.image(), beat, this.#observed(moment));
      else if (type === 'group_heartbeat') this.#onGroupHeartbeat(beat, moment);
      else this.#onConsumerHeartbeat(beat, moment);
    }
  }

  answer(request: unknown, moment: Moment): OperationResult | NotYet | undefined {
    const read = readControllerRequest(request);
    if (read === undefined || 'error' in read) return read;
    if (!this.#leads) return rejected('NotLeader', 'This node is not the leader.');
    return this.#answer(read.value, moment);
  }

  takeProposals(moment: Moment): Uint8Array[] {
    const observed = this.#observed(moment);
    // This runs after every batch, but only the periodic passes read topics, offsets and transactions.
    const isPassDue =
      observed.now >= this.#groups.nextDueAt ||
      this.#periodic.some((part) => part.isUnfinished === true || observed.now >= part.nextDueAt());
    const image = isPassDue ? this.#machine.image() : this.#machine.membershipImage();
    for (const committer of this.#machine.takeCommitters()) this.#groups.onCommit(image, committer, observed.now);
    const operations = [
      ...this.#brokers.operations(image, observed),
      ...this.#groups.due(image, observed.now, moment.unixMs),
      ...this.#periodic.flatMap((part) => part.operations(image, observed)),
    ];
    return operations.map((operation) => encode(operation, moment));
  }

  nextWakeUp(moment: Moment): number {
    const dueAt = Math.min(
      this.#brokers.nextDueAt(),
      this.#groups.nextDueAt,
      ...this.#periodic.map((part) => part.nextDueAt()),
    );
    return moment.now + Math.min(Math.max(0, dueAt - this.#time.at(moment.now)), this.#tickIntervalMs);
  }

  #answer({ type, beat }: ControllerRequest, moment: Moment): OperationResult | NotYet {
    if (type === 'broker_heartbeat') {
      return this.#brokers.answer(this.#machine.image(), beat, this.#observed(moment));
    }
    if (type === 'consumer_heartbeat') {
      this.#onConsumerHeartbeat(beat, moment);
      return answerUnwritten(this.#machine.image(), beat);
    }
    if (type === 'streams_heartbeat') {
      this.#onConsumerHeartbeat(beat, moment);
      return answerUnwrittenStreams(this.#machine.image(), beat, moment.unixMs);
    }
    const error = this.#onGroupHeartbeat(beat, moment);
    return error === null ? { value: null } : { error };
  }

  #onGroupHeartbeat(beat: GroupHeartbeat, { now }: Moment): ReturnType<GroupTimers['heartbeat']> {
    return this.#groups.heartbeat(this.#machine.image(), beat, this.#time.at(now));
  }

  #onConsumerHeartbeat({ groupId, memberId }: ParsedHeartbeat, { now }: Moment): void {
    this.#groups.onConsumerHeartbeat(this.#machine.image(), groupId, memberId, this.#time.at(now));
  }

  #observed(moment: Moment): Moment {
    return { ...moment, now: this.#time.at(moment.now) };
  }
}

function encode(operation: Operation, { unixMs }: Moment): Uint8Array {
  return encoder.encode(operationToText(operation, unixMs));
}

interface Beats extends Omit<ControllerRequestFields, 'consumer_heartbeat' | 'streams_heartbeat'> {
  streams_heartbeat: StreamsBeat;
  consumer_heartbeat: ParsedHeartbeat;
}

/** A validated heartbeat request. */
type ControllerRequest = {
  readonly [Type in ControllerRequestType]: { readonly type: Type; readonly beat: Beats[Type] };
}[ControllerRequestType];

/** Undefined: the request is not for the controller. */
function readControllerRequest(request: unknown): OperationResult<ControllerRequest> | undefined {
  if (!isControllerRequest(request)) return undefined;
  const input = new InputReader(request, 'heartbeat.');
  const read = readHeartbeat(request.type, input);
  return input.problem === undefined ? { value: read } : malformed(input.problem);
}

function readHeartbeat(type: ControllerRequestType, input: InputReader): ControllerRequest {
  switch (type) {
    case 'broker_heartbeat':
      return { type, beat: readBrokerHeartbeat(input) };
    case 'group_heartbeat':
      return { type, beat: readGroupHeartbeat(input) };
    case 'consumer_heartbeat':
      return { type, beat: readConsumerHeartbeat(input) };
    case 'streams_heartbeat':
      return { type, beat: readStreamsHeartbeat(input) };
  }
}

function readBrokerHeartbeat(input: InputReader): BrokerHeartbeat {
  const beat: BrokerHeartbeat = {
    brokerId: input.integer('brokerId', 1, MAX_BROKER_ID),
    brokerEpoch: input.integer('brokerEpoch', 0, Number.MAX_SAFE_INTEGER),
    shuttingDown: input.flag('shuttingDown'),
    resources: readResources(input),
  };
  if (input.has('appliedIndex')) beat.appliedIndex = input.integer('appliedIndex', 0, Number.MAX_SAFE_INTEGER);
  return beat;
}

function readGroupHeartbeat(input: InputReader): ControllerRequestFields['group_heartbeat'] {
  const ids = { groupId: readGroupId(input), memberId: readMemberId(input) };
  return { ...ids, generation: readGeneration(input), claims: readClaims(input) };
}

/**
 * A clock that advances only while this thread is running. A gap between two checks counts at most as the planned
 * interval, so that a stall of this thread is never mistaken for missed heartbeats.
 */
class ObservedTime {
  readonly #longestStepMs: number;
  #tickedAt = Number.NEGATIVE_INFINITY;
  #seenMs = 0;

  constructor(longestStepMs: number) {
    this.#longestStepMs = longestStepMs;
  }

  /** Neither `now` nor the result ever goes back. */
  at(now: number): number {
    this.#seenMs += Math.min(Math.max(0, now - this.#tickedAt), this.#longestStepMs);
    this.#tickedAt = now;
    return this.#seenMs;
  }
}
