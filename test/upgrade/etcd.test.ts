/**
 * Rules of a log in a real etcd, which processes of several versions may apply. An existing log keeps its rules until
 * `upgradeRules`, and a new one begins with the newest.
 * @long Processes of two versions share a log in a real etcd.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { describeOlderFormat } from '../../src/cli/output/engine-text.ts';
import { must } from '../../src/base/errors/assert.ts';
import { resolveAccess } from '../../src/etcd/connect-options.ts';
import { EntryKind, packPayloads } from '../../src/consensus/raft/entries.ts';
import { afterAll, encodeBatch, encodeHead, headAfter, keys, logKey } from '../../src/etcd/log/layout.ts';
import { get, put, unconditional } from '../../src/etcd/log/kv.ts';
import {
  connectStateMachine,
  connectStore,
  migrateFromEtcd,
  migrateToEtcd,
  upgradeRules,
  type ClusterError,
  type ConnectedStore,
  type EtcdPlace,
} from '../../src/index.ts';
import { withEtcdKeys, type EtcdKeys } from '../../src/etcd/migration/etcd-keys.ts';
import { METADATA, readStateInEtcd } from '../../src/etcd/migration/state-in-etcd.ts';
import { NEWEST_RULES } from '../../src/base/versions/rules.ts';
import { canonicalJson } from '../../src/consensus/state-machine/canonical-json.ts';
import { name as scripted, scriptedMachine } from '../cluster/replicas/scripted-machine.ts';
import { codeOf, withCluster } from '../support/clusters.ts';
import { runCommand } from '../support/cli/command.ts';
import { withUp } from '../support/cli/up.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { withDeadline } from '../support/deadline.ts';
import type { EtcdCluster } from '../support/etcd/etcd-cluster.ts';
import { onEtcd } from '../support/etcd/stores-in-etcd.ts';
import { readEtcdFixture, readFolderFixture, restoreFiles } from './fixture.ts';

const test = suite('rules of a log in etcd');
const withEtcd = onEtcd(test, 'new rules on a log in etcd', { size: 1 });

const COMMIT = '90c3779';
/** This broker shut down when the fixtures were made. */
const BROKER = { id: 4, addr: 'broker-4:9092' };

const at = ({ endpoints }: EtcdCluster, prefix: string): EtcdPlace => ({ endpoints, prefix });

const onKeys = <T>(place: EtcdPlace, work: (etcd: EtcdKeys) => Promise<T>): Promise<T> =>
  withEtcdKeys(resolveAccess({ ...place }), work);

const rulesAt = async (place: EtcdPlace): Promise<number> =>
  (await onKeys(place, (etcd) => readStateInEtcd(etcd, METADATA))).machine.image().rules;

/** Restores the log that an older program left. */
async function restoreLog(place: EtcdPlace): Promise<void> {
  const stored = Object.entries(readEtcdFixture(COMMIT).keys);
  await onKeys(place, async (etcd) => {
    for (const [key, value] of stored) await etcd.txn(unconditional(put(key, Buffer.from(value, 'base64'))));
  });
}

async function withStores(
  place: EtcdPlace,
  count: number,
  body: (...stores: ConnectedStore[]) => Promise<void>,
): Promise<void> {
  const opened = Array.from({ length: count }, () => connectStore({ engine: 'etcd', ...place }));
  const stores = await Promise.all(opened);
  try {
    await withDeadline('use of the stores', 30_000, body(...stores));
  } finally {
    await Promise.all(stores.map((store) => store.close()));
  }
}

const first = (stores: readonly ConnectedStore[]): ConnectedStore => must(stores[0], 'a store');

/** The hashes after a linearizable read at each store, so that none lags. */
async function hashes(stores: readonly ConnectedStore[]): Promise<string[]> {
  await Promise.all(stores.map((store) => store.health()));
  const dumps = await Promise.all(stores.map((store) => store.dump({ state: false })));
  return dumps.map(({ appliedIndex, stateHash }) => `${appliedIndex} ${stateHash}`);
}

