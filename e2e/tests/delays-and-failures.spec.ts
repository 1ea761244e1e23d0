// "Delays and failures" and the request picker: every action shows its consequences.
import type { Locator, Page } from '@playwright/test';
import { expect, test } from '../fixtures.ts';
import { andPause } from '../gestures.ts';
import { atEnd, clock, empty, halt, isSmall, records, start, toEnd, timeText } from '../helpers.ts';
import { button, choose, expandSection, openMenu, openTool, showSection } from '../screen.ts';

const SECTION = 'Delays and failures';
const playFastest = (page: Page): Promise<void> => choose(page, /^Speed: /, 'Fastest');
const names = (page: Page): Promise<string[]> => page.evaluate(() => window.lightcone.frame().processes.map((p) => p.name));
const leaders = (page: Page): Promise<string[]> =>
  page.evaluate(() => window.lightcone.frame().processes.filter((p) => p.band?.word === 'leader').map((p) => p.name));

async function goTo(page: Page, ms: number): Promise<void> {
  await page.evaluate((until) => {
    window.lightcone.run(until);
  }, ms);
  await expect(clock(page)).toHaveText(timeText(ms));
}

/** Pauses Raft's first election shortly before its end at 900 ms, and returns the section. */
async function afterElection(page: Page): Promise<Locator> {
  await start(page, '#lab=raft-lock&scenario=first-election');
  await halt(page);
  await goTo(page, 840);
  expect(await leaders(page)).toEqual(['S2']);
  return showSection(page, SECTION);
}

test('the Delay slider scales a range, and each slider names the branch that it replays', { tag: '@full-phone' }, async ({ page }) => {
  await atEnd(page);
  const section = await showSection(page, SECTION);
  // The textbook example's messages take 12 to 26 ms.
  for (const { name, value, shown, branch } of [
    { name: 'Delay', value: '12', shown: '23–50 ms', branch: 'delay 23–50 ms' },
    { name: 'Loss', value: '100', shown: '100%', branch: '100% loss' },
  ]) {
    const slider = section.getByRole('slider', { name });
    await andPause(page, () => slider.fill(value));
    await expect(slider).toHaveAttribute('aria-valuetext', shown);
    // Only the unchanged example replays by itself.
    if (name === 'Loss') await button(section, 'Replay from the start with 100% loss').click();
    await expect(page.getByRole('status').filter({ hasText: `the run plays again with ${branch}` })).toBeVisible();
    await slider.blur();
    await toEnd(page);
  }
  await expect(button(await openTool(page, 'Branches'), '100% loss is the current branch')).toBeVisible();
});

test('the request picker sends a request, and Restart and Heal appear only when they apply', { tag: '@phone' }, async ({ page }) => {
  await empty(page);
  await playFastest(page);
  const requests = await showSection(page, 'Requests');
  await choose(requests, 'Choose a request', 'P2: send hello to P3');
  await expect.poll(async () => (await records(page, 'receive')).map((r) => [r.peer, r.node])).toEqual([['P2', 'P3']]);
  expect(await records(page, 'request')).toMatchObject([{ node: 'P2', at_us: 0, data: { op: 'send' } }]);

  const section = await showSection(page, SECTION);
  const remedies = button(section, /^(Restart|Resume|Heal)/);
  await expect(remedies).toHaveCount(0);
  await choose(section, 'Crash', 'Crash P1');
  await choose(section, 'Partition', 'Isolate P3');
  await expect(remedies).toHaveText(['Heal']);
  await button(section, 'Heal').click();
  await expect(remedies).toHaveCount(0);
  await expect((await openMenu(section, 'Crash')).getByRole('button')).toHaveText(['Restart P1', 'Crash P2', 'Crash P3']);
  await choose(section, 'Crash', 'Restart P1');
  await expect((await openMenu(section, 'Crash')).getByRole('button')).toHaveText(['Crash P1', 'Crash P2', 'Crash P3']);
});

test('Add server adds a server that did not exist', async ({ page }) => {
  await afterElection(page);
  expect(await names(page)).not.toContain('S6');
  await playFastest(page);
  await button(await expandSection(page, SECTION), 'Add server').click();
  await expect.poll(() => names(page)).toContain('S6');
  await expect.poll(async () => (await records(page, 'reply')).find((r) => r.data['op'] === 'add_server')?.label).toBe('change: done');
  expect((await records(page, 'deliver')).map((r) => r.node)).toContain('S6');
});

const network = (page: Page) => page.evaluate(() => window.lightcone.scenario()['network']);

test('ten arrow keys on a slider make one variant, which one undo takes back', async ({ page }) => {
  await start(page, '#lab=causal-multicast&scenario=intro');
  await toEnd(page);
  const before = await network(page);
  const loss = page.getByRole('slider', { name: 'Loss' });
  for (let percent = 1; percent <= 10; percent += 1) {
    await loss.press('ArrowRight');
    await expect(page.getByRole('textbox', { name: 'Loss in %' })).toHaveValue(String(percent));
  }
  await expect(page.getByRole('status').filter({ hasText: 'the run plays again with 10% loss' })).toBeVisible();
  expect(await network(page)).toMatchObject({ loss: 0.1 });
  await page.keyboard.press('Control+z');
  await expect.poll(() => network(page)).toEqual(before);
});

test('a typed delay applies with Enter, and a bad one changes nothing', { tag: '@phone' }, async ({ page }) => {
  await atEnd(page);
  const before = await network(page);
  const field = (await showSection(page, SECTION)).getByRole('textbox', { name: 'Delay in ms' });
  await field.fill('soon');
  await field.press('Enter');
  await expect(page.getByText('Delay must be a number')).toBeVisible();
  await expect(field).toHaveValue('12–26');
  await field.fill('');
  await field.pressSequentially('35');
  expect(await network(page)).toEqual(before);
  await field.press('Enter');
  await expect.poll(() => network(page)).toMatchObject({ delay_ms: 35 });
  await expect(page.getByRole('slider', { name: 'Delay' })).toHaveAttribute('aria-valuetext', '35 ms');
});

test('the switches stand below the requests at every size and in both directions', { tag: '@phone' }, async ({ page }) => {
  const sizes = [[1440, 900], [1366, 768], [1366, 650], [960, 700]].map(([width, height]) => ({ width: width!, height: height! }));
  for (const detail of ['0', 'overview']) {
    await start(page, `#lab=queue&scenario=intro&r=${detail}`);
    await toEnd(page);
    for (const size of isSmall(page) ? [null] : sizes) {
      if (size) await page.setViewportSize(size);
      const requests = await showSection(page, 'Requests');
      await expect(requests.locator('.request-picker + .run-switches label')).toHaveText(['Hold messages', 'Keep sending requests', 'Acknowledge automatically']);
      // A trial click fails if another section covers the switch.
      for (const control of await requests.getByRole('switch').all()) {
        await expect(control).toBeInViewport({ ratio: 1 });
        await control.click({ trial: true });
      }
    }
  }
});
