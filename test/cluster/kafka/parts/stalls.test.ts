/** What a report says of a consumer that has stopped fetching. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { stoppedFetchLines } from '../../../../src/cluster/kafka/report/stalls.ts';
import type { TestActivity } from '../../../../src/cluster/kafka/report/test-activity.ts';

const test = suite('stalls in a report');

const ORDERS = { topic: 'orders', partition: 0 };
const PAUSED = { clientId: 'biller', closedAt: null, lastFetch: { positions: [{ ...ORDERS, at: 100 }] } };

function linesBeside(closed: { clientId: string; delivered: object[] }): string {
  const { clientId, delivered } = closed;
  const other = { clientId, closedAt: 400, lastFetch: null, partitions: [{ ...ORDERS, delivered }] };
  const seen = {
    isComplete: true,
    beganAt: 0,
    gatheredAt: 1_000,
    written: [{ ...ORDERS, messages: 1 }],
    offline: [],
    clients: [{ clientId: 'biller', leftAt: null }],
    connections: [PAUSED, other],
  };
  return stoppedFetchLines(seen as unknown as TestActivity).join('\n');
}

test('a client has fetched until its other consumer of the partition has disconnected', () => {
  assert.match(linesBeside({ clientId: 'biller', delivered: [{}] }), 'of topic orders since 400 ms');
});

test("its producer and another client's consumer do not count", () => {
  assert.match(linesBeside({ clientId: 'biller', delivered: [] }), 'of topic orders since 100 ms');
  assert.match(linesBeside({ clientId: 'auditor', delivered: [{}] }), 'of topic orders since 100 ms');
});

test.run();
