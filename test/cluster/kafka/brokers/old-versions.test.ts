/** Versions that Kafka 4 has removed: brokers serve them and report that, and strict ones behave like Kafka. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { withCluster } from '../../../support/clusters.ts';
import { eventually } from '../../../support/deadline.ts';
import { apiVersions, ask, fetch, offsetFetch, produce } from '../../../support/kafka/kafka-client.ts';

const test = suite('old versions');

for (const strict of [false, true]) {
  test(`with strict: ${String(strict)}`, () =>
    withCluster('old versions', { nodes: 1, brokers: { count: 1, strict } }, async (cluster) => {
      const [address] = cluster.bootstrapServers;
      const { apiKeys } = await ask(address, apiVersions, { clientSoftwareName: '', clientSoftwareVersion: '' }, 0);
      const oldest = [produce, fetch].map(({ key }) => apiKeys.find(({ apiKey }) => apiKey === key)?.minVersion);
      assert.equal(oldest, [0, strict ? 4 : 0]);
      const isServed = (version: number): Promise<boolean> =>
        ask(address, offsetFetch, { groupId: 'g', topics: [], groups: [] }, version).then(Boolean, () => false);
      assert.equal([await isServed(1), cluster.findings(), await isServed(0)], [true, [], !strict]);
      if (!strict) await eventually(() => cluster.findings()[0]?.rule === 'old-version', 'a finding');
    }));
}

test.run();
