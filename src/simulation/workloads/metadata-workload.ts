/**
 * The metadata as a workload: the production state machine, operations on a few brokers and topics, so that they affect
 * each other and some are refused, and the invariants of `src/metadata`.
 */
import { must } from '../../base/errors/assert.ts';
import { drawChance, drawFraction, drawInteger, type Random } from '../../base/random/random.ts';
import { createController } from '../../metadata/controller/controller.ts';
import type { Image } from '../../metadata/image.ts';
import { checkImage, checkIndexes } from '../../metadata/invariants.ts';
import { createMetadataMachine, type MetadataMachine } from '../../metadata/metadata-state-machine.ts';
import type { ConfigChange, NewTopic } from '../../metadata/model.ts';
import type { OperationData, OperationType } from '../../metadata/operations.ts';
import type { TransactionOperationData } from '../../metadata/transactions/operations.ts';
import { NEWEST_RULES } from '../../base/versions/rules.ts';
import { demand } from '../checks/violation.ts';
import { FencedMembers } from '../fenced-members.ts';
import { GROUP_DATA, JOINED_AT } from './group-workload.ts';
import type { Plan } from '../plan.ts';
import type { Workload, WorkloadMachine } from './workload.ts';

export const BROKERS = 6;
const TOPICS = ['a', 'b', 'c.d', 'c_d', 'constructor'];
const MAX_PARTITIONS = 4;
/** The range of timestamps. It is large, so that topics of the same name differ in their time of creation. */
const TIMES = 2 ** 40;
const SEEDS = 1_000;
const INCARNATIONS = ['first', 'second'];
const ELECTIONS = ['preferred', 'unclean', 'online'] as const;
const STRATEGIES = ['striped', 'resource', 'roundRobin'] as const;
const STATUSES = ['alive', 'alive', 'dead', 'draining', 'unreachable'] as const;

export const metadataWorkload: Workload = { createMachine, operation };

function createMachine({ brokerSessionTimeoutMs }: Plan): WorkloadMachine {
  const machine = createMetadataMachine();
  machine.begin();
  machine.useRules(NEWEST_RULES);
  machine.end();
  const fenced = new FencedMembers();
  const hosted: MetadataMachine = {
    ...machine,
    apply(command, context) {
      const result = machine.apply(command, context);
      fenced.follow(command, result);
      return result;
    },
  };
  const controller = createController(hosted, { brokerSessionTimeoutMs });
  let checked: Image | null = null;
  return {
    hosted,
    controlled: { controller, image: hosted.image },
    check() {
      const image = hosted.image();
      fenced.check();
      checkImage(image, checked, demand);
      // Check the indexes only when the topics have changed: comparing them is expensive, and an error in them
      // persists.
      if (image.topics !== checked?.topics) checkIndexes(image, hosted.indexes(), demand);
      checked = image;
    },
    restored() {
      checked = null;
      fenced.forget();
    },
  };
}

const encoder = new TextEncoder();

function operation(random: Random): Uint8Array {
  const type = pick(random, DRAWN);
  const timestamp = type === 'join_group' ? JOINED_AT : Math.floor(drawFraction(random) * TIMES);
  const placementSeed = drawInteger(random, 0, SEEDS);
  return encoder.encode(JSON.stringify({ type, data: DATA[type](random), timestamp, placementSeed }));
}

function pick<Value>(random: Random, values: readonly Value[]): Value {
  return must(values[drawInteger(random, 0, values.length)], 'a value');
}

const broker = (random: Random): number => drawInteger(random, 1, BROKERS + 1);
const topic = (random: Random): string => pick(random, TOPICS);
const partition = (random: Random): number => drawInteger(random, 0, MAX_PARTITIONS);

/** Draws broker ids, which are usually distinct. */
function brokers(random: Random, most: number): number[] {
  const drawn = Array.from({ length: drawInteger(random, 1, most + 1) }, () => broker(random));
  return drawChance(random, 0.95) ? [...new Set(drawn)] : drawn;
}

function newTopic(random: Random): { name: string } & NewTopic {
  return {
    name: topic(random),
    partitions: drawInteger(random, 1, MAX_PARTITIONS + 1),
    replicationFactor: drawInteger(random, 1, 4),
    strategy: pick(random, STRATEGIES),
    ...(drawChance(random, 0.3) ? { assignment: 'none' as const } : {}),
  };
}

function configChange(random: Random): ConfigChange {
  const op = pick(random, ['set', 'delete', 'append', 'subtract'] as const);
  return pick(random, [
    { key: 'cleanup.policy', op, value: pick(random, ['compact', 'delete', 'none']) },
    { key: 'segment.ms', op, value: String(drawInteger(random, 0, 4)) },
  ]);
}

