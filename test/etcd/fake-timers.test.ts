/** A store in etcd continues to work while a test suite uses fake timers. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connectStore } from '../../src/index.ts';
import { codeOf } from '../support/clusters.ts';
import { must } from '../../src/base/errors/assert.ts';
import { withFakeTimers } from '../support/runtime/fake-timers.ts';
import { onEtcd, optionsAt } from '../support/etcd/stores-in-etcd.ts';

const test = suite('fake timers and etcd');
const onCluster = onEtcd(test, 'fake timers', { size: 1 });

onCluster('a store opens, works, keeps its deadlines and closes', (etcd) =>
  withFakeTimers(async () => {
    const store = await connectStore(optionsAt(etcd, 0, {}));
    await Promise.all([1, 2].map((id) => store.registerBroker({ id, addr: `127.0.0.1:${9091 + id}` })));
    assert.is((await store.listBrokers()).length, 2);
    await must(etcd.members[0], 'the only one').kill();
    assert.is.not(await codeOf(store.registerBroker({ id: 3, addr: 'c:9092' }, { timeoutMs: 200 })), '');
    await store.close();
  }),
);

test.run();
