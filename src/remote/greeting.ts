/** The first requests of a client, which find out whether its URLs serve one log. */
import { setMaxListeners } from 'node:events';
import { ClusterError, invalid } from '../base/errors/errors.ts';
import { clearTimeout, setTimeout } from '../base/time/real-time.ts';
import { MAX_DELAY_MS } from '../consensus/client/start-options.ts';
import { Endpoints, Retries, SILENCE_MS } from './endpoints.ts';
import { exchange, type Endpoint, type Request } from './exchange.ts';
import type { Loss } from './refused-batch.ts';
import { Mark } from './wire.ts';

interface Greeted {
  readonly endpoint: Endpoint;
  readonly log: string;
}

/** Resolves once a URL has named its log. Rejects at once if all have refused. */
export async function greet(all: readonly Endpoint[], timeoutMs: number): Promise<Endpoints> {
  const late = new AbortController();
  const { signal } = late;
  setMaxListeners(0, signal);
  const timer = setTimeout(() => late.abort(), Math.min(timeoutMs, MAX_DELAY_MS));
  const retries = new Retries();
  let problem = `${all.map(({ url }) => url).join(', ')} has not responded.`;
  try {
    do {
      const silenceMs = SILENCE_MS * 2 ** retries.silences;
      const outcomes = await Promise.all(all.map((endpoint) => askForLog(endpoint, signal, silenceMs)));
      const [first, ...others] = outcomes.filter((outcome) => 'log' in outcome);
      if (first !== undefined) return new Endpoints(all, first.endpoint, commonLog(first, others));
      const losses = outcomes.filter((outcome) => 'problem' in outcome);
      const refused = losses.find(isRefused);
      if (refused !== undefined && losses.every(isRefused)) throw refused.refusal ?? invalid(refused.problem);
      if (!signal.aborted) problem = (refused ?? losses[0])?.problem ?? problem;
      await retries.pauseAfter({ isSilent: losses.some(({ isSilent }) => isSilent) }, { signal });
    } while (!signal.aborted);
  } finally {
    clearTimeout(timer);
  }
  const advice = 'Check the URL, and that conclave up or serve() runs there.';
  throw new ClusterError('Timeout', `Timed out after ${timeoutMs} ms connecting. ${problem} ${advice}`);
}

async function askForLog(endpoint: Endpoint, signal: AbortSignal, silenceMs: number): Promise<Greeted | Loss> {
  let outcome: Greeted | Loss | undefined;
  const request: Request = {
    signal,
    makeBatch: () => ({ machine: null, kind: 'read', calls: [] }),
    onLine(_position, mark, text) {
      const problem = `${endpoint.url}: ${text}`;
      outcome = mark === Mark.otherLog ? { endpoint, log: text } : { problem, mayHaveRun: false };
    },
  };
  const loss = await exchange(endpoint, request, silenceMs);
  return outcome ?? loss ?? { problem: `${endpoint.url} has not named its log.`, mayHaveRun: false };
}

function isRefused({ refusal, isForeign }: Loss): boolean {
  return refusal !== undefined || isForeign === true;
}

function commonLog(first: Greeted, others: readonly Greeted[]): string {
  const other = others.find(({ log }) => log !== first.log);
  if (other === undefined) return first.log;
  const message = `${first.endpoint.url} and ${other.endpoint.url} serve different logs. Pass only the URLs of processes with one prefix in etcd, or call connect() for each.`;
  throw invalid(message, { reason: 'differentLogs' });
}
