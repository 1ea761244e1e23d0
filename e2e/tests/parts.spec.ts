// The split build while its parts are still on their way. The model's tests check which command waits for which part.
import type { Page } from '@playwright/test';
import { expect, test } from '../fixtures.ts';
import { hash, ready, toEnd } from '../helpers.ts';

test.use({ expectedErrors: [/net::ERR_FAILED/] });

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });

/** Holds requests back. The returned function lets them through. */
async function hold(page: Page, files: RegExp): Promise<() => void> {
  let release = () => {};
  const released = new Promise<void>((resolve) => { release = resolve; });
  await page.route(files, async (route) => {
    // A synchronous request would freeze the page.
    expect(route.request().resourceType()).not.toBe('xhr');
    await released;
    await route.continue();
  });
  return release;
}

test('a card opens its lab without the other parts, and a failed download can be tried again', async ({ page }) => {
  const sendShell = await hold(page, /_bg\.wasm$/);
  // Without the list of files, the page does not try again by itself.
  // An action is written into the run's script.
  const otherParts = /\/parts\/(?!raft-lock|script)/;
  for (const files of [otherParts, /files\.js/]) await page.route(files, (route) => route.abort());
  await page.goto('./', { waitUntil: 'commit' });
  await expect(page.locator('lab-thumbnail[drawn]')).toHaveCount(8);
  await page.getByRole('heading', { name: /Raft/ }).click();
  sendShell();
  await page.locator('.section.steps li button').last().click();
  await page.getByRole('alert').getByRole('button', { name: 'Dismiss' }).click();
  await button(page, 'Crash').click();
  await page.locator('.fault-buttons').getByRole('button', { name: /^Crash S3/ }).click();
  await expect(page.getByRole('alert')).toHaveCount(0);
  await button(page, 'Export…').click();
  await expect(page.getByRole('alert')).toContainText('A part of Lightcone could not be downloaded.');
  await page.evaluate(() => dispatchEvent(new Event('beforeprint')));
  await expect(page.locator('#paper')).toContainText('print again');

  await page.unroute(otherParts);
  await button(page, 'Try again').click();
  await expect(page.getByRole('dialog', { name: 'Export' })).toBeVisible();
  expect(JSON.stringify(await page.evaluate(() => window.lightcone.scenario()))).toContain('"crash"');
});

test('a gallery algorithm plays before the interpreter, which then continues the same run', async ({ page }) => {
  const crashAndFinish = async () => {
    await ready(page);
    await page.evaluate(() => {
      window.lightcone.run(25);
      window.lightcone.act({ crash: { node: 'P1' } });
    });
    await toEnd(page);
    return hash(page);
  };
  const sendRest = await hold(page, /\/python\/.*\.wasm$|\/parts\/(?!program)/);
  await page.goto('./#lab=program/paxos');
  const steps = page.locator('.section.steps li button');
  await steps.last().click();
  await steps.first().click();
  await button(page, 'Code').click();
  const progress = await page.getByRole('progressbar', { name: 'Loading Python…' }).elementHandle();
  sendRest();
  await expect(page.locator('.cm-content')).toBeVisible();
  expect(await progress?.evaluate((element: HTMLProgressElement) => element.value)).toBe(1);
  const afterRecording = await crashAndFinish();

  await page.route(/\/recordings\//, (route) => route.abort());
  await page.goto('about:blank');
  await page.goto('./#lab=program/paxos');
  expect(await crashAndFinish()).toBe(afterRecording);
});

test('a part that stalls offers another try', async ({ page }) => {
  const release = await hold(page, /\/parts\/tools/);
  await page.route(/files\.js/, (route) => route.abort());
  await page.clock.install();
  const request = page.waitForRequest(/\/parts\/tools/);
  await page.goto('./#lab=total-order');
  await request;
  await button(page, 'Export…').click();
  await page.clock.fastForward(21_000);
  await expect(page.getByRole('alert')).toContainText('A part of Lightcone could not be downloaded.');
  release();
  await button(page, 'Try again').click();
  await expect(page.getByRole('dialog', { name: 'Export' })).toBeVisible();
});
