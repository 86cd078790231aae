/** Profiles all threads of this process through Node's inspector, and sums their samples by actor and function. */
import { existsSync, readFileSync } from 'node:fs';
import type { Profiler as Protocol } from 'node:inspector';
import { Session } from 'node:inspector/promises';
import { SourceMap, type SourceMapPayload, type SourceMapping } from 'node:module';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { coloursFor } from '../../src/cli/output/screen.js';
import { table } from '../../src/cli/output/tables.js';
import { sum } from '../report/figure.js';

export interface ActorProfile {
  /** `raft-node`, `metadata-store`, `transport-link`, `broker`, or `host` for the thread of the clients. */
  readonly actor: string;
  /** The time in which the threads of this actor were not idle. */
  readonly busyMs: number;
  /** By the time in the function itself, without its callees. `(program)` is native code. */
  readonly functions: readonly { readonly name: string; readonly selfMs: number }[];
}

const KEPT_FUNCTIONS = 50;
const SHOWN_FUNCTIONS = 6;
const MAX_NAME_LENGTH = 60;
/** A thread that has not responded by then is left out of the profile. */
const RESPONSE_TIMEOUT_MS = 10_000;

interface Thread {
  readonly actor: string;
  /** Sends a command of the inspector's protocol. The response of a thread that has ended is undefined. */
  readonly send: (method: string) => Promise<unknown>;
}

export class Profiler {
  /** By actor, and then by function. */
  readonly #selfMs = new Map<string, Map<string, number>>();

  readonly record = async <Result>(work: () => Promise<Result>): Promise<Result> => {
    const session = new Session();
    session.connect();
    try {
      const host: Thread = { actor: 'host', send: (method) => session.post(method) };
      const threads = [host, ...(await attachWorkers(session))];
      const sendToAll = (method: string): Promise<unknown[]> => Promise.all(threads.map(({ send }) => send(method)));
      await sendToAll('Profiler.enable');
      await sendToAll('Profiler.start');
      const result = await work();
      const stopped = (await sendToAll('Profiler.stop')) as (Protocol.StopReturnType | undefined)[];
      for (const [index, { actor }] of threads.entries()) {
        const profile = stopped[index]?.profile;
        if (profile !== undefined) this.#add(actor, profile);
      }
      return result;
    } finally {
      session.disconnect();
    }
  };

  summarize(): ActorProfile[] {
    const actors = Array.from(this.#selfMs, ([actor, byName]) => {
      const functions = Array.from(byName, ([name, selfMs]) => ({ name, selfMs })).sort((a, b) => b.selfMs - a.selfMs);
      return {
        actor,
        busyMs: sum(functions.map(({ selfMs }) => selfMs)),
        functions: functions.slice(0, KEPT_FUNCTIONS),
      };
    });
    return actors.filter(({ busyMs }) => busyMs > 0).sort((a, b) => b.busyMs - a.busyMs);
  }

  #add(actor: string, { nodes, samples = [], timeDeltas = [] }: Protocol.Profile): void {
    const names = new Map(nodes.map(({ id, callFrame }) => [id, nameOf(callFrame)]));
    const byName = this.#selfMs.get(actor) ?? new Map<string, number>();
    this.#selfMs.set(actor, byName);
    for (const [sample, node] of samples.entries()) {
      const name = names.get(node) ?? '(idle)';
      if (name !== '(idle)') byName.set(name, (byName.get(name) ?? 0) + (timeDeltas[sample] ?? 0) / 1_000);
    }
  }
}

async function attachWorkers(session: Session): Promise<Thread[]> {
  /** The title of each worker thread, by session id. */
  const workers = new Map<string, string>();
  const pending = new Map<string, (result?: unknown) => void>();
  session.on('NodeWorker.attachedToWorker', ({ params }) => workers.set(params.sessionId, params.workerInfo.title));
  session.on('NodeWorker.detachedFromWorker', ({ params }) => {
    workers.delete(params.sessionId);
    pending.get(params.sessionId)?.();
  });
  session.on('NodeWorker.receivedMessageFromWorker', ({ params }) => {
    const { id, result } = JSON.parse(params.message) as { id?: number; result?: unknown };
    if (id !== undefined) pending.get(params.sessionId)?.(result);
  });
  await session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
  const send = async (sessionId: string, method: string): Promise<unknown> => {
    if (!workers.has(sessionId)) return undefined;
    const response = new Promise((resolve) => {
      pending.set(sessionId, resolve);
      setTimeout(resolve, RESPONSE_TIMEOUT_MS).unref();
    });
    await session.post('NodeWorker.sendMessageToWorker', { sessionId, message: JSON.stringify({ id: 1, method }) });
    const result = await response;
    if (result === undefined) workers.delete(sessionId);
    return result;
  };
  return Array.from(workers, ([id, title]) => ({ actor: actorOf(title), send: (method) => send(id, method) }));
}

/** Node's title is the thread's name, such as `raft-node (node 1)`, in some versions after `[worker 3]`. */
function actorOf(title: string): string {
  return /^(?:\[worker \d+\] )?([a-z]+(?:-[a-z]+)*)(?: \(|$)/.exec(title)?.[1] ?? 'other';
}

function nameOf({ functionName, url, lineNumber, columnNumber }: Protocol.ProfileNode['callFrame']): string {
  const name = functionName || '(anonymous)';
  if (url === '') return name;
  const source: Partial<SourceMapping> = sourceMapOf(url)?.findEntry(lineNumber, columnNumber) ?? {};
  return `${name} (${basename(source.originalSource ?? url)}:${(source.originalLine ?? lineNumber) + 1})`;
}

const sourceMaps = new Map<string, SourceMap>();

function sourceMapOf(url: string): SourceMap | undefined {
  const path = `${url.startsWith('file:') ? fileURLToPath(url) : url}.map`;
  if (!sourceMaps.has(path) && existsSync(path))
    sourceMaps.set(path, new SourceMap(JSON.parse(readFileSync(path, 'utf8')) as SourceMapPayload));
  return sourceMaps.get(path);
}

/** A table of the busiest functions of each actor, in percent of the busy time of all threads. */
export function formatProfile(profile: readonly ActorProfile[]): string {
  const totalMs = sum(profile.map(({ busyMs }) => busyMs));
  const share = (ms: number): string => `${((100 * ms) / totalMs).toFixed(1)} %`;
  const rows = profile.flatMap(({ actor, busyMs, functions }) => [
    [actor, '', share(busyMs)],
    ...functions
      .slice(0, SHOWN_FUNCTIONS)
      .map(({ name, selfMs }) => ['', name.slice(0, MAX_NAME_LENGTH), share(selfMs)]),
  ]);
  return table([['ACTOR'], ['FUNCTION'], ['BUSY TIME', 'right']], rows, coloursFor({ write: () => true }, {}));
}
