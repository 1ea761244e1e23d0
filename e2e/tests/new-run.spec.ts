// Runs that the user makes: drawn by hand, or typed and compared under two settings.
import type { Page } from '@playwright/test';
import { clean } from '../axe.ts';
import { expect, test } from '../fixtures.ts';
import { drag, frames, isSmall, place, type Point, records, scriptText, start, toEnd } from '../helpers.ts';
import { button, choose, expandSection, region } from '../screen.ts';

/** The point on a lane at a fraction of the diagram's width. */
async function on(page: Page, lane: number, share: number): Promise<Point> {
  await frames(page);
  const box = (await page.locator('#diagram').boundingBox())!;
  return { x: box.x + box.width * share, y: (await place(page, lane)).y };
}

async function press(page: Page, { x, y }: Point): Promise<void> {
  await (isSmall(page) ? page.touchscreen.tap(x, y) : page.mouse.click(x, y));
}

const arrows = async (page: Page) => (await records(page, 'receive')).map((r) => `${r.label} ${r.peer}→${r.node}`);

test('a textbook figure is drawn, renamed, moved and trimmed', { tag: '@phone' }, async ({ page }) => {
  await start(page);
  await choose(page, /^Lab: /, 'New run…');
  const dialog = page.getByRole('dialog', { name: 'New run' });
  await dialog.getByLabel('Start').selectOption('From an example script');
  await dialog.getByRole('button', { name: 'Create run' }).click();
  await scriptText(page).fill('title Exercise <3>\nset processes=4\n');
  await expect(page).toHaveTitle('Exercise <3> · Lightcone');
  await (isSmall(page) ? choose(page, 'Tools', 'Draw') : page.getByRole('button', { name: 'Draw', exact: true }).click());

  await drag(page, await on(page, 3, 0.6), await on(page, 1, 0.8));
  // From the arrowhead to the tail.
  const [head, tail] = [await on(page, 1, 0.5), await on(page, 0, 0.3)];
  await drag(page, head, tail);
  await press(page, await on(page, 2, 0.25));
  await expect.poll(() => arrows(page)).toEqual(['m2 P1→P2', 'm1 P4→P2']);
  await expect.poll(async () => (await records(page, 'local')).map((r) => r.node)).toEqual(['P3']);

  await frames(page);
  await press(page, { x: (head.x + tail.x) / 2, y: (head.y + tail.y) / 2 });
  await expect(page.getByLabel('Message text')).toBeFocused();
  await page.keyboard.type('ping\n');
  await drag(page, head, await on(page, 1, 0.92));
  await expect.poll(() => arrows(page)).toEqual(['m1 P4→P2', 'ping P1→P2']);
  expect((await records(page, 'receive'))[1]!.vector).toEqual({ P1: 1, P2: 2, P3: 0, P4: 1 });

  await press(page, await on(page, 3, 0.6));
  await (isSmall(page) ? page.getByRole('button', { name: 'Delete', exact: true }).tap() : page.keyboard.press('Delete'));
  await expect.poll(() => arrows(page)).toEqual(['ping P1→P2']);
  await page.keyboard.press('Control+z');
  await expect.poll(() => arrows(page)).toHaveLength(2);
});

test('a typed sequence is compared under MESI and MOESI, and Raft with and without PreVote', { tag: '@full-phone' }, async ({ page }) => {
  await start(page, '#lab=mesi');
  await choose(page, 'Tools', 'Script');
  await scriptText(page).fill('lab mesi\nC1 W A, C2 R A');
  await page.getByRole('button', { name: 'Close the script' }).click();
  await choose(page, 'Tools', 'Compare runs');
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Protocol', { exact: true }).selectOption('moesi');
  await dialog.getByRole('button', { name: 'Compare', exact: true }).click();
  await choose(page, /^View in this pane: /, 'Caches (differs)');
  const marked = (protocol: string) => page.getByRole('group', { name: `Caches, protocol: ${protocol}` }).locator('mark').first();
  await expect(marked('mesi')).toHaveText('S · 1');
  await expect(marked('moesi')).toHaveText('O · 1');
  await expect(page).toHaveURL(/&a=time/);

  await start(page, '#lab=raft-lock&scenario=disruptive');
  await choose(page, 'Tools', 'Compare runs');
  await page.getByRole('dialog').getByRole('combobox', { name: 'what differs' }).selectOption('PreVote');
  await page.getByRole('button', { name: 'Compare', exact: true }).click();
  await choose(page, /^View in this pane: /, 'Logs (differs)');
  const leader = (setting: string) => page.getByRole('group', { name: `Logs, prevote: ${setting}` }).getByRole('row', { name: /leader/ });
  await expect(leader('off')).toContainText('S5leader, term 5');
  await expect(leader('on')).toContainText('S1leader, term 1');
});

