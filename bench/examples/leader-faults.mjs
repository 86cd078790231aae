// Latency while the Raft leader is away for a second: conclave bench ./leader-faults.mjs --rate 1000 --run-ms 3000
import { setTimeout as sleep } from 'node:timers/promises';

export async function setup({ store }) {
  await store.registerBroker({ id: 1, addr: 'broker-1:9092' });
  return { fault: undefined };
}

export async function afterRun({ cluster, state }) {
  await state.fault;
  await cluster.waitForHealthy();
}

export const teardown = ({ state }) => state.fault;

export const loads = [
  { name: 'leader paused', begin: 'pause', end: 'resume' },
  { name: 'leader killed', begin: 'kill', end: 'restart' },
].map(({ name, begin, end }) => ({
  name,
  async beforeRun({ cluster, state }) {
    const leader = await cluster.waitForLeader();
    // Not awaited here, so that the fault happens during the run.
    state.fault = sleep(200)
      .then(() => leader[begin]())
      .then(() => sleep(1000))
      .then(() => leader[end]());
  },
  operation: ({ store }, sequence) => store.updateBroker(1, { rack: `rack-${sequence}` }),
}));
