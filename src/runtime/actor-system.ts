/**
 * The host's side of every actor: starts it in its own thread and calls its control plane. A call never hangs: it ends
 * with its result, with the end of the actor, or at its deadline. Apart from `serve.ts`, only this file uses comlink.
 */
import { MessageChannel, type MessagePort, type Transferable } from 'node:worker_threads';
import { transfer, wrap, type Remote as ComlinkProxy } from 'comlink';
import { ClusterError, toClusterError } from '../base/errors/errors.ts';
import { warn } from '../base/errors/warn.ts';
import { capitalized } from '../base/text/words.ts';
import { REAL_CLOCK } from '../base/time/clock.ts';
import { endpointOf } from './control-endpoint.ts';
import { endError } from './end-error.ts';
import { forwardRecords, isTracing, type HostLogger } from './logger.ts';
import { checkNodeVersion } from './node-version.ts';
import { createRemote, type Remote } from './remote.ts';
import type { ActorControl, ActorEnd, ActorPorts, ActorTask, ActorType, ActorWarning } from './task.ts';
import { runInThread, type ActorRun } from './thread-host.ts';

/** A thread that takes longer to stop its actor is not worth keeping. */
const RELEASE_TIMEOUT_MS = 3_000;

export interface ActorOptions<Type extends ActorType> {
  /** What the actor belongs to, such as `node 1`, for errors and for the name of its thread. */
  readonly name: string;
  /** From `nextInstance`, for an actor whose own configuration contains it. */
  readonly instanceId?: number;
  /** Extra log fields. */
  readonly labels?: Readonly<Record<string, unknown>>;
  readonly config: Type['config'];
  readonly ports: ActorPorts<Type>;
  /** The timeout of calls that are made without `within`. */
  readonly callTimeoutMs: number;
  /** For a store with a user's state machine. Its thread gets the user's preloads, and is never reused. */
  readonly runsUserModule?: boolean;
}

/**
 * The control methods of an actor. Each call rejects with `Stopped` if the actor ends first, and with `Timeout` at its
 * deadline. Ports among the arguments are moved to the actor.
 */
type Calls<Type extends ActorType> = Remote<Omit<Type['control'], 'stop'>>;

/** One run of an actor. `within` gives its methods with another timeout. */
export type Actor<Type extends ActorType> = ActorLifecycle & Calls<Type> & { within(timeoutMs: number): Calls<Type> };

export interface ActorLifecycle {
  readonly instanceId: number;
  /**
   * Settles once the thread has released everything. Only then may another run own the same files. Never
   * rejects.
   */
  readonly ended: Promise<ActorEnd>;
  stop(timeoutMs: number): Promise<void>;
  /** Ends an actor that is no longer needed: stops it if its thread can be reused, and otherwise kills it. */
  release(): Promise<void>;
  /** Ends the thread at once. It runs no further code. */
  kill(): Promise<void>;
  /** Resolves once the thread is blocked. */
  pause(timeoutMs: number): Promise<void>;
  resume(): void;
}

type ActorTable<Table> = Record<keyof Table, ActorType>;

export interface ActorSystem<Table extends ActorTable<Table>> {
  /** Whether actors take idle threads, and leave theirs to later actors. */
  readonly reusesThreads: boolean;
  /** Called for each thread once it runs, which can take seconds for many threads on a busy machine. */
  onThreadOnline: () => void;
  spawn<Kind extends keyof Table & string>(kind: Kind, options: NoInfer<ActorOptions<Table[Kind]>>): Actor<Table[Kind]>;
  /**
   * Registers the host's end of a channel to an actor. Call it after adding the listener, which makes the port keep the
   * process alive.
   */
  hold(port: MessagePort): void;
  /** Emits the first warning of each cause. */
  readonly warnOnce: (cause: string, message: string) => void;
  /** From now on, actors do not keep the process alive. */
  unref(): void;
  /** The error of the first actor that crashed. */
  crash(): ClusterError | null;
  /** Releases every actor. */
  close(): Promise<void>;
}