test('actions are sent at once, changed and removed in the picture', async ({ page }) => {
  const sends = async () => (await records(page, 'send')).map((r) => `${r.node} ${r.label}`);
  await start(page, '#lab=causal-multicast');
  await choose(page, /^Lab: /, 'New run…');
  await button(page.getByRole('dialog', { name: 'New run' }), 'Create run').click();
  await choose(page, 'Choose a request', 'Several at once…');
  await clean(page, 'requests at once');
  await page.getByLabel('Request of P2').selectOption('nothing');
  await page.getByLabel('Request of P3').selectOption({ index: 1 });
  await button(page, 'Send at once').click();
  await toEnd(page);
  const [first, second] = await records(page, 'send');
  expect([first!.node, second!.node, second!.at_us]).toEqual(['P1', 'P3', first!.at_us]);
  expect((await place(page, second!.id)).x).toBeCloseTo((await place(page, first!.id)).x, 0);

  await press(page, await place(page, second!.id));
  await button(page, 'Edit action…').click();
  await page.getByRole('menuitem', { name: 'Change…' }).click();
  const form = page.getByRole('dialog', { name: 'Change the action' });
  await expect(form.getByLabel('Process')).toBeFocused();
  await form.getByLabel('Process').selectOption('P2');
  await form.getByRole('textbox').first().fill('tea');
  await clean(page, 'the form for an action');
  await page.keyboard.press('Enter');
  await expect.poll(sends).toEqual([expect.stringMatching(/^P1 .*hello/), expect.stringMatching(/^P2 .*tea/)]);

  await frames(page);
  await press(page, await place(page, first!.id));
  await expect(page.getByText('Event P1.1')).toBeAttached();
  await page.keyboard.press('Delete');
  await expect.poll(sends).toEqual([expect.stringMatching(/^P2 .*tea/)]);
  await expect(region(page, 'What happens')).not.toContainText('hello');
  await region(page, 'What happens').getByRole('button', { name: /multicasts/ }).click();
  await page.keyboard.press('Delete');
  await expect.poll(sends).toEqual([]);
});

test('a run is built and corrected by clicking, and its pictures are collected in a report', async ({ page }) => {
  await start(page);
  await choose(page, /^Lab: /, 'New run…');
  const dialog = page.getByRole('dialog', { name: 'New run' });
  await dialog.getByLabel('Processes').selectOption('2');
  await button(dialog, 'Create run').click();
  for (const name of ['P1', 'P2']) {
    await button(page, `Send at ${name}`).click();
    await toEnd(page);
  }
  const steps = await expandSection(page, 'What happens');
  await button(steps, 'Edit action…').first().click();
  await page.getByRole('menuitem', { name: /^Remove “P1/ }).click();
  await expect.poll(async () => (await records(page, 'send')).map((r) => r.node)).toEqual(['P2']);

  const report = page.getByRole('dialog', { name: 'Report' });
  for (const subject of ['Diagram', 'Views and charts']) {
    await button(page, 'Export…').click();
    await button(page.getByRole('dialog', { name: 'Export' }), subject).click();
    await button(page, 'Add to report').click();
    await expect(report).toBeVisible();
    await expect(report.getByRole('button', { name: /^Remove Figure/ })).toHaveCount(subject === 'Diagram' ? 1 : 2);
    await page.keyboard.press('Escape');
  }
});
