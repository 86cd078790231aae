/**
 * Delivery pauses after the first message until the group has rebalanced. It exposes the handling of revoked
 * partitions.
 */
import type { Fault } from './fault.ts';
import { hasReadOn } from './recovery.ts';
import { GROUP_READS } from '../places/request-kinds.ts';
import { momentsOfPause, whilePaused } from './delivery.ts';

export const rebalance: Fault = {
  name: 'rebalance',
  requestKind: GROUP_READS,
  takesMs: 5_000,
  moments: momentsOfPause,
  obstacle: ({ messages }) =>
    Math.max(...messages.values()) > 1
      ? null
      : 'no partition has two messages, between which the group could rebalance',
  describe: ({ client, subject }) => `The group of ${client} rebalanced between two messages of ${subject}.`,
  inject: (context) =>
    whilePaused(context, (groups) => Promise.all(groups.map((id) => context.cluster.rebalanceGroup(id, context.wait)))),
  hasRecovered: hasReadOn,
};
