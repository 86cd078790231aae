/**
 * Profiles all threads of this process through Node's inspector, and sums their samples by actor and function. A thread
 * is recognised by the bundle that it runs, so the actors need no code for this.
 */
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

const ACTOR_BUNDLE = /[\\/]threads[\\/](raft-node|\w+-store|transport-link|broker|schema-registry)\.cjs$/;
const KEPT_FUNCTIONS = 50;
const SHOWN_FUNCTIONS = 6;
const MAX_NAME_LENGTH = 60;
/** A thread that has not responded by then is left out of the profile. */
const RESPONSE_TIMEOUT_MS = 10_000;

type Send = (method: string) => Promise<unknown>;

export class Profiler {
  /** By actor, and then by function. */
  readonly #selfMs = new Map<string, Map<string, number>>();

  readonly record = async <Result>(work: () => Promise<Result>): Promise<Result> => {
    const session = new Session();
    session.connect();
    try {
      const threads = [(method: string) => session.post(method), ...(await attachWorkers(session))];
      const sendToAll = (method: string): Promise<unknown[]> => Promise.all(threads.map((send) => send(method)));
      await sendToAll('Profiler.enable');
      await sendToAll('Profiler.start');
      const result = await work();
      const stopped = (await sendToAll('Profiler.stop')) as (Protocol.StopReturnType | undefined)[];
      for (const [thread, response] of stopped.entries())
        if (response !== undefined) this.#add(thread === 0 ? 'host' : actorOf(response.profile), response.profile);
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

/**
 * Resolves with a function for each worker thread, which sends it a command of the inspector's protocol. The response
 * of a thread that has ended is undefined.
 */
async function attachWorkers(session: Session): Promise<Send[]> {
  const workers = new Set<string>();
  const pending = new Map<string, (result?: unknown) => void>();
  session.on('NodeWorker.attachedToWorker', ({ params }) => workers.add(params.sessionId));
  session.on('NodeWorker.detachedFromWorker', ({ params }) => {
    workers.delete(params.sessionId);
    pending.get(params.sessionId)?.();
  });
  session.on('NodeWorker.receivedMessageFromWorker', ({ params }) => {
    const { id, result } = JSON.parse(params.message) as { id?: number; result?: unknown };
    if (id !== undefined) pending.get(params.sessionId)?.(result);
  });
  await session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
  return Array.from(workers, (sessionId) => async (method) => {
    if (!workers.has(sessionId)) return undefined;
    const response = new Promise((resolve) => {
      pending.set(sessionId, resolve);
      setTimeout(resolve, RESPONSE_TIMEOUT_MS).unref();
    });
    await session.post('NodeWorker.sendMessageToWorker', { sessionId, message: JSON.stringify({ id: 1, method }) });
    const result = await response;
    if (result === undefined) workers.delete(sessionId);
    return result;
  });
}

function actorOf({ nodes }: Protocol.Profile): string {
  const bundle = nodes.map(({ callFrame }) => ACTOR_BUNDLE.exec(callFrame.url)?.[1]).find(Boolean) ?? 'other';
  return bundle === 'user-store' ? 'metadata-store' : bundle;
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
