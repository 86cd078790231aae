/** The contract of an engine, for the embedded one: raft-nodes in threads, as a cluster's host starts them. */
import { createLinkMemory } from '../../../src/consensus/transport/link-recorder.ts';
import { randomUUID } from 'node:crypto';
import { MessageChannel } from 'node:worker_threads';
import { must } from '../../../src/base/errors/assert.ts';
import { defaultRaftLimits } from '../../../src/consensus/raft/limits.ts';
import type { Configuration } from '../../../src/consensus/raft/messages.ts';
import type { RaftStatus } from '../../../src/consensus/raft/status.ts';
import { createFilesInMemory } from '../../../src/consensus/storage/node-memory.ts';
import { PROTOCOL_VERSION, type Hello } from '../../../src/consensus/transport/messages.ts';
import type { RaftNodeControl } from '../../../src/consensus/ports/messages.ts';
import { createActorSystem, nextInstance, type Actor } from '../../../src/runtime/actor-system.ts';
import { eventually } from '../../support/deadline.ts';
import { engineContract } from './contract.ts';
import { TRAILING_ENTRIES, type Ground, type RunningEngine } from './ground.ts';
import type { ClusterActors } from '../../../src/cluster/hosts/cluster-actors.ts';

const TIMEOUT_MS = 5_000;
const ELECTION_TIMEOUT_MS = 150;
const HEARTBEAT_INTERVAL_MS = 30;

interface Node extends RunningEngine {
  readonly hello: Hello;
  readonly actor: Actor<ClusterActors['raft-node']>;
}

/** The cluster has one voter. A second node stays a learner until the test isolates the first one. */
class RaftGround implements Ground {
  readonly #clusterId = randomUUID();
  readonly #system = createActorSystem<ClusterActors>(null);
  readonly #nodes: Node[] = [];

  async first(): Promise<RunningEngine> {
    const node = this.#start(1, (hello) => ({ voters: [hello.member], learners: [] }));
    await node.actor.campaign();
    return node;
  }

  async another(): Promise<RunningEngine> {
    const first = this.#node(0);
    const node = this.#start(2, () => ({ voters: [], learners: [] }));
    await this.#link(first, node);
    await this.#change({ kind: 'addLearner', member: node.hello.member });
    return node;
  }

  async lastIndex(): Promise<number> {
    return (await this.#status()).lastLogIndex;
  }

  async trimmed(): Promise<boolean> {
    return (await this.#status()).firstLogIndex > 1;
  }

  /** Makes the second node a voter, and ends it: the first one then has no majority. */
  async isolate(): Promise<void> {
    await this.another();
    const other = this.#node(1);
    await this.#change({ kind: 'promote', member: other.hello.member });
    await other.actor.kill();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#system.close();
  }

  #node(place: number): Node {
    return must(this.#nodes[place], 'a node that was started');
  }

  #status(): Promise<RaftStatus> {
    return this.#node(0).actor.status();
  }

  #start(id: number, bootstrap: (hello: Hello) => Configuration): Node {
    const member = { id, incarnation: randomUUID() };
    const hello = { clusterId: this.#clusterId, protocolVersion: PROTOCOL_VERSION, member, instanceId: nextInstance() };
    const host = new MessageChannel();
    const store = new MessageChannel();
    const actor = this.#system.spawn('raft-node', {
      instanceId: hello.instanceId,
      name: `node ${id}`,
      callTimeoutMs: TIMEOUT_MS,
      config: {
        hello,
        files: createFilesInMemory({ clusterId: this.#clusterId, member }),
        bootstrap: bootstrap(hello),
        limits: { ...defaultRaftLimits, trailingEntries: TRAILING_ENTRIES },
        electionTimeoutMs: ELECTION_TIMEOUT_MS,
        heartbeatIntervalMs: HEARTBEAT_INTERVAL_MS,
        seed: id,
        linkMemory: createLinkMemory(),
      },
      ports: { host: host.port2, store: store.port2 },
    });
    const node = { hello, actor, host: host.port1, store: store.port1 };
    this.#nodes.push(node);
    return node;
  }

  async #link(...ends: readonly [Node, Node]): Promise<void> {
    const link = this.#system.spawn('transport-link', {
      name: 'link',
      callTimeoutMs: TIMEOUT_MS,
      config: { ends: [ends[0].hello.member.id, ends[1].hello.member.id], seed: 1, linkMemory: createLinkMemory() },
      ports: {},
    });
    for (const [place, { actor, hello }] of ends.entries()) {
      const { port1, port2 } = new MessageChannel();
      await link.attach(hello, port1);
      const peer = must(ends[1 - place], 'two ends').hello.member.id;
      await actor.attachLink(peer, port2);
    }
  }

  /** Repeats a change that is refused at first, because there is no leader yet, or the learner has not caught up. */
  async #change(change: Parameters<RaftNodeControl['changeMembership']>[0]): Promise<void> {
    const { actor } = this.#node(0);
    await eventually(async () => (await actor.changeMembership(change)) === null, `${change.kind} is done`);
  }
}

const contract = engineContract('embedded Raft', { open: () => Promise.resolve(new RaftGround()) });
contract.run();
