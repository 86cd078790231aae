/** The ids and settings with which brokers start, and the fields in which clients see those ids. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { APIS } from '../../../../src/kafka/broker/apis/handlers.ts';
import { SETTINGS } from '../../../../src/kafka/broker/settings/catalog.ts';
import { brokerOptions } from '../../../../src/cluster/kafka/options/broker-options.ts';
import { mayHaveBrokerIds } from '../../../../src/kafka/protocol/broker-ids.ts';
import type { Fields } from '../../../../src/kafka/protocol/fields.ts';

function numbersIn(fields: Fields): string[] {
  return Object.entries(fields).flatMap(([name, { kind, element, members }]) =>
    (element ?? kind) === 'int32' ? [name] : numbersIn(members ?? {}),
  );
}

test('every field whose name suggests a broker is shifted', () => {
  const names = [...APIS.values()].flatMap((api) => [api.requestFields, api.responseFields].flatMap(numbersIn));
  const suggestive = names.filter((name) => /node|broker|leader|replica|controller|voter|isr|elr/i.test(name));
  assert.equal(
    suggestive.filter((name) => !name.endsWith('Epoch') && !mayHaveBrokerIds(name)),
    [],
  );
});

test('node.id is the id that clients see', () => {
  const warnings: string[] = [];
  const config = [{ 'node.id': 0 }, { 'node.id': 5 }];
  const options = brokerOptions({ firstId: 0, config, onWarning: (line: string) => warnings.push(line) });
  options.warn();
  assert.equal([options.initial.map(({ id }) => id), warnings], [[1, 6], []]);
  assert.throws(() => brokerOptions({ firstId: 2 }), /firstId/);
});

test("every setting starts with Kafka's default", () => {
  const given = SETTINGS.filter(({ name, default: usual }) => usual !== undefined && name !== 'listeners');
  assert.ok(given.length > 250);
  const config = Object.fromEntries(given.map((setting) => [setting.name, setting.default]));
  assert.is(brokerOptions({ config }, 'elsewhere').initial.length, 1);
});

test('the interval for aborting transactions takes effect, and a malformed one is refused', () => {
  const delayWith = (value: string): number | undefined =>
    brokerOptions({ config: { 'transaction.abort.timed.out.transaction.cleanup.interval.ms': value } }).settings
      .abortDelayMs;
  assert.equal(['500', ''].map(delayWith), [500, 10_000]);
  assert.throws(() => delayWith('soon'), /cleanup.interval.ms must be an integer/);
});

test.run();
