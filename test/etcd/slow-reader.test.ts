/**
 * A process stops while the others write more than the log keeps, and etcd compacts its history. Afterwards the process
 * reaches the same state, and its watch reports what is missing. A new process then joins by snapshot and log.
 * @proof It fills its log in a real etcd several times.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import { eventually } from '../support/deadline.ts';
import { compactEtcd } from '../support/etcd/etcd-gateway.ts';
import { StoreProcess } from '../support/etcd/store-process.ts';
import {
  checkWrites,
  clientsOf,
  controllerOf,
  equalStores,
  equalWatches,
  onEtcd,
  optionsAt,
  watchedUpTo,
  withStores,
  writeMark,
} from '../support/etcd/stores-in-etcd.ts';

const test = suite('a slow reader of the log in etcd');
const onCluster = onEtcd(test, 'a slow reader of the log in etcd');

const CLIENTS = 16;
const small = { snapshotEntries: 200, trailingEntries: 0 };

/**
 * The writer continues until a snapshot has replaced all entries that the slow process has not seen. `first` runs once
 * the slow process has stopped.
 */
async function writePast(slow: StoreProcess, writer: StoreProcess, first: () => Promise<void>): Promise<void> {
  const { appliedIndex } = await slow.store.dump({ state: false });
  slow.pause();
  await first();
  await writer.write(clientsOf(writer, CLIENTS));
  const isPast = async (): Promise<boolean> => (await writer.store.status()).snapshotIndex > appliedIndex + 400;
  await eventually(isPast, 'snapshots to be taken');
  await writer.rest();
}

for (const reconnects of [true, false]) {
  const how = reconnects ? 'that were trimmed, by a snapshot' : 'that are in the watch, though etcd has forgotten them';
  onCluster(`a process that was stopped catches up with entries ${how}`, (etcd) => {
    const prefix = reconnects ? '/trimmed' : '/forgotten';
    return withStores(etcd, prefix, { ...small, processes: 2 }, async (processes) => {
      const controller = await controllerOf(processes);
      const slow = must(
        processes.find((process) => process !== controller),
        'another process',
      );
      const { endpoint } = await slow.store.status();
      await Promise.all(processes.map((process) => process.watch(0)));
      await writePast(slow, controller, async () => {
        // Kills the member before any data wait in the connection to it.
        if (reconnects) await etcd.members.find((member) => member.endpoint === endpoint)?.kill();
      });
      if (!reconnects) await compactEtcd(endpoint);
      slow.resume();
      await equalStores(processes);
      await checkWrites(slow, controller, { clients: clientsOf(controller, CLIENTS) });
      const mark = await writeMark(controller);
      const { end } = await watchedUpTo(slow, mark);
      assert.is(end, reconnects ? 'Compacted' : null);
      if (end === null) await equalWatches(processes);

      const fresh = await StoreProcess.open('a fresh process', optionsAt(etcd, 0, { ...small, prefix }));
      try {
        await equalStores([controller, fresh]);
      } finally {
        await fresh.kill();
      }
    });
  });
}

test.run();
