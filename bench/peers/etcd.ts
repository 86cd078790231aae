/**
 * Conclave beside etcd: three `etcd` processes, and three nodes with synced files here. The same bytes are the value of
 * a key there and an opaque entry here. They run in turns, each alone on the machine. etcd is driven through its own Go
 * client. Without Go it is driven through the Node client `etcd3`, which then limits its rates.
 */
import { must } from '../../src/errors/assert.js';
import { startCluster } from '../../src/index.js';
import { withDataDir } from '../load/data-dir.js';
import { median, quantity, type Figure } from '../report/figure.js';
import { contender, countText, type Contender } from '../load/in-turns.js';
import { leaderChanges, registerBrokers } from '../load/leader-changes.js';
import { opaqueEntry, startOpaqueCluster } from '../load/opaque-entries.js';
import { findProgram, importInstalled, notInstalled } from './availability.js';
import { startEtcd, type EtcdCluster, type InstalledEtcd } from './etcd-cluster.js';
import { buildGoProgram, startGoPeer, type GoProgram } from './go-program.js';
import { compareRates, loadsOf, ofLoad, runLoad, runLoads, type Load, type Run } from './side-by-side.js';
import { startFloor } from '../floor.js';

const keyCount = 1000;
const manyClients = 1024;
const readers = 64;
/** Further starts, besides those of the rounds, since the time that a start of etcd takes varies sixfold. */
const startsAlone = 2;
const state = { topics: 1, partitionsEach: 16 };
/** Goals: in multiples of etcd's rate. */
const goals = { opaque: { [manyClients]: 6, 1: 0.6 } as Record<number, number>, updateLeader: 2, reads: 2, ready: 0.4 };

interface Loads {
  /** The write loads, those with the most clients first. */
  readonly writes: readonly Load[];
  readonly reads: Load;
}
/** `readyMs` is the time from the start to the first acknowledged write. */
interface Ready {
  readonly readyMs: number;
}
interface EtcdRun extends Ready {
  readonly version: string;
  readonly writes: readonly Run[];
  readonly reads: Run;
}
interface ConclaveRun extends Omit<EtcdRun, 'version'> {
  readonly updateLeader: Run;
}

export async function measureEtcd({ quick }: { readonly quick: boolean }): Promise<Figure[]> {
  const program = findProgram('etcd');
  if (program === null) return [notInstalled('etcd', 'apt-get install etcd-server')];
  const library = await importInstalled(() => import('etcd3'));
  if (library === null) return [notInstalled('etcd', 'npm install --no-save etcd3@1.1.2')];
  return withDataDir(async (folder) => measure({ program, library }, await buildGoProgram(folder), quick));
}

