// MESI charts, checked against the run's metrics.
import { readFile } from 'node:fs/promises';
import type { Locator, Page } from '@playwright/test';
import { clean } from '../axe.ts';
import { expect, test } from '../fixtures.ts';
import { clock, downloadOf, frames, halt, start, timeText } from '../helpers.ts';
import { openTool, textAlternative } from '../screen.ts';

/** Opens a scenario, paused at `ms`, and shows the metrics. */
async function at(page: Page, scenario: string, ms: number): Promise<void> {
  await start(page, `#lab=mesi&scenario=${scenario}`);
  await halt(page);
  await page.evaluate((ms) => window.lightcone.run(ms), ms);
  await expect(clock(page)).toHaveText(timeText(ms));
  await openTool(page, 'Metrics');
  await frames(page);
}

async function metrics(page: Page): Promise<Map<string, number>> {
  const figures = await page.locator('.figures div').evaluateAll((all) => all.map((e) => [e.querySelector('dt')!.textContent!, e.querySelector('dd')!.textContent!]));
  return new Map(figures.map(([name, value]) => [name!, Number(value!.replaceAll(',', '').split(' ')[0])]));
}

const chart = (page: Page, title: string): Locator => textAlternative(page, 'Charts').filter({ hasText: title });

test('charts agree with the totals, follow the cursor and are saved as CSV', async ({ page }) => {
  await at(page, 'mix', 1500);
  const all = await metrics(page);
  const of = (name: string) => String(all.get(name));
  const transactions = `BusRd: ${of('BusRd transactions')}; BusRdX: ${of('BusRdX transactions')}; BusUpgr: ${of('BusUpgr transactions')}; WriteBack: ${of('WriteBack transactions')}`;
  await expect(chart(page, 'Bus transactions so far')).toContainText(transactions);
  await expect(chart(page, 'Hits so far')).toContainText(`reads: ${Math.round((100 * all.get('Read hits')!) / all.get('Reads')!)} %`);
  await expect(chart(page, 'State transitions so far')).toContainText(`S→M: ${of('S to M')}`);
  await expect(page.getByRole('img', { name: 'Charts' }).getByText('Simulated time (ms)').first()).toBeVisible();

  await page.evaluate(() => window.lightcone.run(300));
  await expect(chart(page, 'Bus transactions so far')).not.toContainText(transactions);
  const download = await downloadOf(page, () => page.getByRole('button', { name: 'Export charts as CSV' }).click());
  expect(await readFile(await download.path(), 'utf8')).toContain('Bus transactions so far BusUpgr');
});

test('the charts pass axe and do not overflow', { tag: '@full' }, async ({ page }) => {
  await at(page, 'mix', 1500);
  await clean(page, 'the charts');
  const wide = await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);
  expect(wide).toBe(0);
  const cut = await page.locator('.fitted:has([aria-label=Charts])').evaluateAll((all) => all.filter((c) => c.scrollWidth > c.clientWidth + 1).length);
  expect(cut).toBe(0);
});
