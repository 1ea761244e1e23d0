// MESI panels: caches, bus, memory and the state diagram.
import type { Locator, Page } from '@playwright/test';
import { clean } from '../axe.ts';
import { expect, test } from '../fixtures.ts';
import { clock, frames, halt, isSmall, start } from '../helpers.ts';
import { openMenu, showView } from '../screen.ts';

/** Opens a scenario, paused at `ms`, and selects a view. */
async function at(page: Page, scenario: string, ms: number, title = 'Caches'): Promise<void> {
  await start(page, `#lab=mesi&scenario=${scenario}`);
  await halt(page);
  await to(page, ms);
  await showView(page, title);
}

async function to(page: Page, ms: number): Promise<void> {
  await page.evaluate((ms) => window.lightcone.run(ms), ms);
  await expect(clock(page)).toHaveText(`${ms} ms`);
  await frames(page);
}

const cache = (page: Page, name: string): Locator => page.getByRole('table', { name: new RegExp(`^${name}`) });
const line = (page: Page, name: string, key: string): Locator =>
  cache(page, name).getByRole('row').filter({ has: page.getByRole('rowheader', { name: key, exact: true }) });
const letter = (page: Page, name: string, key: string): Locator => line(page, name, key).locator('.letter');
const bus = (page: Page): Locator => page.getByRole('region', { name: 'Bus', exact: true });
const memory = (page: Page): Locator => page.getByRole('table', { name: 'Memory' });
const transitions = (page: Page): Locator => page.getByRole('img', { name: 'Transitions' });

test('the caches show states by letter and shape, stale values, sets and crashes', async ({ page }) => {
  await at(page, 'all-states', 30);
  await expect(letter(page, 'C1', 'user_1')).toHaveText('E');
  await expect(memory(page)).not.toContainText('stale');
  await to(page, 45);
  await expect(letter(page, 'C1', 'user_1')).toHaveText('M');
  await expect(letter(page, 'C1', 'user_1')).toHaveClass(/is-M/);
  await expect(line(page, 'C1', 'user_1')).toContainText('dirty');
  await expect(memory(page).getByRole('row').filter({ hasText: 'Ada' })).toContainText('stale: C1 has a newer value');
  await to(page, 70);
  for (const name of ['C1', 'C2']) await expect(letter(page, name, 'user_1')).toHaveText('S');
  await expect(memory(page)).toContainText('Ada L.');
  await expect(memory(page)).not.toContainText('stale');
  // States must be distinguishable without colour.
  const shape = (state: string) =>
    page.evaluate((state) => {
      const span = document.createElement('span');
      span.className = `letter is-${state}`;
      document.querySelector('.cache')!.append(span);
      const { borderTopStyle, borderTopLeftRadius, borderTopWidth } = getComputedStyle(span);
      span.remove();
      return [borderTopStyle, borderTopLeftRadius, borderTopWidth].join();
    }, state);
  const shapes = await Promise.all(['M', 'E', 'S', 'I'].map(shape));
  expect(new Set(shapes).size).toBe(4);

  await to(page, 93);
  await expect(line(page, 'C2', 'user_1')).toContainText('S→M');
  await expect(cache(page, 'C2')).toContainText('waiting for BusUpgr user_1');
  await clean(page, 'the caches', '.views');

  await at(page, 'false-sharing', 130);
  await expect(cache(page, 'C1')).toContainText('set 0');
  await expect(line(page, 'C2', '0x1000')).toContainText('0x1008');
  await to(page, 85);
  await expect(cache(page, 'C1')).toContainText('false sharing: C1 writes 0x1000, C2 wrote 0x1008');

  await at(page, 'dirty-crash', 78);
  await expect(cache(page, 'C1')).toContainText('down: its lines are lost');
  await expect(cache(page, 'C1').getByRole('rowheader')).toHaveCount(0);
});

test('the bus, its log and the state diagram follow the cursor', async ({ page }) => {
  await at(page, 'slow-bus', 150);
  const now = await page.evaluate(() => (window.lightcone.frame() as any).panels[0].bus);
  await expect(bus(page)).toContainText(`${now.now.what} ${now.now.line} by ${now.now.by}`);
  // C3 is paused and has not answered.
  await expect(bus(page).getByRole('listitem').filter({ hasText: /C3\W+no reply yet/ })).toHaveCount(1);
  expect(now.queue.length).toBe(1);
  await expect(bus(page).locator('ol')).toContainText(`${now.queue[0].what} ${now.queue[0].line} by ${now.queue[0].by}`);
  await to(page, 400);
  await expect(bus(page)).toContainText('idle');

  const rows = page.getByRole('table', { name: 'Bus log' }).locator('tbody tr');
  const cells = () => rows.evaluateAll((all) => all.map((row) => [...row.children].map((cell) => cell.textContent)));
  await at(page, 'all-states', 70);
  expect(await cells()).toEqual([
    ['2', 'BusRd user_1', 'C2', 'from C1, also to memory', '59 ms'],
    ['1', 'BusRd user_1', 'C1', 'from memory', '22 ms'],
  ]);
  await to(page, 30);
  expect(await cells()).toEqual([['1', 'BusRd user_1', 'C1', 'from memory', '22 ms']]);
  await to(page, 5);
  await expect(rows).toHaveCount(0);

  await to(page, 45);
  await showView(page, 'Transitions');
  await expect(transitions(page).locator('.edge.own path')).toHaveCount(1);
  await expect(transitions(page).locator('.vertex.own .name')).toHaveText('M');
  await expect(transitions(page).locator('.vertex.own .small')).toHaveText('C1');
  await to(page, 135);
  await expect(transitions(page).locator('.edge.own text')).toHaveText('C2: BusRdX');
  await expect((await openMenu(page, 'View in this pane: Transitions')).locator('.says')).toHaveText(
    'Latest transitions of line user_1: C2 M → I on BusRdX, flush.',
  );
  await page.keyboard.press('Escape');

  await at(page, 'broken-no-invalidate', 75, 'Transitions');
  await expect(transitions(page).locator('.edge.wrong path')).toHaveCount(1);
});

test('the cache panels pass axe', { tag: ['@full', '@phone'] }, async ({ page }) => {
  for (const [scenario, ms] of [['all-states', 135], ['false-sharing', 130], ['dirty-crash', 78]] as const) {
    await at(page, scenario, ms);
    await clean(page, scenario);
    for (const title of ['States', 'Transitions', 'Accesses', 'Counters']) {
      await showView(page, title);
      await clean(page, `${scenario}: ${title}`, '.views');
    }
  }
});

test('the cache panels fit the screen', { tag: ['@full', '@phone'] }, async ({ page }) => {
  await at(page, 'all-states', 135);
  const wide = await page.evaluate(() => [document.documentElement.scrollWidth, innerWidth]);
  expect(wide[0]).toBeLessThanOrEqual(wide[1]!);
  const inside = await page.locator('.machine').evaluate((e) => [e.scrollWidth, e.clientWidth]);
  if (isSmall(page)) expect(inside[0]).toBeLessThanOrEqual(inside[1]! + 1);
});
