/**
 * A node as the router sees it, in this thread: two ports and a script. It records the messages that it receives. With
 * a state it answers by itself, like a leader that commits at once, through the real exactly-once state machine.
 */
import type { MessagePort } from 'node:worker_threads';
import { unpackReads } from '../../../src/consensus/state-machine/packed-reads.ts';
import { MessageChannel } from 'node:worker_threads';
import { must } from '../../../src/base/errors/assert.ts';
import type { HostToEngine, ParkedResult, ParkedRead, ReadResults, ReadBatch } from '../../../src/consensus/engine.ts';
import { packPayloads, payloadAt, type PackedPayloads } from '../../../src/consensus/raft/entries.ts';
import { toResultRuns } from '../../../src/consensus/state-machine/result-runs.ts';
import {
  openEnvelope,
  type Result,
  type OpenedEnvelope,
  type WriteIdentity,
} from '../../../src/consensus/state-machine/envelope.ts';
import type { ReplicatedState } from '../../../src/consensus/state-machine/exactly-once.ts';
import { NotYet } from '../../../src/consensus/state-machine/state-machine.ts';
import { flattenAnswers, unflattenProposal, type FlatProposal } from '../../../src/consensus/ports/flat-messages.ts';
import type { ErrorValue } from '../../../src/base/errors/errors.ts';
import type {
  HostToStore,
  NodeToHost,
  StoreToHost,
  SubscriptionMessage,
} from '../../../src/consensus/ports/messages.ts';
import type { ResultPiece } from '../../../src/metadata/queries/result-pieces.ts';
import type { SubscriberToStore } from '../../../src/metadata/watching/messages.ts';
import type { Router } from '../../../src/consensus/client/router.ts';
import { Replica } from '../../metadata/watching/replica.ts';
import { eventually } from '../../support/deadline.ts';

export class FakeNode {
  readonly id: number;
  /** Writes in the order of arrival, without openings of sessions. */
  readonly writes: OpenedEnvelope[] = [];
  /** Openings of sessions. */
  readonly openings: OpenedEnvelope[] = [];
  /** One item for each `propose` message: its admission and the number of payloads. */
  readonly proposals: { admission: number; count: number }[] = [];
  /** For each of those messages, whether the leader may defer it. */
  readonly deferrable: boolean[] = [];
  /** Requests of linearizable and of local reads, in the order of arrival. */
  readonly reads: unknown[] = [];
  readonly localReads: unknown[] = [];
  /** Linearizable and local reads that were neither answered nor refused. */
  readonly openReads: ReadBatch[] = [];
  /** Parked reads without an answer yet, with their requests. */
  readonly parkedReads: (ParkedRead & { readonly request: unknown })[] = [];
  /** Parked reads whose callers no longer wait. */
  readonly forgotten: ParkedRead[] = [];
  /** Parked reads whose next piece was requested. */
  readonly asked: ParkedRead[] = [];
  /** The writes listed in `resent` messages to the store. */
  readonly resent: WriteIdentity[] = [];
  /** With a state, the node answers by itself from it. */
  state: ReplicatedState | null = null;
  /** The changes that the node's store sends to subscribers. Only the test changes it. */
  readonly replica = new Replica((message) => {
    this.#storePort.postMessage(message);
  });
  /** Messages about subscriptions, in the order of arrival. */
  readonly subscribing: SubscriberToStore[] = [];
  #lastProposal: PackedPayloads | null = null;
  readonly #router: Router;
  readonly #instanceId: number;
  readonly #nodePort: MessagePort;
  readonly #storePort: MessagePort;

