/**
 * Conclave beside etcd: three `etcd` processes, and three nodes with synced files here. The same bytes are the value of
 * a key there and an opaque entry here. Both stay up and warm, and get their load in turns. etcd is driven through its
 * own Go client. Without Go it is driven through the Node client `etcd3`, which then limits its rates.
 */
import { must } from '../../src/base/errors/assert.ts';
import { startCluster } from '../../src/index.ts';
import { checkSyncsReachDisk, withDataDir } from '../load/data-dir.ts';
import { median, quantity, type Figure } from '../report/figure.ts';
import { contender, countText, inTurns, inTurnsByClients, turnsBesidePeer, type Contender } from '../load/in-turns.ts';
import { leaderChanges, registerBrokers } from '../load/leader-changes.ts';
import { opaqueEntry, startOpaqueCluster } from '../load/opaque-entries.ts';
import { findProgram, importInstalled, notInstalled } from './availability.ts';
import { startEtcd, type EtcdCluster, type InstalledEtcd } from './etcd-cluster.ts';
import { buildGoProgram, startGoPeer, type GoProgram } from './go-program.ts';
import { compareRates, withServers } from './side-by-side.ts';
import { startFloor } from '../floor.ts';

const keyCount = 1000;
const manyClients = 1024;
const readers = 64;
const state = { topics: 1, partitionsEach: 16 };
/** Goals: in multiples of etcd's rate. */
const goals = { opaque: { [manyClients]: 6, 1: 0.6 } as Record<number, number>, updateLeader: 2, reads: 2, ready: 0.4 };

interface Peer {
  readonly name: string;
  readonly put: Contender;
  readonly get: Contender;
}

/** `readyMs` is the time from the start to the first acknowledged write. */
interface Ready {
  readonly readyMs: number;
}

export async function measureEtcd({ quick }: { readonly quick: boolean }): Promise<Figure[]> {
  const program = findProgram('etcd');
  if (program === null) return [notInstalled('etcd', 'apt-get install etcd-server')];
  const library = await importInstalled(() => import('etcd3'));
  if (library === null) return [notInstalled('etcd', 'npm install --no-save etcd3@1.1.2')];
  checkSyncsReachDisk();
  return withDataDir(async (folder) => measure({ program, library }, await buildGoProgram(folder), quick));
}

async function measure(installed: InstalledEtcd, go: GoProgram, quick: boolean): Promise<Figure[]> {
  const etcdReady: Ready[] = [];
  const conclaveReady: Ready[] = [];
  const bareReady: Ready[] = [];
  // The time that a start of etcd takes varies sixfold.
  for (let start = 0; start < (quick ? 3 : 5); start += 1) {
    etcdReady.push(await startEtcdAlone(installed));
    conclaveReady.push(await startConclaveAlone());
    bareReady.push(await startBareThreads());
  }
  await using etcd = await startEtcd(installed);
  using goClient = 'path' in go ? startGoPeer(go.path, 'etcd', etcd.endpoint) : null;
  const { put, get } =
    goClient === null ? throughEtcd3(etcd) : { put: goClient.contender('write'), get: goClient.contender('read') };
  const peer = {
    name: goClient === null ? 'etcd through etcd3' : 'etcd',
    put: withServers(put, etcd.processes),
    get: withServers(get, etcd.processes),
  };
  return [
    ...('path' in go ? [] : [notInstalled("etcd's Go client", go.advice)]),
    ...(await withDataDir((dataDir) => compareWrites(peer, dataDir, quick))),
    ...(await withDataDir((dataDir) => compareMetadata(peer, dataDir, quick))),
    ...readyFigures(etcdReady, conclaveReady, bareReady, etcd.version),
  ];
}

async function startEtcdAlone(installed: InstalledEtcd): Promise<Ready> {
  await using etcd = await startEtcd(installed);
  return { readyMs: etcd.readyMs };
}

async function startBareThreads(): Promise<Ready> {
  await using floor = await startFloor();
  return { readyMs: floor.upMs };
}

function startConclaveAlone(): Promise<Ready> {
  return withDataDir(async (dataDir) => {
    const startedAt = performance.now();
    await using cluster = await startOpaqueCluster({ dataDir });
    await cluster.propose(opaqueEntry);
    return { readyMs: performance.now() - startedAt };
  });
}

