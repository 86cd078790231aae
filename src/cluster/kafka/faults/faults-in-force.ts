/** Lists the active faults, for the live page, the CLI and test reports. */
import { describeCallFault } from '../../faults/call-fault-text.ts';
import type { DisturbedCalls } from '../../faults/disturbed-calls.ts';
import { faultPhrase } from '../../faults/link-fault-text.ts';
import type { Cluster } from '../../cluster.ts';
import { lastChaosOf } from '../../internals.ts';
import type { BrokerLinkHandle, BrokerLinkStatus, BrokerMetrics } from '../cluster.ts';
import type { ClusterMetrics, LinkMetrics } from '../../metrics/metrics.ts';
import type { ClusterStatus, NodeStatus } from '../../status.ts';
import type { DisturbedRequests, RequestFault } from './disturbed-requests.ts';
import type { DisturbedRegistry } from './registry-disturbances.ts';

export interface FaultInForce {
  /** A one-line description for display. */
  readonly text: string;
  /** The HTTP path of the affected resource, such as `/v1/brokers/2` or `/v1/disturbances/1`. */
  readonly path: string;
  /** How to remove the fault. `end` is a DELETE of `path`; the others are a POST to that subpath. */
  readonly remedy: 'end' | 'heal' | 'restart' | 'resume';
  /** For a fault of requests: how many it has hit. */
  readonly hits?: number;
}

export function listFaults(cluster: Cluster, status: ClusterStatus, metrics: ClusterMetrics): FaultInForce[] {
  return [
    ...metrics.brokers.filter(({ broker }) => isMember(status, broker)).flatMap(ofBroker),
    ...status.nodes.flatMap(ofNode),
    ...faultsBesideHealth(cluster, status),
    ...metrics.links.flatMap(ofLink),
  ];
}

/** Request faults and broker link faults, which do not make the cluster unhealthy. */
export function faultsBesideHealth(cluster: Cluster, status: ClusterStatus): FaultInForce[] {
  const links = linksOf(cluster).map((link) => link.status());
  return [
    ...ofChaos(cluster),
    ...cluster.callDisturbances().map(ofCalls),
    ...cluster.disturbances().map(ofRequests),
    ...cluster.registryDisturbances().map(ofRegistry),
    ...links.filter(({ ends }) => ends.every((id) => isMember(status, id))).flatMap(ofBrokerLink),
  ];
}

export function linksOf(cluster: Cluster): BrokerLinkHandle[] {
  return cluster.brokerIds.flatMap((a, at, ids) => ids.slice(at + 1).map((b) => cluster.brokerLink(a, b)));
}

/** Whether the broker still belongs to the cluster. One that has ended and was unregistered does not. */
function isMember({ brokers }: ClusterStatus, id: number): boolean {
  return brokers?.started.includes(id) ?? false;
}

function ofBroker({ broker: id, state }: BrokerMetrics): FaultInForce[] {
  return state === 'running' ? [] : [ofMember('broker', id, state)];
}

function ofNode({ id, role, paused, stopReason = 'stopped' }: NodeStatus): FaultInForce[] {
  if (role !== 'stopped') return paused ? [ofMember('node', id, 'paused')] : [];
  return [ofMember('node', id, stopReason === 'stopped' || stopReason === 'killed' ? stopReason : 'failed')];
}

const ENDED = { paused: 'is paused', stopped: 'is stopped', killed: 'was killed', failed: 'has failed' } as const;

function ofMember(noun: 'broker' | 'node', id: number, state: keyof typeof ENDED): FaultInForce {
  const remedy = state === 'paused' ? 'resume' : 'restart';
  return { text: `${noun} ${id} ${ENDED[state]}`, path: `/v1/${noun}s/${id}`, remedy };
}

function ofBrokerLink({ ends: [a, b], isCut, delayMs }: BrokerLinkStatus): FaultInForce[] {
  if (!isCut && delayMs === 0) return [];
  const text = `the link between brokers ${a} and ${b} is ${isCut ? 'cut' : `slowed by ${delayMs} ms`}`;
  return [{ text, path: `/v1/broker-links/${a}/${b}`, remedy: 'heal' }];
}

export function hasFaultsBesideCuts({ directions }: LinkMetrics): boolean {
  return directions.some(({ faults, regionDelayMs }) => faultPhrase(faults, regionDelayMs) !== '');
}

