// Hiding arrows and lanes, and what the preview offers for a figure that is too tall.
import type { Page } from '@playwright/test';
import { expect, test } from '../fixtures.ts';
import { frames, place, records, save, scriptText, start, text } from '../helpers.ts';
import { button, choose, chooseExport, headerCommand } from '../screen.ts';

const hidden = (page: Page) => button(page, /^Hidden: /);

test('an arrow that is hidden by a click is missing from the export, and the list brings it back', { tag: '@phone' }, async ({ page }) => {
  await start(page);
  await choose(page, 'Tools', 'Script');
  await scriptText(page).fill('P1 send P2 tea\nP2 send P3 milk\nP3 send P1 sugar');
  await expect.poll(async () => (await records(page, 'receive')).length).toBe(3);
  await page.locator('#diagram').scrollIntoViewIfNeeded();
  await frames(page);
  const [sends, receives] = [await records(page, 'send'), await records(page, 'receive')];
  const [from, to] = [await place(page, sends[1]!.id), await place(page, receives[1]!.id)];
  await page.mouse.click((from.x + to.x) / 2, (from.y + to.y) / 2);
  await page.getByRole('menuitem', { name: 'Hide this' }).click();
  await expect(page.getByRole('menu')).toHaveCount(0);
  await expect(hidden(page)).toHaveText('Hidden: message (1 of 3)');

  const labels = async () => (await text(await save(page, 'SVG'))).match(/(?<=>)(tea|milk|sugar)(?=<\/text>)/g);
  expect(await labels()).toEqual(['tea', 'sugar']);
  await page.keyboard.press('Escape');
  await choose(page, /^Hidden: /, 'message (1 of 3)');
  await expect(hidden(page)).toHaveCount(0);
  expect(await labels()).toEqual(['tea', 'milk', 'sugar']);
});

test('a figure that is too tall can be cut to the steps that fit', async ({ page }) => {
  await start(page, '#lab=raft-lock&scenario=leader-crash&r=arrows');
  await headerCommand(page, 'Export…');
  const dialog = page.getByRole('dialog', { name: 'Export' });
  await chooseExport(dialog, 'Half page');
  const heightMm = async () => Number(/× (\d+) mm/.exec((await dialog.locator('figcaption').textContent()) ?? '')?.[1]);
  await expect(button(dialog, 'Less detail')).toBeVisible();
  expect(await heightMm()).toBeGreaterThan(120);
  await button(dialog, 'Fewer steps').click();
  await expect.poll(heightMm).toBeLessThanOrEqual(120);
  await expect(button(dialog, 'Fewer steps')).toHaveCount(0);
});
