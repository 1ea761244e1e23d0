// The time from following a link to a drawn run, on a first visit at 10 Mbit/s with gzip.
import type { Browser } from '@playwright/test';
import { test } from '../fixtures.ts';
import { serve } from '../site.ts';

const NETWORK = { offline: false, latency: 20, downloadThroughput: 10e6 / 8, uploadThroughput: 10e6 / 8 };
/** The fastest visit counts, since noise only adds time. The first also waits for the server to compress the files. */
const VISITS = 4;

async function visit(browser: Browser, url: string): Promise<{ seconds: number; megabytes: number }> {
  // A new context has an empty cache.
  const context = await browser.newContext({ viewport: { width: 1440, height: 900 } });
  const page = await context.newPage();
  const session = await context.newCDPSession(page);
  await session.send('Network.enable');
  await session.send('Network.emulateNetworkConditions', NETWORK);
  await page.goto(url, { waitUntil: 'commit' });
  await page.locator('#diagram').waitFor();
  const result = await page.evaluate(async () => {
    await new Promise(requestAnimationFrame);
    const files = performance.getEntriesByType('resource') as PerformanceResourceTiming[];
    return { seconds: performance.now() / 1000, megabytes: files.reduce((sum, file) => sum + file.transferSize, 0) / 1e6 };
  });
  await context.close();
  return result;
}

test('a first visit on a slow network', async ({ browser }) => {
  const site = await serve(process.env['LIGHTCONE_SITE'] ?? '../target/site', { gzip: true });
  for (const lab of ['raft-lock', 'program/first']) {
    const visits = [];
    for (let round = 0; round < VISITS; round++) visits.push(await visit(browser, `${site.url}#lab=${lab}`));
    const { seconds, megabytes } = visits.reduce((best, next) => (next.seconds < best.seconds ? next : best));
    console.log(`first visit to ${lab} at 10 Mbit/s: ${seconds.toFixed(1)} s, ${megabytes.toFixed(2)} MB`);
  }
  await site.close();
});
