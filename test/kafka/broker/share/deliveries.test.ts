/** Who holds which message of a share partition. The examples were seen on Apache Kafka 4.4. */
import * as fc from 'fast-check';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import {
  Acknowledgement,
  Deliveries,
  type Acquired,
  type ShareRules,
} from '../../../../src/kafka/broker/share/deliveries.ts';
import { ErrorCode } from '../../../../src/kafka/protocol/error-codes.ts';

const test = suite('deliveries of a share partition');
const { accept, release, reject, renew } = Acknowledgement;
const RULES: ShareRules = { maxDeliveries: 5, maxLocks: 100, lockEnd: 30, mayRenew: true, hasDeadLetters: false };

interface Fetch extends Partial<ShareRules> {
  readonly memberId?: string;
  readonly maxRecords?: number;
  readonly isExact?: boolean;
  readonly aborted?: number;
}

/** Of a log with this many batches of eight messages. */
function fetch(deliveries: Deliveries, batches: number, given: Fetch = {}): Acquired[] {
  const wanted = { memberId: 'a', maxRecords: 500, batchSize: 500, isExact: false, ...RULES, ...given };
  const next = deliveries.nextRead(wanted.maxRecords, wanted);
  const log = Array.from({ length: batches }, (_, at) => ({
    baseOffset: 8 * at,
    lastOffset: 8 * at + 7,
    isSkipped: at === given.aborted,
  }));
  return deliveries.acquire(
    log.filter(({ lastOffset }) => lastOffset >= (next?.firstOffset ?? Infinity)),
    wanted,
    wanted,
  );
}

const shown = (ranges: readonly Acquired[]): string =>
  ranges.map(({ firstOffset, lastOffset, deliveryCount }) => `${firstOffset}-${lastOffset}#${deliveryCount}`).join();
const range = (firstOffset: number, lastOffset: number, ...acknowledgeTypes: number[]) => ({
  firstOffset,
  lastOffset,
  acknowledgeTypes,
});

test('whole batches are acquired, or exactly the wanted number', () => {
  assert.is(shown(fetch(new Deliveries(0), 3, { maxRecords: 10 })), '0-15#1');
  const exact = new Deliveries(2);
  assert.is(shown(fetch(exact, 3, { maxRecords: 3, isExact: true })), '2-4#1');
  assert.is(shown(fetch(exact, 3, { maxRecords: 5, isExact: true, memberId: 'b' })), '5-7#1,8-9#1');
});

test('late deliveries shrink, and after the fifth a message is archived', () => {
  const deliveries = new Deliveries(0);
  const seen = Array.from({ length: 6 }, () => {
    const acquired = fetch(deliveries, 1);
    deliveries.release({ memberId: 'a' }, RULES);
    return shown(acquired);
  });
  assert.equal(seen, ['0-7#1', '0-7#2', '0-7#3', '0-3#4', '0-0#5', '1-1#5']);
  assert.is(deliveries.start, 2);
});

test('acknowledgements apply together or not at all', () => {
  const deliveries = new Deliveries(0);
  fetch(deliveries, 1);
  fetch(deliveries, 2, { memberId: 'b' });
  const send = (...batches: ReturnType<typeof range>[]): number => deliveries.acknowledge('a', batches, RULES);
  assert.is(send(range(0, 3, accept), range(7, 8, accept)), ErrorCode.INVALID_RECORD_STATE);
  assert.is(send(range(0, 3, accept), range(16, 16, accept)), ErrorCode.INVALID_REQUEST);
  assert.equal(deliveries.stored, { offset: 0, runs: '' });
  assert.is(send(range(0, 4, accept, reject, release, accept, accept)), ErrorCode.NONE);
  assert.equal(deliveries.stored, { offset: 2, runs: 'b2_' });
  assert.equal(
    [send(range(0, 1, accept)), send(range(3, 3, accept))],
    [ErrorCode.NONE, ErrorCode.INVALID_RECORD_STATE],
  );
});

test('one held message stalls the partition until its lock ends, which a renewal delays', () => {
  const deliveries = new Deliveries(0);
  assert.is(shown(fetch(deliveries, 20)), '0-103#1');
  deliveries.acknowledge('a', [range(0, 0, renew), range(1, 103, accept)], { ...RULES, lockEnd: 60 });
  assert.equal([deliveries.release({ now: 59 }, RULES), fetch(deliveries, 20)], [false, []]);
  assert.equal([deliveries.release({ now: 60 }, RULES), shown(fetch(deliveries, 20))], [true, '0-0#2']);
});

test('aborted messages are skipped, and rejected ones wait for their dead letters through a change of leader', () => {
  const deliveries = new Deliveries(0);
  assert.is(shown(fetch(deliveries, 3, { aborted: 1 })), '0-7#1,16-23#1');
  deliveries.acknowledge('a', [range(0, 1, reject), range(2, 7, accept)], { ...RULES, hasDeadLetters: true });
  const next = new Deliveries(deliveries.stored.offset, deliveries.stored.runs);
  assert.equal([shown(next.dead), shown(fetch(next, 3))], ['0-1#1', '16-23#1']);
  next.finish({ firstOffset: 0, lastOffset: 1 });
  assert.is(next.start, 16);
});

test('no message is held twice, none that was accepted comes again, and none is lost', async () => {
  const step = fc.record({
    kind: fc.constantFrom('fetch', 'fetch', 'accept', 'release', 'failover'),
    memberId: fc.constantFrom('a', 'b'),
    maxRecords: fc.integer({ min: 1, max: 20 }),
    isExact: fc.boolean(),
  });
  const rules = { ...RULES, maxDeliveries: 1_000, maxLocks: 24 };
  const property = fc.property(fc.array(step, { maxLength: 60, size: 'max' }), (steps) => {
    let deliveries = new Deliveries(0);
    const held = new Map<number, string>();
    const accepted = new Set<number>();
    const take = (given: Fetch & { memberId: string }): void => {
      for (const { firstOffset, lastOffset } of fetch(deliveries, 8, { ...rules, ...given })) {
        for (let offset = firstOffset; offset <= lastOffset; offset += 1) {
          assert.not.ok(held.has(offset) || accepted.has(offset));
          held.set(offset, given.memberId);
        }
      }
    };
    const end = (memberId: string, every: number, type: number): void => {
      for (const [offset, holder] of held) {
        if (holder !== memberId || offset % every !== 0) continue;
        assert.is(deliveries.acknowledge(memberId, [range(offset, offset, type)], rules), ErrorCode.NONE);
        held.delete(offset);
        if (type === accept) accepted.add(offset);
      }
    };
    const failOver = (): void => {
      deliveries = new Deliveries(deliveries.stored.offset, deliveries.stored.runs);
      held.clear();
    };
    for (const each of steps) {
      if (each.kind === 'fetch') take(each);
      else if (each.kind === 'failover') failOver();
      else end(each.memberId, 1 + (each.maxRecords % 3), Acknowledgement[each.kind]);
    }
    failOver();
    for (let round = 0; round < 64; round += 1) {
      take({ memberId: 'a' });
      end('a', 1, accept);
    }
    assert.equal([accepted.size, deliveries.stored], [64, { offset: 64, runs: '' }]);
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});

test.run();
