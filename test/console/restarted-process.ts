/** Makes an open page believe that the process has started again. */
import type { Page } from 'playwright-core';

/** Later dashboard states of the page get another `startedAt`. */
export async function restartUnder(page: Page): Promise<void> {
  await page.evaluate(`{
    const { parse } = JSON;
    JSON.parse = (text, ...more) => parse(String(text).replace(/"startedAt":\\d+/, '"startedAt":1'), ...more);
  }`);
}
