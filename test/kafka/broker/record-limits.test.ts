/** Records that have reached their limit say so. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { MAX_UNTAKEN_REQUESTS, type ClientRequest } from '../../../src/kafka/broker/faults/recorded-requests.ts';
import { Findings } from '../../../src/kafka/broker/findings/findings.ts';
import { ClientDisturbances } from '../../../src/cluster/kafka/faults/client-disturbances.ts';

const test = suite('limits of records');

test('one last finding says that others are missing', () => {
  const findings = new Findings();
  for (let client = 0; client < 1_005; client += 1) findings.add('some-rule', `${client}`, () => 'a text');
  assert.equal(
    findings
      .list()
      .slice(999)
      .map(({ rule }) => rule),
    ['some-rule', 'too-many-findings'],
  );
});

test('a record of requests is cut once a broker has filled its part', async () => {
  const counts = [MAX_UNTAKEN_REQUESTS - 1, MAX_UNTAKEN_REQUESTS];
  const takeRecord = () =>
    Promise.resolve(Array.from({ length: counts.shift() ?? 0 }, (_, at) => ({ at }) as ClientRequest));
  const record = await new ClientDisturbances(() => [{ id: 1, disturb: () => Promise.resolve(), takeRecord }]).record();
  await record.requests();
  assert.is(record.isCut, false);
  await record.requests();
  assert.is(record.isCut, true);
});

test.run();
