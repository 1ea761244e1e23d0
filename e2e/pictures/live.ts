// The README's animation: the leader of a live Raft run crashes, and the others elect a new one.
import type { Page } from '@playwright/test';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { animatedWebp, type Frame } from '../animation.ts';
import { expect, test } from '../fixtures.ts';
import { frames, start, toEnd } from '../helpers.ts';
import { button, region } from '../screen.ts';

const FILE = join(import.meta.dirname, '..', '..', 'docs', 'figures', 'live.webp');

/** Every visitor of the repository downloads the file. */
const BYTES_MAX = 600_000;
const TICK_MS = 50;
const TICKS_PER_FRAME = 3;
const FRAME_MS = TICKS_PER_FRAME * TICK_MS;
/** Long enough to read what has changed. */
const STILL_MS = 1500;
/** Ends the recording if no server is elected. */
const FRAMES_MAX = 100;

/** Stops the clock of playback, and returns a function that advances it by one frame, however slow the machine. */
async function takeOverClock(page: Page): Promise<() => Promise<void>> {
  const clock = await page.evaluateHandle(() => {
    const time = { nowMs: performance.now() };
    const original = window.requestAnimationFrame.bind(window);
    window.requestAnimationFrame = (callback) => original(() => callback(time.nowMs));
    return time;
  });
  return async () => {
    for (let tick = 0; tick < TICKS_PER_FRAME; tick++) {
      await clock.evaluate((time, ms) => (time.nowMs += ms), TICK_MS);
      await frames(page);
    }
  };
}

// In a lower window, the System view would hide the diagram.
test.use({ viewport: { width: 1366, height: 860 }, contextOptions: { reducedMotion: 'no-preference' } });

test('a live election', async ({ page }) => {
  await start(page, '#lab=raft-lock&scenario=intro');
  await toEnd(page);
  await button(page, 'System').click();
  await expect(region(page, 'Space-time diagram')).toBeVisible();
  const advance = await takeOverClock(page);
  const recording: Frame[] = [];
  const record = async (durationMs: number) => {
    await advance();
    recording.push({ png: await page.screenshot({ animations: 'disabled' }), durationMs });
  };

  await button(page, 'Keep running').click();
  await advance();
  const crash = button(region(page, 'System'), 'Crash S1');
  await crash.hover();
  await record(STILL_MS);
  await crash.click();

  const newLeader = page.locator('.description', { hasText: /S[2-5] leads/ });
  while (!(await newLeader.isVisible())) {
    expect(recording.length).toBeLessThan(FRAMES_MAX);
    await record(FRAME_MS);
  }
  // The new leader's first messages arrive.
  for (let frame = 0; frame < 8; frame++) await record(FRAME_MS);
  await record(2 * STILL_MS);

  const file = await animatedWebp(page, recording);
  writeFileSync(FILE, file);
  expect(file.length).toBeLessThan(BYTES_MAX);
});
