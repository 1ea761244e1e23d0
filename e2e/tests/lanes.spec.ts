// Reordering and collapsing lanes.
import type { Page } from '@playwright/test';
import { expect, test } from '../fixtures.ts';
import { type Point, atEnd, drag, frames, isSmall, place, records, trace } from '../helpers.ts';

test.use({ colorScheme: 'light' });

const grip = (page: Page) => page.locator('.grip');

/** The process names in lane order, from top to bottom. */
async function lanes(page: Page): Promise<string[]> {
  const at = new Map<string, number>();
  for (const { id, node } of (await trace(page)).filter((r) => ['local', 'send', 'receive'].includes(r.kind))) {
    const there = await page.evaluate((event) => window.lightcone.locate(event), id);
    if (node !== null && there !== null) at.set(node, there.y);
  }
  return [...at].sort((a, b) => a[1] - b[1]).map(([name]) => name);
}

/** Drags a lane and expects a drop indicator. */
const move = (page: Page, from: Point, to: Point) => drag(page, from, to, () => expect(page.locator('.overlay .lane-goal')).toHaveCount(1));

async function nameOf(page: Page, node: string): Promise<{ x: number; y: number }> {
  const event = (await records(page, 'send')).concat(await records(page, 'receive')).find((r) => r.node === node)!;
  const box = (await page.locator('#diagram').boundingBox())!;
  return { x: box.x + 26, y: (await place(page, event.id)).y };
}

test("dragging a lane's name reorders the lanes", { tag: '@phone' }, async ({ page }) => {
  await atEnd(page);
  await expect(grip(page)).toHaveCount(1);
  const [first, third] = [await nameOf(page, 'P1'), await nameOf(page, 'P3')];
  const scrolled = await page.evaluate(() => scrollY);
  await move(page, first, { x: first.x + 4, y: third.y + 14 });
  expect(await page.evaluate(() => scrollY), 'the page stays where it is').toBe(scrolled);
  await expect.poll(() => lanes(page)).toEqual(['P2', 'P3', 'P1']);
  // Hit testing follows the new order.
  const send = (await records(page, 'send')).find((r) => r.node === 'P1')!;
  const at = await place(page, send.id);
  await page.mouse.move(at.x, at.y);
  if (!isSmall(page)) await expect(page.locator('.tip')).toContainText('P1 sends');
  await move(page, await nameOf(page, 'P1'), { x: first.x, y: (await nameOf(page, 'P2')).y - 14 });
  await expect.poll(() => lanes(page)).toEqual(['P1', 'P2', 'P3']);
});

test('a lane is moved by its menu and by keys, and a click expands it after it was collapsed', async ({ page }) => {
  await atEnd(page);
  await page.locator('#diagram').focus();
  await page.keyboard.press('ArrowDown');
  await page.keyboard.press('Enter');
  const menu = page.getByRole('menu', { name: 'P1' });
  await expect(menu.getByRole('menuitem', { name: /^Move lane up/ })).toBeDisabled();
  await expect(menu).toContainText('already the first lane');
  await menu.getByRole('menuitem', { name: 'Move lane down' }).focus();
  await page.keyboard.press('Enter');
  await expect.poll(() => lanes(page)).toEqual(['P2', 'P1', 'P3']);
  // The arrow keys follow the new lane order.
  await page.locator('#diagram').focus();
  await page.keyboard.press('ArrowDown');
  await page.keyboard.press('ArrowDown');
  await page.keyboard.press('Alt+ArrowDown');
  await expect.poll(() => lanes(page)).toEqual(['P2', 'P3', 'P1']);
  await page.keyboard.press('Alt+ArrowDown');
  await expect.poll(() => lanes(page)).toEqual(['P2', 'P3', 'P1']);
  await page.keyboard.press('Alt+ArrowUp');
  await page.keyboard.press('Alt+ArrowUp');
  await expect.poll(() => lanes(page)).toEqual(['P1', 'P2', 'P3']);

  const { x, y } = await nameOf(page, 'P2');
  await page.mouse.click(x, y);
  await page.getByRole('menuitem', { name: 'collapse this lane' }).click();
  const checkbox = page.locator('.view-menu').getByLabel('P2', { exact: true });
  await expect(checkbox).not.toBeChecked();
  await frames(page);
  await page.mouse.click(x, y);
  await expect(checkbox).toBeChecked();
});