function throughEtcd3({ client }: EtcdCluster): Record<'put' | 'get', Contender> {
  const nextKey = inTurn(keyCount);
  const value = Buffer.from(opaqueEntry);
  return {
    put: contender(() => client.put(nextKey()).value(value).exec()),
    get: contender(() => client.get(nextKey()).buffer()),
  };
}

/** Returns `count` keys in turn, again and again. */
function inTurn(count: number): () => string {
  const keys = Array.from({ length: count }, (_, number) => `key-${String(number).padStart(4, '0')}`);
  let next = 0;
  return () => {
    const key = must(keys[next % count], 'there are so many');
    next += 1;
    return key;
  };
}

async function compareWrites({ name: peer, put }: Peer, dataDir: string, quick: boolean): Promise<Figure[]> {
  await using cluster = await startOpaqueCluster({ dataDir });
  const sides = { ofPeer: put, ofConclave: contender(() => cluster.propose(opaqueEntry)) };
  const chart = 'throughput-by-clients';
  const figures: Figure[] = [];
  // The most clients come first, since they warm the code up soonest.
  const counts = quick ? [manyClients, 1] : [manyClients, 256, 1];
  for (const [clients, results] of await inTurnsByClients(sides, counts, turnsBesidePeer(quick))) {
    const timesAtLeast = goals.opaque[clients];
    figures.push(
      ...compareRates({
        work: `writes of 128 bytes, fsync, ${countText(clients)}`,
        peer,
        ...results,
        ...(timesAtLeast === undefined ? {} : { timesAtLeast }),
        charts: {
          ofConclave: { chart, series: 'Conclave, fsync', at: clients },
          ofPeer: { chart, series: `${peer}, fsync`, at: clients },
        },
      }),
    );
  }
  return figures;
}

async function compareMetadata({ name: peer, put, get }: Peer, dataDir: string, quick: boolean): Promise<Figure[]> {
  await using cluster = await startCluster({ nodes: 3, dataDir });
  const store = cluster.store();
  await registerBrokers(store);
  const { call } = await leaderChanges(store, 'etcd', state);
  const [topic] = await store.listTopics();
  const { name } = must(topic, 'it has been created');
  const read = contender(() => store.getPartition(name, 0));
  const turns = turnsBesidePeer(quick);
  return [
    ...compareRates({
      work: `update leader, fsync, ${countText(manyClients)}`,
      peer: `${peer}'s puts`,
      ...(await inTurns({ ofPeer: put, ofConclave: contender(call) }, manyClients, turns)),
      timesAtLeast: goals.updateLeader,
    }).slice(1), // an earlier figure shows the peer's rate
    ...compareRates({
      work: `linearizable reads, ${countText(readers)}`,
      peer,
      ...(await inTurns({ ofPeer: get, ofConclave: read }, readers, turns)),
      timesAtLeast: goals.reads,
    }),
  ];
}

function readyFigures(
  ofEtcd: readonly Ready[],
  ofConclave: readonly Ready[],
  bare: readonly Ready[],
  version: string,
): Figure[] {
  const work = 'start to first acknowledged write, fsync';
  const of = (starts: readonly Ready[]): Pick<Figure, 'value' | 'unit' | 'repeats'> => {
    const repeats = starts.map(({ readyMs }) => readyMs);
    return { value: median(repeats), unit: 'ms', repeats };
  };
  const etcd = of(ofEtcd);
  const conclave = of(ofConclave);
  const ofFloor = `nine bare threads reach ${quantity(etcd.value / of(bare).value, 'x')}`;
  return [
    { name: `${work}: etcd`, ...etcd, isReference: true, note: `etcd ${version}; at times it needs a second election` },
    { name: `${work}: Conclave`, ...conclave, note: '' },
    {
      name: `${work}: times faster than etcd`,
      value: etcd.value / conclave.value,
      unit: 'x',
      goal: { atLeast: goals.ready },
      note: `medians of ${ofEtcd.length}, in turns; ${ofFloor}`,
    },
  ];
}