withEtcd('up names the step for a log with older rules', async (etcd) => {
  const place = at(etcd, '/shown');
  await restoreLog(place);
  await withUp(['--engine=etcd', '--endpoints', etcd.endpoints.join(), '--prefix=/shown'], (up) =>
    up.waitForOutput('the step', (_, stderr) => /run: conclave upgrade --endpoints \S+ --prefix \/shown/.test(stderr)),
  );
});

withEtcd('with bytes, only a prefix of an earlier release has an older format, until upgrade()', async (etcd) => {
  const location = { firstIndex: 1, term: 0, batch: 'first', previous: '', writer: 'earlier', changesRules: false };
  const batch = { ...packPayloads([Uint8Array.of(EntryKind.noOp)]), ...location };
  const head = put(keys.head, must(encodeHead(headAfter(batch), scripted), 'a head'));
  await onKeys(at(etcd, '/old-bytes'), (old) =>
    old.txn(unconditional(head, put(logKey(1), encodeBatch(batch, scripted)))),
  );
  for (const [prefix, expected] of Object.entries({ '/old-bytes': true, '/new-bytes': undefined })) {
    await using replica = await connectStateMachine({
      engine: 'etcd',
      ...at(etcd, prefix),
      stateMachine: scriptedMachine,
    });
    assert.is((await replica.status()).hasOlderFormat, expected);
    await replica.upgrade();
    assert.is((await replica.status()).hasOlderFormat, undefined);
  }
});

