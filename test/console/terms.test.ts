/** What the page reads from its URL and its forms, and how it words values. */
import * as fc from 'fast-check';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { messageQuery } from '../../src/console/state/message-query.ts';
import { visibleName } from '../../src/console/state/message-text.ts';
import { moment, timeInFull } from '../../src/console/state/numbers.ts';
import { FIRST_RESET, resetOf } from '../../src/console/state/offset-reset.ts';
import { hashOf, readRoute, type Route } from '../../src/console/state/route.ts';
import { inWords } from '../../src/console/state/setting-text.ts';

const test = suite('page: terms and words');

test('any name and any search term come back from a URL as they were', async () => {
  const text = fc.oneof(fc.string({ minLength: 1 }), fc.string({ unit: 'binary', minLength: 1 }));
  await fc.assert(
    fc.property(text, text, (name, find) => {
      const route: Route = { view: 'groups', name, tab: 'settings', query: { find } };
      assert.equal(readRoute(new URL(hashOf(route), 'http://localhost/').hash), route);
    }),
    { seed: 23, numRuns: 500 },
  );
});

test('a URL that somebody has edited still leads to a view', () => {
  for (const hash of ['', '#', '#/', '#/nothing/here']) assert.equal(readRoute(hash), { view: 'overview', query: {} });
  assert.equal(readRoute('#/topics/'), { view: 'topics', query: {} });
  assert.equal(readRoute('#/groups/100%'), { view: 'groups', name: '100%', query: {} });
  assert.is(hashOf({ view: 'groups', name: '\ud800', query: { find: '' } }), '#/groups/%EF%BF%BD');
});

test('only the terms of the chosen start reach the service, and no more messages than it allows', () => {
  assert.is(messageQuery({ offset: '5', count: 'x' }).search, '?last=50&as=schema&asShown=true&partial=true');
  assert.is(
    messageQuery({ from: 'offset', offset: '5', count: '5000' }).search,
    '?offset=5&limit=1000&as=schema&asShown=true&partial=true',
  );
  assert.is(
    messageQuery({ from: 'time', time: '1960-01-01T00:00' }).search,
    '?time=0&limit=50&as=schema&asShown=true&partial=true',
  );
  assert.is(messageQuery({ from: 'time', offset: '5' }).search, '?limit=50&as=schema&asShown=true&partial=true');
});

test('a search that may read the whole topic gets more time', () => {
  const times = [{ partition: '1' }, { key: 'a' }, { contains: 'a' }].map((query) => messageQuery(query).timeoutMs);
  assert.equal(times, [5_000, 60_000, 60_000]);
});

test('a reset of offsets is requested only once its target is filled in', () => {
  assert.equal(resetOf({ ...FIRST_RESET, partition: '1' }, true), { to: 'earliest' });
  assert.equal(resetOf({ ...FIRST_RESET, target: 'shift', topic: 'a' }, true), { shiftBy: -1, topics: ['a'] });
  const time = new Date(2020, 0, 2, 3, 4).getTime();
  assert.equal(resetOf({ ...FIRST_RESET, target: 'time', time: '2020-01-02T03:04' }, true), { time });
  for (const target of ['offset', 'time', 'shift']) {
    assert.is(resetOf({ ...FIRST_RESET, target, offset: '', shift: '' }, true), null, target);
  }
});

test('times and sizes of settings are put into words', () => {
  const cases = [
    ['retention.ms', '86400000', '1 day'],
    ['retention.ms', '-1', 'no limit'],
    ['local.retention.ms', '-2', ''],
    ['flush.ms', '9223372036854775807', 'no limit'],
    ['segment.ms', '5400000', '1.5 hours'],
    ['max.message.bytes', '1048588', 'about 1 MiB'],
    ['flush.messages', '5000', ''],
  ] as const;
  for (const [key, value, words] of cases) assert.is(inWords(key, value), words, `${key}=${value}`);
});

test('a time has its date unless it is today, and one beyond all dates is a number', () => {
  const noon = new Date(2020, 0, 2, 12).getTime();
  assert.equal([moment(noon, noon + 1), moment(noon, 0)], ['12:00:00', '2020-01-02 12:00:00']);
  assert.equal([moment(9e15, noon), timeInFull(9e15)], ['9000000000000000', '9000000000000000']);
});

test('a line break in a name does not look like a space', () => {
  assert.is(visibleName('a\nb\tc\u202e'), 'a\\nb\\tc\\u{202e}');
});

test.run();
