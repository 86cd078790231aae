/** A compacted topic that a client reads gets a new key without a value. It exposes crashes on null. */
import type { Fault } from './fault.ts';
import { READS } from '../places/request-kinds.ts';
import { isCompacted } from '../recording.ts';
import { hasComePastPlanted, plant } from './planting.ts';

export const tombstone: Fault = {
  name: 'tombstone',
  requestKind: READS,
  permitsNothing: true,
  obstacle: ({ topic }) => (topic !== undefined && isCompacted(topic) ? null : 'no client reads a compacted topic'),
  describe: ({ client, subject }) => `The compacted ${subject}, which ${client} reads, got a new key without a value.`,
  inject: (context) => plant(context, [null]),
  hasRecovered: hasComePastPlanted,
};
