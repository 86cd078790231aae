/**
 * One seed in which a test calls `age()`, `compact()` and `clear()` while brokers are killed, wiped and elected
 * uncleanly. Those faults lose messages and use their offsets again, so this run has no ledger. It checks that the
 * helpers take only what they may, and nothing that was written after them.
 */
import { agedTopics, endsToAsk } from '../../kafka/broker/control/ageing-offsets.ts';
import { findLogEnd, type LogEnd } from '../../kafka/broker/apis/list-offsets.ts';
import { cleanUp } from '../../kafka/broker/control/clean-up.ts';
import type { Replica } from '../../kafka/broker/replication/replica.ts';
import { ErrorCode } from '../../kafka/protocol/error-codes.ts';
import { batchOf } from '../../kafka/protocol/records.ts';
import { produce } from '../../kafka/protocol/schemas/records.ts';
import { baselineOf } from '../../metadata/baseline.ts';
import { drawChance, drawInteger, type Random } from '../../base/random/random.ts';
import { noteAction, randomOf, repeat } from '../actions.ts';
import { describeFailure, startCountingChecks } from '../checks/violation.ts';
import { FaultyDisk } from '../disk/faulty-disk.ts';
import { happenNext, schedule } from '../event-queue.ts';
import { countFault } from '../faults.ts';
import { happened } from '../world.ts';
import { createWorld, type BrokerWorld, type Instance, type RunOptions } from './broker-world.ts';
import { ask, connect, drawTarget } from './clients.ts';
import { publish, startInstance } from './broker-lifecycle.ts';
import { MessageOutcomes, RETENTION_MS } from './message-outcomes.ts';
import { drawDelayMs, drawReplicationPlan, type ReplicationPlan } from './plan.ts';
import type { ReplicationResult } from './replication.ts';
import { deliver, endInstance } from './turns.ts';
import { keyOf } from './watch.ts';

/** Selects a random sequence of its own. It is negative, so that it differs from all action numbers. */
const HELPERS_PURPOSE = -6;
const DURATION_MS = 20_000;
const WRITE_EVERY_MS = 100;
const CALL_EVERY_MS = 700;
const FAULT_EVERY_MS = 600;
const RETRY_MS = 10;
const KEYS = 4;

interface Run {
  readonly world: BrokerWorld;
  readonly outcomes: MessageOutcomes;
  /** As in a cluster, the helpers run one after the other. */
  isCalling: boolean;
}

export function simulateHelpers(options: RunOptions): ReplicationResult {
  const checks = startCountingChecks();
  const random = randomOf(options.seed, HELPERS_PURPOSE);
  const outcomes = new MessageOutcomes();
  const world = createWorld(options, random, planOf(drawReplicationPlan(random)), (_, instance) =>
    outcomes.watch(instance),
  );
  const run = { world, outcomes, isCalling: false };
  const resultOf = (): ReplicationResult => {
    const { events, faults, traceDigest } = world;
    return { events, committed: outcomes.acknowledged, faults, checks, traceDigest };
  };
  try {
    world.metadata.changed = () => publish(world);
    for (const slot of world.seats) startInstance(world, slot);
    for (const topic of world.plan.topics) world.metadata.apply('create_topic', topic);
    startActors(run);
    while (world.queue.nowMs < DURATION_MS && happenNext(world.queue));
  } catch (error) {
    return { ...resultOf(), failure: describeFailure(error) };
  }
  return resultOf();
}

/** Adapts the plan so that only aging makes a message or tombstone expire, and one replica is enough for a write. */
function planOf(plan: ReplicationPlan): ReplicationPlan {
  const topics = plan.topics.map(({ config, ...topic }) => {
    const isCompacted = 'cleanup.policy' in config.extra;
    const extra = isCompacted ? { 'cleanup.policy': 'compact', 'delete.retention.ms': String(RETENTION_MS) } : {};
    return { ...topic, config: { ...config, minInsyncReplicas: 1, retentionMs: RETENTION_MS, extra } };
  });
  return { ...plan, topics, linkMs: Math.min(plan.linkMs, 20), metadataMs: Math.min(plan.metadataMs, 50) };
}

function startActors(run: Run): void {
  const { world } = run;
  const actors = [
    ['helperWrites', WRITE_EVERY_MS, write],
    ['helperCalls', CALL_EVERY_MS, call],
    ['helperFaults', FAULT_EVERY_MS, strike],
  ] as const;
  for (const [actor, everyMs, act] of actors) {
    repeat(world, actor, everyMs, (action) => {
      const deed = act(run, action.random);
      if (deed === null) return true;
      happened(world, actor, action.number, 0);
      noteAction(world, action, () => deed);
      return true;
    });
  }
}

function write({ world, outcomes }: Run, random: Random): string | null {
  const target = drawTarget(world, random);
  const connection = connect(world, random, target, null);
  if (connection === null) return null;
  const outcome = outcomes.create();
  const value = drawChance(random, 0.2) ? null : 'value';
  const message = { key: `k${drawInteger(random, 0, KEYS)}`, value };
  const records = batchOf([message], { timestamp: outcome.number });
  const topicData = [
    { name: target.topic, topicId: connection.topicId, partitionData: [{ index: target.partition, records }] },
  ];
  ask(world, connection, { api: produce, message: { acks: -1, timeoutMs: 1_000, topicData } }, ({ responses }) => {
    if (responses[0]?.partitionResponses[0]?.errorCode === ErrorCode.NONE) outcomes.acknowledge(outcome);
  });
  return `the test writes message ${outcome.number} to ${target.topic}`;
}

