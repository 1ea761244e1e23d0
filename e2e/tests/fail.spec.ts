// Crashes and loading failures must never leave a blank page.
import { pathToFileURL } from 'node:url';
import { join } from 'node:path';
import { SITE_FOLDER, expect, test } from '../fixtures.ts';
import { PANIC_ERRORS, downloadOf, provokePanic, ready, start, text } from '../helpers.ts';
import { button } from '../screen.ts';

test.describe('a panic', () => {
  test.use({ expectedErrors: PANIC_ERRORS });

  test('shows a dialog that can save the scenario, reopen it or start again', async ({ page }) => {
    await start(page, '#lab=vector-clocks&scenario=crash');
    await page.evaluate(() => window.lightcone.act({ crash: { node: 'P3' } }));
    await button(page, 'Menu').focus();
    await provokePanic(page);
    const panel = page.getByRole('alertdialog', { name: 'Lightcone has crashed' });
    await expect(panel).toBeVisible();
    await expect(panel.getByRole('button', { name: 'Save scenario' })).toBeFocused();
    const kept = await page.getByLabel('Recovered JSON', { exact: true }).inputValue();
    expect((JSON.parse(kept) as { lab: string }).lab).toBe('vector-clocks');
    expect(kept).toContain('A crash and a restart');
    expect(kept).toContain('"crash":{"node":"P3"}');
    await page.getByText('Error details').click();
    await expect(page.locator('#failed-what')).toContainText('asked for a failure');
    const download = await downloadOf(page, () => panel.getByRole('button', { name: 'Save scenario' }).click());
    expect(download.suggestedFilename()).toBe('rescued.lightcone.json');
    expect(await text(download)).toBe(kept);
    await panel.getByRole('button', { name: 'Reopen scenario' }).click();
    await page.waitForFunction(() => document.querySelector<HTMLElement>('#failed')?.hidden === true);
    await ready(page);
    expect(await page.evaluate(() => window.lightcone.scenario())).toEqual(JSON.parse(kept));
    await provokePanic(page);
    await panel.getByRole('button', { name: 'Start again' }).click();
    await page.waitForURL((url) => url.hash === '');
    await ready(page);
    await expect(panel).toBeHidden();
    await page.getByRole('heading', { name: 'Vector clocks' }).click();
    await expect(button(page, 'Scenario: Who knows what')).toBeVisible();
    await expect(page.getByRole('button', { name: 'Pause', exact: true })).toBeVisible();
  });
});

test.describe('a page that cannot load', () => {
  test.use({ expectedErrors: [/.*/] });

  test('starts although the files that its host adds fail', async ({ page, site }) => {
    const added = '<script src="missing.js"></script><script src="throws.js"></script><img src="missing.gif" alt="">';
    await page.route(/throws\.js$/, (route) => route.fulfill({ contentType: 'text/javascript', body: 'throw new Error("analytics")' }));
    await page.route(site.url, async (route) => {
      const html = await (await route.fetch()).text();
      await route.fulfill({ contentType: 'text/html', body: html.replace('</body>', `${added}</body>`) });
    });
    await page.goto('./#lab=vector-clocks');
    await expect(page.locator('script[src="throws.js"]')).toBeAttached();
    expect(await page.evaluate(() => window.lightcone.ready.then(() => 'ready', (e: Error) => e.message))).toBe('ready');
    await expect(page.locator('#cannot')).toBeHidden();
  });

  test('reports missing wasm, a missing script, a file: URL or disabled JavaScript', async ({ page, browser, site }) => {
    await page.route(/\.wasm$/, (route) => route.fulfill({ status: 404, body: 'not found' }));
    await page.goto('./');
    await expect(page.locator('#cannot')).toBeVisible();
    await expect(page.locator('#cannot')).toContainText('could not be loaded');
    // Scripts that wait for the API get the error too.
    const told = await page.evaluate(() => window.lightcone.ready.then(() => 'ready', (e: Error) => e.message));
    expect(told).toContain('could not be loaded');
    expect(await page.evaluate(() => { try { return window.lightcone.hash(); } catch (e) { return (e as Error).message; } })).toBe(told);

    await page.unrouteAll();
    await page.route(/lightcone-web.*\.js$/, (route) => route.fulfill({ status: 404, body: 'not found' }));
    await page.goto('./');
    await expect(page.locator('#cannot')).toBeVisible();
    await expect(page.locator('#cannot')).toContainText('could not be loaded');

    await page.unrouteAll();
    await page.goto(pathToFileURL(join(SITE_FOLDER, 'index.html')).href);
    const words = page.locator('#cannot');
    await expect(words).toBeVisible();
    await expect(words).toContainText('opened this page as a file');
    await expect(words).toContainText('cargo xtask serve');
    await expect(words).toContainText('python3 -m http.server');
    await expect(page.locator('#loading')).toBeHidden();

    const scriptless = await browser.newPage({ javaScriptEnabled: false });
    await scriptless.goto(site.url);
    // Playwright finds no text inside noscript.
    await expect(scriptless.locator('noscript p')).toBeVisible();
    await expect(scriptless.locator('noscript p')).toContainText('needs JavaScript and WebAssembly');
    await scriptless.close();
  });
});
