// The story axis, comparisons and presentation font sizes.
import type { Page } from '@playwright/test';
import { expect, test } from '../fixtures.ts';
import { frames, halt, isSmall, picture, start, trace } from '../helpers.ts';
import { choose, openMenu, VIEW_MENU } from '../screen.ts';

const at = (page: Page, hash: string, ms: number) =>
  start(page, hash).then(async () => {
    await halt(page);
    await page.evaluate((t) => window.lightcone.seek(t), ms);
    await frames(page);
  });

const routine = (page: Page) => page.getByLabel('Every event', { exact: true });
const located = (page: Page, id: number) => page.evaluate((event) => window.lightcone.locate(event), id);

test("a key and a check box show every event, the note shows one kind, and a click on a group's name shows every lane", { tag: '@full-phone' }, async ({ page }) => {
  // This run fits the window. One that scrolls would come back at another position.
  await at(page, '#lab=raft-lock&scenario=intro-crash&r=0', 900);
  await expect(routine(page)).not.toBeChecked();
  const folded = await picture(page);
  await page.keyboard.press('r');
  await expect(routine(page)).toBeChecked();
  await expect.poll(() => picture(page)).not.toBe(folded);
  await openMenu(page, VIEW_MENU);
  await routine(page).click();
  await expect(routine(page)).not.toBeChecked();
  await expect.poll(() => picture(page)).toBe(folded);
  await page.keyboard.press('Escape');
  await choose(page, /^Hidden: /, /^heartbeats \(/);
  await expect(page.locator('.hidden-list')).not.toContainText('heartbeats');
  await expect.poll(() => picture(page)).not.toBe(folded);
  if (isSmall(page)) return;

  await start(page, '#lab=zk-lock&scenario=intro');
  await halt(page);
  const boots = (await trace(page)).filter((r) => r.kind === 'boot').slice(0, 3);
  const lanes = async () => new Set(await Promise.all(boots.map(async ({ id }) => (await located(page, id))?.y))).size;
  await expect.poll(() => located(page, boots[0]!.id)).not.toBeNull();
  expect(await lanes()).toBe(1);
  await page.mouse.click((await page.locator('#diagram').boundingBox())!.x + 30, (await located(page, boots[0]!.id))!.y);
  // The servers' own messages make the run scroll, so their starts may be out of view.
  const ofServers = (await trace(page)).filter((r) => boots.some(({ node }) => node === r.node)).slice(0, 100);
  const heights = () =>
    page.evaluate((ids) => ids.flatMap((id) => window.lightcone.locate(id)?.y ?? []), ofServers.map(({ id }) => id));
  await expect.poll(async () => new Set(await heights()).size).toBe(3);
  await expect.poll(() => page.evaluate(() => location.hash)).toContain('&g=1');
});

test('a broken run can be compared with the correct protocol or another scenario', { tag: '@full-phone' }, async ({ page }) => {
  await at(page, '#lab=mesi&scenario=broken-no-invalidate', 150);
  await page.getByRole('button', { name: 'Compare with the correct run' }).click();
  await expect(page.locator('#other')).toBeVisible();
  await expect(page.locator('.compare p')).toContainText('correct protocol');
  if (!isSmall(page)) {
    const [a, b] = await Promise.all([page.locator('#diagram').boundingBox(), page.locator('#other').boundingBox()]);
    expect(Math.abs(a!.y - b!.y)).toBeLessThan(4);
    expect(b!.x).toBeGreaterThanOrEqual(a!.x + a!.width - 2);
    expect(Math.abs(a!.height - b!.height)).toBeLessThan(4);
  }
  await page.locator('.compare').getByRole('button', { name: 'Close', exact: true }).click();
  await expect(page.locator('#other')).toHaveCount(0);
  await choose(page, 'Tools', 'Compare runs');
  const dialog = page.getByRole('dialog', { name: 'Compare runs' });
  await dialog.getByRole('combobox', { name: 'What differs' }).selectOption('False sharing, fixed');
  await dialog.getByRole('button', { name: 'Compare' }).click();
  await expect(page.locator('.other-name')).toContainText('False sharing, fixed');
});
