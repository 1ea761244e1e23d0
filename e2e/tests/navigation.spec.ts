// The browser's Back and Forward buttons.
import { expect, test } from '../fixtures.ts';
import { atEnd } from '../helpers.ts';
import { button, chooseLab, openMenu } from '../screen.ts';

test('Back right after choosing a scenario stays on the page, and the menus follow the address', async ({ page }) => {
  await atEnd(page);
  const entry = button(await openMenu(page, /^Scenario: /), 'Concurrent events');
  await entry.evaluate(async (choice: HTMLElement) => {
    const before = window.lightcone.scenario()['title'];
    choice.click();
    while (window.lightcone.scenario()['title'] === before) await new Promise((done) => setTimeout(done));
    await new Promise((done) => {
      addEventListener('popstate', done);
      history.back();
    });
  });
  await expect(button(page, 'Scenario: The textbook example')).toBeVisible();
  await page.goForward();
  await expect(button(page, 'Scenario: Concurrent events')).toBeVisible();
  await expect(page).toHaveTitle(/Concurrent events/);

  await chooseLab(page, 'MESI caches');
  await page.evaluate(() => {
    location.hash = '#lab=vector-clocks&scenario=crash';
  });
  await expect(button(page, 'Scenario: A crash and a restart')).toBeVisible();
  await expect(button(page, 'Lab: Vector clocks')).toBeVisible();
  await page.goBack();
  await expect(button(page, 'Lab: MESI caches')).toBeVisible();
});
