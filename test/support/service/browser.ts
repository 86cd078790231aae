/**
 * A browser for tests of the page: Debian's Chromium, found by its name. The one without a window takes half the time.
 * Errors on a page's console, and requests to other servers, count as failures.
 */
import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';
import { chromium, type Browser, type BrowserContextOptions, type Page } from 'playwright-core';
import type { Test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../src/index.ts';
import type { ServiceOptions } from '../../../src/service/parts.ts';
import { rethrowPrintable } from '../clusters.ts';
import { withService } from './service.ts';

/** Null if this machine has no Chromium. */
export function findChromium(): string | null {
  const folders = (process.env['PATH'] ?? '').split(delimiter);
  const paths = ['chromium-headless-shell', 'chromium'].flatMap((name) => folders.map((folder) => join(folder, name)));
  return paths.find(isExecutable) ?? null;
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

export function openBrowser(executablePath: string): Promise<Browser> {
  // Chromium's sandbox refuses to run as root, which tests in a container do.
  return chromium.launch({ executablePath, args: ['--no-sandbox'] });
}

interface Opening extends BrowserContextOptions {
  /** The route, such as `#/topics`. */
  hash?: string;
  /** The errors that the page may have. */
  expected?: RegExp;
}

/** Opens a new page of the service. Afterwards, it must have had no unexpected errors. */
export async function withPage(
  browser: Browser,
  { url, hash = '', expected = /^$/, ...options }: Opening & { url: string },
  body: (page: Page) => Promise<void>,
): Promise<void> {
  // Without a graphics card, animations take most of the time.
  const usual = { viewport: { width: 1280, height: 800 }, reducedMotion: 'reduce' } as const;
  const context = await browser.newContext({ ...usual, ...options });
  context.setDefaultTimeout(20_000);
  const wrong: string[] = [];
  const note = (text: string): void => {
    if (!expected.test(text)) wrong.push(text);
  };
  try {
    const page = await context.newPage();
    page.on('console', (message) => {
      if (message.type() === 'error' || message.type() === 'warning') note(message.text());
    });
    page.on('pageerror', (error) => {
      note(error.message);
    });
    page.on('request', (request) => {
      if (!request.url().startsWith(url)) note(`a request to ${request.url()}`);
    });
    await page.goto(`${url}/${hash}`);
    await body(page);
    assert.equal(wrong, [], 'errors of the page, or requests to elsewhere');
  } finally {
    await context.close();
  }
}

interface Browsing {
  /** Adds a test, which is skipped on a machine without Chromium. */
  readonly inBrowser: (name: string, body: () => Promise<void>) => void;
  /** Opens the page of a new service for the cluster. */
  readonly onPage: (
    opening: Opening & { service?: Partial<ServiceOptions> },
    body: (page: Page) => Promise<void>,
  ) => Promise<void>;
  readonly browser: () => Browser;
}

/** Gives all tests of a suite one browser and one cluster. */
export function browsing(test: Test, start: () => Promise<Cluster>): Browsing {
  const executable = findChromium();
  let browser: Browser;
  let cluster: Cluster;
  if (executable === null) {
    console.log('skipped: the page in a browser: no chromium (apt-get install chromium-headless-shell)');
  } else {
    test.before(async () => {
      [browser, cluster] = await Promise.all([openBrowser(executable), start()]);
    });
    test.after(async () => {
      await browser.close();
      await cluster.stop();
    });
  }
  return {
    inBrowser: (name, body) =>
      executable === null ? test.skip(name, body) : test(name, () => body().catch(rethrowPrintable)),
    onPage: ({ service = {}, ...opening }, body) =>
      withService(cluster, service, ({ url }) => withPage(browser, { ...opening, url }, body)),
    browser: () => browser,
  };
}

export function press(page: Page, name: string): Promise<void> {
  return page.getByRole('button', { name, exact: true }).click();
}

export function follow(page: Page, name: string): Promise<void> {
  return page.getByRole('link', { name, exact: true }).click();
}

export async function assertNoSidewaysScroll(page: Page, what: string): Promise<void> {
  const wider = `[document.documentElement, ...document.querySelectorAll('.scroll')]
    .filter((box) => box.scrollWidth > box.clientWidth)
    .map((box) => box.textContent.slice(0, 80))`;
  assert.equal(await page.evaluate(wider), [], `${what}: nothing to scroll sideways`);
}
