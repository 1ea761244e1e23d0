// The controls for branches, comparisons and undo.
import type { Page } from '@playwright/test';
import { clean } from '../axe.ts';
import { expect, test } from '../fixtures.ts';
import { andPause } from '../gestures.ts';
import { atEnd, clock, frames, isSmall, picture, place, still, toEnd, trace, undoButton, timeText } from '../helpers.ts';
import { button, choose, headerCommand, openMenu, openTool, showSection } from '../screen.ts';

test.use({ colorScheme: 'light' });

const branchMenu = (page: Page) => button(page, /^Branch: /);

/** The branch names, from top to bottom. */
async function names(page: Page): Promise<string[]> {
  await openTool(page, 'Branches');
  return page.locator('.tree .name').evaluateAll((list) => list.map((e) => (e as HTMLInputElement).value));
}

/** The current branch. With only one there is no menu, and the tree must be open. */
async function shown(page: Page): Promise<string | undefined> {
  return page.evaluate(
    () => document.querySelector('.branch-menu > button')?.textContent ?? document.querySelector<HTMLInputElement>('.tree .current .name')?.value,
  );
}

/** Creates a second branch by crashing P2 at 60 ms. */
async function branched(page: Page): Promise<void> {
  await atEnd(page);
  await page.evaluate(() => window.lightcone.run(60));
  const section = await showSection(page, 'Delays and failures');
  await andPause(page, async () => {
    await choose(section, 'Crash', 'Crash P2');
    await expect(page.locator('.notice')).toContainText(/kept as “main”\. This change drops 1 action: “P2: local”/);
  });
  await expect.poll(() => shown(page)).toBe('crash P2 at 60 ms');
  await page.evaluate(() => window.lightcone.run(104));
  await expect(clock(page)).toHaveText('104 ms');
}

/** Counts the dark pixels of a canvas. */
async function ink(page: Page, id: string): Promise<number> {
  return page.evaluate((name) => {
    const canvas = document.querySelector<HTMLCanvasElement>(name)!;
    const data = canvas.getContext('2d')!.getImageData(0, 0, canvas.width, canvas.height).data;
    let found = 0;
    for (let i = 0; i < data.length; i += 4) if (data[i]! + data[i + 1]! + data[i + 2]! < 500) found++;
    return found;
  }, id);
}

test('branches can be switched, renamed, deleted and created', async ({ page }) => {
  await branched(page);
  expect(await names(page)).toEqual(['main', 'crash P2 at 60 ms']);
  await expect(page.locator('.tree .since').nth(1)).toHaveText(/branched at 60 ms from “main”/);
  await branchMenu(page).click();
  await clean(page, 'the tree and the menu of branches');
  await page.locator('.branch-menu .drop button', { hasText: 'main' }).first().click();
  await expect.poll(() => shown(page)).toBe('main');
  await expect(page.locator('.branch-menu .drop')).toBeHidden();
  await button(page, 'Open crash P2 at 60 ms').click();
  await expect.poll(() => shown(page)).toBe('crash P2 at 60 ms');
  await page.keyboard.press('[');
  await expect.poll(() => shown(page)).toBe('main');
  // Brackets are not shortcuts in a text field.
  await openTool(page, 'Branches');
  const name = page.getByLabel('Name of crash P2 at 60 ms');
  await name.focus();
  await page.keyboard.press('ControlOrMeta+a');
  await page.keyboard.type('no [P2]');
  await page.keyboard.press('Enter');
  expect(await names(page)).toEqual(['main', 'no [P2]']);
  await expect.poll(() => shown(page)).toBe('main');
  await page.getByRole('button', { name: 'Delete main' }).click();
  await expect.poll(() => shown(page)).toBe('no [P2]');
  expect(await names(page)).toEqual(['no [P2]']);
  const last = page.getByRole('button', { name: 'Delete no [P2]' });
  await expect(last).toBeDisabled();
  await expect(last).toHaveAttribute('title', 'The only branch cannot be deleted.');
  await page.getByRole('button', { name: 'branch here' }).click();
  expect(await names(page)).toEqual(['no [P2]', 'branch 3']);
  await page.getByRole('button', { name: 'Compare no [P2]' }).click();
  await expect(page.locator('.compare p')).toHaveText('“branch 3” and “no [P2]” are identical up to 175 ms.');
  await expect(page.getByRole('button', { name: 'Go to first difference' })).toBeDisabled();
});

