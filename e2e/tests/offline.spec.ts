// Offline use.
import type { Page } from '@playwright/test';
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

test('the page works offline after one visit, which does not download the licences', async ({ page, context }) => {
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

test('a host that redirects index.html can be visited again', { tag: '@full' }, async ({ browser }) => {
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

test('offline, a script can wait for the stored interpreter', async ({ page, context }) => {
  await atEnd(page);
  await kept(page);
  await page.evaluate(() => window.lightcone.loadPython());
  const interpreter = await page.locator('meta[name=lightcone-python]').getAttribute('content');
  await expect.poll(() => page.evaluate(async (name) => !!(await caches.match(`./python/${name}`)), interpreter)).toBe(true);
  await context.setOffline(true);
  await page.reload();
  await ready(page);
  await page.evaluate(() => window.lightcone.loadPython());
  await page.evaluate(() => window.lightcone.load('lab program/paxos'));
  await expect(page.getByRole('button', { name: 'Lab: Paxos' })).toBeVisible();
});
