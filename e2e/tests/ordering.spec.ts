// The total order, causal multicast and causal store labs.
import type { Page } from '@playwright/test';
import { expect, test } from '../fixtures.ts';
import { ask, frames, load, place, records, start, toEnd } from '../helpers.ts';
import { button, choose, expandSection, openMenu, openTool, region, showSection, showView, VIEW_MENU, textAlternative } from '../screen.ts';

async function open(page: Page, lab: string, scenario?: string): Promise<void> {
  await start(page, `#lab=${lab}${scenario === undefined ? '' : `&scenario=${scenario}`}`);
}

/** Opens a scenario and runs it until `ms`, or to its end. */
async function at(page: Page, lab: string, scenario: string, ms?: number): Promise<void> {
  await open(page, lab, scenario);
  await page.evaluate((until) => window.lightcone.run(until), ms);
  await frames(page);
}

async function empty(page: Page, lab: string, more: Record<string, unknown> = {}): Promise<void> {
  await start(page);
  await load(page, { format: 'lightcone/1', lab, network: { delay_ms: 20 }, until_ms: 1000, ...more });
}

test('total order: the views, the tooltip and the rules follow the run', async ({ page }) => {
  await at(page, 'total-order', 'overtaking', 60);
  await showView(page, 'Hold-back queues');
  await expect(region(page, 'Hold-back queues').getByRole('columnheader').last()).toHaveText('Waits for');
  await expect(region(page, 'Hold-back queues').locator('td:last-child').getByRole('button').first()).toHaveText('P3');
  await toEnd(page);
  await showView(page, 'Deliveries');
  const lists = region(page, 'Deliveries').locator('tbody tr');
  await expect(lists).toHaveCount(3);
  for (const list of await lists.all()) await expect(list.locator('.chip.filled')).toHaveText(['one', 'two']);

  const receive = (await records(page, 'receive')).find((r) => r.node === 'P3')!;
  const { x, y } = await place(page, receive.id);
  await page.mouse.move(x, y);
  const tip = page.locator('.tip');
  await expect(tip).toContainText('P3 receives');
  await expect(tip).toContainText(`${String(receive.data['before'])} → ${String(receive.data['after'])}`);

  await expect(page.locator('.rules h2')).toHaveText('No violation so far');
  await openTool(page, 'Metrics');
  await expect(textAlternative(page, 'Charts')).toContainText(['Time from send to delivery', 'Time held back', 'Hold-back queue length']);

  await open(page, 'total-order', 'broken-no-acks');
  await expect(page.locator('.description .broken')).toContainText('Broken on purpose');
  await choose(page, /^Speed: /, 'Fastest');
  await expect(page.locator('.rules li.violated b').first()).toContainText('total order', { ignoreCase: true });
});

test('message kinds can be hidden and the link layer shown', async ({ page }) => {
  await at(page, 'total-order', 'lossy&l=none');
  const menu = await openMenu(page, VIEW_MENU);
  await menu.getByText('Messages', { exact: true }).click();
  const link = (await records(page, 'link'))[4]!;
  expect(await page.evaluate((id) => window.lightcone.locate(id), link.id)).toBeNull();
  await menu.getByLabel('Link layer').check();
  await page.keyboard.press('0');
  await expect.poll(() => page.evaluate((id) => window.lightcone.locate(id), link.id)).not.toBeNull();
  const ack = (await records(page, 'receive')).find((r) => r.label.startsWith('ack'))!;
  expect(await page.evaluate((id) => window.lightcone.locate(id), ack.id)).not.toBeNull();
  await menu.getByLabel('Acknowledgement').uncheck();
  await frames(page);
  expect(await page.evaluate((id) => window.lightcone.locate(id), ack.id)).toBeNull();
});

test('a button clears all faults', async ({ page }) => {
  await empty(page, 'total-order', { seed: 7 });
  await page.evaluate(() => window.lightcone.act({ crash: { node: 'P3' } }));
  await button(await expandSection(page, 'Delays and failures'), 'Clear all faults and run until idle').click();
  await expect.poll(() => records(page, 'restart')).toHaveLength(1);
});

test('causal store: the forms send a long value and change settings', async ({ page }) => {
  await empty(page, 'causal-kv');
  const value = `<b>${'x'.repeat(10_240)}`;
  await ask(page, 'put', { Node: 'node2', Key: 'city', Value: value });
  await toEnd(page);
  expect((await records(page, 'reply')).map((reply) => reply.data)).toMatchObject([{ ok: true, value, write: { origin: 'node2' } }]);
  await expect(await showView(page, 'Stores')).toContainText('<b>x');
  expect(await page.evaluate(() => document.documentElement.scrollWidth - innerWidth)).toBeLessThanOrEqual(0);

  await showSection(page, 'Settings');
  const wait = page.locator('.setup').getByLabel('Maximum wait', { exact: true });
  await wait.fill('75');
  await wait.press('Enter');
  await expect.poll(() => page.evaluate(() => window.lightcone.scenario()['setup'])).toMatchObject({ wait_ms: 75 });
  const clients = page.locator('.setup').getByLabel('Clients', { exact: true });
  await clients.fill('4');
  await clients.press('Enter');
  await expect.poll(() => page.evaluate(() => window.lightcone.frame().processes.length)).toBe(7);
});

for (const lab of ['total-order', 'causal-multicast']) {
  test(`a long payload does not widen the page of ${lab}`, { tag: '@full' }, async ({ page }) => {
    await empty(page, lab);
    await ask(page, 'multicast', { Payload: 'x'.repeat(10_240) });
    await toEnd(page);
    expect(await records(page, 'deliver')).toHaveLength(3);
    expect(await page.evaluate(() => document.documentElement.scrollWidth - innerWidth)).toBeLessThanOrEqual(0);
  });
}
