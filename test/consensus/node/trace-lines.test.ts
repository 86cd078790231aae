/** Which of a node's messages get a `trace` line. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { WriteTracer } from '../../../src/consensus/node/write-tracer.ts';
import { packPayloads } from '../../../src/consensus/raft/entries.ts';
import { entriesOf } from './driven-store.ts';

test('each sent write gets a line, and a message without entries gets none', () => {
  const lines: unknown[] = [];
  const tracer = new WriteTracer((_level, stage, { index, to }) => lines.push([stage, index, to]));
  const runs = [{ firstIndex: 5, term: 1, ...packPayloads(entriesOf('ab')) }];
  tracer.sent([
    { kind: 'heartbeat', to: { id: 3 } },
    { kind: 'appendEntries', to: { id: 2 }, runs },
  ] as never);
  assert.equal(lines, [
    ['entry sent', 5, 2],
    ['entry sent', 6, 2],
  ]);
});

test.run();
