/** The addresses for which a strict broker takes a quota. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ErrorCode } from '../../../../src/kafka/protocol/error-codes.ts';
import { alterClientQuotas } from '../../../../src/kafka/protocol/schemas/quotas.ts';
import { BrokerNetwork } from '../broker-network.ts';

const test = suite('quotas of addresses');

function accepted(names: readonly (string | null)[], strict: boolean): (string | null)[] {
  const network = new BrokerNetwork(0);
  network.strict = strict;
  network.start(1);
  network.settle();
  const ops = [{ key: 'connection_creation_rate', value: 50, remove: false }];
  return names.filter((entityName) => {
    const entries = [{ entity: [{ entityType: 'ip', entityName }], ops }];
    return network.ask(1, alterClientQuotas, { entries, validateOnly: true }).entries[0]?.errorCode === ErrorCode.NONE;
  });
}

const POSSIBLE = [
  null,
  '192.0.2.1',
  '::1',
  '[2001:db8::1]',
  'fe80::1%lo',
  '::ffff:192.0.2.1',
  'localhost',
  'a-1.example.',
];
const IMPOSSIBLE = ['with spaces', '192.0.2.256', '192.0.2.0/24', '1:2:3', 'host:9092', 'a..b', '*', 'host.INVALID'];

test('a strict broker refuses what can be neither an address nor the name of a host', () => {
  assert.equal(accepted([...POSSIBLE, ...IMPOSSIBLE], true), POSSIBLE);
});

test('other brokers take it', () => {
  assert.equal(accepted(IMPOSSIBLE, false), IMPOSSIBLE);
});

test.run();
