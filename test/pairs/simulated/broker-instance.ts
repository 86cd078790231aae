/** What the thread of a broker does, in virtual time: it gives the broker its turns, its store and its sockets. */
import { ExceptionGuard } from '../../../src/kafka/broker/connection/exception-guard.ts';
import { ServedConnection, type Transport } from '../../../src/kafka/broker/connection/served-connection.ts';
import { ControlledBroker, type ControlShell } from '../../../src/kafka/broker/control/controlled-broker.ts';
import type { BrokerOptions } from '../../../src/kafka/broker/shell.ts';
import type { Disk } from '../../../src/consensus/storage/disk.ts';
import { toErrorValue, type ClusterError } from '../../../src/base/errors/errors.ts';
import type { Socket } from '../stage.ts';
import type { ControlledMetadata } from './metadata.ts';
import type { VirtualTime } from './time.ts';

export interface Surroundings extends Pick<ControlShell, 'notify' | 'sendToBroker'> {
  readonly time: VirtualTime;
  readonly metadata: ControlledMetadata;
}

export class BrokerInstance {
  readonly controlled: ControlledBroker;
  isOver = false;
  /** Each is called when the life ends. */
  readonly endings = new Set<() => void>();
  readonly #time: VirtualTime;
  readonly #metadata: ControlledMetadata;
  readonly #images;
  /** The inputs since it was paused. Null: it runs. */
  #waiting: (() => void)[] | null = null;
  #isFlushDue = false;
  #wakesAt = Infinity;

  constructor(options: BrokerOptions, disk: Disk, { time, metadata, ...shell }: Surroundings) {
    this.#time = time;
    this.#metadata = metadata;
    this.#images = time.channel();
    const store = metadata.connect(() => !this.isOver);
    const call = (target: object, method: string, parameters: readonly unknown[], done: (answer: never) => void) => {
      const called = Reflect.apply(
        Reflect.get(target, method) as () => unknown,
        target,
        parameters,
      ) as Promise<unknown>;
      const refused = (error: ClusterError) => ({ error: toErrorValue(error) });
      void called.then((value) => ({ value }), refused).then((answer) => this.input(() => done(answer as never)));
    };
    this.controlled = new ControlledBroker(options, disk, {
      ...shell,
      // The run ends with the exception.
      guard: new ExceptionGuard((error) =>
        time.after(0, () => {
          throw error;
        }),
      ),
      flushSoon: () => this.#flushSoon(),
      nextTurn: () => new Promise((resolve) => time.after(0, () => this.input(resolve))),
      drainStore: () =>
        store
          .getBroker(options.id)
          .then(() => store.updateBroker(options.id, {}))
          .then(
            () => true,
            () => false,
          ),
      now: () => time.now(),
      unixMs: () => time.unixMs(),
      log: () => undefined,
      wantImage: () => this.publish(),
      offsetsVersion: (groupId) => metadata.offsetVersions.get(groupId),
      callStore: (method, parameters, done) => call(store, method, parameters, done),
      callGroups: (method, parameters, done) => call(store.groups, method, parameters, done),
    });
  }

  input(work: () => void) {
    if (this.isOver) return;
    if (this.#waiting === null) this.controlled.input(work);
    else this.#waiting.push(work);
  }

  publish() {
    const { image, index } = this.#metadata;
    const { broker } = this.controlled;
    this.#images(() => this.input(() => index > broker.imageIndex && broker.applyImage(image, index)));
  }

  pause() {
    this.#waiting ??= [];
  }

  resume() {
    const waiting = this.#waiting;
    this.#waiting = null;
    for (const work of waiting ?? []) this.input(work);
    if (waiting !== null) this.#flushSoon();
  }

  end() {
    this.isOver = true;
    this.controlled.serving.guard.close();
    for (const ending of this.endings) ending();
  }

  accept(onData: (bytes: Uint8Array) => void, onClosed: () => void): Socket {
    const there = this.#time.channel();
    const back = this.#time.channel();
    let connection: ServedConnection | undefined;
    let isClosed = false;
    const close = () => {
      if (isClosed) return;
      isClosed = true;
      this.endings.delete(close);
      back(onClosed);
      this.#time.after(0, () => this.input(() => connection?.onClosed()));
    };
    const transport: Transport = {
      host: '127.0.0.1',
      listenerInfo: { listener: 'PLAINTEXT', localHost: '127.0.0.1' },
      certificate: null,
      isClosed: () => isClosed,
      send(chunks, taken) {
        const bytes = Buffer.concat(chunks);
        if (!isClosed) back(() => onData(bytes));
        taken();
      },
      pause: () => undefined,
      resume: () => undefined,
      later: (run, work) => this.#time.after(0, () => this.input(() => run(work))),
      whenIdle: () => undefined,
      end: close,
      logClosed: () => undefined,
    };
    this.endings.add(close);
    there(() => this.input(() => (connection = new ServedConnection(this.controlled.serving, transport, null))));
    return {
      write: (bytes) => there(() => this.input(() => isClosed || connection?.onData(bytes))),
      close: () => there(() => this.input(close)),
    };
  }

  #flushSoon() {
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    this.#time.after(0, () => {
      this.#isFlushDue = false;
      this.#flush();
    });
  }

  #flush() {
    if (this.isOver || this.#waiting !== null) return;
    const at = this.controlled.flush();
    if (at >= this.#wakesAt) return;
    this.#wakesAt = at;
    this.#time.after(Math.max(0, at - this.#time.now()), () => {
      if (this.#wakesAt !== at) return;
      this.#wakesAt = Infinity;
      this.#flushSoon();
    });
  }
}
