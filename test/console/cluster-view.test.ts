/**
 * The page in a real browser, on a cluster without running brokers: the view of the cluster, and access.
 * @long It starts a browser, and waits until the page is drawn.
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Locator, Page } from 'playwright-core';
import { must } from '../../src/base/errors/assert.ts';
import type { Cluster } from '../../src/index.ts';
import { placeNodes, RING } from '../../src/console/state/ring.ts';
import { startService, type Service } from '../../src/service/service.ts';
import { registerBrokers, startTestCluster } from '../support/clusters.ts';
import { assertNoSidewaysScroll, browsing, follow, press, withPage } from '../support/service/browser.ts';
import { eventually } from '../support/deadline.ts';
import { isInFull } from '../support/in-full.ts';

const test = suite('page: the cluster');

let cluster: Cluster;
const { inBrowser, onPage, browser } = browsing(test, async () => {
  cluster = await startTestCluster({ nodes: 3, brokerSessionTimeoutMs: 600_000 });
  await registerBrokers(cluster.store(), 3);
  return cluster;
});
const hash = '#/cluster';

/** Opens the view of a healthy cluster, which is healed afterwards. Errors on the console must match `expected`. */
async function onCluster(body: (page: Page) => Promise<void>, expected = /^$/): Promise<void> {
  await cluster.waitForHealthy();
  await onPage({ hash, expected }, body);
  await cluster.heal();
}

const focused = (page: Page): Promise<string> => page.evaluate<string>('document.activeElement.textContent');

const faultNamed = (page: Page, text: string): Promise<void> =>
  page.getByRole('list', { name: 'Faults in force' }).getByText(text).waitFor();

async function leaderShown(page: Page): Promise<number> {
  const text = await page.locator('#leader').innerText();
  return Number(/^node (\d+)$/.exec(text)?.[1] ?? 0);
}

if (isInFull)
  inBrowser('names that others chose stay within their cells', async () => {
    await onCluster(async (page) => {
      const store = cluster.store();
      const long = 'w'.repeat(200);
      const stacked = `a${'\u0301'.repeat(60)}`;
      await store.updateBroker(3, { rack: long });
      await page.getByText(long).waitFor();
      await store.updateBroker(1, { rack: 'a\u202eb' });
      await page.getByText('a\\u{202e}b').waitFor();
      const above = page.locator('.running tbody tr').first();
      const lines = await page.evaluate<number>(`(() => {
      const range = document.createRange();
      range.selectNodeContents(document.querySelector('.running tbody td:nth-child(4)'));
      return range.getClientRects().length;
    })()`);
      assert.is(lines, 1, 'no word beside the long one is broken');
      const before = await above.screenshot();
      await store.updateBroker(2, { rack: stacked });
      await page.getByText(stacked).waitFor();
      assert.ok((await above.screenshot()).equals(before), 'the row above looks as before');
      for (const id of [1, 2, 3]) await store.updateBroker(id, { rack: '' });
    });
  });

inBrowser('shows the nodes, the leader and the health', async () => {
  await onCluster(async (page) => {
    const leader = await cluster.waitForLeader();
    await page.getByText('✓ healthy').waitFor();
    await eventually(async () => (await leaderShown(page)) === leader.id, 'the leader to be shown');
    const row = page.getByRole('listitem', { name: `Node ${leader.id}`, exact: true });
    assert.match(await row.innerText(), /leader/);
    assert.is(await page.getByRole('listitem', { name: /^Node \d$/ }).count(), 3);
  });
});

inBrowser('without brokers, it opens on the nodes, says how to get some, and still has topics and groups', async () => {
  await onPage({}, async (page) => {
    await page.locator('#leader').waitFor();
    const tabs = page.getByRole('navigation', { name: 'Views' }).getByRole('link');
    assert.equal(await tabs.allInnerTexts(), ['Overview', 'Topics', 'Cluster']);
    await follow(page, 'Overview');
    await page.getByText('conclave up --brokers 3').waitFor();
    await press(page, 'Create a topic');
    await page.getByLabel('Name').fill('orders');
    await press(page, 'Create');
    await page.getByRole('row', { name: /^2 .* in sync$/ }).waitFor();
    assert.is(await page.getByRole('link', { name: 'Messages' }).count(), 0);
    const offsets = [{ topic: 'orders', partition: 1, offset: 7 }];
    await cluster.store().groups.commitOffsets({ groupId: '<b>billing</b>', offsets });
    await follow(page, 'Overview');
    await follow(page, '<b>billing</b>');
    await page.getByRole('row', { name: 'orders 1 7 – –' }).waitFor();
    await tabs.getByText('Groups').waitFor();
    await page.evaluate(`location.hash = '#/clients'`);
    await page.getByText('No broker runs here, so there are no clients.').waitFor();
    await page.evaluate(`location.hash = '#/schemas'`);
    await page.getByText('conclave up --schema-registry').waitFor();
  });
});

