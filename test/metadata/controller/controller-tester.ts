/** A controller over a metadata machine on a virtual clock. The test decides when its proposals are applied. */
import { createController } from '../../../src/metadata/controller/controller.ts';
import type { BrokerHeartbeat, BrokerInfo, HeartbeatAnswer } from '../../../src/metadata/model.ts';
import type { OperationData, OperationType } from '../../../src/metadata/operations.ts';
import type { HostedController, Moment } from '../../../src/consensus/state-machine/hosted-controller.ts';
import { NotYet } from '../../../src/consensus/state-machine/state-machine.ts';
import type { MetadataTester } from '../metadata-tester.ts';
import { createTester } from '../metadata-tester.ts';
import type { AnyOperation } from '../naive-model.ts';

export const SESSION_MS = 9_000;
/** The controller's clock and the calendar time are independent of each other. */
export const CALENDAR_MS = 1_700_000_000_000;
const MAX_STEPS = 5;

const decoder = new TextDecoder();

/** 'notYet': the answer waits for a change of the broker. */
export type Described = HeartbeatAnswer | 'notYet' | { readonly code: string };

export class ControllerTester {
  readonly metadata: MetadataTester;
  /** Applied proposals about single brokers, with their times. */
  readonly done: { readonly at: number; readonly type: string; readonly brokerId: number }[] = [];
  now = 0;
  readonly #controller: HostedController;

  /** Registers brokers 1, 2, …, whose epochs are their ids. The controller leads from the start. */
  constructor(brokers: number, initialBrokerIds: readonly number[] = []) {
    this.metadata = createTester(brokers);
    this.#controller = createController(this.metadata.machine, {
      brokerSessionTimeoutMs: SESSION_MS,
      initialBrokerIds,
    });
    this.lead();
  }

  lead(): void {
    this.#controller.lead(this.#moment());
    this.settle();
  }

  resign(): void {
    this.#controller.resign();
  }

  /** Time passes with all wake-ups, and all proposals are applied at once. */
  pass(ms: number): void {
    const end = this.now + ms;
    for (let at = this.#wakeUp(); at <= end; at = this.#wakeUp()) {
      this.now = at;
      this.settle();
    }
    this.now = end;
  }

  /** Like `pass`, while these brokers send heartbeats at this interval. */
  beatFor(ms: number, ids: readonly number[], intervalMs = SESSION_MS / 5): void {
    for (let left = ms; left > 0; left -= intervalMs) {
      this.pass(Math.min(left, intervalMs));
      for (const id of ids) this.beat({ brokerId: id, brokerEpoch: this.broker(id).brokerEpoch });
    }
  }

  /** Takes the controller's present proposals. The test may apply them, or not. */
  take(): AnyOperation[] {
    const commands = this.#controller.takeProposals(this.#moment());
    return commands.map((command) => JSON.parse(decoder.decode(command)) as AnyOperation);
  }

  apply(operations: readonly AnyOperation[]): void {
    for (const operation of operations) {
      this.metadata.applyAny(operation);
      const { type, data } = operation;
      if ('brokerId' in data) this.done.push({ at: this.now, type, brokerId: data.brokerId });
    }
  }

  /** A client's write, which must be accepted. */
  write<Type extends OperationType>(type: Type, data: OperationData[Type]): unknown {
    const value = this.metadata.accept(type, data);
    this.settle();
    return value;
  }

  settle(): void {
    for (let proposed = this.take(); proposed.length > 0; proposed = this.take()) this.apply(proposed);
  }

  /** A heartbeat arrives, and all resulting proposals are applied at once, until it is answered. */
  beat(beat: BrokerHeartbeat): Described {
    let told = this.beatOnce(beat);
    for (let steps = 0; told === 'notYet' && steps < MAX_STEPS; steps += 1) {
      this.settle();
      told = this.askAgain(beat);
    }
    return told;
  }

  beatOnce(beat: BrokerHeartbeat): Described {
    this.#controller.onRequests([{ type: 'broker_heartbeat', ...beat }], this.#moment());
    return this.askAgain(beat);
  }

  /** Asks for a waiting answer again. The broker has sent no new heartbeat. */
  askAgain(beat: BrokerHeartbeat): Described {
    const answer = this.#controller.answer({ type: 'broker_heartbeat', ...beat }, this.#moment());
    if (answer instanceof NotYet) return 'notYet';
    const { value, error } = answer as { value?: HeartbeatAnswer; error?: { code: string } };
    return value ?? { code: error?.code ?? 'no answer' };
  }

  broker(id: number): BrokerInfo {
    const broker = this.metadata.ask('get_broker', { id });
    if (broker === undefined) throw new Error(`broker ${id} is registered`);
    return broker;
  }

  statuses(): string[] {
    return this.metadata.ask('list_brokers', {}).map(({ status }) => status);
  }

  get controller(): HostedController {
    return this.#controller;
  }

  #moment(): Moment {
    return { now: this.now, unixMs: CALENDAR_MS + this.now, appliedIndex: this.metadata.index };
  }

  /** When the controller next wakes up, which is always later than now. */
  #wakeUp(): number {
    return Math.max(this.now + 1, this.#controller.nextWakeUp(this.#moment()));
  }
}
