// The tables that assignments ask for, and their copies.
import type { Locator, Page } from '@playwright/test';
import { expect, test } from '../fixtures.ts';
import { halt, start, toEnd } from '../helpers.ts';
import { choose, showView } from '../screen.ts';

/** Opens a lab's introduction at its end, and returns the pane with a view. */
async function finalView(page: Page, lab: string, title: string): Promise<Locator> {
  await start(page, `#lab=${lab}&scenario=intro`);
  await halt(page);
  await toEnd(page);
  return showView(page, title);
}

/** The text of each cell, without the column headers. */
function cells(pane: Locator): Promise<string[][]> {
  const rows = pane.getByRole('row').filter({ has: pane.page().getByRole('rowheader') });
  return rows.evaluateAll((all) => all.map((row) => [...row.children].map((cell) => cell.textContent.trim())));
}

test('tables show their rows and conclusion, and their menu copies them in each format', async ({ page, context }) => {
  await context.grantPermissions(['clipboard-read', 'clipboard-write']);
  const clipboard = () => page.evaluate(() => navigator.clipboard.readText());

  const clocks = await finalView(page, 'vector-clocks', 'Clock table');
  await expect.poll(() => cells(clocks)).toContainEqual(['b1', 'receives m1', '(0, 0, 0)', '(2, 1, 0)']);
  await choose(clocks, 'View in this pane: Clock table', 'Markdown');
  await expect.poll(clipboard).toContain('| Event | What happens | Before | After |\n');
  const copied = (await clipboard()).trim().split('\n').slice(2).map((line) => line.slice(2, -2).split(' | '));
  const withoutDescription = (rows: string[][]) => rows.map(([name, , before, after]) => [name, before, after]);
  expect(withoutDescription(copied)).toEqual(withoutDescription(await cells(clocks)));

  const deliveries = await finalView(page, 'total-order', 'Deliveries');
  await expect(deliveries.getByRole('columnheader')).toHaveText(['Process', 'Order of delivery', 'Latest']);
  await expect.poll(() => cells(deliveries)).toEqual([['P1', 'A B', '62 ms'], ['P2', 'A B', '48 ms'], ['P3', 'A B', '58 ms']]);
  await expect(deliveries.getByText('Every process has delivered A, then B.')).toBeVisible();
  for (const [format, row] of Object.entries({ Text: 'P1       A, B', CSV: 'P1,"A, B"', LaTeX: 'P1 & A, B' })) {
    await choose(deliveries, 'View in this pane: Deliveries', format);
    await expect.poll(clipboard, format).toContain(row);
  }
  await expect(page.getByText('Copied the table to the clipboard.')).toBeVisible();
});

test('a table that does not fit says which rows are in view', async ({ page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await start(page, '#lab=mesi&scenario=intro');
  await page.keyboard.press('End');
  const header = page.getByRole('region', { name: 'Accesses' }).locator('header');
  await expect(header).toHaveAttribute('data-rows', /^Rows [2-7] to 8 of 8$/);
  await page.evaluate(() => (location.hash = '#lab=raft-lock&scenario=repair'));
  await expect(page.getByRole('region', { name: 'Logs' })).toBeVisible();
  await expect(page.locator('[data-rows]')).toHaveCount(0);
});
