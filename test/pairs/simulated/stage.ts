/** A cluster in virtual time. Its clear, reset, waits and helpers are the code that a cluster with threads runs. */
// The helpers load these when they are first called, which must not take real time.
import '../../../src/kafka/broker/faults/known-faults.ts';
import '../../../src/cluster/kafka/faults/empty-selections.ts';
import '../../../src/cluster/kafka/helpers/empty-topic.ts';
import '../../../src/cluster/kafka/helpers/topic-calls.ts';
import '../../../src/cluster/kafka/waits/consumer-positions.ts';
import { evictMember } from '../../../src/cluster/kafka/faults/group-faults.ts';
import { moveLeader } from '../../../src/cluster/kafka/faults/move-leader.ts';
import { age } from '../../../src/cluster/kafka/helpers/ageing.ts';
import type { HelperContext } from '../../../src/cluster/kafka/helpers/helper-client.ts';
import { connectOwnCluster } from '../../../src/cluster/kafka/helpers/own-cluster.ts';
import { createTopic, withTrace } from '../../../src/cluster/kafka/helpers/topic-handle.ts';
import { clearCluster } from '../../../src/cluster/kafka/isolation/clear.ts';
import { IsolationState, type BaselineContent } from '../../../src/cluster/kafka/isolation/isolation-state.ts';
import { resetAndRejoin } from '../../../src/cluster/kafka/isolation/rejoin.ts';
import { RETRY_TIMEOUT_MS } from '../../../src/kafka/broker/wait-durations.ts';
import { waitForConsumers, waitForGroup } from '../../../src/cluster/kafka/waits/group-waits.ts';
import { waitForIdle } from '../../../src/cluster/kafka/waits/idle.ts';
import type { MetadataBaseline } from '../../../src/metadata/baseline.ts';
import { consumerGroups } from '../../../src/metadata/store/consumer-groups.ts';
import { checkDeadline, deadlineIn } from '../../../src/consensus/client/waiting.ts';
import type { Plan } from '../plan.ts';
import { IDLE_TIMEOUT_MS, type Network, type OnStage, type TestedCluster } from '../stage.ts';
import { WireProducer } from '../wire/producer.ts';
import { startReader } from '../wire/readers.ts';
import { SimulatedBrokers } from './brokers.ts';
import { ControlledMetadata } from './metadata.ts';
import { VirtualTime } from './time.ts';
import { createPollDelay } from '../../../src/cluster/kafka/waits/poll-delay.ts';

const PATIENCE_MS = 30_000;
const QUIET_MS = 100;
/** A cluster with threads looks more often, which would cost most of the time here. */
const POLL_INTERVAL_MS = 50;
/** The helpers that take their deadline from the real clock must not reach it. */
const NEVER = { timeoutMs: 600_000 };

export const onSimulatedStage: OnStage = (plan, work) => {
  const time = new VirtualTime(plan.seed);
  const start = async () => {
    const { cluster, brokers } = await startCluster(plan, time);
    const network: Network = {
      brokerIds: brokers.ids,
      sleep: (ms) => time.sleep(ms),
      unixMs: () => time.unixMs(),
      connect(id, onData, onClosed) {
        const { instance } = brokers.get(id);
        if (instance !== null && brokers.get(id).hasJoined) return instance.accept(onData, onClosed);
        time.after(1, onClosed);
        return { write: () => undefined, close: () => undefined };
      },
    };
    return work({
      cluster,
      network,
      patienceMs: PATIENCE_MS,
      idleTimeoutMs: IDLE_TIMEOUT_MS,
      registry: null,
      async producer(each) {
        const producer = new WireProducer(network, each);
        await producer.renew();
        return producer;
      },
      reader: (each, reading) => Promise.resolve(startReader(network, each, reading)),
    });
  };
  return time.run(start());
};