inBrowser('kills the leader, shows the new one, and restarts the old one', async () => {
  await onCluster(async (page) => {
    await page.getByText('✓ healthy').waitFor();
    const before = await leaderShown(page);
    await press(page, `Kill node ${before}`);
    await page.getByText('stopped (killed)').first().waitFor();
    await faultNamed(page, `node ${before} was killed`);
    const after = await eventually(async () => {
      const shown = await leaderShown(page);
      return shown !== 0 && shown !== before ? shown : null;
    }, 'another leader on the page');
    assert.is((await cluster.waitForLeader()).id, after);
    await press(page, `Restart node ${before}`);
    await page.getByText('✓ healthy').waitFor();
  });
});

const cellOf = (page: Page, from: number, to: number): Locator =>
  page.getByRole('button', { name: new RegExp(`^From node ${from} to node ${to}:`) });

inBrowser('cuts one direction of a link, makes both slow and lossy, and heals it', async () => {
  await onCluster(async (page) => {
    await cellOf(page, 1, 2).click();
    await press(page, 'Cut 1→2');
    await page.getByRole('button', { name: /^From node 1 to node 2: ✕ cut/ }).waitFor();
    assert.not.match(must(await cellOf(page, 2, 1).getAttribute('aria-label'), 'a label'), /cut/);
    await page.getByLabel('Delay, ms').fill('7');
    await page.getByLabel('Drop, %').fill('12.5');
    await press(page, 'Apply to both');
    await page.getByRole('button', { name: /^From node 2 to node 1: 7 ms, 12.5 % lost/ }).waitFor();
    await faultNamed(
      page,
      'is cut and delayed by 7 ms and faulty: 12.5 % lost; the link from node 2 to node 1 is delayed by 7 ms',
    );
    await press(page, 'Heal link');
    for (const [from, to] of [
      [1, 2],
      [2, 1],
    ] as const) {
      await page.getByRole('button', { name: new RegExp(`^From node ${from} to node ${to}: connected`) }).waitFor();
    }
    await page.getByLabel('Delay, ms').fill('59999999');
    await page.evaluate(`document.querySelector('.editor input').removeAttribute('max')`);
    await press(page, 'Apply to 1→2');
    await page.getByRole('alert').filter({ hasText: 'InvalidArgument' }).waitFor();
  }, /status of 400/);
});

if (isInFull)
  inBrowser('partitions by the keyboard alone, and heals', async () => {
    await onCluster(async (page) => {
      await page.getByRole('radio', { name: 'Node 3 in group A' }).focus();
      await page.keyboard.press('ArrowRight');
      await page.getByText('Cuts 1–3, 2–3.').waitFor();
      await page.keyboard.press('Tab');
      assert.is(await focused(page), 'Partition');
      await page.keyboard.press('Enter');
      await page.getByText('2 links are not connected: 1-3, 2-3').first().waitFor();
      await page.getByRole('button', { name: 'Heal all links' }).focus();
      await page.keyboard.press('Space');
      await page.getByText('✓ healthy').waitFor();
    });
  });

if (isInFull)
  inBrowser('groups nodes by a line drawn round them', async () => {
    await onCluster(async (page) => {
      // The lists above the ring move it when they arrive.
      for (const name of ['brokers', 'partitions']) await page.getByRole('table', { name }).waitFor();
      await page.getByText('No fault is in force.').waitFor();
      await page.getByText('✓ healthy').waitFor();
      await page.locator('.ring svg').scrollIntoViewIfNeeded();
      const box = must(await page.locator('.ring svg').boundingBox(), 'the ring');
      const { x, y } = must(placeNodes([1, 2, 3]).get(3), 'a place');
      const at = (dx: number, dy: number): [number, number] => {
        const scale = box.width / RING.width;
        return [box.x + (x + dx) * scale, box.y + (y + dy) * scale];
      };
      await page.mouse.move(...at(-50, -50));
      await page.mouse.down();
      for (const corner of [at(50, -50), at(50, 50), at(-50, 50)]) await page.mouse.move(...corner, { steps: 4 });
      await page.mouse.up();
      assert.ok(await page.getByRole('radio', { name: 'Node 3 in group B' }).isChecked());
      await page.getByText('Cuts 1–3, 2–3.').waitFor();
      await press(page, 'Clear groups');
    });
  });

