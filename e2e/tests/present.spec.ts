// A presentation continues the run in large type, moves only when the speaker says so, and accepts actions.
import type { Page } from '@playwright/test';
import { expect, test } from '../fixtures.ts';
import { frames, load, place, records, shownMs, start, toEnd } from '../helpers.ts';
import { VIEW_MENU, button, openMenu } from '../screen.ts';
import { readGuide } from '../trace.ts';

test('the speaker view shows notes, the next step and the time, and controls the presentation', async ({ page }) => {
  await start(page, '?present#lab=total-order&scenario=concurrent');
  await page.keyboard.press('Space');
  await expect(page.locator('.sentence')).toContainText('P1');
  const acts = [{ at_ms: 5, act: { crash: { node: 'P1' } } }, { at_ms: 9, act: { restart: { node: 'P1' } } }];
  const steps = [{ event: 'crash', says: 'P1 is down.', notes: 'Ask <b>why</b>.' }, { event: 'restart', says: 'P1 is back.' }];
  await page.evaluate((text) => window.lightcone.load(text), JSON.stringify({ format: 'lightcone/1', lab: 'vector-clocks', acts, steps }));
  await page.keyboard.press('Home');
  const [speaker] = await Promise.all([page.waitForEvent('popup'), page.keyboard.press('s')]);
  const next = speaker.getByRole('region', { name: 'Next step' });
  await expect(next).toContainText('P1 is down.');
  await speaker.keyboard.press('Space');
  await expect(page.getByRole('heading', { name: 'P1 is down.' })).toBeVisible();
  await expect(speaker.getByRole('region', { name: 'Notes' })).toContainText('Ask <b>why</b>.');
  await expect(page.getByText('Ask <b>why')).toHaveCount(0);
  await expect(next).toContainText('P1 is back.');
  await expect(speaker.getByRole('timer', { name: 'Elapsed time' })).not.toHaveText('0:00');
  await page.keyboard.press('Escape');
  await expect(speaker.getByRole('status')).toContainText('No presentation is running');
});

test('the arrow keys go through the talk after a fault by keyboard', async ({ page }) => {
  await start(page, '?present#lab=raft-lock&scenario=intro-election');
  for (const key of ['End', '4']) await page.keyboard.press(key);
  await expect(button(page, 'Heal')).toBeVisible();
  await page.keyboard.press('Space');
  await expect(page.locator('.sentence')).toContainText('S2 starts an election');
  await page.keyboard.press('Space');
  await expect(page.locator('.sentence')).toContainText('S4 starts an election');
  await button(page, 'Partition').focus();
  await page.keyboard.press('Tab');
  await expect(button(page, 'Heal')).toBeFocused();
  await page.keyboard.press('Enter');
  await expect(page.locator('.sentence')).toContainText('heals');
  await expect(button(page, 'Partition')).toBeFocused();
  await page.keyboard.press('ArrowLeft');
  await expect(page.locator('.sentence')).toContainText('S2 starts an election');
});

/** The smallest type of some texts, in pixels on the screen. */
const smallestType = (page: Page, selector: string) =>
  page.locator(selector).evaluateAll((texts) => Math.min(...texts.map((text) => Number.parseFloat(getComputedStyle(text).fontSize))));

test('a speaker crashes the leader of a paused live run, in type for the back row', async ({ page }) => {
  await page.setViewportSize({ width: 1280, height: 720 });
  await start(page, '#lab=raft-lock&scenario=intro-clients');
  // With CheckQuorum, the followers would ignore S2, and the winner would depend on the moment of the pause.
  const scenario = await page.evaluate(() => window.lightcone.scenario());
  await load(page, { ...scenario, setup: { prevote: false, check_quorum: false, clients: 2 } });
  await toEnd(page);
  await button(page, 'System').click();
  await button(page, 'Keep running').click();
  await button(page, 'Present').click();
  await expect(page.locator('.present #system')).toBeVisible();
  await expect(button(page, 'Pause')).toBeVisible();

  await page.keyboard.press('Space');
  await expect(button(page, 'Keep running')).toBeVisible();
  const pausedMs = await shownMs(page);
  await button(page, 'Crash S1').click();
  await expect(page.locator('.sentence')).toContainText('S1 crashes.');
  // After a click on a card, Space must not open its menu again.
  await page.locator('[data-node="S2"] .hit').click({ position: { x: 20, y: 12 } });
  await page.getByRole('menuitem', { name: /^Fire the election timer/ }).click();
  await expect(page.locator('[data-node="S2"]')).toContainText('Candidate');
  expect(await shownMs(page)).toBe(pausedMs);
  expect(await smallestType(page, '#system .node text')).toBeGreaterThanOrEqual(18);
  await expect(async () => {
    await page.keyboard.press('Space');
    await expect(page.locator('.sentence')).toContainText('wins', { timeout: 2_000 });
  }).toPass();
  await expect(page.locator('[data-node="S2"]')).toContainText('Leader');
});

