/** Profiles all threads of this process through Node's inspector, and sums their samples by actor and function. */
import { existsSync, readFileSync } from 'node:fs';
import type { Profiler as Protocol } from 'node:inspector';
import { Session } from 'node:inspector/promises';
import { SourceMap, type SourceMapPayload, type SourceMapping } from 'node:module';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { coloursFor } from '../../src/cli/output/screen.ts';
import { table } from '../../src/cli/output/tables.ts';
import { attachToThreads } from '../../src/runtime/inspected-threads.ts';
import { sum } from '../report/figure.ts';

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

export class Profiler {
  /** By actor, and then by function. */
  readonly #selfMs = new Map<string, Map<string, number>>();

  readonly record = async <Result>(work: () => Promise<Result>): Promise<Result> => {
    const session = new Session();
    session.connect();
    try {
      const workers = await attachToThreads(session);
      const actors = ['host', ...workers.map(({ name }) => actorOf(name))];
      const sendToAll = (method: string): Promise<unknown[]> =>
        Promise.all([session.post(method), ...workers.map(async ({ send }) => (await send(method)).result)]);
      await sendToAll('Profiler.enable');
      await sendToAll('Profiler.start');
      const result = await work();
      const stopped = (await sendToAll('Profiler.stop')) as (Protocol.StopReturnType | undefined)[];
      for (const [index, actor] of actors.entries()) {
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
    const byName = this.#selfMs.getOrInsertComputed(actor, () => new Map<string, number>());
    for (const [sample, node] of samples.entries()) {
      const name = names.get(node) ?? '(idle)';
      if (name !== '(idle)') byName.set(name, (byName.get(name) ?? 0) + (timeDeltas[sample] ?? 0) / 1_000);
    }
  }
}

/** A thread of Conclave is named like `raft-node` or `raft-node (node 1)`. */
function actorOf(threadName: string): string {
  return /^([a-z-]+)( \(|$)/.exec(threadName)?.[1] ?? 'other';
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
