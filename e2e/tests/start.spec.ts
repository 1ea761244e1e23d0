// The start screen: labs, progress and the last run.
import { clean } from '../axe.ts';
import { expect, test } from '../fixtures.ts';
import { hash, toEnd } from '../helpers.ts';
import { button } from '../screen.ts';
import { readGuide } from '../trace.ts';

test('a lab opens from its card, and the last run and the last step of a guide are one click away', { tag: '@full-phone' }, async ({ page }) => {
  await page.goto('./');
  await expect(page.getByRole('list', { name: 'Labs' }).getByRole('link', { name: /^Guide to / })).toHaveCount(8);
  const recent = page.getByRole('list', { name: 'Your work' }).getByRole('link');
  await expect(recent).toHaveCount(0);
  await clean(page, 'the start screen');
  await page.getByRole('heading', { name: /MESI/ }).click();
  await expect(button(page, 'Lab: MESI caches')).toBeVisible();
  await page.evaluate(() => window.lightcone.act({ crash: { node: 'C3' } }));
  await toEnd(page);
  const before = await hash(page);
  await page.getByRole('button', { name: 'Lightcone' }).click();
  await expect(recent).toContainText('MESI caches');
  await button(page, /^Rename /).click();
  await expect(page.getByLabel('Name', { exact: true })).toBeFocused();
  await page.keyboard.type('Homework\n');
  await button(page, 'Delete Homework').click();
  await expect(recent).toHaveCount(0);
  await button(page, 'Undo').click();
  await expect(recent).toContainText('Homework');
  await clean(page, 'recent runs');
  await page.reload();
  await recent.click();
  await expect.poll(() => hash(page)).toBe(before);
  await page.goBack();
  await expect(page.getByRole('list', { name: 'Labs' })).toBeVisible();

  const { steps } = readGuide('vector-clocks');
  await page.getByRole('link', { name: /^Guide to Vector clocks/ }).click();
  await page.getByRole('button', { name: 'Next', exact: true }).click();
  await page.getByRole('button', { name: 'Lightcone' }).click();
  await page.getByRole('link', { name: `Vector clocks: continue at step 2 of ${steps.length}` }).click();
  await expect(page.locator('.guide > .step')).toHaveText(steps[1]!.title);

  // A script that loads a scenario leaves the start screen too.
  await page.getByRole('button', { name: 'Lightcone' }).click();
  await expect(page.getByRole('list', { name: 'Labs' })).toBeVisible();
  await page.evaluate(() => window.lightcone.load({ format: 'lightcone/1', lab: 'queue' }));
  await expect(button(page, 'Lab: Message queue on a ring')).toBeVisible();
});