test('the presented diagram is magnified, and a click still finds its message', async ({ page }) => {
  await page.setViewportSize({ width: 1280, height: 720 });
  await start(page, '?present#lab=raft-lock&scenario=intro-clients');
  await page.keyboard.press('End');
  await expect(page.locator('.sentence')).toContainText('At the end');
  // No text of a diagram has fewer than 12 pixels before magnification.
  const factor = await page.locator('#diagram').evaluate((canvas: HTMLCanvasElement) => canvas.width / canvas.clientWidth);
  expect(12 * factor).toBeCloseTo(18, 1);

  const [receive] = (await records(page, 'receive')).filter((record) => record.node === 'S5');
  const [send] = await records(page, 'send');
  if (!receive || !send) throw new Error('S5 gets a RequestVote.');
  const [from, to] = [await place(page, send.id), await place(page, receive.id)];
  await page.mouse.click(0.15 * from.x + 0.85 * to.x, 0.15 * from.y + 0.85 * to.y);
  await expect(page.getByRole('menu')).toContainText('S5');
  await page.getByRole('menuitem', { name: 'Go back and drop it' }).click();
  await button(page, 'Back to the talk').click();
  await expect(page.locator('.sentence')).toContainText('At the end');
  expect(await records(page, 'drop')).toEqual([]);
});

test('a file that is dropped on a presentation is presented', async ({ page }) => {
  await start(page, '?present#lab=mesi');
  const scenario = JSON.stringify({ format: 'lightcone/1', lab: 'vector-clocks', title: 'Dropped' });
  await page.locator('.present').evaluate((screen, text) => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File([text], 'run.json'));
    screen.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }));
  }, scenario);
  await expect(page.locator('.present h1')).toHaveText('Dropped');
});

/** Pixels of text that are scrolled out of sight. */
const overflow = (page: Page) => page.locator('.guide').evaluate((e) => e.scrollHeight - e.clientHeight);

test('Space shows the rest of a long question before its answer, and both fit on every projector', async ({ page }) => {
  await page.setViewportSize({ width: 640, height: 300 });
  await start(page, '?present#guide=raft-lock.2');
  const choice = page.getByRole('button', { name: 'S3', exact: true });
  await expect(choice).toBeEnabled();
  await expect(choice).not.toBeInViewport();
  while ((await page.locator('.guide').evaluate((e) => e.scrollTop)) < (await overflow(page)) - 1) {
    await page.keyboard.press('Space');
    await expect(choice).toBeEnabled();
  }
  await expect(choice).toBeInViewport();
  await page.keyboard.press('Space');
  await expect(page.locator('.ask.over')).toContainText('The answer is S2');

  await page.keyboard.press('ArrowLeft');
  await expect(choice).toBeEnabled();
  await expect(page.getByRole('progressbar')).toHaveAttribute('aria-valuenow', '2');
  for (const state of ['.ask', '.ask.over']) {
    await expect(page.locator(state)).toBeVisible();
    for (const [width, height] of [[1920, 1080], [1280, 720], [1024, 768]] as const) {
      await page.setViewportSize({ width, height });
      await expect.poll(() => overflow(page)).toBe(0);
    }
    await page.keyboard.press('Space');
  }

  // A task names only controls that a presentation has.
  const step = readGuide('raft-lock').steps.findIndex((s) => s.check?.until === 'violated commit-current-term') + 1;
  await start(page, `?present#guide=raft-lock.${step}`);
  const task = page.locator('.task');
  await task.getByRole('button', { name: await task.locator('strong').innerText() }).click();
  await expect(task).toHaveClass(/done/);
});

for (const keys of ['wd', 'vd', 'wdw', 'dw']) {
  test(`after pressing ${keys}, a button leads back`, { tag: keys === 'wd' ? [] : '@full' }, async ({ page }) => {
    await start(page);
    for (const key of keys) await page.keyboard.press(key);
    await frames(page);
    if (keys.endsWith('d')) {
      await expect.poll(async () => (await page.locator('#diagram').boundingBox())?.height).toBeGreaterThan(800);
      await page.getByRole('button', { name: 'Show all panels' }).click();
    }
    const menu = await openMenu(page, VIEW_MENU);
    await button(menu, 'Diagram').click();
    await expect(page.locator('#diagram')).toBeVisible();
  });
}
