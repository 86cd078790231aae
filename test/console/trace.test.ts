/** A trace file in a browser. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Page } from 'playwright-core';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { traceFile } from '../../src/cli/run/trace-file.ts';
import { moved, ticksOf, zoomed } from '../../src/console/state/time-window.ts';
import { fetch, QUIET, recordingOf, write } from '../drill/records.ts';
import { traceOf } from '../drill/traces.ts';
import { findChromium, openBrowser, press, withPage } from '../support/service/browser.ts';

const test = suite('page: trace');

const HOSTILE = '<!--<script></script><img src=x onerror=alert(1)>';
const chromium = findChromium();
const inBrowser = (name: string, body: () => Promise<void>): void =>
  chromium === null ? test.skip(name, body) : test(name, body);

test('a trace file has the licence of the code that it inlines', () => {
  assert.match(
    traceFile(traceOf(recordingOf([...QUIET.requests], 3_000), {})),
    /preact\.LICENSE\s+The MIT License[^]*Copyright/,
  );
});

test('the window of time keeps the point of a zoom, and stays within the whole', () => {
  const whole = { from: 0, to: 1_000 };
  assert.equal(zoomed(whole, 0.5, 200, whole), { from: 100, to: 600 });
  assert.equal(zoomed({ from: 100, to: 600 }, 4, 200, whole), whole);
  assert.equal(zoomed({ from: 0, to: 10 }, 0.01, 0, whole), { from: 0, to: 5 });
  assert.equal(moved({ from: 100, to: 600 }, 900, whole), { from: 500, to: 1_000 });
  assert.equal(
    ticksOf({ from: 90, to: 160 }, 4).map(({ text }) => text),
    ['0.10 s', '0.12 s', '0.14 s', '0.16 s'],
  );
});

async function use(page: Page): Promise<void> {
  const selected = (text: string): Promise<void> =>
    page.getByRole('option', { selected: true }).filter({ hasText: text }).waitFor();
  await selected('first difference');
  for (const name of ['Result', 'Timeline', 'Events', 'End of the output'])
    assert.match(await page.getByRole('region', { name }).innerText(), HOSTILE, name);

  await page.getByRole('listbox').press('End');
  await selected(`${HOSTILE}:0 at 1999`);
  await page.getByRole('region', { name: 'Request' }).getByText(`${HOSTILE}:0 at 1999`).waitFor();
  assert.ok((await page.getByRole('option').count()) < 30, 'only the rows in view exist');
  assert.is(await page.locator('img').count(), 0);

  const lane = page.locator('.lane canvas').first();
  const { width = 0 } = (await lane.boundingBox()) ?? {};
  await lane.click({ position: { x: width * (515 / 3_035), y: 8 } });
  await selected('0.500 s');
  await page.keyboard.press('ArrowLeft');
  await selected('OffsetCommit');
  await page.keyboard.press('+');
  await page.getByText('0.2 s', { exact: true }).waitFor();

  await lane.dragTo(lane, { sourcePosition: { x: width - 10, y: 8 }, targetPosition: { x: 10, y: 8 } });
  await page.getByText('← Fault').waitFor();
  await page.getByText('2.8 s', { exact: true }).waitFor();
  await page.keyboard.down('Control');
  await page.mouse.wheel(0, -50);
  await page.keyboard.up('Control');
  await page.getByText('2.1 s', { exact: true }).waitFor();

  await page.getByRole('searchbox').fill('bills:0');
  await page.getByText('2 of 2,006 events').waitFor();
  await press(page, 'Show the quiet run');
  await page.getByRole('heading', { name: 'Events of the quiet run' }).waitFor();
  await selected('bills:0 at 1');
}

inBrowser('hostile names stay text, nothing is loaded, and mouse, keys and filter select', async () => {
  const writes = Array.from({ length: 2_000 }, (_, offset) =>
    write(600 + offset, '', { topic: HOSTILE, offset, count: 1 }, { clientId: HOSTILE }),
  );
  const result = { id: HOSTILE, evidence: [HOSTILE], output: HOSTILE, replay: HOSTILE };
  const trace = traceOf(recordingOf([...QUIET.requests, fetch(501, 0, 2), ...writes], 3_000), { result });
  const folder = mkdtempSync(join(tmpdir(), 'conclave-trace-'));
  const browser = await openBrowser(chromium ?? '');
  try {
    writeFileSync(join(folder, 'trace.html'), traceFile(trace));
    await withPage(browser, { url: pathToFileURL(folder).href, hash: 'trace.html' }, use);
  } finally {
    await browser.close();
    rmSync(folder, { recursive: true });
  }
});

test.run();
