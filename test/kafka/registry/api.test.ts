/** The registry's API on its pure core: responses, error codes, and the records that rebuild the same state. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Fields } from '../../../src/kafka/registry/records.ts';
import { Api, optional, record } from './pure-api.ts';

const test = suite('the API of the registry');

test('an empty registry has defaults, and finds nothing', () => {
  const api = new Api();
  const expected = {
    'GET /': {},
    'GET /subjects': [],
    'GET /schemas': [],
    'GET /config': { compatibilityLevel: 'BACKWARD' },
    'GET /mode': { mode: 'READWRITE' },
    'GET /config/a?defaultToGlobal=True': { compatibilityLevel: 'BACKWARD' },
    'GET /config/a': 40408,
    'GET /mode/a': 40409,
    'DELETE /config/a': 40401,
    'GET /subjects/a/versions': 40401,
    'GET /subjects/a/versions/latest': 40401,
    'GET /subjects/a/versions/0': 42202,
    'GET /subjects/a/versions/first': 42202,
    'GET /schemas/ids/1': 40403,
    'DELETE /subjects/a': 40401,
    'GET /subjects/%E0/versions': 400,
    'GET /subjects?limit=x': 400,
    'GET /constructor': 404,
    'PUT /subjects': 405,
  };
  assert.equal(Object.fromEntries(Object.keys(expected).map((call) => [call, api.ask(call)])), expected);
});

test('one schema has one id in every layout and subject, and the next gets the next', () => {
  const api = new Api();
  const spaced = '{ "fields": [ { "type": { "type": "int" }, "name": "a" } ], "name": "Order", "type": "record" }';
  assert.equal([api.register('x', record('a')), api.register('x', spaced), api.register('y', spaced)], [1, 1, 1]);
  assert.is(api.register('x', record('a', optional('b'))), 2);
  assert.equal(api.ask('GET /subjects/x/versions'), [1, 2]);
  assert.equal(api.ask('GET /schemas/ids/1/subjects'), ['x', 'y']);
  assert.equal(api.ask('GET /schemas/ids/2/versions'), [{ subject: 'x', version: 2 }]);
  assert.is(api.member('schema', 'GET /subjects/y/versions/-1'), record('a'));
  assert.equal(api.ask('GET /subjects/y/versions/1/schema'), JSON.parse(record('a')));
  assert.is(api.member('version', 'POST /subjects/x?normalize=False', { schema: spaced }), 1);
  assert.is(api.ask('POST /subjects/x', { schema: '"int"' }), 40403);
  assert.is(api.ask('GET /subjects/x/versions/3'), 40402);
  assert.is(
    api.member('schema', `GET /schemas/guids/${String(api.member('guid', 'GET /schemas/ids/1'))}`),
    record('a'),
  );
  assert.equal(api.ask('GET /subjects?subjectPrefix=:*:y'), ['y']);
  assert.equal(api.ask('GET /subjects?offset=1&limit=1'), ['y']);
  assert.is(api.records.length, 3);
});

test('the order of properties makes another id only without normalize', () => {
  const api = new Api();
  const one = '{"type":"int","a":1,"b":2}';
  const other = '{"type":"int","b":2,"a":1}';
  assert.equal([api.register('x', one), api.register('y', other)], [1, 2]);
  api.ask('PUT /config', { normalize: true });
  assert.is(api.register('z', other), 1);
});

test('what is no schema, too large, or under no valid subject is refused', () => {
  const api = new Api();
  for (const schema of ['', '{', '"Unknown"', record({ name: 'a', type: 'int', default: 'x' }), '['.repeat(100_000)]) {
    assert.is(api.register('x', schema), 42201, schema.slice(0, 50));
  }
  assert.is(api.register('x', '"int"', { schemaType: 'constructor' }), 42201);
  assert.is(api.register('x', '"int"', { references: [{ name: 'a' }] }), 42201);
  assert.is(api.register('x', `"int"${' '.repeat(2 * 1024 * 1024)}`), 42209);
  for (const subject of ['a%0Ab', ':.__GLOBAL:a', ':.other:', '__GLOBAL'])
    assert.is(api.register(subject, '"int"'), 42208);
  assert.equal(api.records, []);
});

test('each level compares with the right versions in the right direction', () => {
  // The first is read only by readers without b, and reads only writers with a.
  const history = [record('a'), record(optional('a'), optional('b'))];
  const next = { addsRequired: record('a', 'c'), needsB: record('a', 'b'), dropsA: record(optional('b')) };
  const accepted = (level: string): string[] =>
    Object.entries(next).flatMap(([name, schema]) => {
      const api = new Api();
      for (const each of history) api.register('x', each);
      api.ask('PUT /config/x', { compatibility: level });
      const verdict = api.member('is_compatible', 'POST /compatibility/subjects/x/versions', { schema });
      assert.is(api.register('x', schema), verdict === true ? 3 : 40901);
      return verdict === true ? [name] : [];
    });
  assert.equal(accepted('none'), ['addsRequired', 'needsB', 'dropsA']);
  assert.equal(accepted('BACKWARD'), ['needsB', 'dropsA']);
  assert.equal(accepted('BACKWARD_TRANSITIVE'), ['dropsA']);
  assert.equal(accepted('FORWARD'), ['addsRequired', 'needsB', 'dropsA']);
  assert.equal(accepted('FORWARD_TRANSITIVE'), ['addsRequired', 'needsB']);
  assert.equal(accepted('FULL'), ['needsB', 'dropsA']);
  assert.equal(accepted('FULL_TRANSITIVE'), []);
});

test('a test against one version gives its reasons on request', () => {
  const api = new Api();
  const schema = record('a', 'b');
  assert.equal(api.ask('POST /compatibility/subjects/x/versions/latest', { schema }), { is_compatible: true });
  api.register('x', record('a'));
  assert.is(api.ask('POST /compatibility/subjects/x/versions/2', { schema }), 40402);
  const messages = api.member('messages', 'POST /compatibility/subjects/x/versions/1?verbose=true', { schema });
  assert.match(String(messages), /READER_FIELD_MISSING_DEFAULT_VALUE.*\/b, the new schema has no default/);
  assert.is(api.ask('PUT /config', { compatibility: 'SOME' }), 42203);
  assert.is(api.ask('PUT /config', { compatibilityPolicy: 'LENIENT' }), 42205);
});

test('a question that is too large to decide is an error, and no yes', () => {
  const union = (count: number, type: string): string =>
    JSON.stringify(
      Array.from({ length: count }, (_, at) => ({ type: 'record', name: `R${at}`, fields: [{ name: 'a', type }] })),
    );
  const api = new Api();
  api.register('x', union(800, 'int'));
  assert.is(api.ask('POST /compatibility/subjects/x/versions', { schema: union(800, 'long') }), 42290);
  assert.is(api.register('x', union(800, 'long')), 42290);
});

test('a soft deletion keeps the id and the numbers, and a permanent one must follow it', () => {
  const api = new Api();
  for (const schema of [record('a'), record('a', optional('b'))]) api.register('x', schema);
  api.ask('PUT /config/x', { compatibility: 'FULL' });
  assert.is(api.ask('DELETE /subjects/x/versions/1?permanent=true'), 40407);
  assert.equal([api.ask('DELETE /subjects/x/versions/1'), api.ask('DELETE /subjects/x/versions/1')], [1, 40406]);
  assert.equal([api.ask('GET /subjects/x/versions'), api.ask('GET /subjects/x/versions?deleted=true')], [[2], [1, 2]]);
  assert.is(api.ask('DELETE /subjects/x?permanent=true'), 40405);
  assert.equal([api.ask('DELETE /subjects/x'), api.ask('DELETE /subjects/x')], [[2], 40404]);
  assert.equal([api.ask('GET /subjects'), api.ask('GET /subjects?deleted=true')], [[], ['x']]);
  assert.is(api.member('schema', 'GET /schemas/ids/1'), record('a'));
  assert.is(api.register('x', record('a')), 1);
  assert.equal(api.ask('GET /subjects/x/versions?deleted=true'), [2, 3]);
  api.ask('DELETE /subjects/x');
  assert.equal(api.ask('DELETE /subjects/x?permanent=true'), [2, 3]);
  assert.equal([api.ask('GET /schemas/ids/1'), api.ask('GET /config/x')], [40403, 40408]);
  assert.is(api.register('x', '"int"'), 3);
});

const money = JSON.stringify({ type: 'record', name: 'shop.Money', fields: [{ name: 'cents', type: 'long' }] });
const priced = record({ name: 'price', type: 'shop.Money' });
const toMoney = (version: number): Fields => ({ references: [{ name: 'shop.Money', subject: 'money', version }] });

test('a reference must exist, and then cannot be deleted', () => {
  const api = new Api();
  assert.is(api.register('x', priced, toMoney(1)), 42201);
  api.register('money', money);
  assert.equal([api.register('x', priced, toMoney(-1)), api.register('x', priced, toMoney(1))], [2, 2]);
  assert.equal(api.ask('GET /subjects/money/versions/1/referencedby'), [2]);
  const resolved = api.member('schema', 'GET /schemas/ids/2?format=resolved');
  assert.match(String(resolved), '"cents"');
  assert.is(api.member('id', 'POST /subjects/x', { schema: resolved }), 2);
  assert.equal([api.ask('DELETE /subjects/money'), api.ask('DELETE /subjects/money/versions/1')], [42206, 42206]);
  api.ask('DELETE /subjects/x');
  assert.equal([api.ask('DELETE /subjects/money'), api.ask('DELETE /subjects/money?permanent=true')], [[1], 42206]);
});

test('read-only refuses changes but finds known schemas, and an import brings its ids', () => {
  const api = new Api();
  api.register('x', '"int"');
  assert.is(api.ask('PUT /mode', { mode: 'CLOSED' }), 42204);
  api.ask('PUT /mode', { mode: 'readonly' });
  assert.equal(
    [api.register('x', '"int"'), api.register('x', '"long"'), api.ask('DELETE /subjects/x')],
    [1, 42205, 42205],
  );
  assert.is(api.ask('PUT /mode', { mode: 'IMPORT' }), 42205);
  api.ask('DELETE /mode');
  assert.is(api.register('y', '"string"', { id: 70 }), 42205);
  api.ask('PUT /mode/y', { mode: 'IMPORT' });
  assert.equal([api.register('y', '"string"'), api.register('y', '"string"', { id: 1 })], [42205, 42205]);
  assert.equal(
    [api.register('y', '"string"', { id: 70, version: 5 }), api.register('y', '"null"', { id: 7 })],
    [70, 7],
  );
  assert.equal(api.ask('GET /subjects/y/versions'), [5, 6]);
  assert.is(api.register('x', '"long"'), 71);
});

test('metadata is kept, makes another id, and passes to the next version', () => {
  const api = new Api();
  const metadata = { properties: { major: '2' } };
  assert.equal([api.register('x', '"int"'), api.register('x', '"int"', { metadata })], [1, 2]);
  assert.equal([api.register('x', '"long"'), api.register('x', '"long"')], [3, 3]);
  assert.is(api.member('id', 'GET /subjects/x/metadata?key=major&value=2'), 3);
});

test('after a reset there are no subjects, and each id keeps its schema with its references', () => {
  const api = new Api();
  api.register('money', money);
  api.register('x', priced, toMoney(1));
  api.ask('PUT /config', { compatibility: 'NONE' });
  const before = api.member('schema', 'GET /schemas/ids/2?format=resolved');
  api.state.retire();
  api.state.retire();
  assert.equal([api.ask('GET /subjects?deleted=true'), api.ask('GET /schemas?deleted=true')], [[], []]);
  assert.equal(api.ask('GET /config'), { compatibilityLevel: 'BACKWARD' });
  assert.is(api.register('money', money.replace('long', 'string')), 3);
  assert.is(api.register('x', priced, toMoney(1)), 4);
  assert.is(api.member('schema', 'GET /schemas/ids/2?format=resolved'), before);
  const [reference] = api.member('references', 'GET /schemas/ids/2') as { subject: string; version: number }[];
  assert.is(api.member('id', `GET /subjects/${reference?.subject}/versions/${reference?.version}`), 1);
  assert.is(api.ask(`DELETE /subjects/${reference?.subject}?permanent=true`), 42208);
  assert.equal([api.register('y', money), api.ask('GET /subjects/y/versions')], [1, [1]]);
});

test('after a reset an import gives a schema with references its id again, unless they lead to another schema', () => {
  const api = new Api();
  const importBoth = (moneyText: string, moneyId: number): unknown[] => {
    api.state.retire();
    api.ask('PUT /mode', { mode: 'IMPORT' });
    const ids = [api.register('money', moneyText, { id: moneyId, version: 1 })];
    return [...ids, api.register('x', priced, { ...toMoney(1), id: 102, version: 1 })];
  };
  assert.equal(importBoth(money, 101), [101, 102]);
  const first = api.member('guid', 'GET /subjects/x/versions/1');
  assert.equal(importBoth(money, 101), [101, 102]);
  assert.is(api.member('guid', 'GET /subjects/x/versions/1'), first);
  assert.equal(importBoth(money, 103), [103, 102]);
  assert.equal(importBoth(money.replace('long', 'string'), 104), [104, 42205]);
});

test('its records rebuild the state, also after compaction', () => {
  const api = new Api();
  for (const subject of ['a', 'b', 'c']) for (const type of ['"int"', '"long"']) api.register(subject, type);
  const calls = [
    'DELETE /subjects/a',
    'DELETE /subjects/b',
    'DELETE /subjects/b?permanent=true',
    'DELETE /subjects/c/versions/1',
  ];
  for (const call of calls) api.ask(call);
  for (const subject of ['a', 'b']) api.register(subject, '"string"');
  api.ask('PUT /config/c', { compatibility: 'FULL' });
  api.ask('PUT /mode', { mode: 'READONLY' });
  const look = (): unknown[] =>
    ['GET /schemas?deleted=true', 'GET /config/c', 'GET /mode'].map((call) => api.ask(call));
  const expected = look();
  const { records } = api;
  api.load(records);
  assert.equal(look(), expected);
  api.load(records.filter(({ key }, at) => records.findLastIndex((each) => each.key === key) === at));
  assert.equal(look(), expected);
});

test("records have Confluent's keys, and those of others are read or skipped", () => {
  const api = new Api();
  api.register('x', '"int"');
  api.ask('PUT /config', { compatibility: 'FULL' });
  api.ask('DELETE /subjects/x');
  const [stored, ...others] = api.records;
  assert.is(stored?.key, '{"keytype":"SCHEMA","subject":"x","version":1,"magic":1}');
  assert.equal(others, [
    { key: '{"keytype":"CONFIG","magic":0}', value: '{"compatibilityLevel":"FULL"}' },
    { key: '{"keytype":"DELETE_SUBJECT","subject":"x","magic":0}', value: '{"subject":"x","version":1}' },
  ]);
  api.load([
    { key: '{"keytype":"NOOP","magic":0}', value: null },
    { key: '{"keytype":"CONFIG","subject":null,"magic":0}', value: '{"compatibilityLevel":"NONE"}' },
    { key: '{"subject":"y","version":3,"magic":1,"keytype":"SCHEMA"}', value: '{"id":9,"schema":"\\"int\\""}' },
    { key: '{"keytype":"SCHEMA","subject":"y","version":3,"magic":1}', value: 'damaged' },
    { key: '[]', value: '1' },
  ]);
  assert.equal(
    [api.member('id', 'GET /subjects/y/versions/3'), api.ask('GET /config')],
    [9, { compatibilityLevel: 'NONE' }],
  );
});

test.run();
