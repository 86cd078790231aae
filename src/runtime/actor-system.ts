/**
 * The host's side of every actor: starts it in its own thread and calls its control plane. A call never hangs: it ends
 * with its result, with the end of the actor, or at its deadline. Apart from `serve.ts`, only this file uses comlink.
 */
import { MessageChannel, type MessagePort, type Transferable } from 'node:worker_threads';
import { transfer, wrap, type Remote } from 'comlink';
import { ClusterError } from '../errors/errors.js';
import { clearTimeout, setImmediate, setTimeout } from '../time/real-time.js';
import { endpointOf } from './control-endpoint.js';
import { endError } from './end-error.js';
import { forwardRecords, type HostLogger } from './logger.js';
import type { ActorControl, ActorEnd, ActorKind, ActorTask } from './task.js';
import { runInThread, type ActorRun } from './thread-host.js';

/** A thread that takes longer to stop its actor is not worth keeping. */
const RELEASE_TIMEOUT_MS = 3_000;

export interface ActorOptions {
  readonly kind: ActorKind;
  /** From `nextInstance`. Passed in, since an actor's own configuration may contain it. */
  readonly instanceId: number;
  /** Extra log fields: the node, link or broker that this actor belongs to. */
  readonly labels: Readonly<Record<string, unknown>>;
  readonly config: unknown;
  readonly ports: Readonly<Record<string, MessagePort>>;
  /** For a store with a user's state machine. Its thread gets the user's preloads, and is never reused. */
  readonly runsUserModule?: boolean;
}

type Methods<Control> = {
  [Name in keyof Control]: Control[Name] extends (...parameters: infer _) => unknown ? Name : never;
}[keyof Control];
type Parameters_<Method> = Method extends (...parameters: infer P) => unknown ? P : never;
type Result<Method> = Method extends (...parameters: never) => infer R ? Awaited<R> : never;

/** One incarnation of an actor. */
export interface Actor<Control> {
  readonly instanceId: number;
  /**
   * Settles once the thread has released everything. Only then may another incarnation own the same files. Never
   * rejects.
   */
  readonly ended: Promise<ActorEnd>;
  /**
   * Rejects with `Stopped` if the actor ends first, and with `Timeout` at the deadline. Ports among the arguments are
   * moved to the actor.
   */
  call<Name extends Methods<Control> & string>(
    method: Name,
    parameters: Parameters_<Control[Name]>,
    timeoutMs: number,
  ): Promise<Result<Control[Name]>>;
  stop(timeoutMs: number): Promise<void>;
  /** Ends an actor that is no longer needed: stops it if its thread can be reused, and otherwise kills it. */
  release(): Promise<void>;
  /** Ends the thread at once. It runs no further code. */
  kill(): Promise<void>;
  /** Resolves once the thread is blocked. */
  pause(timeoutMs: number): Promise<void>;
  resume(): void;
}

export interface ActorSystem {
  /** Whether actors take idle threads, and leave theirs to later actors. */
  readonly reusesThreads: boolean;
  /** Called for each thread once it runs, which can take seconds for many threads on a busy machine. */
  onThreadOnline: () => void;
  spawn<Control>(options: ActorOptions): Actor<Control>;
  /**
   * Registers the host's end of a channel to an actor. Call it after adding the listener, which makes the port keep the
   * process alive.
   */
  hold(port: MessagePort): void;
  /** From now on, actors do not keep the process alive. */
  unref(): void;
  /** The error of the first actor that crashed, with the first of its labels. */
  crash(): ClusterError | null;
  /** Releases every actor. */
  close(): Promise<void>;
}

export function createActorSystem(logger: HostLogger | null, reusesThreads = false): ActorSystem {
  const live = new Set<Actor<unknown>>();
  const held = new Set<MessagePort>();
  let isUnref = false;
  let crash: ClusterError | null = null;
  const system: ActorSystem = {
    reusesThreads,
    onThreadOnline: () => undefined,
    spawn: <Control>(options: ActorOptions) => {
      const actor = spawnActor<Control>(options, logger, system);
      live.add(actor);
      void actor.ended.then((end) => {
        live.delete(actor);
        if (end.kind === 'crashed') crash ??= endError(Object.entries(options.labels)[0]?.join(' ') ?? '', end);
      });
      return actor;
    },
    hold(port) {
      held.add(port);
      port.once('close', () => held.delete(port));
      if (isUnref) port.unref();
    },
    unref() {
      isUnref = true;
      for (const port of held) port.unref();
    },
    crash: () => crash,
    close: async () => {
      await Promise.all([...live].map((actor) => actor.release()));
    },
  };
  return system;
}

let lastInstanceId = 0;

/** Identifies one run of an actor. Unique within this process. */
export function nextInstance(): number {
  lastInstanceId += 1;
  return lastInstanceId;
}

/** Ends all of these actors as soon as one has ended, since they are useless without each other. */
export async function linkLifetimes(actors: readonly Pick<Actor<unknown>, 'ended' | 'release'>[]): Promise<ActorEnd> {
  const first = await Promise.race(actors.map(({ ended }) => ended));
  await Promise.all(actors.map((actor) => actor.release()));
  return first;
}

