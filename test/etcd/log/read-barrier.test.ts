/** Which response of etcd may confirm which reads, and that no read is left without an outcome. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { encodeHead, keys } from '../../../src/etcd/log/layout.ts';
import { Outbox } from '../../../src/etcd/log/outbox.ts';
import { ReadBarrier } from '../../../src/etcd/log/read-barrier.ts';

const test = suite('read barrier');

class Reader {
  readonly outbox = new Outbox();
  readonly outcomes: string[] = [];
  readonly #open: number[] = [];
  readonly barrier = new ReadBarrier({
    outbox: this.outbox,
    confirmed: (batches, { index }) => this.outcomes.push(...batches.map(({ batch }) => `${batch.id} at ${index}`)),
    failed: ({ kind }) => this.outcomes.push(kind),
  });

  /** Adds reads, and returns the number of open requests to etcd. */
  read(ids: readonly number[], patiently = false): number {
    for (const id of ids) this.barrier.wait({ batch: { id, requests: [] }, toController: false });
    this.barrier.flush(patiently);
    for (const effect of this.outbox.take()) if (effect.kind === 'request') this.#open.push(effect.id);
    return this.#open.length;
  }

  respond(index: number): void {
    const found = [[{ key: keys.head, value: encodeHead({ index, term: 1, batch: 'b' }) }]];
    this.outbox.takeWaiting(this.#open.shift() ?? 0)?.answered({ succeeded: true, revision: index, found } as never);
  }

  refuse(): void {
    this.outbox.takeWaiting(this.#open.shift() ?? 0)?.failed({ kind: 'noSpace', message: '' });
  }

  rejoin(): unknown {
    this.outbox.forgetAll();
    this.#open.length = 0;
    this.barrier.refuseAll();
    return this.outbox.take();
  }
}

test('a response confirms only the reads that arrived before its request, and the others share the next', () => {
  const reader = new Reader();
  assert.equal([reader.read([]), reader.read([1, 2]), reader.read([3]), reader.read([4])], [0, 1, 1, 1]);
  reader.respond(5);
  reader.read([]);
  reader.respond(9);
  assert.equal(reader.outcomes, ['1 at 5', '2 at 5', '3 at 9', '4 at 9']);
  assert.is(reader.read([]), 0);
});

test('reads outlast a refusal, and only their retry waits for the end of a pause', () => {
  const reader = new Reader();
  assert.is(reader.read([1], true), 1);
  reader.read([2]);
  reader.refuse();
  assert.equal([reader.read([], true), reader.read([])], [0, 1]);
  reader.respond(5);
  assert.equal(reader.outcomes, ['noSpace', '1 at 5', '2 at 5']);
  assert.is(reader.read([3], true), 1);
});

test('a rejoin hands every unconfirmed read back to the host, once', () => {
  const reader = new Reader();
  reader.read([1]);
  reader.read([2]);
  assert.equal(reader.rejoin(), [{ kind: 'toHost', message: { kind: 'readsRefused', batches: [1, 2] } }]);
  assert.equal(reader.rejoin(), []);
  reader.read([3]);
  reader.respond(5);
  assert.equal(reader.outcomes, ['3 at 5']);
});

test.run();
