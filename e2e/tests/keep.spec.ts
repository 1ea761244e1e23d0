// Persistence across reloads, links and visits.
import { expect, test } from '../fixtures.ts';
import { atEnd, clock, ready, start } from '../helpers.ts';
import { VIEW_MENU, button, choose, chooseScenario, headerCommand, openMenu } from '../screen.ts';

test('the menu copies the link, and a reload restores the branches and the view until Reset', async ({ page, context, site }) => {
  await context.grantPermissions(['clipboard-read', 'clipboard-write']);
  await atEnd(page);
  await headerCommand(page, 'Copy link');
  await expect(page.locator('.notice')).toContainText('Copied the link to the clipboard.');
  const link = await page.evaluate(() => navigator.clipboard.readText());
  expect(link.startsWith(`${site.url}#v=2&lab=vector-clocks&z=`)).toBe(true);
  expect(link).toContain('&t=175000');

  await page.evaluate(() => {
    window.lightcone.run(60);
    window.lightcone.act({ crash: { node: 'P2' } });
  });
  // Playback stops at the first effect of the crash.
  await expect(clock(page)).toHaveText('104 ms');
  await choose(page, 'Clocks', 'Both');
  await choose(page, VIEW_MENU, 'Order');
  await page.keyboard.press('Escape');
  await choose(page, VIEW_MENU, 'Zoom in');
  await expect(page).toHaveURL(/&f=0/);
  const frame = await page.evaluate(() => window.lightcone.frame());
  await page.reload();
  await ready(page);
  await expect(clock(page)).toHaveText('104 ms');
  expect(await page.evaluate(() => window.lightcone.frame())).toEqual(frame);
  await expect(button(page, /^Branch: /)).toContainText('crash P2');
  await expect(button(await openMenu(page, 'Clocks'), 'Both')).toHaveAttribute('aria-current', 'true');
  await expect(button(await openMenu(page, VIEW_MENU), 'Order')).toHaveAttribute('aria-pressed', 'true');
  await expect(page.getByRole('button', { name: 'Follow the current time' })).toBeVisible();

  await chooseScenario(page, 'Reset');
  await expect(button(page, /^Branch: /)).toHaveCount(0);
  expect((await page.evaluate(() => window.lightcone.scenario()))['acts']).toHaveLength(9);
});

test('the theme follows the system until the user selects one', async ({ page }) => {
  await page.emulateMedia({ colorScheme: 'dark' });
  await start(page);
  const theme = () => page.evaluate(() => document.documentElement.dataset['theme']);
  const ground = () => page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  const paper = () =>
    page.evaluate(() => [...document.querySelector<HTMLCanvasElement>('#diagram')!.getContext('2d')!.getImageData(2, 2, 1, 1).data]);
  expect(await theme()).toBe('dark');
  const dark = await ground();
  await expect.poll(async () => (await paper())[0]).toBeLessThan(60);
  await page.emulateMedia({ colorScheme: 'light' });
  await expect.poll(async () => (await paper())[0]).toBeGreaterThan(200);
  await page.emulateMedia({ colorScheme: 'dark' });
  await expect.poll(ground).toBe(dark);
  await headerCommand(page, 'Light theme');
  await expect.poll(theme).toBe('light');
  expect(await ground()).not.toBe(dark);
  await expect.poll(async () => (await paper())[0]).toBeGreaterThan(200);
  await page.reload();
  await ready(page);
  expect(await theme()).toBe('light');
  await page.keyboard.press('t');
  await expect.poll(theme).toBe('dark');
});