if (isInFull)
  inBrowser('a partition is one fault, its groups are in the form, and no banner covers a control', async () => {
    await onCluster(async (page) => {
      await cluster.partition([[1], [2], [3]]);
      await faultNamed(page, 'the network is partitioned: 1 | 2 | 3');
      await page.getByText('1 fault in force').waitFor();
      assert.ok(await page.getByRole('radio', { name: 'Node 3 in group C' }).isChecked());
      const covered = `[...document.querySelectorAll('.view :is(button, a, input)')].filter((control) =>
      control.getBoundingClientRect().bottom > document.querySelector('.banners').getBoundingClientRect().top).length`;
      assert.is(await page.evaluate(covered), 0);
      await page.getByRole('radio', { name: 'Node 2 in group A' }).check({ force: true });
      await page.getByText('Heals 1–2.').waitFor();
      await press(page, 'Partition');
      await press(page, 'Heal: the network is partitioned: 1, 2 | 3');
      await page.getByText('✓ healthy').waitFor();
    });
  });

inBrowser('registers a broker, and adds and removes a node', async () => {
  await onCluster(async (page) => {
    await press(page, 'Register a broker');
    await page.getByLabel('Id', { exact: true }).fill('9');
    await page.getByLabel('Address').fill('nine:9092');
    await press(page, 'Register');
    await page.getByRole('cell', { name: 'nine:9092' }).waitFor();
    await cluster.store().unregisterBroker(9);
    await press(page, 'Add a node');
    await page.getByRole('list', { name: 'actors' }).getByText('store 4').waitFor();
    await page.locator('button:text-is("Add a node")[aria-busy="false"]').waitFor();
    await press(page, 'Remove node 4');
    await press(page, 'Remove');
    await eventually(() => cluster.nodeIds.length === 3, 'the removal');
  });
});

inBrowser('pauses, resumes, and hands leadership over', async () => {
  await onCluster(async (page) => {
    await page.getByText('✓ healthy').waitFor();
    const leader = await leaderShown(page);
    const [follower] = [1, 2, 3].filter((id) => id !== leader);
    await press(page, `Pause node ${follower}`);
    await page.getByText('paused follower').first().waitFor();
    await faultNamed(page, `node ${follower} is paused`);
    await press(page, `Resume node ${follower}`);
    await press(page, `Make node ${follower} the leader`);
    await eventually(async () => (await leaderShown(page)) === follower, 'the other leader');
  });
});

if (isInFull)
  inBrowser('the banner of a killed node moves no button under the pointer', async () => {
    await onCluster(async (page) => {
      const topOfRow = async () => (await page.getByRole('listitem', { name: 'Node 1', exact: true }).boundingBox())?.y;
      await page.getByRole('button', { name: 'Kill node 1' }).hover();
      const before = await topOfRow();
      await press(page, 'Kill node 1');
      await faultNamed(page, 'node 1');
      const after = await topOfRow();
      await cluster.node(1).restart();
      assert.is(after, before);
    });
  });

if (isInFull)
  inBrowser('kills, restarts, pauses, resumes and stops a broker that runs; the others are records', async () => {
    const { id } = await cluster.addBroker();
    await onCluster(async (page) => {
      const row = page.getByRole('row').filter({ hasText: cluster.broker(id).address });
      const steps = [
        ['Kill', '! killed'],
        ['Restart', 'running'],
        ['Pause', '! paused'],
        ['Resume', 'running'],
        ['Stop', '! stopped'],
      ] as const;
      for (const [name, state] of steps) {
        await press(page, `${name} broker ${id}`);
        await row.getByText(state, { exact: true }).waitFor();
      }
      await page.getByText('! degraded').waitFor();
      assert.is(await page.getByRole('cell', { name: 'record', exact: true }).count(), 3);
    });
    await cluster.store().unregisterBroker(id);
  });

inBrowser('asks once more before a kill that would leave no majority', async () => {
  await onCluster(async (page) => {
    await page.getByText('✓ healthy').waitFor();
    const leader = await leaderShown(page);
    const [one, other] = [1, 2, 3].filter((id) => id !== leader);
    await press(page, `Pause node ${one}`);
    await page.getByText('paused follower').first().waitFor();
    await press(page, `Kill node ${other}`);
    await page.getByRole('alertdialog').getByRole('button', { name: 'Cancel' }).click();
    await press(page, `Resume node ${one}`);
    await page.getByText('✓ healthy').waitFor();
  });
});

