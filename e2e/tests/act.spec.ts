// Requests, faults, network settings and messages in transit, driven through the user interface.
import type { Page } from '@playwright/test';
import { expect, test } from '../fixtures.ts';
import { andPause, whileFrozen } from '../gestures.ts';
import {
  ask,
  clock,
  dragSlider,
  empty,
  frames,
  inkAlong,
  inkIn,
  isSmall,
  LIGHT,
  nowX,
  picture,
  place,
  records,
  shownMs,
  toEnd,
  trace,
  type TraceRecord,
  timeText,
} from '../helpers.ts';
import { button, choose, expandSection, openTool, showSection, showView } from '../screen.ts';

test.use({ colorScheme: 'light' });

/** The legend lists only the symbols that are drawn. */
const legend = (page: Page) => page.getByRole('group', { name: 'Legend', includeHidden: true });
const lostInLegend = (page: Page) => legend(page).getByText('Lost');

const network = (page: Page) => showSection(page, 'Delays and failures');

/** Picks a fault from a menu, and stays at that time. */
async function fault(page: Page, menu: string, entry: string): Promise<void> {
  const section = await expandSection(page, 'Delays and failures');
  await andPause(page, () => choose(section, menu, entry));
}

/** Sends a request, and stays at that time. */
const request = (page: Page, operation: string, fields: Record<string, string>) => andPause(page, () => ask(page, operation, fields));

/** A process in the System view, whose name includes its status. */
const inSystem = async (page: Page, name: string) => button(await showView(page, 'System'), new RegExp(`^${name}[,;] `));

async function end(page: Page): Promise<void> {
  // A slider or a menu of the form would take the key.
  await page.locator('#diagram').focus();
  await toEnd(page);
  await frames(page);
}

async function goTo(page: Page, ms: number): Promise<void> {
  await page.evaluate((until) => window.lightcone.run(until), ms);
  await expect(clock(page)).toHaveText(timeText(ms));
  await frames(page);
}

async function only(page: Page, kind: string): Promise<TraceRecord> {
  await expect.poll(async () => (await records(page, kind)).length).toBe(1);
  return (await records(page, kind))[0]!;
}

/** The event table's rows of this kind that contain all the words. */
function row(page: Page, kind: string, ...words: string[]) {
  let rows = page.locator('.events tbody tr').filter({ has: page.locator('td:nth-child(4)', { hasText: new RegExp(`^${kind}$`) }) });
  for (const word of words) rows = rows.filter({ hasText: word });
  return rows;
}

async function shownClock(page: Page, name: string): Promise<string[]> {
  return (await showView(page, 'Clocks')).locator('.matrix tbody tr', { hasText: name }).locator('td').allTextContents();
}

/** A point on a lane, at a fraction of the diagram's width. */
async function lane(page: Page, process: number, share = 0.5): Promise<{ x: number; y: number }> {
  const boots = await records(page, 'boot');
  const { y } = await place(page, boots[process]!.id);
  const box = (await page.locator('#diagram').boundingBox())!;
  return { x: box.x + box.width * share, y };
}

test('requests from the form add rows, marks and arrows, and update the clocks', { tag: '@full-phone' }, async ({ page }) => {
  await empty(page);
  expect(await shownClock(page, 'P1')).toEqual(['0', '0', '0']);
  const before = await picture(page);
  await request(page, 'send', { Process: 'P1', To: 'P3', Message: 'greeting' });
  await frames(page);
  expect(await picture(page)).not.toBe(before);
  const send = await only(page, 'send');
  expect(send.node).toBe('P1');
  expect(send.messages).toHaveLength(1);
  expect(await shownClock(page, 'P1')).toEqual(['1', '0', '0']);
  await openTool(page, 'Events');
  await expect(row(page, 'send', 'P1', 'greeting')).toHaveCount(1);
  await end(page);
  const receive = await only(page, 'receive');
  expect(receive).toMatchObject({ node: 'P3', cause: send.id, at_us: 100_000 });
  await expect(row(page, 'receive', 'P3')).toHaveCount(1);
  expect(await shownClock(page, 'P3')).toEqual(['1', '0', '1']);
  expect(await inkAlong(page, await place(page, send.id), await place(page, receive.id), LIGHT.ink)).toBe(1);

  await goTo(page, 500);
  await request(page, 'local', { Process: 'P3' });
  const at = await place(page, (await only(page, 'local')).id);
  expect(await inkIn(page, LIGHT.ink, { x: at.x - 5, y: at.y - 5, w: 10, h: 10 })).toBeGreaterThan(15);
  await expect(legend(page).locator('.key')).toHaveText(['Send', 'Receive', 'Local event']);
});

