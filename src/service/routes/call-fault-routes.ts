/** The routes of `disturbCalls()` and `chaos()`. What they have begun ends with the service. */
import { messageOf } from '../../base/errors/errors.ts';
import { clearTimeout, Date, setTimeout } from '../../base/time/real-time.ts';
import { describeTooFewNodes, MIN_CHAOS_NODES } from '../../cluster/faults/chaos-plan.ts';
import { lastChaosOf, type NumberedChaos } from '../../cluster/internals.ts';
import type { ChaosFault, ChaosStep, Cluster, DisturbedCalls } from '../../index.ts';
import type { CommonParts } from '../parts.ts';
import { readInteger } from '../requests/body.ts';
import { invalid, Refusal } from '../requests/error-response.ts';
import type { Context, RouteTable } from '../requests/route-table.ts';

export interface ChaosState {
  readonly id: number;
  readonly hasEnded: boolean;
  readonly seed?: number;
  readonly faults?: readonly ChaosFault[];
  readonly history: readonly ChaosStep[];
  /** The problems that keep the cluster unhealthy, while the next fault waits for them to end. */
  readonly waitsFor?: readonly string[];
  /** Set once its `durationMs` has ended it. */
  readonly hasExpired?: true;
  /** The message of the error that has ended it early. */
  readonly failure?: string;
}

const MAX_DURATION_MS = 2 ** 31 - 1;
/** A cluster may take this long to recover from the last fault, without that counting as a wait. */
const RECOVERY_MS = 5_000;
const FAULTS_OF_NODES: readonly ChaosFault[] = ['kill', 'pause', 'partition', 'delay'];

export function addCallFaultRoutes(app: RouteTable, parts: CommonParts): void {
  addDisturbanceRoutes(app, parts);
  addChaosRoutes(app, parts);
}

function addDisturbanceRoutes(app: RouteTable, parts: CommonParts): void {
  const { served, limits } = parts;
  const inForce = (): DisturbedCalls[] => served.cluster?.callDisturbances() ?? [];
  app.post('/v1/call-disturbances', async (context) => {
    const cluster = clusterOf(parts);
    checkHasCalls(parts);
    if (inForce().length >= limits.disturbances)
      throw invalid(`At most ${limits.disturbances} disturbances can be pending.`);
    const { body } = context.var;
    const fault = await cluster.disturbCalls(body['count'] === 'all' ? { ...body, count: Infinity } : body);
    served.begun.callFaults = [...served.begun.callFaults.filter(({ left }) => left > 0), fault];
    return context.json({ id: fault.id, ...body, left: Number.isFinite(fault.left) ? fault.left : 'all' }, 201);
  });
  app.delete('/v1/call-disturbances', (context) => {
    const chaos = served.cluster && lastChaosOf(served.cluster);
    for (const fault of inForce()) if (fault.id !== chaos?.calls?.id) fault.end();
    return context.noContent();
  });
  app.delete('/v1/call-disturbances/:id', (context) => {
    const id = readInteger(context.req.param('id'), 'The disturbance id');
    for (const fault of inForce()) if (fault.id === id) fault.end();
    return context.noContent();
  });
}

function addChaosRoutes(app: RouteTable, parts: CommonParts): void {
  const { served, stopping } = parts;
  let timer: NodeJS.Timeout | undefined;
  let expired: NumberedChaos | null = null;
  const expire = (chaos: NumberedChaos): void => {
    if (!chaos.hasEnded) expired = chaos;
    void chaos.end();
  };
  const describe = async (chaos: NumberedChaos, offset: number): Promise<ChaosState> => {
    const waitsFor = await findProblems(clusterOf(parts), chaos);
    return {
      ...stateOf(chaos, offset),
      ...(waitsFor.length > 0 && { waitsFor }),
      ...(chaos === expired && { hasExpired: true }),
    };
  };
  const idOf = (context: Context): number => readInteger(context.req.param('id'), 'The chaos id');
  app.post('/v1/chaos', async (context) => {
    const cluster = clusterOf(parts);
    const { durationMs: duration, ...options } = context.var.body;
    const durationMs = readDuration(duration);
    if ([options['faults']].flat().includes('calls')) checkHasCalls(parts);
    if (!hasCalls(parts) && cluster.nodeIds.length < MIN_CHAOS_NODES)
      throw invalid(`${describeTooFewNodes(cluster.nodeIds.length)}.`);
    const running = lastChaosOf(cluster);
    if (running?.hasEnded === false)
      throw invalid(`A chaos is already running. End it first, with DELETE /v1/chaos/${running.id}.`);
    const chaos = (await cluster.chaos(
      hasCalls(parts) ? options : { faults: FAULTS_OF_NODES, ...options },
    )) as NumberedChaos;
    served.begun.chaos = chaos;
    clearTimeout(timer);
    if (stopping.aborted) await chaos.end();
    else if (durationMs !== undefined) timer = setTimeout(() => expire(chaos), durationMs).unref();
    return context.json(await describe(chaos, 0), 201);
  });
  app.get('/v1/chaos/:id', async (context) => {
    const id = idOf(context);
    const offset = readInteger(context.req.query('offset') ?? '0', 'offset');
    const chaos = lastChaosOf(clusterOf(parts));
    // Only the last one is kept. Any other id may be that of an earlier one, also of an earlier process.
    return context.json(chaos?.id === id ? await describe(chaos, offset) : { id, hasEnded: true, history: [] });
  });
  app.delete('/v1/chaos/:id', async (context) => {
    const chaos = lastChaosOf(clusterOf(parts));
    if (idOf(context) === chaos?.id) await chaos.end();
    return context.noContent();
  });
}

function readDuration(given: unknown): number | undefined {
  if (given === undefined || (typeof given === 'number' && given >= 1 && given <= MAX_DURATION_MS)) return given;
  throw invalid(`durationMs must be a number from 1 to ${MAX_DURATION_MS}.`);
}

function stateOf({ id, hasEnded, seed, faults, history, failure }: NumberedChaos, offset: number): ChaosState {
  const failed = failure && { failure: messageOf(failure.error) };
  return { id, hasEnded, seed, faults, history: history.slice(offset), ...failed };
}

async function findProblems(cluster: Cluster, { hasEnded, waitsSince, history }: NumberedChaos): Promise<string[]> {
  if (hasEnded || waitsSince === null || (history.length > 0 && Date.now() < waitsSince + RECOVERY_MS)) return [];
  return (await cluster.status()).problems;
}

function clusterOf({ served: { cluster } }: CommonParts): Cluster {
  if (cluster !== null) return cluster;
  throw new Refusal(
    'OtherEngine',
    'This process keeps its log in etcd, and only Raft nodes of Conclave have such faults.',
  );
}

/** The routes of the metadata are never hit, so only a program's own stores could be. */
function hasCalls({ served, options }: CommonParts): boolean {
  return served.machine !== null || options.isInProgram === true;
}

function checkHasCalls(parts: CommonParts): void {
  if (hasCalls(parts)) return;
  throw new Refusal(
    'OtherStateMachine',
    'This cluster has no calls that a fault could hit. Start conclave up with --state-machine, or disturb Kafka clients with conclave request disturb.',
  );
}
