/** `conclave/vitest`. Vitest cannot be required, so the build copies this file beside the bundled fixture. */
import { afterAll, beforeAll, beforeEach } from 'vitest';
import { Fixture, HOOK_TIMEOUT_MS } from './fixture.js';
import type { StartingCluster, TestCluster, TestClusterOptions } from './test-cluster.js';

export type { TestCluster, TestClusterOptions };

/** Gives the tests of this file or `describe` a cluster, which is emptied between them. */
export function testCluster(options: TestClusterOptions = {}): StartingCluster {
  const fixture = new Fixture(options, testCluster);
  beforeAll(() => fixture.start(), HOOK_TIMEOUT_MS);
  beforeEach(async ({ task, onTestFinished }) => {
    const name = `${task.file.name} ${task.suite?.name ?? ''} ${task.name}`;
    onTestFinished(async () => {
      if (task.result?.state === 'fail') {
        const report = (await fixture.explain(name)).join('\n');
        // Vitest prints the name before the message.
        task.result.errors?.push({ name: 'Conclave', message: report.replace(/^Conclave: /, ''), stack: report });
      }
      await fixture.endTest(task);
    }, HOOK_TIMEOUT_MS);
    await fixture.beginTest(task, name.replace('  ', ' '), task.suite ?? task.file, task.timeout);
  }, HOOK_TIMEOUT_MS);
  afterAll(() => fixture.stop(), HOOK_TIMEOUT_MS);
  return fixture.cluster;
}