function newPartition(random: Random) {
  return { topic: topic(random), partition: partition(random), replicas: brokers(random, 3) };
}

/** Rarely matches the broker's current registration, since the simulated controller already covers that case. */
const registration = (random: Random) => ({ brokerId: broker(random), brokerEpoch: drawInteger(random, 1, 40) });

/**
 * Without the operations that change settings, the one that only a recovery writes, and those of transactions, which
 * the simulated brokers propose.
 */
type SettingsOperation =
  | 'alter_settings'
  | 'clear_settings'
  | 'reset_metadata'
  | 'clear_metadata'
  | 'advance_offsets'
  | 'conditional_write'
  | 'reserve_records'
  | 'age_metadata'
  | 'age_messages'
  | 'write_share_state'
  | 'alter_share_offsets';
type Drawn = Exclude<
  OperationType,
  SettingsOperation | 'begin_after_recovery' | 'streams_group_heartbeat' | keyof TransactionOperationData
>;

const DATA: { readonly [Type in Drawn]: (random: Random) => OperationData[Type] } = {
  register_broker: (random) => ({
    id: broker(random),
    addr: `host:${drawInteger(random, 1, 9)}`,
    ...(drawChance(random, 0.5) ? { incarnationId: pick(random, INCARNATIONS) } : {}),
  }),
  unregister_broker: (random) => ({ id: broker(random) }),
  update_broker: (random) => ({ id: broker(random), change: { status: pick(random, STATUSES) } }),
  fence_broker: registration,
  unfence_broker: registration,
  begin_controlled_shutdown: registration,
  record_heartbeats: (random) => ({
    brokers: [{ ...registration(random), agoMs: drawInteger(random, 0, 100), resources: { cpuCores: 1 } }],
  }),
  create_topic: newTopic,
  create_topics: (random) => ({
    topics: Array.from({ length: drawInteger(random, 1, 4) }, () => newTopic(random)),
    ...(drawChance(random, 0.2) ? { validateOnly: true } : {}),
  }),
  delete_topic: (random) => ({ name: topic(random) }),
  update_topic: (random) => ({ name: topic(random), config: { segmentMs: drawInteger(random, 1, 4) } }),
  alter_topic_configs: (random) => ({ name: topic(random), changes: [configChange(random)] }),
  create_partition: newPartition,
  batch_create_partitions: (random) => ({ partitions: [newPartition(random), newPartition(random)] }),
  update_partition: (random) => ({
    topic: topic(random),
    partition: partition(random),
    change: { leader: drawInteger(random, 0, BROKERS), isr: brokers(random, 3) },
  }),
  update_leader: (random) => ({
    topic: topic(random),
    partition: partition(random),
    leader: broker(random),
    leaderEpoch: drawInteger(random, 1, 12),
  }),
  update_isr: (random) => ({ topic: topic(random), partition: partition(random), isr: brokers(random, 3) }),
  update_replica_list: (random) => ({
    topic: topic(random),
    partition: partition(random),
    replicas: brokers(random, 3),
  }),
  add_partitions: (random) => ({ topic: topic(random), total: drawInteger(random, 2, MAX_PARTITIONS + 1) }),
  alter_isr: (random) => ({
    topic: topic(random),
    partition: partition(random),
    brokerId: broker(random),
    brokerEpoch: drawInteger(random, 1, 40),
    leaderEpoch: drawInteger(random, 1, 4),
    partitionEpoch: drawInteger(random, 0, 4),
    isr: brokers(random, 3),
  }),
  elect_leaders: (random) => ({
    kind: pick(random, ELECTIONS),
    ...(drawChance(random, 0.5) ? { partitions: [{ topic: topic(random), partition: partition(random) }] } : {}),
  }),
  alter_reassignments: (random) => ({
    changes: [
      {
        topic: topic(random),
        partition: partition(random),
        replicas: drawChance(random, 0.7) ? brokers(random, 3) : null,
      },
    ],
  }),
  ...GROUP_DATA,
};

/** Operations that create records are more frequent, so that there is something to change. */
const DRAWN: readonly Drawn[] = [
  ...(Object.keys(DATA) as Drawn[]),
  'register_broker',
  'register_broker',
  'register_broker',
  'create_topic',
  'create_topic',
  'create_topic',
  'consumer_group_heartbeat',
  'consumer_group_heartbeat',
  'update_isr',
  'update_leader',
];
