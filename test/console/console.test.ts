/**
 * The overview, topics, groups and clients on the page, in a real browser with real brokers.
 * @long It starts a browser, and waits until the page is drawn.
 */
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import type { Locator, Page } from 'playwright-core';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { must } from '../../src/base/errors/assert.ts';
import { changedSettingsOf, type Cluster } from '../../src/index.ts';
import { startTestCluster } from '../support/clusters.ts';
import { assertNoSidewaysScroll, browsing, follow, press } from '../support/service/browser.ts';
import { eventually } from '../support/deadline.ts';
import { isInFull } from '../support/in-full.ts';

const test = suite('page: topics, groups and clients');

let cluster: Cluster;
const { inBrowser, onPage } = browsing(test, async () => {
  cluster = await startTestCluster({ nodes: 1, brokers: { count: 2, advice: true }, proposalTimeoutMs: 60_000 });
  return cluster;
});

const row = (page: Page, name: string | RegExp): Locator => page.getByRole('row', { name, exact: true });
const heading = (page: Page, name: string): Locator => page.getByRole('heading', { name, level: 1, exact: true });

/** A topic with two partitions, and three messages in the first. */
async function fill(topic: string): Promise<void> {
  await cluster.store().createTopic(topic, { partitions: 2, replicationFactor: 1 });
  await cluster.topic(topic).send(['a', 'b', 'c'].map((value) => ({ value, partition: 0 })));
}

async function commit(groupId: string, topic: string, offset: number): Promise<void> {
  await cluster.store().groups.commitOffsets({ groupId, offsets: [{ topic, partition: 0, offset }] });
}

function kafkaOf(clientId: string): Kafka {
  return new Kafka({ clientId, brokers: cluster.bootstrapServers, logLevel: logLevel.NOTHING, retry: { retries: 0 } });
}

inBrowser('leads with the address to copy, says what to do next, and then shows messages and lag', async () => {
  await onPage({ permissions: ['clipboard-read', 'clipboard-write'] }, async (page) => {
    await press(page, 'Copy the bootstrap servers');
    await page.getByText('Copied').waitFor();
    assert.is(await page.evaluate('navigator.clipboard.readText()'), cluster.bootstrapServers.join(','));
    await page.getByRole('heading', { name: 'This cluster has no topics yet' }).waitFor();
    await fill('orders');
    await commit('billing', 'orders', 1);
    await row(page, 'orders 3 2').waitFor();
    await row(page, 'billing empty 0 2 0').waitFor();
    assert.is(await page.getByRole('heading', { name: 'Findings' }).count(), 0);
  });
});

inBrowser('creates a topic by the keyboard alone, and shows the error if that fails', async () => {
  await onPage({ hash: '#/topics', expected: /status of 409/ }, async (page) => {
    await heading(page, 'Topics').waitFor();
    for (const key of ['Tab', 'Enter']) await page.keyboard.press(key);
    await page.getByRole('dialog').waitFor();
    await page.keyboard.type('orders\n');
    await page.getByRole('alert').filter({ hasText: 'TopicExists' }).waitFor();
    await page.keyboard.type('.new');
    for (const key of ['Tab', '5', 'Tab', 'Tab', 'Space', 'Shift+Tab', 'Enter']) await page.keyboard.press(key);
    await heading(page, 'orders.new').waitFor();
    const { numPartitions, replicationFactor, config } = must(await cluster.store().getTopic('orders.new'), 'a topic');
    assert.equal([numPartitions, replicationFactor, config.extra], [5, 2, { 'cleanup.policy': 'compact' }]);
  });
});

if (isInFull)
  inBrowser('empties and deletes a topic, each only after a confirmation', async () => {
    await fill('doomed');
    await onPage({ hash: '#/topics/doomed/partitions', expected: /status of 404/ }, async (page) => {
      await row(page, /^0 .* in sync 0 3$/).waitFor();
      for (const verb of ['Empty', 'Delete']) {
        await press(page, `${verb} topic doomed`);
        await page.getByRole('alertdialog').waitFor();
        await page.keyboard.press('Enter');
        await page.getByRole('alertdialog').waitFor({ state: 'hidden' });
      }
      assert.is((await cluster.topic('doomed').messages()).length, 3, 'the key Enter cancels');
      await press(page, 'Empty topic doomed');
      await press(page, 'Empty');
      await row(page, /^0 .* in sync 3 3$/).waitFor();
      await press(page, 'Delete topic doomed');
      await press(page, 'Delete');
      await heading(page, 'Topics').waitFor();
      assert.is(await cluster.store().getTopic('doomed'), undefined);
      await page.goBack();
      await page.getByText('There is no such topic.').waitFor();
    });
  });

