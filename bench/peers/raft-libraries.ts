/**
 * Conclave beside etcd-io/raft and hashicorp/raft. Each has three nodes in one process, with logs in memory. The nodes
 * of the libraries share their memory and pass pointers, where Conclave's threads exchange copies.
 */
import { startCluster, type Cluster } from '../../src/index.ts';
import { withDataDir } from '../load/data-dir.ts';
import {
  contender,
  countText,
  inTurnsByClients,
  rateFigure,
  rateOf,
  ratios,
  turnsBesidePeer,
  type Contender,
} from '../load/in-turns.ts';
import { leaderChanges, registerBrokers } from '../load/leader-changes.ts';
import leaders, { leadersMachine } from '../load/leaders-machine.ts';
import { opaqueEntry, startOpaqueCluster } from '../load/opaque-entries.ts';
import type { Figure } from '../report/figure.ts';
import { notInstalled } from './availability.ts';
import { buildGoProgram, startGoPeer } from './go-program.ts';

const LIBRARIES = ['etcd-io/raft', 'hashicorp/raft'] as const;
const CLIENT_COUNTS = [256, 1];
const STATE = { topics: 100, partitionsEach: 100 };

export function measureRaftLibraries({ quick }: { readonly quick: boolean }): Promise<Figure[]> {
  return withDataDir(async (folder) => {
    const program = await buildGoProgram(folder);
    if ('advice' in program) return [notInstalled(LIBRARIES.join(' and '), program.advice)];
    const turns = turnsBesidePeer(quick);

    const compare = async (load: string, operation: 'write' | 'updateLeader', own: Contender): Promise<Figure[]> => {
      using etcd = startGoPeer(program.path, 'etcd-io/raft');
      using hashicorp = startGoPeer(program.path, 'hashicorp/raft');
      const sides = {
        Conclave: own,
        'etcd-io/raft': etcd.contender(operation),
        'hashicorp/raft': hashicorp.contender(operation),
      };
      const figures: Figure[] = [];
      for (const [clients, results] of await inTurnsByClients(sides, CLIENT_COUNTS, turns)) {
        const work = `${load}, memory, ${countText(clients)}`;
        figures.push(rateFigure(`${work}: Conclave`, results.Conclave));
        for (const library of LIBRARIES) {
          const times = ratios(results.Conclave, results[library], rateOf);
          figures.push(rateFigure(`${work}: ${library}`, results[library], { isReference: true }));
          figures.push({ name: `${work}: times ${library}`, unit: 'x', ...times, note: 'turn by turn' });
        }
      }
      return figures;
    };

    await using opaque = await startOpaqueCluster({});
    const propose = contender(() => opaque.propose(opaqueEntry));
    const writes = await compare('writes of 128 bytes', 'write', propose);
    await using cluster = await startCluster({ nodes: 3 });
    await registerBrokers(cluster.store());
    const { call } = await leaderChanges(cluster.store(), 'topic', STATE);
    const changes = await compare('update leader on 10,000 partitions', 'updateLeader', contender(call));
    await using defined = await startCluster({ nodes: 3, stateMachine: leadersMachine });
    const commands = await compare("a definition's command", 'updateLeader', contender(await changesOf(defined)));
    return [...writes, ...changes, ...commands];
  });
}

/** The same changes as `peers/go/partitions.go` makes. */
async function changesOf(cluster: Cluster): Promise<() => Promise<unknown>> {
  const client = cluster.client(leaders);
  for (let topic = 0; topic < STATE.topics; topic += 1) await client.fill(`topic-${topic}`, STATE.partitionsEach);
  let sequence = 0;
  return () => {
    sequence += 1;
    const topic = `topic-${Math.floor(sequence / STATE.partitionsEach) % STATE.topics}`;
    const partition = sequence % STATE.partitionsEach;
    return client.change({ topic, partition, leader: 1 + (sequence % 3), leaderEpoch: sequence });
  };
}