function ofLink({ ends: [a, b], directions }: LinkMetrics): FaultInForce[] {
  const faulty = directions.flatMap(({ from, to, cut, faults, regionDelayMs }) => {
    const state = [cut && 'cut', faultPhrase(faults, regionDelayMs)].filter(Boolean).join(' and ');
    return state === '' ? [] : [{ from, to, state }];
  });
  const [one, other] = faulty;
  if (one === undefined) return [];
  const text =
    one.state === other?.state
      ? `the link between nodes ${a} and ${b} is ${one.state}`
      : faulty.map(({ from, to, state }) => `the link from node ${from} to node ${to} is ${state}`).join('; ');
  return [{ text, path: `/v1/links/${a}/${b}`, remedy: 'heal' }];
}

const SELECTORS = [
  ['clientId', 'of client'],
  ['broker', 'to broker'],
  ['group', 'for group'],
  ['transactionalId', 'for transactional id'],
  ['topic', 'for topic'],
  ['partition', 'in partition'],
  ['offset', 'from offset'],
] as const;
/** Every dashboard update repeats the description, so client-chosen names are truncated. */
const MAX_NAME_LENGTH = 250;

function ofRequests({ id, fault, left, hits }: DisturbedRequests): FaultInForce {
  const { api = fault.endFetchAt === undefined ? 'all' : 'Fetch' } = fault;
  const selectors = SELECTORS.flatMap(([name, words]) => {
    const value = fault[name];
    if (typeof value !== 'string') return value === undefined ? [] : `${words} ${value}`;
    return `${words} ${quoted(value)}`;
  });
  const requests = [[...new Set([api].flat())].join(', '), 'requests', ...selectors].join(' ');
  return {
    text: `${requests} ${effectOf(fault)}${limitsOf(fault, left)}`,
    path: `/v1/disturbances/${id}`,
    remedy: 'end',
    hits,
  };
}

function ofChaos(cluster: Cluster): FaultInForce[] {
  const chaos = lastChaosOf(cluster);
  if (chaos === null || chaos.hasEnded) return [];
  const faults = chaos.faults.filter((fault) => fault !== 'calls' || chaos.calls?.left !== 0);
  const text = `chaos with seed ${chaos.seed} causes faults: ${faults.join(', ') || 'none'}`;
  return [{ text, path: `/v1/chaos/${chaos.id}`, remedy: 'end' }];
}

function ofCalls(fault: DisturbedCalls): FaultInForce {
  return { text: describeCallFault(fault), path: `/v1/call-disturbances/${fault.id}`, remedy: 'end', hits: fault.hits };
}

function ofRegistry({ id, fault, left, hits }: DisturbedRegistry): FaultInForce {
  const { method = 'all', path, status } = fault;
  const requests = `${method} requests to the schema registry${path === undefined ? '' : ` for ${quoted(path)}`}`;
  const text = `${requests} ${effectOf({ ...fault, ...(status !== undefined && { error: status }) })}${limitsOf(fault, left)}`;
  return { text, path: `/v1/registry-disturbances/${id}`, remedy: 'end', hits };
}

function quoted(name: string): string {
  return `"${name.slice(0, MAX_NAME_LENGTH)}${name.length > MAX_NAME_LENGTH ? '…' : ''}"`;
}

function limitsOf({ when, count, durationMs }: RequestFault, left: number): string {
  const isCounted = count === undefined ? durationMs === undefined : count !== Infinity;
  const limits = [
    when !== undefined && 'if a callback selects them',
    isCounted && `${left} left`,
    durationMs !== undefined && `for ${durationMs} ms from the first hit`,
  ].filter(Boolean);
  return limits.length === 0 ? '' : ` (${limits.join(', ')})`;
}

function effectOf({ hold, delayMs, error, disconnect, endFetchAt, afterEffect }: RequestFault): string {
  const effects = [
    afterEffect === true && 'take effect',
    hold !== undefined && 'wait for a callback',
    delayMs !== undefined && `wait ${delayMs} ms`,
    error !== undefined && `get the error ${error}`,
    disconnect === true && 'lose their connection',
    endFetchAt !== undefined && `end before offset ${endFetchAt}`,
  ];
  return effects.filter(Boolean).join(', then ');
}
