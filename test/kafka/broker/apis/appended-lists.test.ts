/** Kafka does not find an appended element in a list if it has a blank, and then refuses the list. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ErrorCode } from '../../../../src/kafka/protocol/error-codes.ts';
import { incrementalAlterConfigs } from '../../../../src/kafka/protocol/schemas/administration.ts';
import { BrokerNetwork } from '../broker-network.ts';

test('only a strict broker refuses a cleanup policy that is appended again with a blank', () => {
  for (const [strict, value, expected] of [
    [true, 'compact, delete', ErrorCode.INVALID_REQUEST],
    [true, 'compact,delete', ErrorCode.NONE],
    [false, 'compact, delete', ErrorCode.NONE],
  ] as const) {
    const network = Object.assign(new BrokerNetwork(0), { strict });
    network.start(1);
    network.settle();
    const configs = [{ name: 'log.cleanup.policy', configOperation: 2, value }];
    const resources = [{ resourceType: 4, resourceName: '', configs }];
    const { responses } = network.ask(1, incrementalAlterConfigs, { resources, validateOnly: true });
    assert.is(responses[0]?.errorCode, expected, value);
  }
});

test.run();
