/**
 * The output of a drill with `--service`. The gate `drills` checks the verdicts of all services in this folder.
 * @proof The drill runs a real client several times.
 * @quick
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../src/base/errors/assert.js';
import { installFromPypi } from '../../clients/clients.js';
import { drillStarted, STARTED_SERVICES } from './services.js';

const test = suite('drills of services');

test("a failure shows the service's output before the test's error", async () => {
  const isAvailable = await installFromPypi('confluent-kafka').catch((error: unknown) =>
    console.log(`skipped: mailer: ${String(error)}`),
  );
  if (!isAvailable) return;
  const { results } = await drillStarted(
    must(STARTED_SERVICES[0], 'the mailer'),
    'commits-at-close',
    'service-stopped',
  );
  assert.match(results[0]?.output ?? '', /^\[service\] the mailer runs\n[^]*^AssertionError/m);
});

test.run();
