/**
 * Three processes write at once to one log in a real etcd. There is one order, no acknowledged write is lost, and none
 * is applied twice, even while members of etcd or the processes themselves are killed.
 * @proof Processes write to a real etcd while its members are killed.
 * @quick
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { SLOW_LINK } from '../support/etcd/relay.ts';
import {
  checkWrites,
  clientsOf,
  controllerOf,
  equalStores,
  equalWatches,
  onEtcd,
  withStores,
} from '../support/etcd/stores-in-etcd.ts';

const test = suite('several processes on one etcd');
const onCluster = onEtcd(test, 'several processes that write to one etcd');
const relayed = suite('kills of etcd and of stores, over a slow link');
const onRelayed = onEtcd(relayed, 'kills over a slow link', { link: SLOW_LINK });

const onBoth: typeof onCluster = (name, body) => {
  onCluster(name, body);
  onRelayed(name, body);
};

/** Writers in each process. */
const CLIENTS = 16;

onCluster('three processes write at once: one order, no write lost or repeated', (etcd) =>
  withStores(etcd, '/order', {}, async (processes) => {
    await Promise.all(processes.map((process) => process.watch(0)));
    await Promise.all(processes.map((process) => process.write(clientsOf(process, CLIENTS))));
    await Promise.all(processes.map((process) => process.acknowledges(100)));
    await Promise.all(processes.map((process) => process.rest()));
    await equalStores(processes);
    const changes = await equalWatches(processes);
    let writes = 0;
    for (const process of processes) {
      const clients = clientsOf(process, CLIENTS);
      await checkWrites(processes[0], process, { clients });
      writes += clients.length + 2 * process.acknowledged.length;
    }
    const ofClients = changes.filter(({ events }) => events.some(({ key }) => key.includes('client')));
    assert.is(ofClients.length, writes);
  }),
);

onBoth('when a member of etcd is killed, and then its leader, all processes continue', (etcd) =>
  withStores(etcd, '/members', {}, async (processes) => {
    await Promise.all(processes.map((process) => process.watch(0)));
    await Promise.all(processes.map((process) => process.write(clientsOf(process, CLIENTS))));
    await Promise.all(processes.map((process) => process.acknowledges(30)));
    const { endpoint } = await processes[1].store.status();
    for (const find of [() => etcd.members.find((member) => member.endpoint === endpoint), () => etcd.leader()]) {
      const member = await find();
      await member?.kill();
      await Promise.all(processes.map((process) => process.acknowledges(30)));
      await member?.start();
    }
    await Promise.all(processes.map((process) => process.rest()));
    await equalStores(processes);
    await equalWatches(processes);
    for (const process of processes) {
      await checkWrites(processes[0], process, { clients: clientsOf(process, CLIENTS) });
    }
  }),
);

onBoth('when the controller is killed with writes in flight, the others continue', (etcd) =>
  withStores(etcd, '/process', {}, async (processes) => {
    await Promise.all(processes.map((process) => process.write(clientsOf(process, 2 * CLIENTS))));
    await Promise.all(processes.map((process) => process.acknowledges(30)));
    const killed = await controllerOf(processes);
    await killed.kill();
    const left = processes.filter((process) => process !== killed);
    await Promise.all(left.map((process) => process.acknowledges(100)));
    const follower = await controllerOf(left);
    await Promise.all(left.map((process) => process.rest()));
    await equalStores(left);
    for (const process of processes) {
      const clients = clientsOf(process, 2 * CLIENTS);
      await checkWrites(follower, process, { clients, unfinished: process === killed });
    }
  }),
);

onCluster('a controller that was suspended is no longer the controller when it continues', (etcd) =>
  withStores(etcd, '/still', { processes: 2 }, async (processes) => {
    await Promise.all(processes.map((process) => process.write(clientsOf(process, CLIENTS))));
    await Promise.all(processes.map((process) => process.acknowledges(30)));
    const still = await controllerOf(processes);
    const others = processes.filter((process) => process !== still);
    still.pause();
    const next = await controllerOf(others);
    assert.ok(others.includes(next));
    await next.acknowledges(30);
    still.resume();
    await still.acknowledges(30);
    assert.is(await controllerOf(processes), next);
    await Promise.all(processes.map((process) => process.rest()));
    await equalStores(processes);
    for (const process of processes) await checkWrites(next, process, { clients: clientsOf(process, CLIENTS) });
  }),
);

test.run();
relayed.run();
