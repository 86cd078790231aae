/** The pages of a state, and the text of a call. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { callText } from '../../src/definitions/calls/call-text.ts';
import { encodeCall, encodeFirstEntry } from '../../src/definitions/format.ts';
import { readStatePage, type StatePage, type StatePageRequest, type Step } from '../../src/definitions/state-pages.ts';
import { v2 } from '../support/machines/till.ts';

const test = suite('typed: readable state and calls');

const read = (state: object, wanted: Partial<StatePageRequest>): StatePage =>
  readStatePage(state, { path: [], offset: 0, limit: 50, ...wanted });

test('the steps of the rows lead to every value, also after JSON has carried them', () => {
  const keys = ['1', 1, true, 2n, Number.NaN, { id: 1 }, 'k'.repeat(300), null];
  const state = {
    map: new Map(keys.map((key, at) => [key, [at]])),
    set: new Set([{ inner: 8 }, 9]),
    list: [[10]],
    ['f'.repeat(300)]: { size: 11 },
  };
  const leaves = (path: Step[]): string[] =>
    read(state, { path: JSON.parse(JSON.stringify(path)) as Step[] }).rows.flatMap(({ step, kind, text }) =>
      kind === 'value' ? [text] : leaves([...path, step]),
    );
  assert.is(leaves([]).join(), '0,1,2,3,4,5,6,7,8,9,10,11');
  for (const path of [['__proto__'], ['constructor', 'prototype'], ['gone'], ['list', 'length'], ['map', { at: 99 }]])
    assert.equal(read(state, { path }), { total: 0, rows: [] });
  assert.equal(
    read(state, { path: ['map'], key: '1' }).rows.map(({ key }) => key),
    ["'1'", '1'],
  );
});

test('each kind of collection has pages, and a page reads no other record', () => {
  let reads = 0;
  const records = Array.from({ length: 2_000 }, (_, id) => ({
    get id() {
      reads += 1;
      return id;
    },
  }));
  const state = {
    list: records,
    set: new Set(records),
    map: new Map(records.entries()),
    object: { ...(records as object) },
  };
  assert.equal(
    read(state, {}).rows.map(({ text }) => text),
    ['Array(2000)', 'Set(2000)', 'Map(2000)', '{ … }'],
  );
  for (const name of Object.keys(state)) {
    const { total, rows } = read(state, { path: [name], offset: 1_997, limit: 2 });
    assert.equal(
      [total, rows.map(({ key, text }) => `${key} ${text}`)],
      [2_000, ['1997 { id: 1997 }', '1998 { id: 1998 }']],
    );
  }
  assert.is(reads, 8);
  assert.is(read({ outer: state }, { path: ['outer'], key: 'object' }).rows[0]?.text, '{ … }');
});

test('a key is found with the quotes that its row shows', () => {
  const state = {
    map: new Map<unknown, number>([
      [1, 1],
      ['1', 2],
      ["it's", 3],
    ]),
  };
  const find = (key: string): string[] => read(state, { path: ['map'], key }).rows.map(({ text }) => text);
  assert.equal([find("'1'"), find(`"it's"`)], [['2'], ['3']]);
});

test('an item that is found in a Set is shown once', () => {
  const { rows } = read({ set: new Set(['p0-2']) }, { path: ['set'], key: 'p0-2' });
  assert.equal(
    rows.map(({ key, text }) => [key, text]),
    [['', "'p0-2'"]],
  );
});

test('a call is one short line, and other bytes are no call', () => {
  assert.is(callText(encodeCall('deposit', ['ann', 5])), "deposit('ann', 5)");
  assert.is(
    callText(encodeCall('put', [new Map([[1n, [1, 2, 3, 4, 5, 6, 7]]]), 'a\nb'])),
    "put(Map(1) { 1n => [ 1, 2, 3, 4, 5, 6, 7 ] }, 'a\\nb')",
  );
  assert.is(callText(encodeCall('put', ['x'.repeat(100_000)]))?.length, 2_001);
  assert.is(callText(encodeFirstEntry(v2)), 'start at version 2');
  for (const text of ['', 'conclave/2 0\nnonsense', 'conclave/9 0\n[]']) assert.is(callText(Buffer.from(text)), null);
});

test.run();
