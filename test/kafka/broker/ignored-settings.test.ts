/** The settings of Kafka that have no effect here: each is either not needed, or a warning says what differs. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { groupSetting } from '../../../src/kafka/broker/settings/group-settings.ts';
import { settingsWith } from '../../../src/kafka/broker/settings/catalog.ts';
import { isIgnoredSetting } from '../../../src/kafka/broker/settings/ignored-settings.ts';
import { EffectiveSettings } from '../../../src/kafka/broker/settings/effective-settings.ts';
import { brokerOptions } from '../../../src/cluster/kafka/options/broker-options.ts';
import type { ViewImage } from '../../../src/metadata/watching/view-image.ts';

const test = suite('ignored settings');

function warningsOf(config: object): string[] {
  const warnings: string[] = [];
  brokerOptions({ config, onWarning: (line: string) => warnings.push(line) }).warn();
  return warnings;
}

test('every setting of Kafka 4.4 without an effect is classified', () => {
  const names = settingsWith('none').map(({ name }) => name);
  assert.ok(names.length > 100);
  assert.equal(
    names.filter((name) => !isIgnoredSetting(name)),
    [],
  );
});

test('a value whose effect a client could see in Kafka is not called unneeded', () => {
  const config = {
    'num.io.threads': 2,
    'transaction.partition.verification.enable': false,
    'log.message.format.version': '0.10.2',
    'listener.name.plaintext.sasl.server.max.receive.size': 100,
  };
  assert.equal(
    warningsOf(config).map((line) => line.replace(/(ignores .*?): .+/, '$1')),
    [
      'settings that are not needed here: num.io.threads',
      'unlike Kafka, Conclave ignores listener.name.plaintext.sasl.server.max.receive.size',
      'unlike Kafka, Conclave ignores log.message.format.version',
      'unlike Kafka, Conclave ignores transaction.partition.verification.enable',
    ],
  );
});

test("Kafka's default is not needed, and neither is a value with which Kafka does the same", () => {
  const config = { 'controlled.shutdown.enable': 'TRUE', 'group.consumer.assignment.interval.ms': 0 };
  assert.equal(warningsOf(config), [`settings that are not needed here: ${Object.keys(config).join(', ')}`]);
});

test("streams groups take the brokers' defaults", () => {
  const config = {
    'group.streams.acceptable.recovery.lag': 5,
    'group.streams.task.offset.interval.ms': 20_000,
    'group.streams.rack.aware.assignment.tags': 'zone',
  };
  assert.equal(warningsOf(config), []);
  const settings = new EffectiveSettings(brokerOptions({ config }).settings, '1', {}, {});
  const broker = { settings, image: { settings: new Map() } as unknown as ViewImage };
  assert.is(groupSetting(broker, 'g', 'streams.acceptable.recovery.lag'), 5);
  assert.is(groupSetting(broker, 'g', 'streams.task.offset.interval.ms'), 20_000);
});

test.run();
