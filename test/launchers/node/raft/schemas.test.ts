/** The schema registry of `testStore()`, whose clients bypass the cluster's handle. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../../../src/base/errors/assert.ts';
import { runAsTest, withTestStore } from '../../../support/fixtures.ts';

const test = suite('schemas in testStore()');

test("a test's schemas do not reach the next test", () =>
  withTestStore({ nodes: 1, brokers: 1, schemaRegistry: true }, async (fixture) => {
    const subjects = (): string => `${must(fixture.cluster.schemaRegistryUrl, 'a registry')}/subjects`;
    await runAsTest(fixture, async () => {
      const headers = { 'content-type': 'application/json' };
      const body = JSON.stringify({ schema: '"string"' });
      assert.ok((await fetch(`${subjects()}/orders-value/versions`, { method: 'POST', headers, body })).ok);
    });
    await runAsTest(fixture, async () => assert.equal(await (await fetch(subjects())).json(), []));
  }));

test.run();
