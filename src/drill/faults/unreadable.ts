/** A topic that a client reads gets messages that nobody can decode. It exposes consumers that hang or crash there. */
import { READS } from '../places/request-kinds.ts';
import type { Fault } from './fault.ts';
import { hasComePastPlanted, plant } from './planting.ts';

/** A value that is neither UTF-8 nor JSON, and names no schema. */
const GARBLED = Uint8Array.of(0xff, 0xfe, 0x80, 0x7b);
/** This value names the highest schema id, which a registry assigns last. */
const OF_UNKNOWN_SCHEMA = Uint8Array.of(0, 0x7f, 0xff, 0xff, 0xff, 0x80);
/** Matches the internal topics of Kafka Streams, to which no other program writes. */
const INTERNAL = /-(changelog|repartition)$/;

export const unreadable: Fault = {
  name: 'unreadable',
  requestKind: READS,
  isOptional: true,
  permitsNothing: true,
  obstacle: ({ topic }) => (INTERNAL.test(topic?.name ?? '') ? 'clients read only topics of Kafka Streams' : null),
  describe: ({ client, subject }) => `The ${subject}, which ${client} reads, got messages that cannot be decoded.`,
  inject: (context) =>
    plant(context, context.cluster.schemaRegistryUrl === undefined ? [GARBLED] : [GARBLED, OF_UNKNOWN_SCHEMA]),
  hasRecovered: hasComePastPlanted,
};
