/** `disturbRegistry`: its types and checks, and the faults of the schema registry as the host knows them. */
import { createCounts, endCounts, hitsOf, leftOf } from '../../../base/collections/fault-counts.ts';
import { ClusterError, invalid } from '../../../base/errors/errors.ts';
import { refuseUnknown } from '../../../base/input/known-names.ts';
import { isObject } from '../../../base/input/objects.ts';
import type { RegistryCall, RegistryDisturbance } from '../../../kafka/registry/faults.ts';
import { readFlag, type Wait } from '../../../consensus/client/options.ts';
import { integer, MAX_DELAY_MS, textOption } from '../../../consensus/client/start-options.ts';
import { callerDeadline, type Until } from '../../../consensus/client/waiting.ts';
import { CLIENT_WAIT_TIMEOUT_MS } from '../../../base/time/default-timeouts.ts';
import { Date } from '../../../base/time/real-time.ts';
import type { RequestFault } from './disturbed-requests.ts';
import { LONGEST_DELAY_MS, readCount } from './request-faults.ts';

export interface RegistryFault extends Pick<RequestFault, 'delayMs' | 'disconnect' | 'count' | 'durationMs'> {
  /** Such as 'GET'. Default: any. */
  method?: string;
  /** Without the query, such as '/schemas/ids/*', where `*` stands for any text. Default: any. */
  path?: string;
  /** An HTTP status from 400 to 599. The request then has no effect. Default: the normal response. */
  status?: number;
}

export interface DisturbedRegistry {
  readonly id: number;
  /** The options with which the fault was created. */
  readonly fault: Readonly<RegistryFault>;
  /** How many requests are still to be disturbed. */
  readonly left: number;
  /** How many requests it has disturbed. */
  readonly hits: number;
  /** Resolves with the first request that it hits, within 30 s by default. Rejects with `Aborted` if it ends before. */
  fired(options?: Wait): Promise<RegistryCall>;
  /** Ends the fault. Requests that are already delayed keep waiting. */
  end(): void;
}

interface Begun {
  readonly given: Readonly<RegistryFault>;
  readonly disturbance: RegistryDisturbance;
  first: RegistryCall | null;
}

const FIELDS: readonly (keyof RegistryFault)[] = [
  'method',
  'path',
  'status',
  'delayMs',
  'disconnect',
  'count',
  'durationMs',
];
const METHODS = ['GET', 'HEAD', 'POST', 'PUT', 'DELETE', 'OPTIONS'];

export class RegistryDisturbances {
  #begun: readonly Begun[] = [];
  #lastId = 0;

  /** The active faults, in the form that the registry's thread takes. */
  get inForce(): RegistryDisturbance[] {
    return this.#begun.filter(isInForce).map(({ disturbance }) => disturbance);
  }

  /** Throws `InvalidArgument`. */
  begin(given: RegistryFault, until: Until): DisturbedRegistry {
    const disturbance = { ...readFault(given), id: (this.#lastId += 1) };
    const begun = { given: Object.freeze({ ...given }), disturbance, first: null };
    const isUntold = (each: Begun): boolean => each.first === null && hitsOf(each.disturbance.counts) > 0;
    this.#begun = [...this.#begun.filter((each) => isInForce(each) || isUntold(each)), begun];
    return handleOf(begun, until);
  }

  list(until: Until): DisturbedRegistry[] {
    return this.#begun.filter(isInForce).map((each) => handleOf(each, until));
  }

  noteFirst(id: number, call: RegistryCall): void {
    for (const each of this.#begun) if (each.disturbance.id === id) each.first = call;
  }

  end(): void {
    for (const { disturbance } of this.#begun) endCounts(disturbance.counts);
  }
}

function isInForce({ disturbance }: Begun): boolean {
  return leftOf(disturbance.counts, Date.now()) > 0;
}

function handleOf(begun: Begun, until: Until): DisturbedRegistry {
  const { id, counts } = begun.disturbance;
  const poll = (): RegistryCall | null => {
    if (isInForce(begun) || hitsOf(counts) > 0) return begun.first;
    throw new ClusterError('Aborted', `Schema registry fault ${id} ended before any request hit it.`);
  };
  return {
    id,
    fault: begun.given,
    get left() {
      return leftOf(counts, Date.now());
    },
    get hits() {
      return hitsOf(counts);
    },
    fired: async (options) =>
      until(poll, callerDeadline(options, CLIENT_WAIT_TIMEOUT_MS, `a request to hit schema registry fault ${id}`)),
    end: () => endCounts(counts),
  };
}

function readFault(fault: RegistryFault): Omit<RegistryDisturbance, 'id'> {
  if (!isObject(fault)) throw invalid('A fault must be an object, such as { status: 503, count: 4 }.');
  refuseUnknown(fault, FIELDS, 'registry fault field');
  const given: RegistryFault = fault;
  const status = given.status === undefined ? null : integer(given.status, 'status', 0, [400, 599]);
  const disconnects = readFlag(given, 'disconnect');
  if (status !== null && disconnects) throw invalid('A fault cannot have both status and disconnect.');
  if (status === null && !disconnects && given.delayMs === undefined)
    throw invalid('A registry fault needs one of status, delayMs or disconnect.');
  return {
    ...readSelectors(given),
    status,
    disconnects,
    delayMs: integer(given.delayMs, 'delayMs', 0, [0, LONGEST_DELAY_MS]),
    durationMs: given.durationMs === undefined ? null : integer(given.durationMs, 'durationMs', 0, [1, MAX_DELAY_MS]),
    counts: createCounts(readCount(given)),
  };
}

function readSelectors(given: RegistryFault): Pick<RegistryDisturbance, 'method' | 'path'> {
  const method = textOption(given.method, 'method')?.toUpperCase() ?? null;
  const path = textOption(given.path, 'path') ?? null;
  if (method !== null && !METHODS.includes(method)) throw invalid(`method must be one of ${METHODS.join(', ')}.`);
  if (path !== null && !/^[/*][^?]*$/.test(path))
    throw invalid("path must be a path without a query, such as '/schemas/ids/*'.");
  return { method, path };
}
