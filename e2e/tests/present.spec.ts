// A presentation moves only when the speaker says so, and every step can be undone.
import type { Page } from '@playwright/test';
import { expect, test } from '../fixtures.ts';
import { frames, start } from '../helpers.ts';
import { readGuide } from '../trace.ts';

const position = (page: Page) => page.evaluate(() => window.lightcone.frame().event);

for (const link of ['raft-lock&scenario=split-vote', 'zk-lock', 'mesi']) {
  test(`${link} starts paused, and ← undoes one Space`, async ({ page }) => {
    await start(page, `?present#lab=${link}`);
    await expect(page).toHaveURL(/&t=0(&|$)/);
    const stops = [await position(page)];
    for (let i = 0; i < 6; i++) {
      await page.keyboard.press('Space');
      await expect.poll(() => position(page)).not.toBe(stops.at(-1));
      stops.push(await position(page));
    }
    for (const stop of stops.slice(0, -1).reverse()) {
      await page.keyboard.press('ArrowLeft');
      await expect.poll(() => position(page)).toBe(stop);
    }
    await page.keyboard.press('End');
    await expect.poll(() => position(page)).toBeGreaterThan(stops.at(-1)!);
    await page.keyboard.press('Home');
    await expect.poll(() => position(page)).toBe(stops[0]);
  });
}

test('in a guide, ← hides the answer again and Home goes to the first step', async ({ page }) => {
  await start(page, '?present#guide=raft-lock.2');
  const choices = page.getByRole('group', { name: 'Choices' }).getByRole('button');
  await expect(choices).toHaveText(['S1', 'S2', 'S3', 'S4', 'S5']);
  const badges = await page.evaluate(() => JSON.stringify(window.lightcone.frame().processes));
  expect(/half/.test(await page.locator('.guide').innerText()), 'the text explains only what is shown').toBe(badges.includes('"coming"'));
  await page.keyboard.press('Space');
  await expect(choices.first()).toBeDisabled();
  await page.keyboard.press('ArrowLeft');
  await expect(choices.first()).toBeEnabled();
  await page.keyboard.press('Home');
  await expect(page.getByRole('progressbar')).toHaveAttribute('aria-valuenow', '1');
});

test('a task names only controls that a presentation has', async ({ page }) => {
  const { steps } = readGuide('raft-lock');
  const step = steps.findIndex((s) => s.check?.until === 'violated commit-current-term') + 1;
  expect(step).toBeGreaterThan(0);
  await start(page, `?present#guide=raft-lock.${step}`);
  const task = page.locator('.task');
  await task.getByRole('button', { name: await task.locator('strong').innerText() }).click();
  await expect(task).toHaveClass(/done/);
});

for (const keys of ['wd', 'vd', 'wdw', 'dw']) {
  test(`after pressing ${keys}, a button leads back`, async ({ page }) => {
    await start(page);
    for (const key of keys) await page.keyboard.press(key);
    await frames(page);
    if (keys.endsWith('d')) {
      await expect.poll(async () => (await page.locator('#diagram').boundingBox())?.height).toBeGreaterThan(800);
      await page.getByRole('button', { name: 'Show all panels' }).click();
    }
    await expect(page.getByRole('button', { name: 'Maximise panels' })).toBeVisible();
  });
}
