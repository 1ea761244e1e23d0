// The built page loads from a sub-path. Every test also checks for errors and external requests; see fixtures.ts.
import { expect, test } from '../fixtures.ts';

test('the page loads', async ({ page }) => {
  const response = await page.goto('./');
  expect(response?.status()).toBe(200);
  await expect(page).toHaveTitle(/Lightcone/);
  // Nothing is shown before the wasm runs.
  await expect(page.getByText('Lightcone').first()).toBeVisible();
});

test('the wasm has the right media type and a relative URL', async ({ page, site }) => {
  const wasm = page.waitForResponse((response) => response.url().endsWith('.wasm'));
  await page.goto('./');
  const response = await wasm;
  expect(response.headers()['content-type']).toBe('application/wasm');
  expect(response.url().startsWith(site.url)).toBe(true);
});
