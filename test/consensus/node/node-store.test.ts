/** When a store sends the results of a committed batch, and when it may take a snapshot. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { packPayloads } from '../../../src/consensus/raft/entries.ts';
import { NodeStore, PULL_WINDOW_BYTES, type NodeStoreOptions } from '../../../src/consensus/node/node-store.ts';

const test = suite('node store');

function stepsOf(entries: number, answer: boolean, withSnapshots = false): string[] {
  const steps: string[] = [];
  const applyRuns: NodeStoreOptions['state']['applyRuns'] = (runs) =>
    runs.map(({ firstIndex, count }) => {
      steps.push(`apply ${count} from ${firstIndex}`);
      return { session: 'one', sequence: firstIndex, index: firstIndex };
    });
  const store = new NodeStore({ postNode: () => undefined } as never, {
    machine: {} as never,
    controller: null,
    pendingRules: () => null,
    publish: () => null,
    maxUnsplitEntries: 4,
    state: { appliedIndex: 0, applyRuns } as never,
    snapshotStore: { index: 0 } as never,
    snapshotTarget: { kind: 'none' },
    snapshotEntries: Infinity,
    callTimeoutMs: Infinity,
    pullWindowBytes: PULL_WINDOW_BYTES,
    postHost: ({ kind }) => steps.push(kind),
    isTracing: false,
  });
  if (withSnapshots) store.snapshots.applied = () => void steps.push('snapshot if due');
  const payloads = packPayloads(Array.from({ length: entries }, () => new Uint8Array(1)));
  store.receiveFromNode({ kind: 'committed', runs: [{ firstIndex: 1, term: 1, ...payloads }], answer, replayEnd: 0 });
  return steps;
}

test('the first half of a large batch is answered before the second half is applied', () => {
  assert.equal(stepsOf(5, true), ['apply 3 from 1', 'answers', 'apply 2 from 4', 'answers']);
});

test('a small batch is not split, nor one for which no client waits', () => {
  assert.equal(stepsOf(4, true), ['apply 4 from 1', 'answers']);
  assert.equal(stepsOf(5, false), ['apply 5 from 1']);
});

test('no snapshot lies between the halves of a batch', () => {
  assert.equal(stepsOf(5, true, true), ['apply 3 from 1', 'answers', 'apply 2 from 4', 'answers', 'snapshot if due']);
});

test.run();
