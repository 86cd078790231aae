/**
 * One fault each breaks a faulty service in kafkajs and in confluent-kafka, and not its fix. The gate `drills` of the
 * proof does this for all services and faults.
 * @proof Each drill runs a real client several times.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/errors/assert.js';
import { installFromPypi } from '../../clients/clients.js';
import { drillService, drillStarted, SERVICES, STARTED_SERVICES } from './services.js';

const test = suite('drills of services');

for (const [name, bug] of [
  ['billing', 'bills-again'],
  ['stock', 'drops-pending'],
] as const) {
  const { find, bugs } = must(
    SERVICES.find((service) => service.name === name),
    name,
  );
  const fault = must(bugs[bug], bug);
  test(`${fault} breaks ${name} only with the bug ${bug}`, async () => {
    const command = await find(name).catch((error: unknown) => console.log(`skipped: ${name}: ${String(error)}`));
    if (!command) return;
    const outcomes = async (...words: string[]): Promise<string[]> =>
      (await drillService(name, [...command, ...words], ['--only', fault])).results.map(({ outcome }) => outcome);
    assert.equal(await Promise.all([outcomes(bug), outcomes()]), [['failed'], ['passed']]);
  });
}

test('service-stopped breaks the mailer only if it commits what it has not handled', async () => {
  const isAvailable = await installFromPypi('confluent-kafka').catch((error: unknown) =>
    console.log(`skipped: mailer: ${String(error)}`),
  );
  if (!isAvailable) return;
  const mailer = must(STARTED_SERVICES[0], 'the mailer');
  const [broken, fixed] = await Promise.all(
    ['commits-at-close', ''].map(async (bug) => (await drillStarted(mailer, bug, 'service-stopped')).results),
  );
  assert.equal(
    [broken, fixed].map((results) => results?.map(({ outcome }) => outcome)),
    [['failed'], ['passed']],
  );
  assert.match(broken?.[0]?.output ?? '', /^\[service\] the mailer runs\n[^]*^AssertionError/m);
});

test.run();
