/**
 * Drills with `--service`. The gate `drills` checks the verdicts of all services in this folder.
 * @proof The drill runs a real client several times.
 * @quick
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.ts';
import { installFromPypi } from '../../clients/clients.ts';
import { drillStarted, STARTED_SERVICES } from './services.ts';

const test = suite('drills of services');

/** Null if the mailer's client is not available. */
async function drillMailer(bug: string, fault: string) {
  const isAvailable = await installFromPypi('confluent-kafka').catch((error: unknown) =>
    console.log(`skipped: mailer: ${String(error)}`),
  );
  return isAvailable ? drillStarted(must(STARTED_SERVICES[0], 'the mailer'), bug, fault) : null;
}

test("a failure shows the service's output before the test's error", async () => {
  const report = await drillMailer('commits-at-close', 'service-stopped');
  if (report !== null)
    assert.match(report.results[0]?.output ?? '', /^\[service\] the mailer runs\n[^]*^AssertionError/m);
});

test('an expired offset fails only the service that trusts its committed offset', async () => {
  const buggy = await drillMailer('trusts-committed', 'offset-expired');
  const fixed = await drillMailer('', 'offset-expired');
  if (buggy !== null) assert.equal([buggy.ok, fixed?.ok], [false, true]);
});

test.run();