inBrowser('read-only: everything to look at, nothing to change', async () => {
  await onPage({ hash, service: { readOnly: true } }, async (page) => {
    await page.getByText('read-only').waitFor();
    await cellOf(page, 1, 2).click();
    await page.getByRole('heading', { name: 'Node 1 to node 2' }).waitFor();
    const names = await page.getByRole('button').allInnerTexts();
    const words = /^(Kill|Restart|Pause|Resume|Make|Cut|Heal|Apply|Partition|Create)/;
    assert.equal(
      names.filter((name) => words.test(name)),
      [],
    );
    assert.is(await page.getByRole('radio').count(), 0);
  });
});

inBrowser('asks for the token, keeps it for the tab, and refuses a wrong one', async () => {
  await onPage({ hash: '#/topics', service: { token: 'open sesame' }, expected: /status of 401/ }, async (page) => {
    await page.getByLabel('Token').fill('wrong');
    await press(page, 'Connect');
    await page.getByRole('alert').filter({ hasText: 'Unauthorized' }).waitFor();
    await page.getByLabel('Token').fill('open sesame');
    await press(page, 'Connect');
    await press(page, 'Create a topic');
    await page.getByLabel('Name').fill('with-a-token');
    await press(page, 'Create');
    await page.getByRole('heading', { name: 'with-a-token' }).waitFor();
    await page.reload();
    await press(page, 'Delete topic with-a-token');
    await press(page, 'Delete');
    await page.getByRole('heading', { name: 'Topics' }).waitFor();
  });
});

inBrowser('shows when the service is gone, and reconnects', async () => {
  const options = { host: '127.0.0.1', port: 0, token: null, readOnly: false, version: '1.2.3' };
  const first = await startService({ engine: 'embedded', handle: cluster }, options);
  const { url } = first;
  let second: Service | null = null;
  try {
    await withPage(
      browser(),
      { url, hash: '#/', expected: /ERR_|Failed to fetch|network error|status of 503/ },
      async (page) => {
        await page.getByText('✓ healthy').waitFor();
        await first.close();
        await page.getByText('Not connected', { exact: true }).waitFor();
        second = await startService(
          { engine: 'embedded', handle: cluster },
          { ...options, port: Number(new URL(url).port) },
        );
        await page.getByText('live', { exact: true }).waitFor();
        assert.is(await page.getByText('Not connected', { exact: true }).count(), 0);
      },
    );
  } finally {
    await first.close();
    await (second as Service | null)?.close();
  }
});

if (isInFull)
  inBrowser('fits a narrow screen in the dark colours, with the messages moving', async () => {
    const viewport = { width: 360, height: 740 };
    await onPage({ hash, viewport, reducedMotion: 'no-preference', colorScheme: 'dark' }, async (page) => {
      await cellOf(page, 1, 2).click();
      await page.getByRole('table', { name: 'partitions' }).waitFor();
      await assertNoSidewaysScroll(page, 'the cluster');
    });
  });

/** This code runs in the browser, whose types are not available here. */
const CONTROLS = `[...document.querySelectorAll('a, button, input')].filter((control) => !control.disabled)`;
const NAMELESS_CONTROLS = `${CONTROLS}.filter((control) => {
  const label = control.labels?.[0]?.textContent ?? '';
  return ((control.getAttribute('aria-label') ?? '') + label + control.textContent).trim() === '';
}).map((control) => control.outerHTML)`;
/** All radio buttons of a group are a single tab stop. */
const TAB_STOPS = `${CONTROLS}.filter(({ type, checked }) => type !== 'radio' || checked).length`;
const NOTE_WHAT_IS_REACHED = `
  document.body.tabIndex = -1;
  document.body.focus();
  document.addEventListener('focusin', ({ target }) => target.setAttribute('data-reached', ''));`;
const REACHED = `${CONTROLS}.filter((control) => control.hasAttribute('data-reached')).length`;

inBrowser('every control has a name, and the keyboard reaches each', async () => {
  await onCluster(async (page) => {
    await page.getByText('✓ healthy').waitFor();
    await page
      .getByRole('row', { name: /in sync$/ })
      .first()
      .waitFor();
    await cellOf(page, 1, 2).click();
    assert.equal(await page.evaluate(NAMELESS_CONTROLS), []);
    const stops = await page.evaluate<number>(TAB_STOPS);
    await page.evaluate(NOTE_WHAT_IS_REACHED);
    for (let stop = 0; stop < stops + 10; stop += 1) await page.keyboard.press('Tab');
    assert.is(await page.evaluate(REACHED), stops);
  });
});

test.run();
