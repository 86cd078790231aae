/**
 * Calls through the library and HTTP agree with a plain model, on both engines, under faults, upgrades and changes of
 * members. A seed decides the calls and the order of the steps, but not the timing of the threads.
 *
 * @long Each run starts dozens of threads, and half of them restart a real etcd.
 */
import { suite } from 'uvu';
import { messageOf } from '../../src/base/errors/errors.ts';
import { createRandom } from '../../src/base/random/random.ts';
import { drawsOf, type Draw } from '../../src/simulation/workloads/user-options.ts';
import { withDeadline } from '../support/deadline.ts';
import { onEtcd } from '../support/etcd/stores-in-etcd.ts';
import { isInFull } from '../support/in-full.ts';
import { withDataDir } from '../support/storage/data-dirs.ts';
import { AccountsWorkload } from './accounts-workload.ts';
import { EtcdDeployment } from './etcd-deployment.ts';
import { MetadataWorkload } from './metadata-workload.ts';
import { RaftDeployment } from './raft-deployment.ts';
import type { Deployment } from './roles.ts';

const SEEDS = isInFull ? 6 : 1;
const STEP_DEADLINE_MS = 180_000;

const MACHINES = [
  { name: 'the metadata', version: null, Workload: MetadataWorkload },
  { name: 'a definition', version: 1, Workload: AccountsWorkload },
];

const test = suite('wiring against a model');
const withEtcd = onEtcd(test, 'the wiring on etcd');

function shuffled<Item>(draw: Draw, items: readonly Item[]): Item[] {
  const ranked = items.map((item) => ({ item, rank: draw.fraction() }));
  return ranked.sort((one, other) => one.rank - other.rank).map(({ item }) => item);
}

/** Every fault comes twice and every interlude once, in any order, and each with a round of calls. */
async function run(
  seed: number,
  { Workload }: (typeof MACHINES)[number],
  deploy: (draw: Draw) => Deployment,
): Promise<void> {
  const draw = drawsOf(createRandom(seed));
  const newDraw = (): Draw => drawsOf(createRandom(draw.integer(0, 2 ** 31)));
  const deployment = deploy(newDraw());
  const workload = new Workload(deployment, newDraw);
  const history: string[] = [];
  const step = async (name: string, ...parts: (() => Promise<void>)[]): Promise<void> => {
    history.push(name);
    await withDeadline(name, STEP_DEADLINE_MS, Promise.all(parts.map((part) => part())));
  };
  const faults = Object.entries(deployment.faults);
  const changes = shuffled(draw, [...faults, ...faults, ...Object.entries(deployment.interludes(workload))]);
  const rounds = shuffled(draw, changes.flatMap(() => Object.entries(workload.rounds)).slice(0, changes.length));
  try {
    await step('start', () => deployment.start());
    for (const [position, [name, change]] of changes.entries()) {
      const [calls, plain] = rounds[position] as (typeof rounds)[number];
      const round = (): Promise<void> => deployment.withDisturbedCalls?.(plain) ?? plain();
      if (name in deployment.faults) await step(`${name} during ${calls}`, change, round);
      else {
        await step(name, change);
        await step(calls, round);
      }
    }
    await step('finish', () => deployment.finish(workload));
  } catch (cause) {
    // The first failure matters more than one of the clean-up.
    await withDeadline('close', STEP_DEADLINE_MS, deployment.close()).catch(() => undefined);
    throw new Error(`${messageOf(cause)}\nSteps, the last one first: ${history.toReversed().join(', ')}`, { cause });
  }
  await step('close', () => deployment.close());
}

for (let seed = 1; seed <= SEEDS; seed += 1) {
  for (const [place, machine] of MACHINES.entries()) {
    const { name, version } = machine;
    test(`${name} on Raft, seed ${seed}`, () =>
      withDataDir((folder) => run(2 * seed + place, machine, (draw) => new RaftDeployment(folder, version, draw))));
    withEtcd(`${name} on etcd, seed ${seed}`, (etcd) =>
      run(2 * seed + place, machine, (draw) => new EtcdDeployment(etcd, version, draw)),
    );
  }
}

test.run();
