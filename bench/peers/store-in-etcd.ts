/**
 * The metadata store on etcd beside etcd itself, through the same client library and in the same run. With many writers
 * it shows what batching gains. With one it shows what a write costs beyond the single conditional transaction that it
 * consists of. A definition's commands are measured in the same turns.
 */
import { connectStateMachine, connectStore } from '../../src/index.ts';
import { contender, countText, inTurns, medianFigure, medianOf, rateFigure, rateOf, ratios } from '../load/in-turns.ts';
import jobs, { jobsMachine } from '../load/jobs-machine.ts';
import type { Figure } from '../report/figure.ts';
import { leaderChanges, registerBrokers } from '../load/leader-changes.ts';
import { opaqueEntry } from '../load/opaque-entries.ts';
import { findProgram, importInstalled, notInstalled } from './availability.ts';
import { startEtcd, type EtcdCluster } from './etcd-cluster.ts';

const manyClients = 256;
const keyCount = 1000;
const state = { topics: 1, partitionsEach: 16 };
const goals = { timesPuts: 5, timesTransaction: 2.3 };

export async function measureStoreInEtcd({ quick }: { readonly quick: boolean }): Promise<Figure[]> {
  const program = findProgram('etcd');
  if (program === null) return [notInstalled('the store on etcd', 'apt-get install etcd-server')];
  const library = await importInstalled(() => import('etcd3'));
  if (library === null) return [notInstalled('the store on etcd', 'npm install --no-save etcd3@1.1.2')];
  await using etcd = await startEtcd({ program, library });
  await using store = await connectStore({ engine: 'etcd', endpoints: [etcd.endpoint], prefix: '/bench' });
  await registerBrokers(store);
  const { call: write } = await leaderChanges(store, 'in-etcd', state);
  await using replica = await connectStateMachine({
    engine: 'etcd',
    endpoints: [etcd.endpoint],
    prefix: '/bench-jobs',
    stateMachine: jobsMachine,
  });
  const client = replica.client(jobs);
  await client.add(keyCount);
  let updates = 0;
  const update = (): Promise<unknown> => client.retry((updates += 1) % keyCount);
  const turns = { rounds: quick ? 3 : 7, runMs: quick ? 600 : 1_200 };
  const many = { put: contender(puts(etcd)), store: contender(write), definition: contender(update) };
  const ofMany = await inTurns(many, manyClients, turns);
  const alone = { transaction: contender(transactions(etcd)), store: contender(write), definition: contender(update) };
  const ofOne = await inTurns(alone, 1, turns);
  const { timesPuts, timesTransaction } = goals;
  const ofPuts = `puts, ${countText(manyClients)}`;
  const ofWrites = `update leader, ${countText(manyClients)}`;
  return [
    rateFigure(`${ofPuts}: etcd`, ofMany.put, {
      isReference: true,
      note: `etcd ${etcd.version}, three processes, through etcd3`,
    }),
    rateFigure(`${ofWrites}: Conclave on etcd`, ofMany.store),
    {
      name: `${ofWrites}: times etcd's puts`,
      unit: 'x',
      ...ratios(ofMany.store, ofMany.put, rateOf),
      goal: { atLeast: timesPuts },
      note: 'turn by turn',
    },
    rateFigure(`a definition's command, ${countText(manyClients)}: Conclave on etcd`, ofMany.definition),
    medianFigure(`conditional transaction, ${countText(1)}: etcd`, ofOne.transaction, { isReference: true }),
    medianFigure(`update leader, ${countText(1)}: Conclave on etcd`, ofOne.store),
    {
      name: `update leader, ${countText(1)}: times one conditional transaction`,
      unit: 'x',
      ...ratios(ofOne.store, ofOne.transaction, medianOf),
      goal: { atMost: timesTransaction },
      note: 'medians of latency, turn by turn',
    },
    medianFigure(`a definition's command, ${countText(1)}: Conclave on etcd`, ofOne.definition),
  ];
}

function puts({ client }: EtcdCluster): () => Promise<unknown> {
  const value = Buffer.from(opaqueEntry);
  let next = 0;
  return () => {
    next += 1;
    return client
      .put(`key-${next % keyCount}`)
      .value(value)
      .exec();
  };
}

/** The transaction of an append: it checks the head that was read, and writes the next head and an entry. */
function transactions({ client }: EtcdCluster): () => Promise<unknown> {
  const value = Buffer.from(opaqueEntry);
  let last = '';
  let next = 0;
  return async () => {
    next += 1;
    const head = `head ${next}`;
    const isHead = last === '' ? client.if('head', 'Version', '==', 0) : client.if('head', 'Value', '==', last);
    const { succeeded } = await isHead
      .then(client.put('head').value(head), client.put(`entry-${next}`).value(value))
      .commit();
    if (!succeeded) throw new Error('Unexpected write by another process.');
    last = head;
  };
}
