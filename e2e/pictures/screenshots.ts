// The screenshots of the manual.
import type { Locator, Page } from '@playwright/test';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '../fixtures.ts';
import { downloadOf, frames, openFile, place, ready, records, saveExport, scriptText, start, toEnd } from '../helpers.ts';
import { button, choose, headerCommand, region } from '../screen.ts';

const FOLDER = join(import.meta.dirname, '..', '..', 'docs', 'figures');

/** Saves the window or a part of it, without highlights from the pointer or the focus. */
async function capture(page: Page, name: string, part?: Locator): Promise<void> {
  await page.mouse.move(0, 0);
  await page.evaluate(() => (document.activeElement as HTMLElement | null)?.blur());
  await saveScreenshot(page, name, part);
}

/** Uses WebP, which is much smaller than PNG. */
async function saveScreenshot(page: Page, name: string, part?: Locator): Promise<void> {
  await frames(page);
  const box = await part?.boundingBox();
  const session = await page.context().newCDPSession(page);
  const clip = box ? { ...box, scale: 1 } : undefined;
  const { data } = await session.send('Page.captureScreenshot', { format: 'webp', quality: 82, clip });
  writeFileSync(join(FOLDER, `${name}.webp`), data, 'base64');
}

async function clickFirstReceive(page: Page): Promise<void> {
  const { x, y } = await place(page, (await records(page, 'receive'))[0]!.id);
  await page.mouse.click(x, y);
}

test('the lab screen', async ({ page }) => {
  await page.setViewportSize({ width: 1440, height: 780 });
  await start(page, '#lab=raft-lock&scenario=intro-crash');
  await toEnd(page);
  await capture(page, 'screen');
});

// Follows docs/tutorial.md, and fails if a control that it names is missing.
test('the tutorial', async ({ page }) => {
  await page.goto('./');
  await ready(page);
  await page.getByRole('link', { name: /^Raft lock manager/ }).click();
  await expect(button(page, 'Replay')).toBeVisible({ timeout: 60_000 });
  await clickFirstReceive(page);
  await expect(region(page, 'Why?')).toContainText('S3 receives RequestVote');
  await capture(page, 'tutorial-why');

  await page.keyboard.press('Escape');
  await toEnd(page);
  await choose(page, 'Crash', 'Crash leader');
  await expect(region(page, 'What happens')).toContainText('S2 and S4 start an election for term 2. S2 wins');
  await expect(button(page, 'Replay')).toBeVisible({ timeout: 60_000 });
  await capture(page, 'tutorial-crash');

  await headerCommand(page, 'Export…');
  const dialog = page.getByRole('dialog');
  await button(dialog, 'From … to').click();
  await dialog.getByLabel('From step').selectOption({ index: 1 });
  await dialog.getByLabel('Size').selectOption('Half page');
  await capture(page, 'tutorial-export', dialog);
  await saveExport(page);

  await headerCommand(page, 'Export…');
  await button(dialog, 'Add to report').click();
  await dialog.getByLabel('Your name').fill('Ada');
  await downloadOf(page, () => button(dialog, 'Save PDF').click());
});

test('a violation', async ({ page }) => {
  await start(page, '#lab=causal-multicast&scenario=broken-no-buffer');
  await toEnd(page);
  await button(region(page, 'Rules'), /Details/).click();
  await button(page, 'Go to the event').click();
  await capture(page, 'violation');
});

test('a phone', async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 760 });
  await start(page, '#lab=total-order&scenario=intro');
  await toEnd(page);
  await capture(page, 'phone');
});

test('a comparison', async ({ page }) => {
  await start(page, '#lab=mesi&scenario=intro');
  await toEnd(page);
  await choose(page, 'Tools', 'Compare runs');
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Protocol', { exact: true }).selectOption('moesi');
  await button(dialog, 'Compare').click();
  await expect(button(page, 'Swap sides')).toBeVisible();
  await capture(page, 'compare');
});