test('a crashed process is marked and refuses requests, and a paused one counts its messages', { tag: '@full-phone' }, async ({ page }) => {
  await empty(page);
  const red = async () => {
    // Measure each time, because a click may scroll a small screen.
    const { y } = await lane(page, 1);
    const box = (await page.locator('#diagram').boundingBox())!;
    return inkIn(page, LIGHT.bad, { x: box.x + 60, y: y - 6, w: box.width * 0.5, h: 12 });
  };
  expect(await red()).toBe(0);
  await fault(page, 'Crash', 'Crash P2');
  await expect(await inSystem(page, 'P2')).toHaveAccessibleName(/^P2, Crashed;/);
  await frames(page);
  expect(await red()).toBeGreaterThan(10);
  const card = await expandSection(page, 'Requests');
  await card.getByLabel('Process').selectOption({ label: 'P2 (crashed)' });
  await expect(button(card, 'Send')).toBeDisabled();
  await expect(card.getByText(/^P2: /)).toHaveText('P2: This process is down. Restart it first.');
  await andPause(page, async () => choose(await network(page), 'Crash', 'Restart P2'));
  await expect(await inSystem(page, 'P2')).toHaveAccessibleName(/^P2;/);
  await showSection(page, 'Requests');
  await expect(button(card, 'Send')).toBeEnabled();
  await expect(card.getByText(/^P2: /)).toHaveCount(0);
  const kinds = (await trace(page)).map((r) => r.kind);
  expect(kinds.filter((k) => k === 'crash' || k === 'restart')).toEqual(['crash', 'restart']);

  await fault(page, 'Pause a process', 'Pause P3');
  await request(page, 'send', { Process: 'P1', To: 'P3' });
  await goTo(page, 500);
  await expect(await inSystem(page, 'P3')).toHaveAccessibleName(/^P3, Paused, 1 queued/);
});

test('each key press or drag on a slider is one change of the network', async ({ page }) => {
  await empty(page);
  await expect(await network(page)).toContainText('click an arrow to delay or drop it');
  const delay = page.getByRole('slider', { name: 'Delay', exact: true });
  await expect(delay).toHaveAttribute('aria-valuetext', '100 ms');
  await andPause(page, () => delay.press('ArrowRight'));
  await expect(delay).toHaveAttribute('aria-valuetext', '150 ms');
  await only(page, 'network');
  // The slider consumes the key, so the time does not change.
  await expect(clock(page)).toHaveText('0 ms');
  await andPause(page, () => dragSlider(page, delay, 1));
  await expect(delay).toHaveAttribute('aria-valuetext', '1000 ms');
  const loss = page.getByRole('slider', { name: 'Loss', exact: true });
  await andPause(page, () => dragSlider(page, loss, 1));
  await expect(loss).toHaveAttribute('aria-valuetext', '100%');
  const acts = await page.evaluate(() => window.lightcone.scenario()['acts']);
  expect(acts).toMatchObject([{ delay_ms: 150 }, { delay_ms: 1000 }, { loss: 1 }].map((network) => ({ act: { network } })));
});

/** Opens a context menu by right-click, or by long press on a small screen. */
async function menuAt(page: Page, at: { x: number; y: number }): Promise<void> {
  if (!isSmall(page)) {
    await page.mouse.click(at.x, at.y, { button: 'right' });
    return;
  }
  const touch = await page.context().newCDPSession(page);
  await touch.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: [at] });
  await expect(page.locator('.context')).toBeVisible();
  await touch.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] });
}

test("a lane's menu closes on Escape or a click outside, and can crash its process", { tag: '@phone' }, async ({ page }) => {
  await empty(page);
  await menuAt(page, await lane(page, 0, 0.6));
  await expect(page.getByRole('menu', { name: 'P1' })).toBeVisible();
  await page.keyboard.press('Escape');
  await expect(page.locator('.context')).toHaveCount(0);
  await menuAt(page, await lane(page, 0, 0.6));
  await expect(page.locator('.context')).toBeVisible();
  await page.mouse.click(4, 4);
  await expect(page.locator('.context')).toHaveCount(0);
  expect(await records(page, 'crash')).toHaveLength(0);

  const menu = page.getByRole('menu', { name: 'P2' });
  await whileFrozen(page, async () => {
    await button(page, 'Play').click();
    await expect(button(page, 'Pause')).toBeVisible();
    await menuAt(page, await lane(page, 1, 0.6));
    await expect(menu).toBeVisible();
  });
  // Opening a menu pauses playback.
  await expect(page.getByRole('button', { name: 'Play', exact: true })).toBeVisible();
  await expect(menu.getByRole('menuitem', { name: 'restart' })).toBeDisabled();
  await expect(menu.getByRole('menuitem', { name: 'restart' })).toHaveAttribute('title', 'This process is not down.');
  await menu.getByRole('menuitem', { name: 'crash' }).click();
  await expect(menu).toHaveCount(0);
  expect((await only(page, 'crash')).node).toBe('P2');
});

/** Sends a slow message from P1 to P3 and returns a point on its arrow. */
async function underWay(page: Page): Promise<{ x: number; y: number }> {
  await empty(page, { network: { delay_ms: 600 } });
  await request(page, 'send', { Process: 'P1', To: 'P3', Message: 'slow' });
  await goTo(page, 400);
  const from = await place(page, (await only(page, 'send')).id);
  const [top, bottom] = [await lane(page, 0), await lane(page, 2)];
  const box = (await page.locator('#diagram').boundingBox())!;
  const share = (await shownMs(page)) / 600;
  const head = { x: box.x + (await nowX(page)), y: top.y + (bottom.y - top.y) * share };
  expect(await inkAlong(page, from, head, LIGHT.ink), 'the arrow ends at now').toBe(1);
  return { x: (from.x + head.x) / 2, y: (from.y + head.y) / 2 };
}

test('a message in transit can be dropped', { tag: '@full-phone' }, async ({ page }) => {
  await menuAt(page, await underWay(page));
  const menu = page.locator('.context');
  await expect(menu.locator('b')).toHaveText(/Message.*slow/);
  await menu.getByRole('menuitem', { name: 'drop' }).click();
  const drop = await only(page, 'drop');
  expect(drop.data['reason']).toBe('act');
  await end(page);
  expect(await records(page, 'receive')).toHaveLength(0);
  await expect(lostInLegend(page)).toHaveCount(1);
});