  constructor(router: Router, id: number, instanceId = 1) {
    const node = new MessageChannel();
    const store = new MessageChannel();
    this.id = id;
    this.#router = router;
    this.#instanceId = instanceId;
    this.#nodePort = node.port2;
    this.#storePort = store.port2;
    this.#nodePort.on('message', (posted: HostToEngine | FlatProposal) => {
      const message = unflattenProposal(posted);
      if (message.kind === 'propose') this.#lastProposal = message.payloads;
      this.#receive(message);
    });
    this.#storePort.on('message', (message: Exclude<HostToStore, SubscriptionMessage> | SubscriberToStore) => {
      if (message.kind === 'forget') {
        this.forgotten.push(...message.reads);
        return;
      }
      if (message.kind === 'resent') {
        this.resent.push(...message.writes);
        return;
      }
      if (message.kind === 'more') {
        this.asked.push(message.read);
        return;
      }
      if (message.kind !== 'query') {
        this.subscribing.push(message);
        this.replica.receive(message);
        return;
      }
      this.#receiveReads(unpackReads(message.batch), this.localReads);
    });
    router.attachNode({ id, instanceId, nodePort: node.port1, storePort: store.port1 });
  }

  /** The writes received, as texts. */
  get commands(): string[] {
    return this.writes.map((write) => Buffer.from(write.command).toString());
  }

  lead(term: number, admission: number | null = term): Promise<void> {
    return this.#announce({ role: 'leader', term, leader: this.id, admission, committedInTerm: true });
  }

  follow(term: number, leader: number | null): Promise<void> {
    return this.#announce({ role: 'follower', term, leader, admission: null, committedInTerm: false });
  }

  postResults(answers: readonly Result[]): void {
    this.#storePort.postMessage(flattenAnswers({ kind: 'answers', runs: toResultRuns(answers) }));
  }

  /** Answers each write with its own text as the result. */
  answer(...writes: readonly OpenedEnvelope[]): void {
    this.postResults(
      writes.map(({ session, sequence, command }, position) => {
        return { session, sequence, index: position + 1, result: Buffer.from(command).toString() };
      }),
    );
  }

  refuse(refusal: NonNullable<Result['refusal']>, ...writes: readonly OpenedEnvelope[]): void {
    this.postResults(writes.map(({ session, sequence }) => ({ session, sequence, index: 1, refusal })));
  }

  /** Appends nothing of the last `propose` message, like an etcd that is full. */
  refuseProposal(error: ErrorValue): void {
    const payloads = must(this.#lastProposal, 'a proposal has arrived');
    this.#nodePort.postMessage({ kind: 'proposalsRefused', payloads, error } satisfies NodeToHost);
  }

  /** Answers all open reads. */
  reply(index: number, valueOf: (request: unknown) => unknown): void {
    for (const { id: batch, requests } of this.openReads.splice(0)) {
      this.#postReads({ batch, index, values: requests.map(valueOf), errors: [], parked: [] });
    }
  }

  /** Fails the first read of each open batch. */
  failReads(error: ErrorValue): void {
    for (const { id: batch } of this.openReads.splice(0)) {
      this.#postReads({ batch, index: 1, values: [undefined], errors: [{ position: 0, error }], parked: [] });
    }
  }

  /** Parks the open reads that fit, and answers the others. */
  park(index: number, fits: (request: unknown) => boolean): void {
    for (const { id, requests } of this.openReads.splice(0)) {
      const parked = requests.flatMap((request, position) => (fits(request) ? [position] : []));
      this.parkedReads.push(...parked.map((position) => ({ batch: id, position, request: requests[position] })));
      this.#postReads({ batch: id, index, values: requests, errors: [], parked });
    }
  }

  /** Answers parked reads. */
  answerParked(index: number, answers: readonly ParkedResult[]): void {
    this.#storePort.postMessage({ kind: 'parkedAnswers', index, answers } satisfies StoreToHost);
  }

  /** Posts a piece of the answer to a parked read. */
  postPiece(index: number, { batch, position }: ParkedRead, piece: ResultPiece, last: boolean): void {
    this.#storePort.postMessage({ kind: 'answerPiece', batch, position, index, piece, last } satisfies StoreToHost);
  }

  /** Refuses all open reads. */
  refuseReads(): void {
    const batches = this.openReads.splice(0).map(({ id }) => id);
    this.#nodePort.postMessage({ kind: 'readsRefused', batches } satisfies NodeToHost);
  }

  /** Resolves once this many writes have arrived. */
  async receives(count: number): Promise<void> {
    await eventually(
      () => this.writes.length >= count,
      `${count} writes at node ${this.id}, which has ${this.writes.length}`,
    );
  }

  async receivesReads(count: number): Promise<void> {
    await eventually(() => this.reads.length >= count, `${count} reads at node ${this.id}`);
  }

  /** The number of open subscriptions. */
  get subscriptions(): number {
    const of = (kind: SubscriberToStore['kind']): number =>
      this.subscribing.filter((each) => each.kind === kind).length;
    return of('subscription:subscribe') - of('subscription:unsubscribe');
  }

  async receivesSubscription(): Promise<void> {
    await eventually(() => this.subscriptions > 0, `a subscription at node ${this.id}`);
  }

  /** Ends the node's threads. */
  end(): void {
    this.#router.detachNode(this.id, this.#instanceId);
    this.close();
  }

  close(): void {
    this.#nodePort.close();
    this.#storePort.close();
  }

  async #announce(leadership: Extract<NodeToHost, { kind: 'leadership' }>['leadership']): Promise<void> {
    let heard = false;
    this.#router.event.on('leadership', (id, event) => {
      const { term, admission } = event.leadership;
      heard ||= id === this.id && term === leadership.term && admission === leadership.admission;
    });
    this.#nodePort.postMessage({ kind: 'leadership', leadership } satisfies NodeToHost);
    await eventually(() => heard, `the router hears node ${this.id}`);
  }

  #receive(message: HostToEngine): void {
    if (message.kind === 'read') {
      this.#receiveReads(unpackReads(message.batch), this.reads);
      return;
    }
    const { payloads, admission } = message;
    this.proposals.push({ admission, count: payloads.count });
    this.deferrable.push(message.isDeferrable === true);
    for (let position = 0; position < payloads.count; position += 1) {
      const envelope = must(openEnvelope(payloadAt(payloads, position)), 'a client sends envelopes');
      (envelope.opensSession ? this.openings : this.writes).push(envelope);
      if (this.state === null) continue;
      const { data, count } = packPayloads([payloadAt(payloads, position)]);
      const run = { firstIndex: this.state.appliedIndex + 1, term: 1, count, data };
      this.postResults(this.state.applyRuns([run]));
    }
  }

  #receiveReads(batch: ReadBatch, received: unknown[]): void {
    received.push(...batch.requests);
    this.openReads.push(batch);
    const { state } = this;
    if (state === null) return;
    this.openReads.length = 0;
    const values = batch.requests.map((request) => state.query(request));
    const parked = values.flatMap((value, position) => (value instanceof NotYet ? [position] : []));
    this.#postReads({ batch: batch.id, index: state.appliedIndex, values, errors: [], parked });
  }

  #postReads(answers: ReadResults): void {
    this.#storePort.postMessage({ kind: 'readAnswers', ...answers } satisfies StoreToHost);
  }
}
