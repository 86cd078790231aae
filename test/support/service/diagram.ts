/** Reads the sequence diagram of a page. */
import type { Locator, Page } from 'playwright-core';

/** Only the rows in view exist, so it scrolls. */
const READ_ALL = `(async () => {
  const box = document.querySelector('.sequence-rows');
  const texts = [];
  for (let top = 0; top < box.scrollHeight; top += box.clientHeight) {
    box.scrollTop = top;
    await new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)));
    for (const row of box.querySelectorAll('.sequence-row'))
      texts[Math.round(row.offsetTop / row.offsetHeight)] = row.ariaLabel ?? row.textContent;
  }
  return texts.filter(Boolean);
})()`;

export function readAllRows(page: Page): Promise<string[]> {
  return page.evaluate(READ_ALL);
}

/** Resolves with its rows. A heartbeat shows that the stream is open. */
export async function openDiagram(page: Page): Promise<Locator> {
  await page.getByLabel('Heartbeats').check();
  const rows = page.getByRole('log', { name: 'Messages, the oldest first' });
  await rows.getByText('heartbeat,').first().waitFor();
  return rows;
}
