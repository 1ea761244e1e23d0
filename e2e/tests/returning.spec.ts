// A component's state must stay valid when undo or the lab menu replaces the run.
import type { Page } from '@playwright/test';
import { expect, test } from '../fixtures.ts';
import { frames, halt, start, toEnd } from '../helpers.ts';
import { button, chooseLab, openTool, sendRequest } from '../screen.ts';

const TITLES: Record<string, string> = {
  'vector-clocks': 'Vector clocks',
  'raft-lock': 'Raft lock manager',
  mesi: 'MESI caches',
};
const labOf = (page: Page) => button(page, /^Lab: /);

async function choose(page: Page, lab: string): Promise<void> {
  await chooseLab(page, TITLES[lab]!);
  await expect.poll(() => page.evaluate(() => window.lightcone.scenario()['lab'])).toBe(lab);
  await frames(page);
}

/** Undoes a lab change and checks that the page still works. */
async function back(page: Page, lab: string): Promise<void> {
  await page.goBack();
  await expect(labOf(page)).toHaveText(TITLES[lab]!);
  await frames(page);
  await expect(page.getByRole('heading', { name: 'Lightcone has crashed' })).toBeHidden();
  await expect(page.locator('#diagram')).toBeVisible();
  await toEnd(page);
}

test("the diagram's keyboard focus is cleared with its run, and its input prevents the browser's defaults", async ({ page }) => {
  await start(page);
  await choose(page, 'raft-lock');
  await page.locator('#diagram').focus();
  for (let i = 0; i < 5; i++) await page.keyboard.press('ArrowDown');
  await expect(page.locator('.overlay .key-mark')).toHaveCount(1);
  await back(page, 'vector-clocks');
  await expect(page.locator('.overlay .key-mark')).toHaveCount(0);
  // Undo removes the focused message.
  await sendRequest(page);
  await toEnd(page);
  await page.locator('#diagram').focus();
  await page.keyboard.press('ArrowUp');
  await expect(page.locator('.overlay .key-mark')).toHaveCount(1);
  await page.keyboard.press('ControlOrMeta+z');
  await frames(page);
  await expect(page.getByRole('heading', { name: 'Lightcone has crashed' })).toBeHidden();

  await halt(page);
  const prevented = await page.evaluate(() => {
    const press = (init: KeyboardEventInit) =>
      !document.querySelector('#diagram')!.dispatchEvent(new KeyboardEvent('keydown', { ...init, bubbles: true, cancelable: true }));
    return [press({ key: 'z', ctrlKey: true }), press({ key: ' ' }), press({ key: 'PageDown' }), press({ key: 'F5' })];
  });
  // Otherwise the browser would also undo typing or scroll the page.
  expect(prevented).toEqual([true, true, true, false]);
  // The browser's context menu is suppressed too.
  const menus = await page.evaluate(() =>
    ['#diagram', '.grip', '.hand'].map((part) =>
      !document.querySelector(part)!.dispatchEvent(new MouseEvent('contextmenu', { bubbles: true, cancelable: true })),
    ),
  );
  expect(menus).toEqual([true, true, true]);
});

test('a search uses a condition typed during playback, and names its lab after a lab change', async ({ page }) => {
  await start(page, '#lab=vector-clocks&scenario=textbook');
  await openTool(page, 'Explore');
  await page.getByText('Choose rules, switches and faults').click();
  const field = page.getByLabel('or a condition');
  await field.pressSequentially('2 down', { delay: 60 });
  await expect(field).toHaveValue('2 down');
  await page.getByRole('button', { name: 'Start', exact: true }).click();
  await expect(page.locator('.notice')).toContainText('The search found a run. The condition “2 down” is met', { timeout: 60_000 });

  await choose(page, 'raft-lock');
  await field.fill('');
  await page.getByRole('combobox', { name: 'Maximum runs' }).selectOption('1000000');
  await page.getByRole('button', { name: 'Start', exact: true }).click();
  const search = page.getByRole('region', { name: 'Search' });
  await expect(search.getByRole('button', { name: 'Stop' })).toBeVisible();
  await expect(search).not.toContainText('where this search was started');
  await choose(page, 'mesi');
  await expect(search).toContainText('Raft lock manager, where this search was started');
  await search.getByRole('button', { name: 'Stop' }).click();
});