test('a comparison draws both branches and finds the first difference', { tag: '@full-phone' }, async ({ page }) => {
  await branched(page);
  await page.keyboard.press('[');
  await expect.poll(() => shown(page)).toBe('main');
  await toEnd(page);
  await openTool(page, 'Branches');
  await page.getByRole('button', { name: 'Compare crash P2 at 60 ms' }).click();
  const said = page.locator('.compare p');
  await expect(said).toHaveText('First difference at 60 ms, only in “crash P2 at 60 ms”: P2 crashes.');
  await frames(page);
  await expect.poll(() => ink(page, '#other')).toBeGreaterThan(300);
  await expect.poll(() => ink(page, '#diagram')).toBeGreaterThan(300);
  const boxes = await page.evaluate(() =>
    ['#diagram', '#other'].map((id) => {
      const canvas = document.querySelector<HTMLCanvasElement>(id)!;
      const { left, width, top, bottom, height } = canvas.getBoundingClientRect();
      return { left, width, top, bottom, fits: Math.abs(canvas.height / canvas.width - height / width) < 0.02 };
    }),
  );
  // Stacked on small screens, otherwise side by side.
  if (isSmall(page)) expect(boxes[1]!.top).toBeGreaterThanOrEqual(boxes[0]!.bottom);
  else expect(boxes[1]!.left).toBeGreaterThanOrEqual(boxes[0]!.left + boxes[0]!.width);
  expect(Math.abs(boxes[1]!.width - boxes[0]!.width)).toBeLessThan(3);
  expect(boxes.every((b) => b.fits), 'neither picture is stretched').toBe(true);
  // Each run has its name above it.
  const top = async (selector: string) => (await page.locator(selector).boundingBox())!.y;
  expect(await top('.shown-name')).toBeLessThan(boxes[0]!.top);
  expect(await top('.other-name')).toBeLessThan(boxes[1]!.top + 1);
  if (isSmall(page)) expect(await top('.other-name')).toBeGreaterThan(boxes[0]!.bottom - 1);
  await clean(page, 'the comparison');
  // Moving the cursor repaints the other diagram too.
  const before = await ink(page, '#other');
  await page.keyboard.press('Home');
  await frames(page);
  await expect.poll(() => ink(page, '#other')).not.toBe(before);
  await page.getByRole('button', { name: 'Go to first difference' }).click();
  await expect(clock(page)).toHaveText('60 ms');
  await page.getByRole('button', { name: 'Swap sides' }).click();
  await expect.poll(() => shown(page)).toBe('crash P2 at 60 ms');
  await expect(page.locator('.other-name b')).toHaveText('main');
  await page.locator('.compare').getByRole('button', { name: 'Close', exact: true }).click();
  await expect(page.locator('#other')).toHaveCount(0);
});

