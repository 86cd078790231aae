/** The setup of every client test: a router, fake nodes that end with the test, and writes of short texts. */
import * as assert from 'uvu/assert';
import { createMetadataStore } from '../../../src/metadata/store/routed-store.ts';
import type { MetadataStore } from '../../../src/metadata/store/metadata-store.ts';
import type { CallOptions, ReadOptions } from '../../../src/consensus/client/options.ts';
import { createProposer } from '../../../src/consensus/client/proposer.ts';
import type { EngineClient } from '../../../src/consensus/client/router-extension.ts';
import { createMetadataRouter, type MetadataRouter } from '../../../src/metadata/store/metadata-router.ts';
import type { ErrorCode } from '../../../src/base/errors/errors.ts';
import { ClusterError } from '../../../src/base/errors/errors.ts';
import { refuseMalformed } from '../../../src/metadata/apply.ts';
import { createRandom } from '../../../src/base/random/random.ts';
import { createMetadataMachine } from '../../../src/metadata/metadata-state-machine.ts';
import { createReplicatedState } from '../../../src/consensus/state-machine/exactly-once.ts';
import type { Clock } from '../../../src/base/time/clock.ts';
import { withDeadline } from '../../support/deadline.ts';
import { FakeNode } from './fake-node.ts';

const settleDeadlineMs = 10_000;

export class Bench {
  readonly router: MetadataRouter;
  readonly #nodes: FakeNode[] = [];
  readonly #proposer: ReturnType<typeof createProposer>;

  constructor(clock?: Clock, engine?: EngineClient) {
    // Calls without a deadline of their own outlast a test, so that no test passes only because of a default deadline.
    this.router = createMetadataRouter(
      { proposalTimeoutMs: 10 * settleDeadlineMs, random: createRandom(1), refuseMalformed, ...(engine && { engine }) },
      clock,
    );
    this.#proposer = createProposer(this.router);
  }

  node(id: number, instanceId = 1): FakeNode {
    const node = new FakeNode(this.router, id, instanceId);
    this.#nodes.push(node);
    return node;
  }

  write(text: string, options?: CallOptions): Promise<{ index: number; result: unknown }> {
    const outcome = this.#proposer.propose(Buffer.from(text), options);
    // The test may handle the rejection later than it happens.
    outcome.catch(() => undefined);
    return outcome;
  }

  read(text: string, options?: ReadOptions): Promise<unknown> {
    const outcome = this.#proposer.query(Buffer.from(text), options);
    outcome.catch(() => undefined);
    return outcome;
  }

  store(options: { node?: number } = {}): MetadataStore {
    return createMetadataStore(this.router, options);
  }

  end(): void {
    this.router.stop();
    for (const node of this.#nodes) node.close();
  }
}

/** Runs the test with its own bench, which is always ended. */
export function withBench(
  test: (bench: Bench) => Promise<void>,
  clock?: Clock,
  engine?: EngineClient,
): () => Promise<void> {
  return async () => {
    const bench = new Bench(clock, engine);
    try {
      await test(bench);
    } finally {
      bench.end();
    }
  };
}

/** Node 1 leads, with the metadata machine. */
export async function ledNode(bench: Bench): Promise<FakeNode> {
  const node = bench.node(1);
  node.state = createReplicatedState(createMetadataMachine(), { voters: [], learners: [] });
  await node.lead(1);
  return node;
}

/** The store of such a node, with three brokers. */
export async function storeWithBrokers(bench: Bench): Promise<MetadataStore> {
  await ledNode(bench);
  const store = bench.store();
  await Promise.all([1, 2, 3].map((id) => store.registerBroker({ id, addr: `host-${id}:9092`, rack: `r${id}` })));
  return store;
}

/** The ClusterError that the call rejects with. It must have this code. */
export async function rejection(call: Promise<unknown>, code: ErrorCode): Promise<ClusterError> {
  try {
    await withDeadline(`a call that ends with ${code}`, settleDeadlineMs, call);
  } catch (error) {
    assert.instance(error, ClusterError);
    assert.is((error as ClusterError).code, code, (error as ClusterError).message);
    return error as ClusterError;
  }
  throw new Error(`resolved, where ${code} was due`);
}
