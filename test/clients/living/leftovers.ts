/** What a careless test leaves behind for the next one: unread messages, or a dead broker. */
import { must } from '../../../src/base/errors/assert.ts';
import type { Cluster } from '../../../src/index.ts';
import { ask, findCoordinator } from '../../support/kafka/kafka-client.ts';
import type { ServiceProcess } from './service-process.ts';

export interface Scenario {
  readonly cluster: Cluster;
  readonly service: ServiceProcess;
  /** The partition to which this leftover applies. */
  readonly partition: number;
}

export interface Leftover {
  readonly name: string;
  leave(scenario: Scenario): Promise<void>;
  /** The clear() after it does not wait, and the service goes on only once the next orders are there. */
  readonly freezes?: true;
  readonly killsBroker?: true;
}

export const WAIT = { timeoutMs: 60_000 };

async function sendUnwanted({ cluster, partition }: Scenario): Promise<void> {
  await cluster.topic('orders').send(['one', 'two'].map((key) => ({ key, value: `unwanted ${key}`, partition })));
}

async function delayFetches(scenario: Scenario): Promise<void> {
  const { cluster, partition } = scenario;
  const fetches = { api: 'Fetch', topic: 'orders', partition } as const;
  const fault = await cluster.disturbRequests({ ...fetches, delayMs: 600_000, count: Infinity });
  await fault.fired(WAIT);
  await sendUnwanted(scenario);
}

/** The service freezes before it gets an empty response, so no fetch is left that could bring it the orders. */
async function freezeBehind(scenario: Scenario): Promise<void> {
  const { cluster, service, partition } = scenario;
  const fetches = { api: 'Fetch', topic: 'orders', partition } as const;
  const fault = await cluster.disturbRequests({ ...fetches, afterEffect: true, hold: () => service.freeze() });
  await fault.answered(WAIT);
  await sendUnwanted(scenario);
}

async function killLeader({ cluster, partition }: Scenario, topic: string): Promise<void> {
  const { leader } = must(await cluster.store().getPartition(topic, partition), 'a partition');
  await cluster.broker(leader).kill();
}

async function killCoordinator({ cluster }: Scenario): Promise<void> {
  const request = { key: 'billing', keyType: 0, coordinatorKeys: [] };
  const { nodeId } = await ask(cluster.bootstrapServers[0], findCoordinator, request, 3);
  await cluster.broker(nodeId).kill();
}

export const LEFTOVERS: readonly Leftover[] = [
  { name: 'orders in flight', leave: sendUnwanted },
  { name: 'orders that a frozen service has not read', leave: freezeBehind, freezes: true },
  { name: 'a dead leader of orders', leave: (scenario) => killLeader(scenario, 'orders'), killsBroker: true },
  { name: 'orders behind a delayed fetch', leave: delayFetches },
  { name: 'a dead coordinator', leave: killCoordinator, killsBroker: true },
  {
    name: 'a dead leader of bills, and orders in flight',
    async leave(scenario) {
      await killLeader(scenario, 'bills');
      await sendUnwanted(scenario);
    },
    killsBroker: true,
  },
];
