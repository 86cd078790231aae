/** What a reset does to each node before its work, without threads. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { onRevivedNodes } from '../../../src/cluster/revive-nodes.ts';
import { deadlineIn } from '../../../src/consensus/client/waiting.ts';

async function callsFor(state: object): Promise<string[]> {
  const calls: string[] = [];
  const node = { id: 1, isEnding: false, paused: false, refusal: null, instance: {} as object | null, ...state };
  const handle = {
    kill() {
      calls.push('kill');
      node.instance = null;
    },
    resume: () => calls.push('resume'),
    restart: () => calls.push('restart'),
  };
  const cluster = { heal: () => undefined, node: () => handle };
  const host = {
    nodes: new Map([[1, node]]),
    application: { endFaults: () => undefined },
    checkMajority: () => undefined,
  };
  const work = async () => calls.push('work');
  await onRevivedNodes(cluster as never, host as never, deadlineIn(60_000, null, 'the reset'), work);
  return calls;
}

test('a running node stays, a paused one resumes, and a stopped one restarts', async () => {
  assert.equal(await callsFor({}), ['work']);
  assert.equal(await callsFor({ paused: true }), ['resume', 'work']);
  assert.equal(await callsFor({ instance: null }), ['restart', 'work']);
});

test('a node whose stop has begun is restarted, since it would end in the middle of the work', async () => {
  assert.equal(await callsFor({ isEnding: true }), ['kill', 'restart', 'work']);
});

test.run();
