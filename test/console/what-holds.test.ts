/**
 * The views of topics and groups show what holds on the brokers, and say what they leave out.
 * @long It starts a browser, and waits until the page is drawn.
 */
import type { Locator, Page } from 'playwright-core';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../src/index.ts';
import { startTestCluster } from '../support/clusters.ts';
import { browsing, press } from '../support/service/browser.ts';
import { isInFull } from '../support/in-full.ts';

const test = suite('page: what is shown holds');

let cluster: Cluster;
const { inBrowser, onPage } = browsing(test, async () => {
  const config = { 'num.partitions': 2, 'default.replication.factor': 1, 'log.retention.hours': 1 };
  cluster = await startTestCluster({ nodes: 1, brokers: { count: 2, config } });
  return cluster;
});

const row = (page: Page, name: RegExp): Locator => page.getByRole('row', { name });
const numbered = (count: number, word: string, partition = 0) =>
  Array.from({ length: count }, (_, at) => ({ value: `${word} ${at}`, partition }));

inBrowser('a new topic has the defaults of the brokers, and a group its waiting messages and assignments', async () => {
  await onPage({ hash: '#/topics' }, async (page) => {
    await press(page, 'Create a topic');
    await page.getByLabel('Name').fill('visits');
    await press(page, 'Create');
    await page.getByRole('link', { name: 'Settings', exact: true }).click();
    await row(page, /^retention.ms 3600000 1 hour the brokers/).waitFor();
    const created = await cluster.store().getTopic('visits');
    assert.equal([created?.numPartitions, created?.replicationFactor], [2, 1]);

    await cluster.topic('visits').send([...numbered(3, 'a'), ...numbered(40, 'b', 1)]);
    const { groups } = cluster.store();
    const protocols = [{ name: 'range', metadata: '{"topics":["visits"]}' }];
    const times = { sessionTimeoutMs: 600_000, rebalanceTimeoutMs: 600_000 };
    const { memberId, generation } = await groups.join({
      groupId: 'depot',
      memberId: '',
      protocolType: 'consumer',
      protocols,
      ...times,
    });
    const member = { groupId: 'depot', memberId, generation };
    await groups.sync(member);
    await groups.commitOffsets({ ...member, offsets: [{ topic: 'visits', partition: 0, offset: 1 }] });
    await page.getByRole('link', { name: 'Overview' }).click();
    await row(page, /^depot stable 1 2 40$/)
      .getByRole('link')
      .click();
    await row(page, /visits 0, 1 2$/).waitFor();
    assert.match(await page.locator('.facts').innerText(), /Lag\s+2\s+Waiting\s+40/i);
  });
});

if (isInFull)
  inBrowser(
    'the list of messages can be continued, begins again in a new topic, and survives a lost leader',
    async () => {
      const create = (): Promise<unknown> =>
        cluster.store().createTopic('news', { partitions: 2, replicationFactor: 1, assignment: [[1], [2]] });
      await create();
      await cluster.topic('news').send(numbered(5, 'old'));
      await onPage({ hash: '#/topics/news?from=offset&offset=2&count=2', expected: /status of 404/ }, async (page) => {
        await page.getByText('The first 2 messages. There are more.').waitFor();
        await press(page, 'Later messages');
        await row(page, /old 4$/).waitFor();
        assert.is(await page.getByText('There are more.').count(), 0);

        await cluster.store().deleteTopic('news');
        await create();
        await cluster.topic('news').send([...numbered(1, 'new'), ...numbered(1, 'other', 1)]);
        await page.getByText('This is a new topic.').waitFor();
        await row(page, /new 0$/).waitFor();
        await row(page, /other 0$/).waitFor();

        await cluster.broker(2).kill();
        await page.getByText('Partition 1 has no leader, so its messages are missing here.').waitFor();
        assert.equal([await row(page, /new 0$/).count(), await row(page, /other 0$/).count()], [1, 0]);
      });
    },
  );

test.run();