withEtcd('an existing log keeps its rules until it is upgraded, which can happen while it is in use', async (etcd) => {
  const place = at(etcd, '/upgraded');
  await restoreLog(place);
  await withStores(place, 2, async (...stores) => {
    assert.is(canonicalJson((await first(stores).dump()).state), canonicalJson(readEtcdFixture(COMMIT).replayed.state));
    const next = { ...BROKER, incarnationId: 'next' };
    for (const store of stores) assert.is(await codeOf(store.registerBroker(next)), 'BrokerExists');
    assert.is(await rulesAt(place), 0);
    const status = await must(stores[0], 'a store').status();
    assert.match(describeOlderFormat(status, 'URL') ?? '', /run: conclave upgrade --endpoints http\S+ --prefix \//);
    assert.match(describeOlderFormat(status, 'URL', 'a machine with bytes') ?? '', 'call upgrade()');

    const report = await upgradeRules(place);
    assert.equal([report.from, report.to, report.changes.length], [0, NEWEST_RULES, NEWEST_RULES]);
    assert.equal(await upgradeRules(place), { from: NEWEST_RULES, to: NEWEST_RULES, changes: [] });

    const [, second] = stores;
    assert.is((await must(second, 'a store').registerBroker(next)).status, 'alive');
    assert.is((await must(second, 'a store').status()).hasOlderFormat, undefined);
    assert.is(new Set(await hashes(stores)).size, 1);
    await withStores(place, 1, async (late) => {
      assert.is(new Set(await hashes([...stores, must(late, 'a store')])).size, 1);
    });
  });
});

withEtcd('a write with a condition is refused until the upgrade, and never runs without it', async (etcd) => {
  const place = at(etcd, '/conditions');
  await restoreLog(place);
  await withStores(place, 1, async (...stores) => {
    const store = first(stores);
    const before = must(await store.getBroker(BROKER.id), 'the broker');
    const move = (rack: string) => store.updateBroker(BROKER.id, { rack: 'moved' }, { expect: { rack } });
    for (const rack of [before.rack, 'other']) {
      const { code, message } = (await move(rack).catch((error: unknown) => error)) as ClusterError;
      assert.is(code, 'UnknownOperation');
      assert.match(message, /needs version 17 .* conclave upgrade/);
    }
    assert.equal(await store.getBroker(BROKER.id), before);
    await upgradeRules(place);
    assert.is(await codeOf(move('other')), 'StaleEpoch');
    assert.is((await move(before.rack)).rack, 'moved');
  });
});

withEtcd('a new log begins with the newest rules', async (etcd) => {
  const place = at(etcd, '/new');
  await withStores(place, 2, async (...stores) => {
    const store = first(stores);
    await store.registerBroker({ ...BROKER, incarnationId: 'first' });
    await store.updateBroker(BROKER.id, { status: 'draining' });
    assert.is((await store.registerBroker({ ...BROKER, incarnationId: 'second' })).status, 'alive');
  });
  assert.is(await rulesAt(place), NEWEST_RULES);
});

withEtcd('older programs refuse the header of a batch with new rules', async (etcd) => {
  const place = at(etcd, '/refused');
  await restoreLog(place);
  await upgradeRules(place);
  const range = get(keys.log, { to: afterAll(keys.log) });
  const { found } = await onKeys(place, (opened) => opened.txn(unconditional(range)));
  const headers = must(found[0], 'a range').map(({ value }) => {
    const [line = ''] = Buffer.from(value).toString('latin1').split('\n', 1);
    return JSON.parse(line) as { firstIndex?: number };
  });
  // Commit 90c3779 refuses a batch whose `firstIndex` is not a number.
  assert.equal(
    headers.map(({ firstIndex }) => typeof firstIndex),
    headers.map((_, position) => (position === headers.length - 1 ? 'undefined' : 'number')),
  );
});

withEtcd('a state keeps its rules on its way from an old folder to etcd, and a folder then gets the newest', (etcd) =>
  withDataDir((dataDir) =>
    withDataDir(async (parent) => {
      const place = at(etcd, '/moved');
      restoreFiles(readFolderFixture(COMMIT, 3).files, dataDir);
      const there = await migrateToEtcd(dataDir, place);
      assert.equal([there.equal, await rulesAt(place)], [true, 0]);
      const back = await migrateFromEtcd(place, `${parent}/back`);
      assert.equal([back.equal, back.target.stateHash], [true, there.source.stateHash]);
      await withCluster('moved', { dataDir: `${parent}/back` }, async (cluster) => {
        await cluster.store().registerBroker({ ...BROKER, incarnationId: 'next' });
      });
      const again = at(etcd, '/moved-again');
      assert.ok((await migrateToEtcd(`${parent}/back`, again)).equal);
      assert.is(await rulesAt(again), NEWEST_RULES);
    }),
  ),
);

withEtcd('conclave upgrade reports the changes, that there are none, or that there is no log', async (etcd) => {
  const place = at(etcd, '/command');
  await restoreLog(place);
  const words = ['upgrade', '--endpoints', etcd.endpoints.join(), '--prefix'];
  const changed = await runCommand([...words, '/command']);
  assert.is(changed.exitCode, 0, changed.stderr);
  assert.match(
    changed.stdout,
    new RegExp(`^/command now has version ${NEWEST_RULES} of the rules; it had version 0\n.`),
  );
  const same = await runCommand([...words, '/command']);
  assert.equal([same.exitCode, same.stdout], [0, `/command already has the newest rules: version ${NEWEST_RULES}\n`]);
  const none = await runCommand([...words, '/none']);
  assert.is(none.exitCode, 1);
  assert.match(none.stderr, /^conclave: InvalidArgument: No log exists under the prefix \/none\/\. [^\n]+\n$/);
});

withEtcd('an upgrade that finds newer entries is appended after them', async (etcd) => {
  const place = at(etcd, '/busy');
  await restoreLog(place);
  await withStores(place, 1, async (...stores) => {
    const upgraded = new AbortController();
    const write = async (id: number): Promise<void> => {
      for (let count = 0; !upgraded.signal.aborted; count += 1) {
        await first(stores).updateBroker(id, { rack: `r${count}` });
      }
    };
    const writers = [1, 2, 5].map(write);
    const [upgrade] = await Promise.allSettled([upgradeRules(place)]);
    upgraded.abort();
    await Promise.all(writers);
    assert.is(upgrade.status, 'fulfilled');
    assert.is(await rulesAt(place), NEWEST_RULES);
  });
});

test.run();
