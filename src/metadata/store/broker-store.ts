/**
 * The metadata store as a broker's thread uses it. It has its own ports to every node, so calls, heartbeats and images
 * go on while the host's thread is blocked.
 */
import type { MessagePort } from 'node:worker_threads';
import type {
  GroupMethod,
  GroupValue,
  Quorum,
  QuorumNode,
  StoreResult,
  StoreCalls,
  StoreMethod,
  StoreValue,
} from './broker-calls.ts';
import { ClusterError, toErrorValue } from '../../base/errors/errors.ts';
import type { NodeToHost } from '../../consensus/ports/messages.ts';
import type { Member } from '../../consensus/raft/messages.ts';
import { Date } from '../../base/time/real-time.ts';
import type { GroupApi } from './group-calls.ts';
import type { MetadataStore } from './metadata-store.ts';
import { createMetadataStore } from './routed-store.ts';
import { createMetadataRouter, type MetadataRouter, type MetadataRouterOptions } from './metadata-router.ts';
import type { ViewFeed } from './view-feed.ts';
import { deadlineIn, endsBy } from '../../consensus/client/waiting.ts';

type NodeStatus = Extract<NodeToHost, { kind: 'status' }>['status'];

// The store's methods as a mapped type, so that the compiler ties each method name to its parameters and result.
type StoreTable = {
  [Method in StoreMethod]: (...parameters: Parameters<StoreCalls[Method]>) => Promise<StoreValue<Method>>;
};
type GroupTable = {
  [Method in GroupMethod]: (...parameters: Parameters<GroupApi[Method]>) => Promise<GroupValue<Method>>;
};

export class BrokerStore {
  readonly #router: MetadataRouter;
  readonly #store: MetadataStore & StoreCalls;
  readonly #feed: ViewFeed;
  readonly #quorumWaits = new Set<(quorum: Quorum) => void>();

  constructor(options: MetadataRouterOptions, onImage: ViewFeed['onImage']) {
    this.#router = createMetadataRouter(options);
    this.#store = Object.assign(createMetadataStore(this.#router), { describeQuorum: () => this.#describeQuorum() });
    this.#feed = this.#router.extension.views.join({ close: () => undefined }, null);
    this.#feed.onImage = onImage;
    // Follow only changes to the image. Otherwise each offset commit would wake every broker.
    this.#feed.want(0);
    this.#router.event.on('status', (id, { status }) => {
      for (const resolve of this.#quorumWaits) resolve(quorumOf(id, status));
    });
    this.#router.event.on('leadership', () => {
      if (this.#quorumWaits.size > 0) this.#router.requestLeaderStatus();
    });
  }

  attachNode(id: number, instanceId: number, nodePort: MessagePort, storePort: MessagePort): void {
    this.#router.attachNode({ id, instanceId, nodePort, storePort });
  }

  /** Asks for an image of this index, even if nothing in it has changed. */
  wantImage(index: number): void {
    this.#feed.want(index);
  }

  /** Rejects only because of a bug. */
  call<Method extends StoreMethod>(
    method: Method,
    parameters: Parameters<StoreCalls[Method]>,
  ): Promise<StoreResult<StoreValue<Method>>> {
    const store: StoreTable = this.#store;
    return answerOf(() => store[method](...parameters));
  }

  /** Rejects only because of a bug. */
  callGroups<Method extends GroupMethod>(
    method: Method,
    parameters: Parameters<GroupApi[Method]>,
  ): Promise<StoreResult<GroupValue<Method>>> {
    const groups: GroupTable = this.#store.groups;
    return answerOf(() => groups[method](...parameters));
  }

  /** Returns true once all earlier writes are applied, including those that had to read first. False: no quorum. */
  async drain(brokerId: number): Promise<boolean> {
    try {
      await this.#store.getBroker(brokerId);
      // Writes keep their order, and this one changes nothing.
      await this.#store.updateBroker(brokerId, {});
      return true;
    } catch (error) {
      if (error instanceof ClusterError) return false;
      throw error;
    }
  }

  close(): void {
    this.#router.stop();
  }

  /** As in Kafka, the leader describes all nodes. */
  #describeQuorum(): Promise<Quorum> {
    if (this.#router.leader() === null) throw this.#router.neverSent('Timeout');
    let wait: (quorum: Quorum) => void;
    const described = new Promise<Quorum>((resolve) => {
      wait = resolve;
      this.#quorumWaits.add(wait);
    });
    this.#router.requestLeaderStatus();
    const deadline = deadlineIn(this.#router.options.proposalTimeoutMs, null, "the leader's status");
    return endsBy(described, deadline).finally(() => this.#quorumWaits.delete(wait));
  }
}

async function answerOf<Value>(call: () => Promise<Value>): Promise<StoreResult<Value>> {
  try {
    return { value: await call() };
  } catch (error) {
    if (error instanceof ClusterError) return { error: toErrorValue(error) };
    throw error;
  }
}

function quorumOf(ownId: number, status: NodeStatus): Quorum {
  const {
    role,
    term,
    commitIndex,
    configuration: { voters, learners },
    followers,
  } = status;
  const describe = ({ id, incarnation }: Member, isVoter: boolean): QuorumNode => {
    if (id === ownId) return { id, isVoter, lastLogIndex: status.lastLogIndex };
    const follower = followers.find(({ member }) => member.incarnation === incarnation);
    return { id, isVoter, lastLogIndex: follower?.connected === true ? follower.matchIndex : null };
  };
  const nodes = [...voters.map((each) => describe(each, true)), ...learners.map((each) => describe(each, false))];
  nodes.sort((one, other) => one.id - other.id);
  return { leader: role === 'leader' ? ownId : null, term, commitIndex, nodes, askedAt: Date.now() };
}