async function measure(installed: InstalledEtcd, go: GoProgram, quick: boolean): Promise<Figure[]> {
  const runMs = quick ? 600 : 1200;
  const loads: Loads = {
    writes: loadsOf(quick ? [manyClients, 1] : [manyClients, 256, 1], runMs),
    reads: { clients: readers, runMs },
  };
  const etcdReady: Ready[] = [];
  const conclaveReady: Ready[] = [];
  const bareReady: Ready[] = [];
  for (let start = 0; start < startsAlone; start += 1) {
    etcdReady.push(await startEtcdAlone(installed));
    conclaveReady.push(await startConclave(() => Promise.resolve({})));
    bareReady.push(await startBareThreads());
  }
  const ofEtcd: EtcdRun[] = [];
  const ofConclave: ConclaveRun[] = [];
  const rounds = quick ? 1 : 3;
  for (let round = 0; round < rounds; round += 1) {
    ofEtcd.push(await runEtcd(installed, go, loads));
    ofConclave.push(await runConclave(loads));
  }
  const peer = 'path' in go ? 'etcd' : 'etcd through etcd3';
  return [
    ...('path' in go ? [] : [notInstalled("etcd's Go client", go.advice)]),
    ...writeFigures(peer, loads, ofEtcd, ofConclave),
    ...otherFigures(peer, ofEtcd, ofConclave),
    ...readyFigures([...etcdReady, ...ofEtcd], [...conclaveReady, ...ofConclave], bareReady, ofEtcd[0]?.version ?? ''),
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

/** Runs a cluster with synced files until `use` has ended. */
function startConclave<T>(use: (propose: () => Promise<unknown>) => Promise<T>): Promise<T & Ready> {
  return withDataDir(async (dataDir) => {
    const startedAt = performance.now();
    await using cluster = await startOpaqueCluster({ dataDir });
    const propose = (): Promise<unknown> => cluster.propose(opaqueEntry);
    await propose();
    const readyMs = performance.now() - startedAt;
    return { ...(await use(propose)), readyMs };
  });
}

async function runEtcd(installed: InstalledEtcd, go: GoProgram, loads: Loads): Promise<EtcdRun> {
  await using etcd = await startEtcd(installed);
  const { endpoint, processes, readyMs, version } = etcd;
  using goClient = 'path' in go ? startGoPeer(go.path, 'etcd', endpoint) : null;
  const { put, get } =
    goClient === null ? throughEtcd3(etcd) : { put: goClient.contender('write'), get: goClient.contender('read') };
  const writes = await runLoads(loads.writes, put, processes);
  return { readyMs, version, writes, reads: await runLoad(loads.reads, get, processes) };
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

async function runConclave(loads: Loads): Promise<ConclaveRun> {
  const opaque = await startConclave(async (propose) => ({ writes: await runLoads(loads.writes, contender(propose)) }));
  return withDataDir(async (dataDir) => {
    await using cluster = await startCluster({ nodes: 3, dataDir });
    const store = cluster.store();
    await registerBrokers(store);
    const { call } = await leaderChanges(store, 'etcd', state);
    const updateLeader = await runLoad(must(loads.writes[0], 'the most clients'), contender(call));
    const [topic] = await store.listTopics();
    const { name } = must(topic, 'it has been created');
    const reads = await runLoad(
      loads.reads,
      contender(() => store.getPartition(name, 0)),
    );
    return { ...opaque, updateLeader, reads };
  });
}

function writeFigures(
  peer: string,
  loads: Loads,
  ofEtcd: readonly EtcdRun[],
  ofConclave: readonly ConclaveRun[],
): Figure[] {
  return loads.writes.flatMap(({ clients }, load) => {
    const timesAtLeast = goals.opaque[clients];
    const chart = 'throughput-by-clients';
    return compareRates({
      work: `writes of 128 bytes, fsync, ${countText(clients)}`,
      peer,
      ofConclave: ofLoad(
        ofConclave.map(({ writes }) => writes),
        load,
      ),
      ofPeer: ofLoad(
        ofEtcd.map(({ writes }) => writes),
        load,
      ),
      ...(timesAtLeast === undefined ? {} : { timesAtLeast }),
      charts: {
        ofConclave: { chart, series: 'Conclave, fsync', at: clients },
        ofPeer: { chart, series: `${peer}, fsync`, at: clients },
      },
    });
  });
}

function otherFigures(peer: string, ofEtcd: readonly EtcdRun[], ofConclave: readonly ConclaveRun[]): Figure[] {
  const manyPuts = ofEtcd.map(({ writes }) => must(writes[0], 'the most clients'));
  return [
    ...compareRates({
      work: `update leader, fsync, ${countText(manyClients)}`,
      peer: `${peer}'s puts`,
      ofConclave: ofConclave.map(({ updateLeader }) => updateLeader),
      ofPeer: manyPuts,
      timesAtLeast: goals.updateLeader,
    }).slice(1), // the figure above shows the peer's rate
    ...compareRates({
      work: `linearizable reads, ${countText(readers)}`,
      peer,
      ofConclave: ofConclave.map(({ reads }) => reads),
      ofPeer: ofEtcd.map(({ reads }) => reads),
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