test('hovering over the second diagram shows a light cone and tooltip only there', async ({ page }) => {
  await branched(page);
  await openTool(page, 'Branches');
  await page.locator('.tree li').filter({ hasNot: page.locator('.current') }).getByRole('button', { name: /^compare/i }).first().click();
  await button(page, 'Fit').click();
  await frames(page);
  await page.mouse.move(4, 4);
  const colours = () =>
    page.evaluate(() => {
      const canvas = document.querySelector<HTMLCanvasElement>('#other')!;
      const data = canvas.getContext('2d')!.getImageData(0, 0, canvas.width, canvas.height).data;
      let sum = 2166136261;
      for (let i = 0; i < data.length; i++) sum = Math.imul(sum ^ data[i]!, 16777619);
      return sum >>> 0;
    });
  const [plain, above] = [await colours(), await picture(page)];
  // The diagrams share their range and lanes, so a common event has the same position in both.
  const first = (await trace(page)).find((r) => r.kind === 'send')!;
  const at = await place(page, first.id);
  const [upper, lower] = [(await page.locator('#diagram').boundingBox())!, (await page.locator('#other').boundingBox())!];
  const there = { x: lower.x + at.x - upper.x, y: lower.y + at.y - upper.y };
  await page.mouse.move(there.x, there.y);
  const tip = page.locator('.tip');
  await expect(tip).toHaveCount(1);
  await expect(tip).toContainText(`event ${first.id}`);
  const tipBox = (await tip.boundingBox())!;
  expect(tipBox.x).toBeGreaterThan(lower.x - 20);
  await expect.poll(colours).not.toBe(plain);
  expect(await picture(page)).toBe(above);
  await page.mouse.move(4, 4);
  await expect(tip).toHaveCount(0);
  await expect.poll(colours).toBe(plain);
  // A click seeks in both runs.
  await page.mouse.click(there.x, there.y);
  await expect(clock(page)).toHaveText(timeText(first.at_us / 1000));
});

test('the settings reject invalid values, and the menu undoes and redoes them', async ({ page }) => {
  await still(page);
  await showSection(page, 'Settings');
  const field = page.getByLabel('Seed', { exact: true });
  await expect(field).toHaveValue('7');
  await field.fill('18446744073709551615');
  await page.keyboard.press('Enter');
  // This exceeds JavaScript's precision, so it must not pass through a number.
  await expect(field).toHaveValue('18446744073709551615');
  await field.fill('many');
  await page.keyboard.press('Enter');
  await expect(page.getByRole('alert').locator('span')).toHaveText('seed: expected a whole number from 0 to 18446744073709551615');
  await expect(field).toHaveValue('18446744073709551615');
      await page.getByRole('button', { name: 'new seed' }).click();
  await expect(field).not.toHaveValue('18446744073709551615');

  const processes = page.getByLabel('Processes', { exact: true });
  const count = () => page.evaluate(() => window.lightcone.frame().processes.length);
  await processes.fill('5');
  await processes.press('Enter');
  await expect.poll(count).toBe(5);
  await headerCommand(page, 'Undo');
  await expect.poll(count).toBe(3);
  await page.keyboard.press('Control+Shift+Z');
  await expect.poll(count).toBe(5);
  await page.keyboard.press('Control+z');
  await expect.poll(count).toBe(3);
  await headerCommand(page, 'Redo');
  await expect.poll(count).toBe(5);
  await processes.fill('99');
  await processes.press('Enter');
  await expect(page.getByRole('alert')).toContainText(/^Processes: .*26/);
  await expect(button(await openMenu(page, 'Menu'), 'Redo')).toBeDisabled();
});

test('branches work by touch', { tag: '@only-phone' }, async ({ page }) => {
  await branched(page);
  await button(page, 'Tools').tap();
  await button(page, 'Branches').tap();
  await undoButton(page).tap();
  await expect.poll(() => shown(page)).toBe('main');
  await page.getByRole('button', { name: 'Redo', exact: true }).tap();
  await expect.poll(() => shown(page)).toBe('crash P2 at 60 ms');
  await button(page, 'Open main').tap();
  await expect.poll(() => shown(page)).toBe('main');
  await page.getByRole('button', { name: 'Compare crash P2 at 60 ms' }).tap();
  await expect(page.locator('#other')).toBeVisible();
  await page.locator('.compare').getByRole('button', { name: 'Close', exact: true }).tap();
  const wide = await page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
  expect(wide).toBeLessThanOrEqual(0);
});
