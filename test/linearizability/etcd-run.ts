/**
 * One run on a real etcd: clients of several processes, and a nemesis that kills members of etcd, holds back its
 * responses and closes stores. At the end it makes every available check, as in a run on a cluster's threads.
 */
import { must } from '../../src/base/errors/assert.ts';
import { createRandom, drawInteger, type Random } from '../../src/base/random/random.ts';
import { withDeadline } from '../support/deadline.ts';
import type { EtcdCluster, EtcdMember } from '../support/etcd/etcd-cluster.ts';
import { Clients } from './clients.ts';
import { EtcdProcesses, RELAYED_PROCESS } from './etcd-processes.ts';
import { examine, type Examination } from './examine.ts';
import type { HistoryOperation } from './history.ts';
import { metadataModel, type MetadataCall } from './metadata-model.ts';
import { createWorkload, visibleWrite, type Workload } from './workload.ts';

export interface EtcdRunOptions {
  readonly seed: number;
  readonly operations: number;
  readonly processes: number;
  readonly readsAre: 'linearizable' | 'local';
  /** By default, all. */
  readonly faults?: readonly string[];
}

export interface EtcdRun {
  readonly history: readonly HistoryOperation<MetadataCall>[];
  readonly faults: readonly string[];
  readonly unknownOutcomes: number;
  readonly examination: Examination<string>;
  /** One line for each problem. */
  readonly problems: readonly string[];
}

const RUN_TIMEOUT_MS = 300_000;
/** During a fault, this many attempts without an answer are enough. */
const UNANSWERED_ENOUGH = 12;
const HELD_ROUNDS = 8;
const READS_PER_ROUND = 3;

interface Scenario {
  readonly etcd: EtcdCluster;
  readonly processes: EtcdProcesses;
  readonly random: Random;
  readonly clients: Clients;
  readonly workload: Workload;
}

/** Starts a fault. Resolves with a function that ends it. */
type Fault = (scenario: Scenario) => Promise<() => Promise<unknown>>;

const FAULTS: Readonly<Record<string, Fault>> = {
  leaderKilled: async ({ etcd }) => kill([await etcd.leader()]),
  memberKilled: ({ etcd, random }) => kill([drawn(etcd.members, random)]),
  majorityKilled: ({ etcd }) => kill(etcd.members.slice(1)),
  allKilled: ({ etcd }) => kill(etcd.members),
  responsesHeld: readAroundWrites,
  storeClosed: ({ processes, random }) => close(processes, drawn(processes.nodeIds, random)),
  controllerClosed: async ({ processes, random }) =>
    close(processes, (await processes.controller()) ?? drawn(processes.nodeIds, random)),
};

export async function recordEtcdRun(etcd: EtcdCluster, options: EtcdRunOptions): Promise<EtcdRun> {
  const { seed, processes: count, readsAre } = options;
  const { endpoints } = etcd;
  const prefix = `/run-${seed}-${readsAre}`;
  await using processes = await EtcdProcesses.open({ endpoints, prefix, processes: count, readsAre });
  return await withDeadline(`run of seed ${seed}`, RUN_TIMEOUT_MS, exercise({ etcd, processes, options }));
}

async function exercise({
  etcd,
  processes,
  options,
}: {
  etcd: EtcdCluster;
  processes: EtcdProcesses;
  options: EtcdRunOptions;
}): Promise<EtcdRun> {
  const { seed, operations } = options;
  const workload = createWorkload(createRandom(seed + 1));
  const clients = new Clients(processes, workload, `run-${seed}`);
  await clients.prepare();
  const faults = Object.entries(FAULTS).filter(([name]) => options.faults?.includes(name) ?? true);
  const share = Math.ceil(operations / (2 * faults.length));
  const scenario = { etcd, processes, random: createRandom(seed), clients, workload };
  for (const [, fault] of shuffled(faults, scenario.random)) {
    clients.grant(share);
    await clients.flow(Math.floor(share / 3), UNANSWERED_ENOUGH);
    const end = await fault(scenario);
    clients.grant(share);
    await clients.flow(Math.floor(share / 2), UNANSWERED_ENOUGH);
    await end();
  }
  await clients.stop();
  await clients.conclude();
  const violations = [...clients.violations];
  await processes.equalState().catch((error: unknown) => {
    violations.push(error instanceof Error ? error.message : String(error));
  });
  const { history, unknownOutcomes } = clients;
  const examination = examine(history, metadataModel);
  const problems = [...examination.objections, ...violations, ...examination.missed];
  return { history, faults: faults.map(([name]) => name), unknownOutcomes, examination, problems };
}

/**
 * One process reads again and again while another writes, and gets etcd's responses only afterwards. On loopback, a
 * response would otherwise arrive before another write can be acknowledged, so it would never be outdated.
 */
async function readAroundWrites({ processes, clients, workload }: Scenario): ReturnType<Fault> {
  // The drawn calls would queue up in the held process, ahead of these reads.
  await clients.flow(Infinity, Infinity);
  for (let round = 0; round < HELD_ROUNDS; round += 1) {
    const release = processes.holdResponses();
    const reads: Promise<void>[] = [];
    for (let count = 0; count < READS_PER_ROUND; count += 1) {
      const { read, write } = visibleWrite(workload);
      reads.push(clients.call(RELAYED_PROCESS, read));
      await clients.call(RELAYED_PROCESS + 1, write);
    }
    release();
    await Promise.all(reads);
  }
  return () => Promise.resolve();
}

async function kill(members: readonly EtcdMember[]): Promise<() => Promise<unknown>> {
  await Promise.all(members.map((member) => member.kill()));
  return () => Promise.all(members.map((member) => member.start()));
}

async function close(processes: EtcdProcesses, id: number): Promise<() => Promise<unknown>> {
  await processes.close(id);
  return () => processes.reopen(id);
}

function drawn<Item>(items: readonly Item[], random: Random): Item {
  return must(items[drawInteger(random, 0, items.length)], 'within the list');
}

function shuffled<Item>(items: readonly Item[], random: Random): Item[] {
  const left = [...items];
  return items.map(() => must(left.splice(drawInteger(random, 0, left.length), 1)[0], 'one is left'));
}
