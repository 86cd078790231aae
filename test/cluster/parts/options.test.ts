/** How the options of a cluster are completed. */

import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { resolveKafkaOptions } from '../../../src/cluster/kafka/options/kafka-options.ts';

const test = suite('options');

test('broker.session.timeout.ms is the default of the option brokerSessionTimeoutMs', () => {
  const brokers = { config: { 'broker.session.timeout.ms': 1_234 } };
  assert.is(resolveKafkaOptions({ brokers }).brokerSessionTimeoutMs, 1_234);
});

test.run();
