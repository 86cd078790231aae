/** The metadata with its controller, and the real `MetadataStore` on it. Only the nodes are missing. */
import { NotYet } from '../../../src/consensus/state-machine/state-machine.ts';
import { createController } from '../../../src/metadata/controller/controller.ts';
import { decodeOperation } from '../../../src/metadata/operation-codec.ts';
import { SimulatedMetadata, type Proposed } from '../../../src/simulation/replication/simulated-metadata.ts';
import { createMetadataStore } from '../../../src/metadata/store/routed-store.ts';
import type { MetadataRouter } from '../../../src/metadata/store/metadata-router.ts';
import type { VirtualTime } from './time.ts';
import { Publisher } from '../../../src/metadata/watching/publisher.ts';

export const BROKER_SESSION_MS = 6_000;

type Form = (index: number, answer: unknown, call: unknown) => unknown;

export class ControlledMetadata extends SimulatedMetadata {
  readonly #time: VirtualTime;
  readonly #controller = createController(this.machine, {
    brokerSessionTimeoutMs: BROKER_SESSION_MS,
    initialBrokerIds: [1, 2, 3],
  });
  /** The reads that have no answer yet. */
  readonly #parked: (() => void)[] = [];
  /** It keeps the changes for the queries that look back. */
  readonly #publisher = new Publisher(this.machine, 0, () => undefined);
  #wakesAt = Infinity;

  constructor(time: VirtualTime) {
    super(() => time.unixMs());
    this.#time = time;
    this.#controller.lead(this.#moment());
    this.#control();
  }

  /** The calls of a store keep their order. Those that arrive once `isOpen` is false are lost. */
  connect(isOpen = () => true) {
    const there = this.#time.channel();
    const back = this.#time.channel();
    const call = (form: Form, work: (answer: (value: unknown) => void) => void) =>
      new Promise((resolve, reject) => {
        const answer = (given: unknown) => {
          const value = form(this.index, given, null);
          back(() => (value instanceof Error ? reject(value) : resolve(value)));
        };
        there(() => isOpen() && work(answer));
      });
    const router = {
      options: { proposalTimeoutMs: 5_000 },
      extension: { encoding: { random: this.#time.random, refuseMalformed: null } },
      withAdvice: (error: Error) => error,
      propose: (_writer: unknown, { bytes }: { bytes: Uint8Array }, _call: unknown, form: Form) =>
        call(form, (answer) => {
          answer(this.propose(decodeOperation(bytes) as Proposed));
          this.#applied();
        }),
      read: (_node: unknown, request: unknown, _call: unknown, form: Form) =>
        call(form, (answer) => {
          this.#controller.onRequests([request], this.#moment());
          this.#read(request, answer);
          if ((request as { type: string }).type.endsWith('heartbeat')) this.#control();
        }),
    };
    return createMetadataStore(router as unknown as MetadataRouter);
  }

  #read(request: unknown, answer: (value: unknown) => void) {
    const value = this.#controller.answer(request, this.#moment()) ?? this.machine.query(request);
    if (value instanceof NotYet) this.#parked.push(() => this.#read(request, answer));
    else answer(value);
  }

  #applied() {
    this.#publisher.applied(this.index);
    for (const read of this.#parked.splice(0)) read();
    this.#control();
  }

  #control() {
    const proposals = this.#controller.takeProposals(this.#moment());
    for (const bytes of proposals) {
      this.#time.after(0, () => {
        this.propose(decodeOperation(bytes) as Proposed);
        this.#applied();
      });
    }
    const at = Math.max(this.#time.now() + 1, this.#controller.nextWakeUp(this.#moment()));
    if (at >= this.#wakesAt) return;
    this.#wakesAt = at;
    this.#time.after(at - this.#time.now(), () => {
      if (this.#wakesAt !== at) return;
      this.#wakesAt = Infinity;
      this.#control();
    });
  }

  #moment() {
    return { now: this.#time.now(), unixMs: this.#time.unixMs(), appliedIndex: this.index };
  }
}
