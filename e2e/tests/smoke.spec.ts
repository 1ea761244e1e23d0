// The built page loads from a sub-path. Every test also checks for errors and external requests; see fixtures.ts.
import { expect, test } from '../fixtures.ts';
import { ready } from '../helpers.ts';

test.use({ expectedErrors: [/inline (script|event handler).*Content Security Policy/] });

test('the page loads its wasm files by relative URLs, and runs no injected script', async ({ page, site }) => {
  const mediaTypes = new Map<string, string | undefined>();
  page.on('response', (response) => {
    if (response.url().endsWith('.wasm')) mediaTypes.set(response.url(), response.headers()['content-type']);
  });
  const response = await page.goto('./');
  expect(response?.status()).toBe(200);
  await expect(page).toHaveTitle(/Lightcone/);
  // Nothing is shown before the wasm runs.
  await expect(page.getByText('Lightcone').first()).toBeVisible();
  await ready(page);
  expect(new Set([...mediaTypes].map(([url, type]) => url.startsWith(site.url) && type))).toEqual(new Set(['application/wasm']));

  const ran = await page.evaluate(() => {
    const script = document.createElement('script');
    script.textContent = 'window.foreign = true';
    document.body.append(script);
    const other = document.createElement('img');
    other.setAttribute('onerror', 'window.foreign = true');
    other.src = 'data:,';
    document.body.append(other);
    return new Promise((done) => setTimeout(() => done('foreign' in window), 0));
  });
  expect(ran).toBe(false);
});