function spawnActor<Control>(options: ActorOptions, parent: HostLogger | null, system: ActorSystem): Actor<Control> {
  const { kind, instanceId, labels, config, ports, runsUserModule = false } = options;
  const logger = parent?.child({ actor: kind, ...labels, instanceId }) ?? null;
  const control = new MessageChannel();
  const log = logger === null ? null : new MessageChannel();
  if (logger !== null && log !== null) {
    forwardRecords(logger, log.port1);
    system.hold(log.port1);
  }
  const task: ActorTask = {
    kind,
    instanceId,
    config,
    controlPort: control.port2,
    ports,
    ...(log === null ? {} : { logPort: log.port2 }),
  };
  const sent = [control.port2, ...Object.values(ports), ...(log === null ? [] : [log.port2])];
  const thread = runInThread(task, {
    ports: sent,
    reusesThreads: system.reusesThreads,
    runsUserModule,
    onOnline: () => system.onThreadOnline(),
  });
  const ended = thread.ended.then((end) => {
    if (end.kind === 'failed') logger?.error({ error: end.error }, 'actor failed');
    else if (end.kind === 'crashed') logger?.error({ error: end.message }, 'actor crashed');
    else logger?.debug(`actor ${end.kind}`);
    control.port1.close();
    return end;
  });
  const remote = wrap<ActorControl>(endpointOf(control.port1));
  system.hold(control.port1);
  return createActor<Control>(instanceId, remote, ended, thread);
}

function createActor<Control>(
  instanceId: number,
  remote: Remote<ActorControl>,
  ended: Promise<ActorEnd>,
  thread: ActorRun,
): Actor<Control> {
  let gate: Int32Array | null = null;
  const unlessGone = unlessEnded(ended);
  const resume = (): void => {
    if (gate === null) return;
    Atomics.store(gate, 0, 1);
    Atomics.notify(gate, 0);
    gate = null;
  };
  const call = (method: string, parameters: readonly unknown[], timeoutMs: number): Promise<unknown> => {
    const sent = transfer([...parameters], parameters.filter(isPort));
    return unlessGone(() => remote.call(method, sent), method, timeoutMs);
  };
  return {
    instanceId,
    ended,
    call: call as Actor<Control>['call'],
    async stop(timeoutMs) {
      resume();
      // The actor may end before its response arrives, which counts as success. If it does not end in time, it is
      // killed.
      const asked = remote.stop().then(() => ended);
      await unlessGone(() => asked, 'stop', timeoutMs).catch(thread.kill);
      await ended;
    },
    release() {
      return thread.isReusable() ? this.stop(RELEASE_TIMEOUT_MS) : this.kill();
    },
    async kill() {
      thread.kill();
      await ended;
    },
    async pause(timeoutMs) {
      if (gate !== null) return;
      thread.preventReuse();
      gate = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
      const { port1, port2 } = new MessageChannel();
      const standing = new Promise<void>((resolve) => port1.once('message', () => resolve()));
      void remote.pause(gate, transfer(port2, [port2]));
      try {
        await unlessGone(() => standing, 'pause', timeoutMs);
      } finally {
        port1.close();
      }
    },
    resume,
  };
}

function isPort(value: unknown): value is MessagePort & Transferable {
  return typeof value === 'object' && value !== null && 'postMessage' in value;
}

/**
 * Settles with `start()`, unless the actor ends or the time runs out first. All waiting calls share one reaction to the
 * actor's end, since a reaction for each would stay in memory as long as the actor lives.
 */
type UnlessEnded = <T>(start: () => Promise<T>, what: string, timeoutMs: number) => Promise<T>;

function unlessEnded(ended: Promise<ActorEnd>): UnlessEnded {
  const waiting = new Set<(end: ActorEnd) => void>();
  let known: ActorEnd | null = null;
  void ended.then((end) => {
    known = end;
    for (const notify of waiting) notify(end);
  });
  return <T>(start: () => Promise<T>, what: string, timeoutMs: number) =>
    new Promise<T>((resolve, reject) => {
      const settled = (): void => {
        clearTimeout(timeout);
        waiting.delete(notify);
      };
      const notify = (end: ActorEnd): void => {
        settled();
        reject(new ClusterError('Stopped', `The actor ended (${end.kind}) before it responded to "${what}".`));
      };
      const expire = (): void => {
        settled();
        reject(
          new ClusterError('Timeout', `Timed out after ${timeoutMs} ms waiting for an actor to respond to "${what}".`),
        );
      };
      // A response that arrived while this thread was blocked must win, so the ports are polled first.
      const timeout = setTimeout(() => setImmediate(expire), timeoutMs);
      if (known !== null) {
        notify(known);
        return;
      }
      waiting.add(notify);
      start().then(
        (value) => {
          settled();
          resolve(value);
        },
        (error: unknown) => {
          settled();
          reject(error instanceof Error ? error : new Error(String(error)));
        },
      );
    });
}
