/**
 * The console of a cluster with regions, in a real browser.
 * @long It starts a browser and seven nodes.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import { startTestCluster } from '../support/clusters.ts';
import { browsing } from '../support/service/browser.ts';

const test = suite('page: regions');

const { inBrowser, onPage } = browsing(test, async () => {
  const cluster = await startTestCluster({
    nodes: 7,
    regions: [
      [1, 2, 3],
      [4, 6],
    ],
    linkDelayMs: 70,
  });
  await cluster.link(1, 2).setFaults({ delayMs: 5 });
  return cluster;
});

inBrowser('the ring marks the regions and labels each link once, and earlier events are shown', () =>
  onPage({ hash: '#/cluster' }, async (page) => {
    await page.getByText('link 1–2 is delayed by 5 ms').waitFor();
    const regions = await page.getByRole('list', { name: 'Regions' }).getByRole('listitem').allInnerTexts();
    assert.equal(regions, ['Region 1: nodes 1, 2, 3', 'Region 2: nodes 4, 6', 'Region 3: node 5', 'Region 4: node 7']);
    assert.is(await page.locator('.link-label').count(), 18);
    const labels = await page.locator('.link-label, .mark-role').all();
    const boxes = await Promise.all(labels.map(async (label) => must(await label.boundingBox(), 'a box')));
    for (const [position, one] of boxes.entries()) {
      const covered = boxes
        .slice(position + 1)
        .filter(
          ({ x, y, width, height }) =>
            x < one.x + one.width && one.x < x + width && y < one.y + one.height && one.y < y + height,
        );
      assert.equal(covered, []);
    }
    await page.setViewportSize({ width: 360, height: 740 });
    const overflowing = `[...document.querySelectorAll('.matrix .cell')]
      .filter((cell) => cell.offsetWidth > cell.parentElement.offsetWidth).length`;
    assert.is(await page.evaluate(overflowing), 0, 'cells of links that overlap');
  }),
);

test.run();
