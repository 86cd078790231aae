/** Regions in the verbs for a running cluster. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { printedInProcess } from '../../support/cli/in-process.ts';
import { withCluster } from '../../support/clusters.ts';
import { ask, codeIn, withService } from '../../support/service/service.ts';

const test = suite('regions of a running cluster');

test('node add --region-of joins a region, which status and node list show in their last column', () =>
  withCluster('regions', { nodes: 2, regions: [[2], [1]], linkDelayMs: 1 }, (cluster) =>
    withService(cluster, {}, async (service) => {
      const conclave = (line: string) => printedInProcess(...line.split(' '), '--url', service.url);
      assert.is(await conclave('node add --region-of 1'), 'node 3 added\n');
      for (const line of ['status', 'node list -o wide'])
        assert.match(await conclave(line), /REGION\n1 .* 2\n2 .* 1\n3 .* 2\n/);
      const add = async (regionOf: unknown) => codeIn(await ask(service, 'POST /v1/nodes', { body: { regionOf } }));
      assert.equal([await add(9), await add('1')], ['NodeNotFound', 'InvalidArgument']);
    }),
  ));

test.run();
