// Offline use and updates.
import type { Page } from '@playwright/test';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, SITE_FOLDER, test } from '../fixtures.ts';
import { atEnd, hash, ready } from '../helpers.ts';
import { serve } from '../site.ts';

test.use({ serviceWorkers: 'allow' });

/** Waits until the service worker has cached the site. */
async function kept(page: Page): Promise<void> {
  await page.evaluate(async () => {
    await navigator.serviceWorker.ready;
  });
}

test('the page works offline after one visit, which does not download the licences', { tag: '@site' }, async ({ page, context }) => {
  await atEnd(page);
  const before = await hash(page);
  await kept(page);
  const cached = await page.evaluate(() => Promise.all(['./index.html', './licences.txt'].map(async (file) => !!(await caches.match(file)))));
  expect(cached).toEqual([true, false]);
  await context.setOffline(true);
  await page.reload();
  await ready(page);
  await page.keyboard.press('End');
  await expect.poll(() => hash(page)).toBe(before);
  // Guides load on demand but are cached too.
  await page.goto('./#guide=raft-lock');
  await expect(page.locator('section.guide')).toContainText('No leader yet');
});

test('a host that redirects index.html can be visited again', { tag: ['@full', '@site'] }, async ({ browser }) => {
  const site = await serve(SITE_FOLDER, { redirectsIndex: true });
  const page = await browser.newPage({ serviceWorkers: 'allow' });
  await page.goto(site.url);
  await kept(page);
  for (const file of ['index.html', '']) {
    expect((await page.goto(site.url + file))!.fromServiceWorker()).toBe(true);
    await ready(page);
  }
  await page.close();
  await site.close();
});

test('a newer version is offered, and other tabs keep their files until they load it', { tag: ['@full', '@site'] }, async ({ browser }, info) => {
  const folder = info.outputPath('site');
  cpSync(SITE_FOLDER, folder, { recursive: true });
  const site = await serve(folder, { cacheControl: 'max-age=86400' });
  const context = await browser.newContext({ serviceWorkers: 'allow' });
  const tabs = [await context.newPage(), await context.newPage()] as const;
  for (const tab of tabs) {
    await tab.goto(`${site.url}#lab=vector-clocks&moment=1`);
    await ready(tab);
    await kept(tab);
  }
  const edit = (file: string, from: RegExp, to: string) => writeFileSync(join(folder, file), readFileSync(join(folder, file), 'utf8').replace(from, to));
  edit('files.js', /VERSION = '[^']+'/, "VERSION = 'newer'");
  edit('index.html', /<html /, '<html data-newer ');
  edit('worker.js', /^/, '// newer\n');
  const getsNewFiles = (tab: Page) => tab.evaluate(async () => (await (await fetch('worker.js')).text()).startsWith('// newer'));
  await tabs[0].evaluate(async () => void (await (await navigator.serviceWorker.ready).update()));
  for (const tab of tabs) await expect(tab.locator('#newer')).toBeVisible();
  for (const tab of tabs) {
    await expect(tab.locator('html[data-newer]')).toHaveCount(0);
    expect(await getsNewFiles(tab)).toBe(false);
    await tab.getByRole('button', { name: 'Update', exact: true }).click();
    await expect(tab.locator('html[data-newer]')).toHaveCount(1);
    await ready(tab);
    expect(await getsNewFiles(tab)).toBe(true);
  }
  await tabs[0].reload();
  const versions = () => tabs[0].evaluate(async () => (await caches.keys()).filter((name) => name.startsWith('lightcone ')));
  await expect.poll(versions).toEqual([`lightcone ${site.url} newer`]);
  await context.close();
  await site.close();
  rmSync(folder, { recursive: true });
});
