/** A response has exactly Kafka's error message. Its hint goes to the log and to the client's errors. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { refuseSettings } from '../../../../src/kafka/broker/apis/shared/setting-checks.ts';
import { Access } from '../../../../src/kafka/broker/security/access.ts';
import { findErrors } from '../../../../src/kafka/broker/clients/response-errors.ts';
import { createTopics } from '../../../../src/kafka/protocol/schemas/administration.ts';
import { BrokerNetwork } from '../broker-network.ts';

const MESSAGE = 'Invalid value week for configuration retention.ms: Not a number of type LONG';

test("a refused setting gets Kafka's message, and its hint is logged once and kept for the report", () => {
  const network = new BrokerNetwork(1);
  network.settle();
  const broker = network.broker(1);
  const logged: Readonly<Record<string, unknown>>[] = [];
  broker.shell.log = (_level, _message, fields) => void logged.push(fields);
  const configs = [{ name: 'retention.ms', value: 'week' }];
  const message = { topics: [{ name: 'orders', numPartitions: 1, replicationFactor: 1, assignments: [], configs }] };
  const header = { apiKey: createTopics.key, version: 7, correlationId: 0, clientId: null };
  const context = { broker, header, access: new Access(broker, undefined) };
  const refusals = [refuseSettings(context, configs), refuseSettings(context, configs)];
  assert.equal(
    refusals.map((refusal) => refusal?.errorMessage),
    [MESSAGE, MESSAGE],
  );
  assert.is(logged.length, 1);
  const hint = String(logged[0]?.['hint']);
  assert.match(hint, /retention\.ms.* must be/);
  const [error] = findErrors(broker, { header, api: createTopics, message }, { topics: refusals });
  assert.is(error?.message, `${MESSAGE} (${hint})`);
});

test.run();
