/** The queue of a session's delayed and late writes. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { WriteQueue } from '../../../src/cluster/faults/write-queue.ts';

const test = suite('write queue');

test('the writes behind a delayed one keep their order, and a new one does not visit them all', () => {
  const count = 1_000;
  const queue = new WriteQueue();
  const sent: number[] = [];
  let visits = 0;
  const delayed = { isLate: false, isReady: false, send: () => sent.push(0) };
  queue.add(delayed);
  for (let id = 1; id < count; id += 1) {
    const isLate = id % 2 === 0;
    const write = { isLate, isReady: !isLate, send: () => sent.push(id) };
    queue.add(new Proxy(write, { get: (target, name) => ((visits += 1), Reflect.get(target, name) as unknown) }));
  }
  assert.equal(sent, []);
  queue.release(delayed);
  assert.equal(sent, [...Array(count).keys()]);
  assert.ok(visits < 10 * count, `${visits} visits`);
});

test('a late write waits for the next write, and is then sent at once, before that one', () => {
  const queue = new WriteQueue();
  const sent: string[] = [];
  queue.add({ isLate: true, isReady: false, send: () => sent.push('late') });
  assert.equal(sent, []);
  queue.add({ isLate: false, isReady: true, send: () => sent.push('next') });
  assert.equal(sent, ['late', 'next']);
});

test.run();