function strike({ world }: Run, random: Random): string | null {
  const { seats, metadata, faults } = world;
  const slot = seats[drawInteger(random, 0, seats.length)];
  if (slot === undefined || slot.isEnding) return null;
  if (slot.instance !== null) {
    countFault(faults, 'brokerKilled');
    endInstance(world, slot);
    return `broker ${slot.id} is killed`;
  }
  const isWiped = drawChance(random, 0.4);
  if (isWiped) {
    countFault(faults, 'brokerWiped');
    slot.disk = new FaultyDisk();
  }
  startInstance(world, slot);
  const elected = metadata.apply('elect_leaders', { kind: 'unclean' });
  if ('value' in elected && (elected.value as unknown[]).length > 0) countFault(faults, 'uncleanElection');
  return `broker ${slot.id} starts${isWiped ? ' without its logs' : ''}, with an unclean election`;
}

function call(run: Run, random: Random): string | null {
  if (run.isCalling) return null;
  run.isCalling = true;
  const done = (): void => {
    run.isCalling = false;
  };
  const choice = drawInteger(random, 0, 6);
  if (choice === 0) {
    clear(run, done);
    return 'clear()';
  }
  if (choice === 1) {
    const { topic } = drawTarget(run.world, random);
    onAllBrokers(run.world, ({ broker }, ended) => cleanUp(broker, topic, ended), done);
    return `compact() of ${topic}`;
  }
  const ms = (drawInteger(random, 1, 7) * RETENTION_MS) / 5 + RETENTION_MS / 100;
  age(run, ms, done);
  return `age(${ms})`;
}

/** The steps of `src/cluster/kafka/helpers/ageing.ts`. */
function age(run: Run, ms: number, done: () => void): void {
  const { world, outcomes } = run;
  const { metadata } = world;
  const aged = outcomes.beginAge(ms);
  metadata.apply('age_metadata', { ms });
  const attempt = (): void => {
    const topics = metadata.image.listTopics();
    const partitions = metadata.partitions();
    askLeaders(world, endsToAsk(partitions), (responses) => {
      const found = agedTopics(
        topics,
        partitions,
        responses,
        (id) => id !== 0 && world.seats[id - 1]?.instance !== null,
      );
      if (found === null) {
        schedule(world.queue, RETRY_MS, attempt);
        return;
      }
      metadata.apply('age_messages', { ms, topics: found });
      const ended = (): void => {
        aged(metadata.index);
        done();
      };
      onAllBrokers(world, ({ broker }, cleaned) => cleanUp(broker, null, cleaned), ended);
    });
  };
  attempt();
}

/** The steps of `src/cluster/kafka/isolation/clear.ts` that concern logs. Faults go on meanwhile. */
function clear({ world, outcomes }: Run, done: () => void): void {
  const { metadata } = world;
  const cleared = outcomes.beginClear();
  const kept = { topics: [], groups: [], transactionalIds: [], renewedTopics: [] };
  metadata.apply('clear_metadata', { ...kept, baseline: baselineOf(metadata.stored) });
  const partitions = metadata.partitions();
  askLeaders(world, partitions, (committed) => {
    const ends = new Map(partitions.map((info, index) => [keyOf(world, info), committed[index] ?? 0]));
    const remove = ({ broker, controlled }: Instance, removed: () => void): void => {
      controlled.clear({ ends, groups: new Set(), producers: new Set() });
      for (const replica of broker.replicas) outcomes.checkCleared(replica, endOf(replica, ends));
      removed();
    };
    onAllBrokers(world, remove, () => {
      cleared();
      done();
    });
  });
}

/** The offset up to which a clear deletes. A leader deletes only what it has committed itself. */
function endOf({ state, leadership, log, isWhole }: Replica, ends: ReadonlyMap<string, number>): number {
  return isWhole ? Math.min(ends.get(state.key) ?? 0, leadership?.highWatermark ?? log.endOffset) : 0;
}

function askLeaders(world: BrokerWorld, asked: readonly LogEnd[], done: (responses: (number | null)[]) => void): void {
  const responses = asked.map((): number | null => null);
  const answer = ({ broker }: Instance, answered: () => void): void => {
    for (const [index, end] of asked.entries()) responses[index] = findLogEnd(broker, end) ?? responses[index] ?? null;
    answered();
  };
  onAllBrokers(world, answer, () =>
    schedule(world.queue, drawDelayMs(world.random, world.plan.metadataMs), () => done(responses)),
  );
}

/** Runs `work` on every broker once it has the current metadata. A broker that ends meanwhile is not waited for. */
function onAllBrokers(
  world: BrokerWorld,
  work: (instance: Instance, done: () => void) => void,
  done: () => void,
): void {
  const { index } = world.metadata;
  const open = new Set(world.seats.flatMap(({ instance }) => instance ?? []));
  publish(world);
  for (const instance of open) {
    const { broker } = instance;
    deliver(world, instance, () =>
      broker.awaitImage(broker.reaching(index), () => work(instance, () => open.delete(instance))),
    );
  }
  const look = (): void => {
    if ([...open].some((instance) => instance.slot.instance === instance)) schedule(world.queue, RETRY_MS, look);
    else done();
  };
  look();
}