export function createActorSystem<Table extends ActorTable<Table>>(
  logger: HostLogger | null,
  reusesThreads = false,
): ActorSystem<Table> {
  checkNodeVersion();
  const live = new Set<ActorLifecycle>();
  const held = new Set<MessagePort>();
  const warnedCauses = new Set<string>();
  let isUnref = false;
  let crash: ClusterError | null = null;
  const system: ActorSystem<Table> = {
    reusesThreads,
    onThreadOnline: () => undefined,
    spawn: (kind, options) => {
      const actor = spawnActor(kind, options, logger, system);
      live.add(actor);
      void actor.ended.then((end) => {
        live.delete(actor);
        if (end.kind === 'crashed') crash ??= endError(options.name, end);
      });
      return actor;
    },
    hold(port) {
      held.add(port);
      port.once('close', () => held.delete(port));
      if (isUnref) port.unref();
    },
    warnOnce(cause, message) {
      if (warnedCauses.has(cause)) return;
      warnedCauses.add(cause);
      warn(message);
    },
    unref() {
      isUnref = true;
      for (const port of held) port.unref();
    },
    crash: () => crash,
    close: async () => {
      // The last response of one actor may start another.
      while (live.size > 0) await Promise.all([...live].map((actor) => actor.release()));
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
export async function linkLifetimes(actors: readonly ActorLifecycle[]): Promise<ActorEnd> {
  const first = await Promise.race(actors.map(({ ended }) => ended));
  await Promise.all(actors.map((actor) => actor.release()));
  return first;
}

function spawnActor<Type extends ActorType>(
  kind: string,
  options: ActorOptions<Type>,
  parent: HostLogger | null,
  system: Omit<ActorSystem<never>, 'spawn'>,
): Actor<Type> {
  const { name, instanceId = nextInstance(), labels, config, ports, runsUserModule = false } = options;
  const logger = parent?.child({ actor: kind, ...labels, instanceId }) ?? null;
  const control = new MessageChannel();
  const log = logger === null ? null : new MessageChannel();
  if (logger !== null && log !== null) {
    forwardRecords(logger, log.port1);
    system.hold(log.port1);
  }
  const task: ActorTask<Type> = {
    kind,
    instanceId,
    config,
    controlPort: control.port2,
    ports,
    isTracing: isTracing(logger),
    ...(log === null ? {} : { logPort: log.port2 }),
  };
  const sent = [control.port2, ...Object.values<MessagePort>(ports), ...(log === null ? [] : [log.port2])];
  const thread = runInThread(task, {
    name,
    ports: sent,
    reusesThreads: system.reusesThreads,
    runsUserModule,
    onOnline: () => system.onThreadOnline(),
  });
  const ended = thread.ended.then((end) => {
    if (end.kind === 'failed') logger?.error({ error: end.error, err: toClusterError(end.error) }, 'actor failed');
    else if (end.kind === 'crashed') logger?.error({ error: end.message, err: end.cause }, 'actor crashed');
    else logger?.debug({}, `actor ${end.kind}`);
    control.port1.close();
    return end;
  });
  const remote = wrap<ActorControl>(endpointOf(control.port1));
  const warnOnce = (message: ActorWarning | { readonly kind?: undefined }): void => {
    if (message.kind === 'warning') system.warnOnce(message.cause, message.message);
  };
  // comlink keeps the port for as long as its proxy lives, so a listener that stays would keep both for ever.
  control.port1.on('message', warnOnce).once('close', () => control.port1.off('message', warnOnce));
  system.hold(control.port1);
  const unlessGone = unlessEnded(name, ended);
  const methods: unknown = remote.control;
  const within = (timeoutMs: number): Calls<Type> =>
    createRemote((path, parameters) =>
      unlessGone(() => callMethod(methods, path, parameters), path.at(-1) ?? '', timeoutMs),
    );
  const lifecycle = createLifecycle(remote, { ...thread, ended }, unlessGone);
  // Every other name is a control method.
  return Object.setPrototypeOf({ instanceId, within, ...lifecycle }, within(options.callTimeoutMs)) as Actor<Type>;
}

/** `methods`: comlink's proxy for the actor's control interface. */
function callMethod(methods: unknown, path: readonly string[], parameters: readonly unknown[]): Promise<unknown> {
  const method = path.reduce((parent, name) => (parent as Record<string, unknown>)[name], methods);
  const sent = parameters.map((value) => (isPort(value) ? transfer(value, [value]) : value));
  return (method as (...sent: unknown[]) => Promise<unknown>)(...sent);
}

function createLifecycle(
  remote: ComlinkProxy<ActorControl>,
  thread: ActorRun,
  unlessGone: UnlessEnded,
): Omit<ActorLifecycle, 'instanceId'> {
  const { ended } = thread;
  let gate: Int32Array | null = null;
  const resume = (): void => {
    if (gate === null) return;
    Atomics.store(gate, 0, 1);
    Atomics.notify(gate, 0);
    gate = null;
  };
  return {
    ended,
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

function unlessEnded(name: string, ended: Promise<ActorEnd>): UnlessEnded {
  const waiting = new Set<(end: ActorEnd) => void>();
  let known: ActorEnd | null = null;
  void ended.then((end) => {
    known = end;
    for (const notify of waiting) notify(end);
  });
  return <T>(start: () => Promise<T>, what: string, timeoutMs: number) =>
    new Promise<T>((resolve, reject) => {
      const settled = (): void => {
        cancelTimeout();
        waiting.delete(notify);
      };
      const notify = (end: ActorEnd): void => {
        settled();
        const message = `${capitalized(name)} ended (${end.kind}) before it responded to "${what}".`;
        if (end.kind !== 'crashed') reject(new ClusterError('Stopped', message));
        else reject(new ClusterError('Stopped', `${message} ${end.message}`, {}, { cause: end.cause }));
      };
      const expire = (): void => {
        settled();
        reject(
          new ClusterError('Timeout', `Timed out after ${timeoutMs} ms waiting for ${name} to respond to "${what}".`),
        );
      };
      const cancelTimeout = REAL_CLOCK.after(timeoutMs, expire);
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