test('an experiment', async ({ page }) => {
  await start(page, '#lab=total-order');
  await choose(page, 'Tools', 'Experiment');
  await choose(page, 'Examples', 'What does one multicast cost?');
  await expect(page.getByText(/^Finished (\d+) of \1 runs/)).toBeVisible();
  await capture(page, 'experiment-screen');
});

test('the start of a line', async ({ page }) => {
  const script = 'lab causal-kv\ndelay node1 node3 150\nclient1 put node1 x 1\nclient2 get node2 x\nclient2 put node2 y 2';
  await start(page, '#lab=causal-kv');
  await choose(page, 'Tools', 'Script');
  await scriptText(page).fill(script);
  await expect(page.getByText(/Line 4 waited for a delayed message/).first()).toBeVisible();
  await button(page, /^Line 4 starts at/).click();
  await expect(page.getByText('Start this line:')).toBeVisible();
  // The menu closes if it loses the focus.
  await saveScreenshot(page, 'line-start');
});

test('the debugger', async ({ page }) => {
  await start(page, '#lab=program/ricart-agrawala');
  await button(page, 'Code').click();
  await expect(page.getByRole('textbox', { name: 'Python code' })).toBeVisible();
  await page.evaluate(() => window.lightcone.run());
  await frames(page);
  await clickFirstReceive(page);
  await expect(page.locator('.ran-line').first()).toBeVisible();
  await capture(page, 'debugger');
});

test('an exercise', async ({ page }) => {
  await start(page, '#lab=vector-clocks&x=clocks.1.7.e2');
  await capture(page, 'exercise', page.getByRole('dialog'));
});

test('a report', async ({ page }) => {
  await start(page, '#lab=vector-clocks&scenario=textbook');
  await toEnd(page);
  await headerCommand(page, 'Export…');
  await button(page, 'Add to report').click();
  const dialog = page.getByRole('dialog', { name: 'Report' });
  await dialog.getByLabel('Title').fill('Homework 2: vector clocks');
  await button(dialog, 'Add a paragraph before Figure 1').click();
  await page.keyboard.type('In Figure 1, a3 and c2 are **concurrent**: neither clock is smaller in every component.');
  await expect(region(page, 'Preview')).toContainText('every component');
  await dialog.getByLabel('Your name').fill('Ada Lovelace');
  await expect(region(page, 'Preview')).toContainText('Ada Lovelace');
  await capture(page, 'report', dialog);
});

test('a presentation', async ({ page }) => {
  await page.setViewportSize({ width: 1280, height: 720 });
  await start(page, '?present#lab=raft-lock&scenario=intro-clients');
  await page.keyboard.press('End');
  await button(page, 'System').click();
  await button(page, 'Crash S1').click();
  await page.locator('[data-node="S3"] .hit').click({ position: { x: 20, y: 12 } });
  await page.getByRole('menuitem', { name: /^Fire the election timer/ }).click();
  await expect(page.locator('[data-node="S3"]')).toContainText('Candidate');
  await page.evaluate(() => {
    window.lightcone.run(window.lightcone.frame().at_us / 1000 + 6);
  });
  await capture(page, 'presentation');
});

const LOG = `10:00:01.120 [S1] becomes candidate in term 2
10:00:01.121 [S1] sends RequestVote to S2
10:00:01.122 [S1] sends RequestVote to S3
10:00:01.134 [S2] received RequestVote from S1
10:00:01.135 [S2] sends Vote to S1
10:00:01.139 [S3] received RequestVote from S1
10:00:01.147 [S1] received Vote from S2
10:00:01.148 [S1] becomes leader in term 2
`;

test('a log', async ({ page }) => {
  await start(page);
  await openFile(page, 'election.log', LOG);
  await expect(region(page, 'Reading')).toBeVisible();
  await capture(page, 'log');
});
