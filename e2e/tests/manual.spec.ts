// The manual on the site. Its build checks the links between its pages.
import { expect, test } from '../fixtures.ts';
import { ready } from '../helpers.ts';

test('the manual has search, the chosen theme and a way back', async ({ page }) => {
  // This page has Rust code, for which mdBook would contact the playground by default.
  await page.goto('./manual/logs.html');
  await expect(page.locator('html')).toHaveCSS('background-color', 'rgb(255, 255, 255)');
  await page.evaluate(() => localStorage.setItem('lightcone.theme', 'dark'));

  await page.getByRole('button', { name: 'Toggle Searchbar' }).click();
  await page.getByRole('searchbox').pressSequentially('oldest browsers');
  await page.getByRole('link', { name: /Supported browsers/ }).click();
  await expect(page.getByRole('heading', { name: 'Supported browsers' })).toBeInViewport();
  await expect(page.locator('html')).toHaveCSS('background-color', 'rgb(20, 23, 29)');

  await page.getByRole('link', { name: 'Open Lightcone' }).click();
  await ready(page);
});
