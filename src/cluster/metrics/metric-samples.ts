/**
 * The sources of the metrics' samples: one for the whole cluster, or one for each node, link, direction or thread, with
 * labels.
 */
import type { BrokerCounts, BrokerMetrics } from '../kafka-types.ts';
import type { DirectionReport } from '../../consensus/transport/messages.ts';
import type { MetadataHealth, MetadataReason } from '../../metadata/queries/health.ts';
import type { HistogramCounts } from '../../consensus/metrics/histogram.ts';
import type { MetadataStoreMetrics } from '../../consensus/metrics/metadata-store-meters.ts';
import type { RaftNodeMetrics } from '../../consensus/metrics/raft-node-meters.ts';
import type { ThreadUsage } from '../../consensus/metrics/thread-meter.ts';
import type { TimerMetrics } from '../../definitions/timers/readings.ts';
import type { ClusterMetrics, LinkMetrics, NodeMetrics } from './metrics.ts';

export type Labels = Readonly<Record<string, string | number>>;

export interface Sample {
  readonly labels: Labels;
  readonly value: number | HistogramCounts;
}

export type Samples = (metrics: ClusterMetrics) => readonly Sample[];

type Value<Reported> = (reported: Reported) => Sample['value'];

export const whole =
  (value: Value<ClusterMetrics>): Samples =>
  (metrics) => [{ labels: {}, value: value(metrics) }];

export const eachNode =
  (value: Value<NodeMetrics>): Samples =>
  ({ nodes }) =>
    nodes.map((reported) => ({ labels: { node: reported.node }, value: value(reported) }));

export const eachRaft =
  (value: Value<RaftNodeMetrics>): Samples =>
  ({ nodes }) =>
    nodes.flatMap(({ node, raft }) => (raft === null ? [] : [{ labels: { node }, value: value(raft) }]));

export const eachStore =
  (value: Value<MetadataStoreMetrics>): Samples =>
  ({ nodes }) =>
    nodes.flatMap(({ node, store }) => (store === null ? [] : [{ labels: { node }, value: value(store) }]));

export const eachBroker =
  (value: Value<BrokerMetrics>): Samples =>
  ({ brokers }) =>
    brokers.map((reported) => ({ labels: { broker: reported.broker }, value: value(reported) }));

export const eachRunningBroker =
  (value: Value<BrokerCounts>): Samples =>
  ({ brokers }) =>
    brokers.flatMap(({ broker, counts }) => (counts === null ? [] : [{ labels: { broker }, value: value(counts) }]));

export const eachLink =
  (value: Value<LinkMetrics>): Samples =>
  ({ links }) =>
    links.map((reported) => ({ labels: { link: reported.ends.join('-') }, value: value(reported) }));

export const eachDirection =
  (value: Value<DirectionReport>): Samples =>
  ({ links }) =>
    links
      .flatMap(({ directions }) => directions)
      .map((reported) => ({ labels: { from: reported.from, to: reported.to }, value: value(reported) }));

export const eachTimer =
  (value: Value<TimerMetrics>): Samples =>
  ({ timers = [] }) =>
    timers.map((reported) => ({ labels: { timer: reported.name }, value: value(reported) }));

export const ofMetadata =
  (value: Value<MetadataHealth>): Samples =>
  ({ metadata }) =>
    metadata === null ? [] : [{ labels: {}, value: value(metadata) }];

export const problem = (reason: MetadataReason): Samples => ofMetadata((health) => countOf(health, reason));

export const eachThread =
  (value: Value<ThreadUsage>): Samples =>
  ({ process, nodes, brokers, links }) => [
    { labels: { actor: 'host' }, value: value(process.thread) },
    ...nodes.flatMap(({ node, raft, store }) => [
      ...(raft === null ? [] : [{ labels: { actor: 'raft-node', node }, value: value(raft.thread) }]),
      ...(store === null ? [] : [{ labels: { actor: 'metadata-store', node }, value: value(store.thread) }]),
    ]),
    ...brokers.flatMap(({ broker, counts }) =>
      counts === null ? [] : [{ labels: { actor: 'broker', broker }, value: value(counts.thread) }],
    ),
    ...links.map(({ ends, thread }) => {
      return { labels: { actor: 'transport-link', link: ends.join('-') }, value: value(thread) };
    }),
  ];

export function countOf({ problems }: MetadataHealth, wanted: MetadataReason): number {
  return problems.find(({ reason }) => reason === wanted)?.count ?? 0;
}
