// MESI charts, checked against the run's metrics.
import { readFile } from 'node:fs/promises';
import type { Locator, Page } from '@playwright/test';
import { clean } from '../axe.ts';
import { expect, test } from '../fixtures.ts';
import { clock, frames, halt, start } from '../helpers.ts';
import { openTool } from '../screen.ts';

/** Opens a scenario, paused at `ms`, and shows the metrics. */
async function at(page: Page, scenario: string, ms: number): Promise<void> {
  await start(page, `#lab=mesi&scenario=${scenario}`);
  await halt(page);
  await page.evaluate((ms) => window.lightcone.run(ms), ms);
  await expect(clock(page)).toHaveText(`${ms} ms`);
  await openTool(page, 'Metrics');
  await frames(page);
}

async function metrics(page: Page): Promise<Map<string, number>> {
  const figures = await page.locator('.figures div').evaluateAll((all) => all.map((e) => [e.querySelector('dt')!.textContent!, e.querySelector('dd')!.textContent!]));
  return new Map(figures.map(([name, value]) => [name!, Number(value!.replaceAll(',', '').split(' ')[0])]));
}

const chart = (page: Page, title: string): Locator => page.locator('.chart').filter({ hasText: title });

async function legend(page: Page, title: string): Promise<[string, string][]> {
  const spans = await chart(page, title).locator('h3 span').all();
  return Promise.all(
    spans.map(async (span): Promise<[string, string]> => {
      const now = (await span.locator('b').textContent()) ?? '';
      const all = ((await span.textContent()) ?? '').trim();
      return [all.slice(0, all.length - now.length), now];
    }),
  );
}

test('charts have distinct series and bars, follow the cursor and are saved as CSV', async ({ page }) => {
  await at(page, 'mix', 1500);
  const all = await metrics(page);
  const of = (name: string) => String(all.get(name));
  expect(await legend(page, 'Bus transactions so far')).toEqual([
    ['BusRd', of('bus rd')],
    ['BusRdX', of('bus rdx')],
    ['BusUpgr', of('bus upgr')],
    ['WriteBack', of('bus write back')],
  ]);
  expect(await legend(page, 'Lines given up or written back')).toEqual([
    ['invalidations', of('invalidations')],
    ['interventions', of('interventions')],
    ['write-backs', of('write backs')],
  ]);
  await expect(chart(page, 'Misses so far, by cause')).toHaveCount(1);
  const hits = await legend(page, 'Hits so far');
  expect(hits.map(([name]) => name)).toEqual(['reads', 'writes']);
  expect(hits[0]![1]).toBe(`${Math.round((100 * all.get('read hits')!) / all.get('reads')!)} %`);
  const lines = chart(page, 'Bus transactions so far').locator('> svg .line');
  await expect(lines).toHaveCount(4);
  expect((await lines.first().getAttribute('d'))!.split('L').length).toBeGreaterThan(5);
  await expect(chart(page, 'Bus transactions so far').locator('figcaption')).toContainText(/up to [1-9]/);
  const looks = await lines.evaluateAll((paths) => paths.map((p) => [getComputedStyle(p).strokeDasharray, getComputedStyle(p).stroke]));
  expect(new Set(looks.map(([dash]) => dash)).size).toBe(4);
  expect(new Set(looks.map(([, stroke]) => stroke)).size).toBe(4);
  // The legend uses the same styles.
  const keys = chart(page, 'Bus transactions so far').locator('h3 .line');
  expect(await keys.evaluateAll((paths) => paths.map((p) => [getComputedStyle(p).strokeDasharray, getComputedStyle(p).stroke]))).toEqual(looks);
  await expect(chart(page, 'Bus transactions so far').getByRole('img')).toHaveAccessibleName(new RegExp(`BusRd ${of('bus rd')}; BusRdX`));

  const rows = page.getByRole('table', { name: 'State transitions so far' }).getByRole('row');
  await expect(rows).toHaveCount(10);
  const found = await rows.evaluateAll((rows) =>
    rows.map((row) => [row.querySelector('th')!.textContent!, row.lastElementChild!.textContent!, row.querySelector('i')!.getBoundingClientRect().width] as const),
  );
  for (const [way, count] of found) expect(Number(count), way).toBe(all.get(way.toLowerCase().replace('→', ' to ')));
  const [longest] = [...found].sort((a, b) => Number(b[1]) - Number(a[1]));
  for (const [way, count, width] of found) {
    expect(Math.abs(width - (longest![2] * Number(count)) / Number(longest![1])), way).toBeLessThan(longest![2] / 50);
  }

  await page.evaluate(() => window.lightcone.run(300));
  await expect.poll(() => legend(page, 'Hits so far')).not.toEqual(hits);
  const download = page.waitForEvent('download');
  await page.getByRole('button', { name: 'Export charts as CSV' }).click();
  expect(await readFile(await (await download).path(), 'utf8')).toContain('Bus transactions so far BusUpgr');
});

test('the charts pass axe and do not overflow', { tag: '@full' }, async ({ page }) => {
  await at(page, 'mix', 1500);
  await clean(page, 'the charts');
  const wide = await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);
  expect(wide).toBe(0);
  const cut = await page.locator('.chart').evaluateAll((all) => all.filter((c) => c.scrollWidth > c.clientWidth + 1).length);
  expect(cut).toBe(0);
});