async function startCluster(plan: Plan, time: VirtualTime) {
  const metadata = new ControlledMetadata(time);
  const store = metadata.connect();
  const brokers = new SimulatedBrokers({ plan, time, metadata, store });
  await Promise.all(brokers.ids.map((id) => brokers.restart(brokers.get(id))));
  const within = (ms: number | undefined, what: string) => deadlineIn(ms ?? PATIENCE_MS, null, what, time);
  const state = new IsolationState(store);
  const watched = { store, brokers, state, clock: time, sleep: (ms: number) => time.sleep(ms) };
  const own = connectOwnCluster(
    { application: { brokers, isolation: state }, options: { proposalTimeoutMs: NEVER.timeoutMs } } as never,
    () => store.groups,
    time,
  );
  const reach = (timeoutMs?: number): HelperContext => {
    const deadline = within(timeoutMs, 'result');
    return {
      ...own,
      createPollDelay() {
        const rest = createPollDelay(watched);
        return () => rest().then(() => checkDeadline(deadline));
      },
    };
  };
  const topic = (name: string, timeoutMs?: number) => {
    const reached = reach(timeoutMs);
    return withTrace(createTopic(reached, name, []), reached, brokers as never);
  };
  const until = async <Value>(poll: () => Value | null | Promise<Value | null>): Promise<Value> => {
    for (const deadline = within(PATIENCE_MS, 'result'); ;) {
      const value = await poll();
      if (value !== null) return value;
      checkDeadline(deadline);
      await time.sleep(POLL_INTERVAL_MS);
    }
  };
  const registry = {
    topics: () => Promise.resolve([]),
    needsReset: () => false,
    resetWith: (work: () => Promise<void>) => work(),
  };
  let baseline: BaselineContent | null = null;
  const reset = () => brokers.reset(baseline?.metadata).then(() => state.noteEmptied(brokers.clientUses()));
  const cluster: TestedCluster = {
    store: () => store,
    topic: (name) => ({
      send: (messages, options) => topic(name, options?.timeoutMs).send(messages as never, NEVER),
      messages: ((options?: { timeoutMs?: number }) => topic(name, options?.timeoutMs).messages(NEVER)) as never,
      empty: (options) => topic(name, options?.timeoutMs).empty(NEVER),
    }),
    broker: (id) => ({
      kill: () => brokers.get(id).kill(),
      pause: () => brokers.get(id).pause(),
      restart: (options) => brokers.restart(brokers.get(id), options),
    }),
    age: (ms) => age({ ...watched, until, deadline: within(PATIENCE_MS, 'ageing') }, ms),
    moveLeader: (place) => moveLeader(brokers, store, place, undefined),
    evictMember: (groupId) => evictMember(store, groupId, undefined),
    disturbRequests: (fault) =>
      brokers.disturbances.disturb(fault, until, { kafkaVersion: undefined, store: () => store }),
    consumerGroups: () => consumerGroups(store.groups, (partitions) => brokers.endOffsets(partitions)),
    waitForGroup: (groupId, options) => waitForGroup(reach(options?.timeoutMs), groupId, NEVER),
    waitForConsumers: (groupId, options) => waitForConsumers(reach(options?.timeoutMs), groupId, NEVER),
    waitForIdle: ({ timeoutMs, ...exact }) =>
      waitForIdle({ ...watched, ...exact }, exact.waitForCommits ? 0 : QUIET_MS, within(timeoutMs, 'idle cluster')),
    async setBaseline() {
      baseline = { metadata: (await store.query({ type: 'baseline' })).value as MetadataBaseline, schemas: [] };
    },
    async clear({ idleTimeoutMs, ...exact }) {
      brokers.clientUses().forgetAbsent();
      const deadline = within(RETRY_TIMEOUT_MS, 'cleared cluster');
      return {
        busy: await clearCluster({
          ...watched,
          ...exact,
          registry,
          baseline,
          idleTimeoutMs,
          quietMs: exact.waitForCommits ? 0 : QUIET_MS,
          deadline,
        }),
      };
    },
    async reset({ rejoinTimeoutMs }) {
      await resetAndRejoin(watched, reset, rejoinTimeoutMs);
      brokers.clientUses().stopExpecting();
    },
  };
  return { cluster, brokers };
}
