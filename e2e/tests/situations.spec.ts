// Raft's one-click situations and timing advice.
import type { Page } from '@playwright/test';
import { expect, test } from '../fixtures.ts';
import { andPause } from '../gestures.ts';
import { halt, start, toEnd } from '../helpers.ts';
import { choose, expandSection } from '../screen.ts';

function acts(page: Page): Promise<string[]> {
  return page.evaluate(() => {
    const list = (window.lightcone.scenario().acts ?? []) as { act: object }[];
    return list.map((planned) => Object.keys(planned.act)[0]!);
  });
}

async function open(page: Page, scenario: string): Promise<void> {
  await start(page, `#lab=raft-lock&scenario=${scenario}`);
  await halt(page);
  await expandSection(page, 'Delays and failures');
}

test('the network panel triggers situations and predicts whether the timing is stable', async ({ page }) => {
  await open(page, 'first-election');
  await toEnd(page);
  await andPause(page, () => choose(page, 'Partition', 'Isolate leader'));
  await expect.poll(() => acts(page)).toContain('partition');
  await andPause(page, () => page.getByRole('button', { name: 'Crash leader' }).click());
  await expect.poll(() => acts(page)).toContain('crash');
  await expect(page.getByRole('button', { name: 'Crash leader' })).toBeDisabled();
  await expect(page.getByRole('button', { name: 'Restart all' })).toBeEnabled();

  const timing = page.getByRole('region', { name: 'Timing' });
  await expect(timing).toContainText('broadcast time');
  await page.evaluate(() => window.lightcone.act({ network: { delay_ms: { uniform: [50, 400] } } }));
  await expect(timing).toContainText('unstable');
  await expect(timing).toContainText('Elections fail repeatedly');
  await page.evaluate(() => window.lightcone.act({ network: { delay_ms: 2 } }));
  await expect(timing).toContainText('steady');
});
