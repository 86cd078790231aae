/** On etcd, the host passes a result on only once its hashes are stored. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { EngineMessage, PendingCalls } from '../../../src/consensus/client/router-extension.ts';
import type { ResultRun } from '../../../src/consensus/state-machine/result-runs.ts';
import { SharedLogClient } from '../../../src/etcd/shared-log-client.ts';

const test = suite('held results');

/** Writes are letters, and reads are digits. */
class Host {
  sent = '';
  readonly refused: number[] = [];
  readonly #client = new SharedLogClient();
  readonly #calls: PendingCalls = {
    writes: {
      answered: (runs) => void (this.sent += runs.map(({ session }) => session).join('')),
      refused: () => assert.unreachable(),
    },
    readsAnswered: (results) => void (this.sent += 'batch' in results ? String(results.batch) : ''),
    readsRefused: (batches) => void this.refused.push(...batches),
  };

  receive(message: EngineMessage): string {
    this.#client.received(message, this.#calls);
    return this.sent;
  }

  write(session: string, index?: number): string {
    if (index !== undefined) this.receive({ kind: 'awaitHashes', index });
    return this.receive({ kind: 'answers', runs: [{ session } as ResultRun] });
  }

  read(batch: number, index: number): string {
    const results = { kind: 'readAnswers', batch, index, values: [], errors: [], parked: [] } as const;
    return this.receive({ kind: 'uncomparedReads', index, results });
  }
}

test('results wait in their order, unless their hashes were published before they came', () => {
  const host = new Host();
  host.write('a');
  host.write('b', 2);
  host.write('c');
  host.read(1, 4);
  host.read(2, 5);
  assert.is(host.write('d', 5), 'a');
  assert.is(host.receive({ kind: 'hashesPublished', index: 4 }), 'abc1');
  host.receive({ kind: 'hashesPublished', index: 7 });
  host.write('e', 7);
  assert.is(host.read(3, 7), 'abc1d2e3');
});

test('while etcd takes no hashes, only reads continue', () => {
  const host = new Host();
  host.write('a', 2);
  host.read(1, 2);
  host.read(2, 3);
  assert.is(host.receive({ kind: 'hashesRefused', index: 2 }), '1');
  host.receive({ kind: 'hashesRefused', index: 3 });
  host.receive({ kind: 'hashesPublished', index: 2 });
  assert.is(host.read(3, 3), '12a3');
});

test('a divergence drops the held results, so that a later force releases none', () => {
  const host = new Host();
  host.write('a', 2);
  host.read(1, 2);
  host.receive({ kind: 'divergence', difference: { kind: 'entry', index: 2, command: null } });
  assert.equal([host.receive({ kind: 'hashesPublished', index: 3 }), host.refused], ['', [1]]);
});

test('a replaced state drops its results, whichever of the store and the log reports it first', () => {
  for (const first of ['store', 'log']) {
    const host = new Host();
    const fromStore = (): void => {
      host.write('a', 3);
      host.read(1, 3);
      host.receive({ kind: 'stateReplaced' });
      host.write('b', 3);
      host.read(2, 4);
    };
    const fromLog = (): void => {
      if (first === 'store') host.receive({ kind: 'hashesRefused', index: 4 });
      host.receive({ kind: 'hashesDropped' });
      host.receive({ kind: 'hashesPublished', index: 3 });
    };
    for (const report of first === 'store' ? [fromStore, fromLog] : [fromLog, fromStore]) report();
    assert.equal([host.sent, host.refused], ['b', [1]]);
  }
});

test.run();