if (isInFull)
  inBrowser('changes a setting, refuses a wrong value, and restores the default', async () => {
    const changed = async (): Promise<object> =>
      changedSettingsOf(must(await cluster.store().getTopic('orders'), 'a topic').config);
    await onPage({ hash: '#/topics/orders/settings', expected: /status of 400/ }, async (page) => {
      await press(page, 'Change retention.ms');
      // A lower retention deletes messages, so only the button saves it.
      await page.getByRole('alertdialog').getByLabel('Value').fill('7');
      await page.keyboard.press('Enter');
      await page.getByLabel('Value').fill('soon');
      await press(page, 'Save');
      await page.getByRole('alert').filter({ hasText: 'InvalidArgument' }).waitFor();
      assert.equal(await changed(), {});
      await page.getByLabel('Value').fill('7200000');
      await press(page, 'Save');
      await row(page, /^retention.ms 7200000 2 hours set/).waitFor();
      assert.equal(await changed(), { 'retention.ms': '7200000' });
      await press(page, 'Change retention.ms');
      await page.getByLabel('Restore the default').check();
      await press(page, 'Save');
      await row(page, /^retention.ms 604800000 7 days Kafka's default Change/).waitFor();
      assert.equal(await changed(), {});
    });
  });

inBrowser('resets the offsets of a group after a preview, and deletes the group', async () => {
  await commit('rewound', 'orders', 2);
  const offsets = async (): Promise<number[]> =>
    (await cluster.store().groups.fetchOffsets('rewound')).map(({ offset }) => offset);
  await onPage({ hash: '#/topics/orders/groups', expected: /status of 40[04]/ }, async (page) => {
    await follow(page, 'rewound');
    await row(page, 'orders 0 2 3 1 no member').waitFor();
    await row(page, 'orders 1 none 0 0 waiting no member').waitFor();
    await press(page, 'Reset offsets');
    await row(page, 'orders 0 2 0').waitFor();
    await page.getByLabel('Move to').selectOption('an offset');
    await page.getByRole('spinbutton', { name: 'Offset' }).fill('1');
    await page.getByRole('alert').filter({ hasText: 'partition 1 of topic "orders" has offsets 0 to 0' }).waitFor();
    assert.ok(await page.getByRole('button', { name: 'Reset', exact: true }).isDisabled());
    await page.getByLabel('Topic', { exact: true }).selectOption('orders');
    await page.getByLabel('Partition').fill('0');
    await row(page, 'orders 0 2 1').waitFor();
    assert.equal(await offsets(), [2], 'a preview changes nothing');
    await press(page, 'Reset');
    await row(page, 'orders 0 1 3 2 no member').waitFor();
    assert.equal(await offsets(), [1]);
    await press(page, 'Delete group rewound');
    await press(page, 'Delete');
    await heading(page, 'Groups').waitFor();
    assert.is(await cluster.store().groups.describe('rewound'), undefined);
  });
});

inBrowser('shows the members of a group, why it rebalanced, and its client', async () => {
  const consumer = kafkaOf('reader').consumer({ groupId: 'shipping', maxWaitTimeInMs: 50 });
  await consumer.subscribe({ topics: ['orders'] });
  await consumer.run({ eachMessage: () => Promise.resolve() });
  try {
    await onPage({ hash: '#/groups/shipping' }, async (page) => {
      const rebalances = page.getByRole('table', { name: 'rebalances' });
      await row(page, /^reader-\S+ reader 127.0.0.1 \S+ 0, 1 2$/).waitFor();
      await row(page, /^orders 0 none 3 3 waiting reader-/).waitFor();
      await rebalances.getByText(/joined/).waitFor();
      await press(page, 'Reset offsets');
      await page.getByText('Stop its consumers first').waitFor();
      await page.keyboard.press('Escape');
      await follow(page, 'reader');
      await row(page, /^reader 127.0.0.1 .*in group shipping connected/).waitFor();
      await consumer.disconnect();
      await row(page, /^reader .* left/).waitFor();
      await follow(page, 'shipping');
      await rebalances.getByText(/left/).waitFor();
    });
  } finally {
    await consumer.disconnect();
  }
});

if (isInFull)
  inBrowser('shows the errors and the findings of clients, and does not list its own reads', async () => {
    const config = { extra: { 'max.message.bytes': '200' } };
    await cluster.store().createTopic('small', { partitions: 1, replicationFactor: 1, config });
    const producer = kafkaOf('shop\u202e').producer({ createPartitioner: Partitioners.DefaultPartitioner });
    await producer.connect();
    await producer.send({ topic: 'small', acks: 1, messages: [{ value: 'a' }] });
    await producer.send({ topic: 'small', messages: [{ value: 'a'.repeat(300) }] }).catch(() => undefined);
    await producer.disconnect();
    await onPage({ hash: '#/topics/small' }, async (page) => {
      await page.getByText('1 message.').waitFor();
      await follow(page, 'Overview');
      await follow(page, '1 finding →');
      await row(page, /shop\\u\{202e\} MESSAGE_TOO_LARGE .*Produce, topic small, partition 0/).waitFor();
      await row(page, /^weak-acks client shop\\u\{202e\}/).waitFor();
      await page.getByText('0 connected').waitFor();
      assert.is(await page.getByRole('table', { name: 'clients' }).getByRole('rowheader').count(), 2);
    });
  });

const ODD = 'a/b?c=d#e%f g+<b>&ü';

if (isInFull)
  inBrowser('each view has a URL that survives a reload, and back and forward work', async () => {
    await commit(ODD, 'orders', 1);
    await onPage({ hash: '#/groups' }, async (page) => {
      await page.getByRole('link', { name: 'billing' }).waitFor();
      await page.keyboard.press('/');
      await page.keyboard.type('#e%f g+');
      await page.getByText('1 group', { exact: true }).waitFor();
      await follow(page, ODD);
      await page.reload();
      await row(page, 'orders 0 1 3 2 no member').waitFor();
      assert.is(await page.title(), `${ODD} · Conclave`);
      await page.goBack();
      await page.getByText('1 group', { exact: true }).waitFor();
      assert.is(await page.getByLabel('Find groups').inputValue(), '#e%f g+');
      await page.goForward();
      await heading(page, ODD).waitFor();
    });
  });

const LONG_TOPIC = 'W'.repeat(249);
const LONG_GROUP = `\u202e\u0007${'W'.repeat(200)}`;
const VIEWS = [
  ['', 'groups'],
  ['topics', 'topics'],
  [`topics/${LONG_TOPIC}`, 'messages'],
  [`topics/${LONG_TOPIC}/partitions`, 'partitions'],
  [`topics/${LONG_TOPIC}/settings`, 'settings'],
  [`topics/${LONG_TOPIC}/groups`, 'groups'],
  ['groups', 'groups'],
  [`groups/${encodeURIComponent(LONG_GROUP)}`, 'offsets'],
  ['groups/shipping', 'rebalances'],
  ['clients', 'findings'],
  ['cluster', 'partitions'],
] as const;

/** `look` is called once a table of the view is there. */
async function visitAll(page: Page, look: (route: string) => Promise<void>): Promise<void> {
  for (const [route, name] of VIEWS) {
    await page.evaluate(`location.hash = '#/schemas'`);
    await heading(page, 'Schemas').waitFor();
    await page.evaluate(`location.hash = ${JSON.stringify(`#/${route}`)}`);
    await page.getByRole('table', { name }).waitFor();
    await look(route);
  }
}

if (isInFull)
  inBrowser('every view fits a narrow screen with long names, and shows no control character', async () => {
    await fill(LONG_TOPIC);
    await commit(LONG_GROUP, LONG_TOPIC, 1);
    await onPage({ viewport: { width: 360, height: 740 } }, (page) =>
      visitAll(page, async (route) => {
        await assertNoSidewaysScroll(page, route);
        assert.not.match(await page.evaluate<string>('document.documentElement.textContent'), /(?!\n)\p{C}/u, route);
      }),
    );
  });

if (isInFull)
  inBrowser('says when authorization is off', async () => {
    await onPage({ hash: '#/cluster/acls' }, (page) => page.getByText('Authorization is off').waitFor());
  });

if (isInFull)
  inBrowser('read-only: no view has a button that changes something', async () => {
    await onPage({ service: { readOnly: true } }, (page) =>
      visitAll(page, async (route) => {
        const names = await page.getByRole('button').allInnerTexts();
        const changing = names.filter((name) => /^(Create|Write|Empty|Delete|Change|Reset|Kill|Stop)/.test(name));
        assert.equal(changing, [], route);
      }),
    );
  });

if (isInFull)
  inBrowser('with 5,000 topics, it loads only one page of them, and the service searches', async () => {
    await cluster.reset();
    const names = Array.from({ length: 5_000 }, (_, number) => `topic-${String(number).padStart(4, '0')}`);
    // Topics without partitions cost the brokers nothing.
    const topic = { partitions: 1, replicationFactor: 1, assignment: 'none' } as const;
    await Promise.all(names.map((name) => cluster.store().createTopic(name, topic)));
    await onPage({}, async (page) => {
      await follow(page, '5,000 topics →');
      await page.getByText('1 to 50 of 5,000').waitFor();
      await press(page, 'Later topics');
      await page.getByRole('link', { name: 'topic-0050' }).waitFor();
      await page.getByLabel('Find topics').fill('499');
      await eventually(async () => (await page.getByRole('rowheader').count()) === 15, 'the first page of the search');
      const sizes = await page.evaluate<number[]>(`performance.getEntriesByType('resource')
      .filter(({ name }) => name.includes('/v1/')).map(({ decodedBodySize }) => decodedBodySize)`);
      assert.ok(Math.max(...sizes) > 1_000 && Math.max(...sizes) < 20_000, String(sizes));
    });
  });

test.run();
