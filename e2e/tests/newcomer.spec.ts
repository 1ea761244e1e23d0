// What people who had never seen the page looked for, and where.
import type { Page } from '@playwright/test';
import { expect, test } from '../fixtures.ts';
import { atEnd, frames, halt, isSmall, place, records, shownMs, start, tab, toEnd } from '../helpers.ts';

const lab = (page: Page) => page.getByLabel('Lab', { exact: true });
const scenario = (page: Page) => page.getByLabel('Scenario', { exact: true });
const notice = (page: Page) => page.locator('.notice');

/** Chooses as a person does: the browser keeps what was chosen. */
async function choose(page: Page, title: string, name: string): Promise<void> {
  await lab(page).selectOption({ label: title });
  await scenario(page).selectOption({ label: name });
}

test('the lists at the top say what is open, also when a link opens it after a person has chosen', async ({ page }) => {
  await start(page);
  await choose(page, 'MESI caches', 'False sharing');
  await expect(page.getByRole('button', { name: /^Play/ })).toBeVisible();
  await expect(page).toHaveURL(/&t=130000&/);
  const link = page.url();
  await scenario(page).selectOption({ index: 0 });
  await expect(page).not.toHaveURL(link);
  await page.evaluate((url) => location.assign(url), link);
  await expect(scenario(page)).toHaveValue('false-sharing');
  await lab(page).selectOption({ index: 0 });
  await page.goBack();
  await expect(lab(page)).toHaveValue('mesi');
});

test('a scenario that is chosen plays to the moment that it is about, and goes on from there', async ({ page }) => {
  await start(page);
  await choose(page, 'Raft lock manager', 'Split vote');
  await page.getByRole('button', { name: 'Faster' }).click();
  const play = page.getByRole('button', { name: /^Play/ });
  await expect(play).toBeVisible();
  const at = await shownMs(page);
  const frame = await page.evaluate(() => window.lightcone.frame());
  expect(frame.processes.filter((p) => p.band?.word === 'candidate').map((p) => p.name)).toEqual(['S1', 'S2']);
  await play.click();
  await expect.poll(() => shownMs(page)).toBeGreaterThan(at);
});

test('the words of a term lead to its election and say who was for whom', async ({ page }) => {
  test.skip(isSmall(page), 'as on a wide screen, and narrower');
  await start(page, '#lab=raft-lock&scenario=first-election');
  await halt(page);
  await page.evaluate(() => window.lightcone.run());
  await page.locator('.tape li', { hasText: 'S2' }).locator('span').filter({ visible: true }).click();
  await expect(notice(page)).toContainText('Term 1, S2 leads. Votes for S2: S1, S2, S3, S4, S5.');
  const vote = (await records(page, 'receive')).filter((r) => r.node === 'S2' && r.label?.startsWith('vote yes')).at(-1)!;
  const at = await place(page, vote.id);
  const box = (await page.locator('#diagram').boundingBox())!;
  expect((at.x - box.x) / box.width).toBeGreaterThan(0.4);
});

test('the menu of a process begins with what one can ask it for', async ({ page }) => {
  await atEnd(page);
  const before = (await records(page, 'send')).length;
  await tab(page, 'lab');
  await page.locator('#cluster .node').first().focus();
  await page.keyboard.press('Enter');
  await expect(page.getByRole('menuitem').first()).toHaveText('send P2 hello');
  await page.getByRole('menuitem').first().click();
  expect(await records(page, 'send')).toHaveLength(before + 1);
});

test('a search for a term of the field says what it means', async ({ page }) => {
  await start(page, '#lab=mesi');
  await page.locator('#search').fill('snoop');
  await expect(page.locator('.search .meaning')).toContainText('snoop');
  await expect(page.locator('.search .hits')).toContainText('match');
});

test('a press anywhere else closes a menu', async ({ page }) => {
  await atEnd(page);
  const menu = page.locator('.toolbar .menu').first();
  await menu.locator('summary').click();
  await expect(menu.locator('.drop')).toBeVisible();
  const box = (await page.locator('#overview').boundingBox())!;
  await page.mouse.click(box.x + box.width / 2, box.y + box.height / 2);
  await expect(menu.locator('.drop')).toBeHidden();
});

test('two events are compared as soon as the second one is clicked', async ({ page }) => {
  await atEnd(page);
  const [a, b] = [(await records(page, 'send'))[0]!, (await records(page, 'receive')).at(-1)!];
  for (const event of [a, b]) {
    const at = await place(page, event.id);
    await page.mouse.move(at.x, at.y);
    await page.mouse.click(at.x, at.y);
  }
  await frames(page);
  await expect(page.locator('.inspector .relation')).toBeVisible();
});

test('what is done in one instant stands apart', async ({ page }) => {
  await atEnd(page);
  await page.evaluate(() => {
    window.lightcone.act({ crash: { node: 'P1' } });
    window.lightcone.act({ restart: { node: 'P1' } });
    window.lightcone.act({ crash: { node: 'P1' } });
  });
  await frames(page);
  const [first, second] = (await records(page, 'crash')).map((r) => r.id);
  const [a, b] = [await place(page, first!), await place(page, second!)];
  expect(Math.hypot(a.x - b.x, a.y - b.y)).toBeGreaterThan(15);
});

test('who has chosen a scenario with the mouse goes to its end with a key, and not to another scenario', async ({ page }) => {
  await start(page);
  // As a mouse does it; the list itself belongs to the system, and no test can click in it.
  await scenario(page).focus();
  await scenario(page).dispatchEvent('pointerdown');
  await scenario(page).selectOption('concurrent');
  await expect(scenario(page)).not.toBeFocused();
  await toEnd(page);
  await expect(scenario(page)).toHaveValue('concurrent');
  // With keys one goes on choosing.
  await scenario(page).focus();
  await page.keyboard.press('ArrowDown');
  await expect(scenario(page)).not.toHaveValue('concurrent');
  await expect(scenario(page)).toBeFocused();
});
