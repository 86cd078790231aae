/** Contexts, aliases, settings and `strict`, on the registry's pure core. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { Api, optional, record } from './pure-api.ts';

const test = suite('contexts and settings of the registry');
const named = (name: string, subject = name): object => ({ references: [{ name, subject, version: '1' }] });
const owner = (name: string): object => ({ properties: { owner: name } });

test('each context has its own ids, settings and references, also after a restart and a reset', () => {
  const api = new Api();
  assert.equal([api.register(':.a:Order', record('a')), api.register('Order', record('b'))], [1, 1]);
  assert.is(api.member('id', 'POST /contexts/a/subjects/list/versions', { schema: '["Order"]', ...named('Order') }), 2);
  api.ask('PUT /config', { compatibility: 'NONE' });
  api.load(api.records);
  assert.equal(
    [api.ask('GET /contexts'), api.ask('GET /subjects')],
    [
      ['.', '.a'],
      [':.a:Order', ':.a:list', 'Order'],
    ],
  );
  assert.equal(api.ask('GET /contexts/.a/subjects'), [':.a:Order', ':.a:list']);
  assert.is(api.member('subject', 'GET /subjects/list/versions/1'), ':.a:list', 'it is looked for in all contexts');
  assert.equal([api.register(':.a:Order', '"int"'), api.register('Order', '"int"')], [40901, 2]);
  assert.equal([api.ask('DELETE /subjects/:.a:Order'), api.ask('DELETE /contexts/.a')], [42206, 42211]);
  const schemas = (): unknown[] =>
    ['ids/1', 'ids/1?subject=:.a:', 'ids/2?subject=:.a:&format=resolved'].map((path) =>
      api.member('schema', `GET /schemas/${path}`),
    );
  assert.equal(schemas(), [record('b'), record('a'), `[${record('a')}]`]);
  api.state.retire();
  assert.equal([schemas(), api.ask('GET /contexts')], [[record('b'), record('a'), `[${record('a')}]`], ['.']]);
});

test('only the global context takes the mode FORWARD', () => {
  const api = new Api();
  const paths = ['/:.__GLOBAL:', '', '/:.a:', '/:.__GLOBAL:x'];
  const responses = paths.map((path) => api.ask(`PUT /mode${path}`, { mode: 'FORWARD' }));
  assert.equal(responses, [{ mode: 'FORWARD' }, 42204, 42204, 42204]);
});

test('an alias leads to its subject until it is removed', () => {
  const api = new Api();
  api.register('real', record('a'));
  api.ask('PUT /config/other', { alias: 'real' });
  assert.is(api.register('other', record('a', optional('b'))), 2);
  assert.equal([api.ask('GET /subjects'), api.ask('GET /subjects/other/versions')], [['real'], [1, 2]]);
  assert.equal(api.ask('GET /config/other'), { compatibilityLevel: 'BACKWARD', alias: 'real' });
  api.ask('PUT /config/other', { alias: null });
  assert.is(api.ask('GET /subjects/other/versions'), 40401);
});

test('a setting has its effect or is refused', () => {
  const api = new Api();
  for (const body of [
    { validateRules: true },
    { normalise: true },
    { normalize: 'often' },
    { compatibilityLevel: 'NONE' },
  ])
    assert.is(api.ask('PUT /config/x', body), 42205, JSON.stringify(body));
  api.ask('PUT /config/x', {
    compatibilityGroup: 'owner',
    validateFields: 'true',
    defaultMetadata: owner('a'),
    validateRules: false,
  });
  assert.equal(api.member('metadata', 'POST /subjects/x/versions', { schema: record('a') }), owner('a'));
  assert.equal([api.register('x', '"int"'), api.register('x', '"int"', { metadata: owner('b') })], [40901, 2]);
  const reserving = (names: string): object => ({ metadata: { properties: { 'confluent:reserved': names } } });
  assert.equal(
    [api.register('x', record('a'), { ...reserving('b, a') }), api.register('x', record('a'), { ...reserving('b') })],
    [40901, 3],
  );
  assert.is(api.register('x', record('a'), { metadata: owner('c') }), 40901, 'b is no longer reserved');
});

test('a request may bring only metadata, or make an earlier schema the latest', () => {
  const api = new Api();
  api.register('x', record());
  api.register('x', record(optional('a')));
  const again = (): unknown => api.member('metadata', 'POST /subjects/x/versions', { schema: record(), version: -1 });
  assert.equal([again(), again()], Array(2).fill({ properties: { 'confluent:version': '3' } }));
  assert.is(api.member('version', 'POST /subjects/x', { schema: record() }), 1);
  assert.is(api.member('schema', 'POST /subjects/x/versions', { metadata: owner('a') }), record());
  assert.equal(api.ask('GET /subjects/x/versions'), [1, 2, 3, 4]);
});

test("what only Confluent's registry refuses is a finding, and under strict a refusal", () => {
  const json = (schema: object): object => ({ schemaType: 'JSON', schema: JSON.stringify(schema) });
  const outcomes = (api: Api): unknown[] => {
    api.ask('POST /subjects/x/versions', { ...json({ title: 'T', type: 'object' }) });
    api.register('y', '"int"', { version: 1 });
    return [
      api.member('id', 'POST /subjects/x', { ...json({ type: 'object', title: 'T' }) }),
      api.register('y', '"int"', { version: 1 }),
      api.register('z', '"long"', { ruleSet: { migrationRules: [{ name: 'a', type: 'CEL', mode: 'READ' }] } }),
    ];
  };
  const lenient = new Api();
  const strict = Object.assign(new Api(), { isStrict: true });
  assert.equal(
    [outcomes(lenient), outcomes(strict)],
    [
      [1, 2, 3],
      [40403, 42201, 42210],
    ],
  );
  assert.equal(lenient.findings, ['schema-in-other-spelling', 'schema-version-repeated', 'invalid-rule']);
});

test('a stored version keeps its GUID, and is found again', () => {
  const api = new Api();
  const guid = '00000000-0000-0000-0000-000000000001';
  const content = { schema: '"int"', metadata: owner('a') };
  api.load([
    { key: '{"keytype":"SCHEMA","subject":"x","version":1}', value: JSON.stringify({ id: 5, guid, ...content }) },
  ]);
  const guids = ['POST /subjects/x', 'POST /subjects/y/versions', `GET /schemas/guids/${guid}`];
  assert.equal(
    guids.map((call) => api.member('guid', call, content)),
    [guid, guid, guid],
  );
});

test('under strict, a version of an earlier release is found in any spelling', () => {
  const api = Object.assign(new Api(), { isStrict: true });
  const value = JSON.stringify({ id: 5, schemaType: 'JSON', schema: '{"title":"T","type":"object"}' });
  api.load([{ key: '{"keytype":"SCHEMA","subject":"x","version":1}', value }]);
  assert.is(api.member('id', 'POST /subjects/x', { schemaType: 'JSON', schema: '{"type":"object","title":"T"}' }), 5);
});

test('a registration looks at the same few schemas, however many versions its subject has', () => {
  const api = new Api();
  const parsed = api.state.parsed.bind(api.state);
  let count = 0;
  api.state.parsed = (version) => ((count += 1), parsed(version));
  const counts = Array.from({ length: 100 }, (_, at) => {
    count = 0;
    assert.is(api.register('x', record(optional(`f${at}`))), at + 1);
    return count;
  });
  assert.is(counts[99], counts[9]);
});

test.run();
