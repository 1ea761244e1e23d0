// An embedded run tells its story, and lets the page around it scroll.
import type { FrameLocator, Page } from '@playwright/test';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '../fixtures.ts';

const SOURCE = './?embed&at-ms=0#lab=raft-lock&scenario=intro';
const SCENARIO_FILE = join(import.meta.dirname, '..', '..', 'core', 'labs', 'raft-lock', 'src', 'scenarios', 'intro.json');

interface ScenarioFile {
  description: string;
  scenario: { title: string };
  steps: { says: string }[];
}

/** Opens a long page with an embedded run at its top. */
async function openHostPage(page: Page): Promise<FrameLocator> {
  const body = `<!doctype html><title>Course</title><link rel="icon" href="data:,"><body style="height: 4000px">
    <iframe src="${SOURCE}" title="Run" width="100%" height="480"></iframe>`;
  await page.route('**/course.html', (route) => route.fulfill({ contentType: 'text/html', body }));
  await page.goto('./course.html');
  const embed = page.getByTitle('Run').contentFrame();
  await expect(embed.getByRole('button', { name: 'Play', exact: true })).toBeVisible();
  return embed;
}

test('an embed shows the title and the current step, and the wheel zooms it only with Ctrl', { tag: '@full-phone' }, async ({ page }) => {
  const embed = await openHostPage(page);
  const { description, scenario, steps } = JSON.parse(readFileSync(SCENARIO_FILE, 'utf8')) as ScenarioFile;
  expect(steps.length).toBeGreaterThan(2);
  await expect(embed.getByRole('heading', { name: scenario.title, exact: true })).toBeInViewport();
  const current = embed.getByRole('region', { name: 'Current step' });
  await expect(current).toHaveText(description);
  for (const [index, { says }] of steps.entries()) {
    await embed.getByRole('button', { name: 'Next step' }).click();
    await expect(current).toHaveText(`${String(index + 1)}${says}`);
  }
  await expect(current).toBeInViewport({ ratio: 1 });

  const diagram = embed.getByRole('region', { name: 'Space-time diagram' });
  const fit = embed.getByRole('button', { name: 'Fit', exact: true });
  const scrolledPx = () => page.evaluate(() => scrollY);

  await diagram.hover();
  await page.mouse.wheel(0, 60);
  await expect.poll(scrolledPx).toBe(60);
  await page.mouse.wheel(0, -20);
  await expect.poll(scrolledPx).toBe(40);
  await expect(fit).toHaveCount(0);

  await page.keyboard.down('Control');
  await page.mouse.wheel(0, -200);
  await page.keyboard.up('Control');
  await expect(fit).toBeVisible();
  expect(await scrolledPx()).toBe(40);
});
