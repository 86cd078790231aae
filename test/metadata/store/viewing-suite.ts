/**
 * Setup for tests of views, in addition to that for watches: views of fake nodes, and calls that the test answers
 * itself.
 */
import { must } from '../../../src/base/errors/assert.ts';
import type { MetadataStore } from '../../../src/metadata/store/metadata-store.ts';
import type { MetadataView } from '../../../src/metadata/store/metadata-view.ts';
import { withDeadline } from '../../support/deadline.ts';
import type { Bench } from '../../consensus/client/client-suite.ts';
import type { FakeNode } from '../../consensus/client/fake-node.ts';

export const epochIn = (view: MetadataView): number | undefined => view.getPartition('t', 0)?.leaderEpoch;

/** Opens a view of a store whose node answers the initial read with this index. */
export async function viewOf(node: FakeNode, store: MetadataStore, index = 2): Promise<MetadataView> {
  const view = store.view();
  const before = node.reads.length;
  await node.receivesReads(before + 1);
  node.reply(index, () => undefined);
  return withDeadline('a view', 60_000, view);
}

/** Whether the call has settled once all earlier messages have been handled. */
export async function isSettled(bench: Bench, node: FakeNode, call: Promise<unknown>): Promise<boolean> {
  let settled = false;
  const note = (): void => {
    settled = true;
  };
  call.then(note, note);
  const before = node.reads.length;
  const read = bench.read('whatever');
  await node.receivesReads(before + 1);
  node.reply(1, () => undefined);
  await read;
  return settled;
}

/** Answers the latest write. */
export function answerAt(node: FakeNode, index: number): void {
  const { session, sequence } = must(node.writes.at(-1), 'a write');
  node.postResults([{ session, sequence, index, result: { value: { id: index } } }]);
}

export function register(store: MetadataStore): Promise<unknown> {
  const call = store.registerBroker({ id: 9, addr: 'a:1' });
  // The test may handle the rejection later than it happens, or never.
  call.catch(() => undefined);
  return call;
}
