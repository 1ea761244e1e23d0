// The keyboard focus is never lost, and never far from its goal.
import type { Locator, Page } from '@playwright/test';
import { expect, test } from '../fixtures.ts';
import { atEnd, clock, downloadOf, ready, records, toEnd } from '../helpers.ts';
import { openTool } from '../screen.ts';

const focused = (page: Page) => page.evaluate(() => document.activeElement?.tagName ?? 'BODY');

/** Activates a button by keyboard and expects the focus to survive its removal. */
async function closes(page: Page, button: Locator, key: 'Enter' | 'Space') {
  await button.focus();
  await page.keyboard.press(key);
  await expect(button).toBeHidden();
  await expect.poll(() => focused(page)).not.toBe('BODY');
}

test('focus survives closing a guide, a comparison or the console, and deleting a branch', async ({ page }) => {
  await atEnd(page);
  for (const key of ['Enter', 'Space'] as const) {
    await page.getByRole('button', { name: 'Guide', exact: true }).click();
    await closes(page, page.getByRole('button', { name: 'Close the guide' }), key);
  }
  await openTool(page, 'Branches');
  await page.getByRole('button', { name: 'Branch here' }).click();
  await page.getByRole('button', { name: 'Compare main' }).click();
  await closes(page, page.locator('.compare').getByRole('button', { name: 'Close', exact: true }), 'Enter');
  await closes(page, page.getByRole('button', { name: 'Delete main' }), 'Enter');
  await page.keyboard.press('`');
  const line = page.locator('.script textarea');
  await expect(line).toBeFocused();
  await page.keyboard.press('Escape');
  await expect(line).toBeHidden();
  await expect.poll(() => focused(page)).not.toBe('BODY');
  // Shortcuts still work.
  await page.keyboard.press('Home');
  await expect(clock(page)).toHaveText('0 ms');
});

test('crashing the leader and saving a PNG takes at most 30 presses of Tab', async ({ page }) => {
  // In a reused page, an earlier test can decide where Tab starts.
  await page.goto('./#lab=raft-lock&scenario=intro');
  await ready(page);
  await toEnd(page);
  let tabs = 0;
  const hasFocus = (target: Locator) => target.evaluate((e) => e.contains(document.activeElement));
  const goTo = async (target: Locator, key = 'Tab') => {
    for (let presses = 0; !(await hasFocus(target)); presses++) {
      expect(presses, String(target)).toBeLessThan(30);
      await page.keyboard.press(key);
      if (key === 'Tab') tabs++;
    }
  };
  const activate = async (name: string, key?: string) => {
    await goTo(page.getByRole('button', { name, exact: true }), key);
    await page.keyboard.press('Enter');
  };
  await activate('Skip to the faults');
  await activate('Crash');
  await activate('Crash leader', 'ArrowDown');
  await expect.poll(() => records(page, 'crash')).toHaveLength(1);
  await activate('Skip to Export');
  await activate('Export…');
  const download = await downloadOf(page, () => activate('Save file'));
  expect(download.suggestedFilename()).toMatch(/\.png$/);
  expect(tabs, `${tabs} presses of Tab`).toBeLessThanOrEqual(30);
});
