// The System view: process and message menus, partitions and link settings, by pointer and by keyboard.
import type { Locator, Page } from '@playwright/test';
import { clean as faultless } from '../axe.ts';
import { expect, test } from '../fixtures.ts';
import { type Point, drag, empty, frames, isSmall, load, nowX, place, records, start, touch, clock, toEnd, timeText } from '../helpers.ts';
import { button, expandSection, showSection, showView } from '../screen.ts';

test.use({ colorScheme: 'light' });

/** The pointer is a mouse, or a finger on small screens. */
const WAYS = ['pointer', 'keyboard'] as const;
type Way = (typeof WAYS)[number];

const node = (page: Page, name: string): Locator => page.locator(`#system [data-node="${name}"]`);
const token = (page: Page, copy = 1): Locator => page.locator(`#system .token[data-copy="${copy}"]`);
/** The labels of partitions, cut links and links with their own settings. */
const faultLabels = (page: Page): Locator => page.locator('#system .labels text', { hasText: /Partition|cut|ms/ });
const menu = (page: Page): Locator => page.getByRole('menu');

async function middle(target: Locator): Promise<Point> {
  const box = (await target.boundingBox())!;
  return { x: box.x + box.width / 2, y: box.y + box.height / 2 };
}

async function openMenu(page: Page, target: Locator, way: Way): Promise<void> {
  await showView(page, 'System');
  if (way === 'keyboard') {
    await target.focus();
    await page.keyboard.press('Enter');
  } else {
    // Keep it clear of the playback bar on small screens.
    await target.evaluate((e) => e.scrollIntoView({ block: 'center' }));
    const at = await middle(target.locator('.hit'));
    if (isSmall(page)) {
      const session = await page.context().newCDPSession(page);
      await touch(session, 'touchStart', at);
      await expect(menu(page)).toBeVisible();
      await touch(session, 'touchEnd');
    } else {
      await page.mouse.click(at.x, at.y, { button: 'right' });
    }
  }
  await expect(menu(page)).toBeVisible();
}

async function choose(page: Page, entry: string | RegExp, way: Way): Promise<void> {
  const item = menu(page).getByRole('menuitem', { name: entry });
  if (way === 'keyboard') {
    const entries = await page.getByRole('menuitem').count();
    for (let i = 0; i <= entries && !(await item.evaluate((e) => e === document.activeElement)); i++) {
      await page.keyboard.press('ArrowDown');
    }
    await expect(item).toBeFocused();
    await page.keyboard.press('Enter');
  } else {
    await item.click();
  }
  await expect(menu(page)).toHaveCount(0);
}

/** Pauses at 240 ms with a message in transit from P1 to P3, due at 600 ms. */
async function underWay(page: Page): Promise<void> {
  await empty(page, { network: { delay_ms: 600 } });
  await page.evaluate(() => {
    window.lightcone.act({ request: { node: 'P1', op: 'send', args: { to: 'P3', message: 'slow' } } });
    window.lightcone.run(240);
  });
  await showView(page, 'System');
  await expect(token(page)).toHaveCount(1);
  await frames(page);
}

/** Pauses the playback that an action has started, and returns to the time of the action. */
async function backTo(page: Page, ms: number): Promise<void> {
  await page.evaluate((ms) => window.lightcone.run(ms), ms);
  await expect(clock(page)).toHaveText(timeText(ms));
  await frames(page);
}

const flights = (page: Page) =>
  page.evaluate(() => window.lightcone.frame().in_flight.map((f) => ({ id: f.message, arriveMs: f.arrive_us / 1000 })));

const groups = (page: Page) =>
  page.evaluate(() => (window.lightcone.frame() as unknown as { network: { groups: number[] | null } }).network.groups);

async function acts(page: Page): Promise<unknown[]> {
  const scenario = await page.evaluate(() => window.lightcone.scenario());
  return ((scenario['acts'] ?? []) as { act: unknown }[]).map((a) => a.act);
}

for (const way of WAYS) {
  const tag = way === 'pointer' ? '@full-phone' : '@full';

  test(`crash, restart, pause, resume from a process's menu: ${way}`, { tag: way === 'pointer' ? '@phone' : tag }, async ({ page }) => {
    await empty(page);
    const p2 = node(page, 'P2');
    const steps = [
      ['crash', 'crashed', /This process is not down|This process is already down/],
      ['restart', 'up', /This process is not down/],
      ['pause', 'paused', /This process is already paused|This process is not down/],
      ['resume', 'up', /This process is not paused/],
    ] as const;
    for (const [wish, status, reason] of steps) {
      await openMenu(page, p2, way);
      await choose(page, new RegExp(`^${wish}`, 'i'), way);
      await expect(p2).toHaveClass(new RegExp(`\\b${status}\\b`));
      await expect(p2).toHaveAccessibleName(new RegExp(status === 'up' ? '^P2;' : `^P2, ${status}`, 'i'));
      await expect(p2.locator('text', { hasText: /Crashed|Paused/ })).toHaveText(status === 'up' ? [] : [status], { ignoreCase: true });
      await expect.poll(async () => (await records(page, wish)).map((r) => r.node)).toEqual(['P2']);
      await openMenu(page, p2, way);
      const refused = menu(page).getByRole('menuitem', { name: new RegExp(`^${wish}`, 'i') });
      await expect(refused).toBeDisabled();
      await expect(refused).toHaveText(reason);
      await page.keyboard.press('Escape');
      await expect(menu(page)).toHaveCount(0);
    }
  });

  test(`a timer is fired from a process's menu: ${way}`, { tag }, async ({ page }) => {
    await start(page);
    await load(page, { format: 'lightcone/1', lab: 'causal-kv', until_ms: 2000 });
    await openMenu(page, node(page, 'node2'), way);
    const entry = menu(page).getByRole('menuitem', { name: /^Fire / });
    const [, name, left] = /^Fire the (\S+) timer \(due in ([\d.]+) ms\)$/.exec((await entry.first().textContent())!)!;
    expect(Number(left)).toBeGreaterThan(0);
    const atStart = async () => (await records(page, 'timeout')).filter((r) => r.at_us === 0);
    const before = (await atStart()).length;
    await choose(page, new RegExp(`^Fire the ${name}`), way);
    await expect.poll(async () => (await atStart()).length).toBe(before + 1);
    await backTo(page, 0);
    const fired = (await atStart()).at(-1)!;
    expect(fired.node).toBe('node2');
    expect(fired.label).toContain(name!);
    // A process that is down has no timers to fire.
    await page.evaluate(() => window.lightcone.act({ crash: { node: 'node2' } }));
    await openMenu(page, node(page, 'node2'), way);
    await expect(menu(page).getByRole('menuitem', { name: 'Restart', exact: true })).toBeEnabled();
    await expect(entry).toHaveCount(0);
  });

  test(`a message is delayed, duplicated, delivered now and dropped from its menu: ${way}`, { tag }, async ({ page }) => {
    await underWay(page);
    await openMenu(page, token(page), way);
    await expect(menu(page)).toHaveAccessibleName(/Message.*slow/);
    await choose(page, 'Delay by 50 ms', way);
    await backTo(page, 240);
    await expect.poll(() => flights(page)).toEqual([{ id: 0, arriveMs: 650 }]);
    await expect(token(page)).toHaveAccessibleName(/from P1 to P3, arrives at 650 ms/);
    await openMenu(page, token(page), way);
    await choose(page, 'Duplicate', way);
    await backTo(page, 240);
    await expect(token(page, 2)).toHaveCount(1);
    expect(await flights(page)).toHaveLength(2);
    // Dropping the copy must leave the original.
    await openMenu(page, token(page, 2), way);
    await expect(menu(page)).toHaveAccessibleName(/copy 2/);
    await choose(page, 'Drop', way);
    await backTo(page, 240);
    await expect(token(page, 2)).toHaveCount(0);
    expect((await records(page, 'drop')).map((r) => r.data)).toMatchObject([{ reason: 'act', copy: 2 }]);
    expect(await flights(page)).toEqual([{ id: 0, arriveMs: 650 }]);
    await openMenu(page, token(page), way);
    await choose(page, 'Deliver now', way);
    await expect.poll(async () => (await records(page, 'receive')).map((r) => [r.node, r.at_us])).toEqual([['P3', 240_001]]);
    await expect(token(page)).toHaveCount(0);
  });

  test(`the network panel partitions and heals the network: ${way}`, { tag }, async ({ page }) => {
    await empty(page, { setup: { processes: 5 } });
    const card = await showSection(page, 'Delays and failures');
    const press = async (name: string, parent: Page | Locator = card) => {
      if (way === 'keyboard') await button(parent, name).press('Enter');
      else await button(parent, name).click();
    };
    const partition = async (name: string) => {
      await press('Partition');
      await press(name);
    };
    await partition('Cut off a minority');
    await expect.poll(() => groups(page)).toEqual([0, 0, 1, 1, 1]);
    await partition('Isolate P3');
    await expect.poll(() => groups(page)).toEqual([1, 1, 0, 1, 1]);
    await partition('Split in half');
    await expect.poll(() => groups(page)).toEqual([0, 0, 0, 1, 1]);
    await showView(page, 'System');
    await expect(faultLabels(page)).not.toHaveCount(0);
    await expect(page.locator('.system .sr')).toHaveText(/The network is partitioned: P1 P2 P3 \| P4 P5\./);
    await showSection(page, 'Delays and failures');
    await press('Heal');
    await expect.poll(() => groups(page)).toBeNull();
    await partition('Other groups or one link…');
    await press('One link…');
    const form = page.getByRole('dialog', { name: 'Link settings' });
    await form.getByLabel('From', { exact: true }).selectOption('P3');
    await form.getByLabel('To', { exact: true }).selectOption('P5');
    await form.getByLabel('Block this link').check();
    await press('Apply', form);
    await showView(page, 'System');
    await expect(faultLabels(page)).toHaveCount(1);
    await expect(page.locator('.system .sr')).toHaveText('The link from P3 to P5 is blocked.');
    await showSection(page, 'Delays and failures');
    await press('Heal');
    await showView(page, 'System');
    await expect(faultLabels(page)).toHaveCount(0);
    await showSection(page, 'Delays and failures');
    await expect(button(card, 'Heal')).toHaveCount(0);
    // A custom partition is the keyboard alternative to drawing a line.
    await card.getByText('Custom partition').click();
    await expect(card.getByRole('button', { name: 'Apply partition' })).toBeDisabled();
    await card.getByLabel('Group of P2').selectOption('B');
    await card.getByLabel('Group of P4').selectOption('C');
    await press('Apply partition');
    await expect.poll(() => groups(page)).toEqual([0, 1, 0, 2, 0]);
    const kinds = ['partition', 'heal'].map(async (kind) => (await records(page, kind)).length);
    expect(await Promise.all(kinds)).toEqual([4, 2]);
  });

  test(`a link's settings can be changed and reset: ${way}`, { tag }, async ({ page }) => {
    await empty(page);
    await openMenu(page, node(page, 'P1'), way);
    await menu(page).getByRole('menuitem', { name: /^Link settings/ }).click();
    const form = page.getByRole('dialog', { name: 'Link settings' });
    await form.getByLabel('To', { exact: true }).selectOption('P3');
    await form.getByLabel('Delay model').selectOption('Constant');
    await form.getByLabel('Delay', { exact: true }).fill('80');
    await faultless(page, 'the settings of a link', '.veil');
    await form.getByLabel('Loss').fill('x');
    const apply = form.getByRole('button', { name: 'Apply' });
    await form.getByLabel('Loss').press('Enter');
    // Invalid input shows an error and leaves the form open.
    await expect(page.getByRole('alert')).toHaveText(/loss/);
    await form.getByLabel('Loss').fill('12.5');
    if (way === 'keyboard') await form.getByLabel('Loss').press('Enter');
    else await apply.click();
    await expect(form).toHaveCount(0);
    await expect(faultLabels(page)).toHaveCount(1);
    await expect(faultLabels(page)).toHaveText(/^(P1→P3: )?80 ms, 12.5 % loss$/);
    expect(await acts(page)).toEqual([{ link: { from: 'P1', to: 'P3', reset: true, delay_ms: 80, loss: 0.125 } }]);
    expect((await records(page, 'act')).map((r) => r.label)).toEqual(['change link from P1 to P3']);
    // The reopened form shows the link's current settings.
    await button(await expandSection(page, 'Delays and failures'), 'One link…').click();
    await form.getByLabel('To', { exact: true }).selectOption('P3');
    await expect(form.getByLabel('Loss')).toHaveValue('12.5');
    const back = form.getByRole('button', { name: 'Reset link' });
    if (way === 'keyboard') await back.press('Enter');
    else await back.click();
    await expect(form).toHaveCount(0);
    await showView(page, 'System');
    await expect(node(page, 'P1')).toBeVisible();
    await expect(faultLabels(page)).toHaveCount(0);
  });
}

test('one click makes it the main picture, where cards have buttons and links can be cut', { tag: '@phone' }, async ({ page }) => {
  await empty(page);
  await button(page, 'System').click();
  const system = page.getByRole('region', { name: 'System' });
  await button(system, 'Send at P1').click();
  await expect.poll(async () => (await records(page, 'receive')).length).toBe(1);

  for (const [entry, labels] of [[/^Cut$/, ['cut']], [/^Mend/, []]] as const) {
    const at = await middle(system.locator('.link[data-from="0"][data-to="2"]'));
    await page.mouse.click(at.x, at.y);
    await expect(menu(page)).toHaveAccessibleName('Link between P1 and P3');
    await choose(page, entry, 'pointer');
    await expect(faultLabels(page)).toHaveText(labels);
  }
  await button(page, isSmall(page) ? 'Shrink System' : 'System').click();
  await expect(system).toBeHidden();
});

test('a message lights up under the pointer in the diagram, and hands on the focus when it arrives', async ({ page }) => {
  await underWay(page);
  await expect(token(page)).toContainText('slow');
  const from = await place(page, (await records(page, 'send'))[0]!.id);
  const goal = await place(page, (await records(page, 'boot'))[2]!.id);
  const now = (await page.locator('#diagram').boundingBox())!.x + (await nowX(page));
  await page.mouse.move((from.x + now) / 2, from.y + (goal.y - from.y) * 0.2);
  await expect(token(page)).toHaveClass(/pointed/);
  await page.mouse.move(0, 0);
  await expect(token(page)).not.toHaveClass(/pointed/);

  await token(page).focus();
  await page.evaluate(() => window.lightcone.run(700));
  await expect(page.locator('#system')).toBeFocused();
});

test('it is the main picture beside the editor too, also in a low window', async ({ page }) => {
  await start(page, '#lab=program');
  await button(page, 'System').click();
  for (const height of [900, 650]) {
    await page.setViewportSize({ width: 1366, height });
    await expect.poll(async () => (await page.locator('.pane-body.system').boundingBox())?.height).toBeGreaterThan(250);
    await expect(node(page, 'P3')).toBeInViewport({ ratio: 1 });
  }
});

test('each drawn line partitions the network further, until it is healed', async ({ page }) => {
  await empty(page);
  await showView(page, 'System');
  const line = async (from: Point, to: Point) => {
    await page.keyboard.down('Shift');
    await page.mouse.move(from.x, from.y);
    await page.mouse.down();
    await page.mouse.move(to.x, to.y, { steps: 6 });
    await expect(page.locator('#system .scissors')).toHaveCount(1);
    await page.mouse.up();
    await page.keyboard.up('Shift');
    await expect(page.locator('#system .scissors')).toHaveCount(0);
  };
  const across = async (first: string, second: string) => {
    const box = (await page.locator('#system').boundingBox())!;
    const x = ((await middle(node(page, first))).x + (await middle(node(page, second))).x) / 2;
    await line({ x, y: box.y + 6 }, { x, y: box.y + box.height - 6 });
  };
  await across('P3', 'P1');
  const apart = (await groups(page))!;
  expect(apart[0]).toBe(apart[1]);
  expect(apart[2]).not.toBe(apart[0]);
  await across('P1', 'P2');
  expect(new Set(await groups(page)).size).toBe(3);
  expect(await records(page, 'partition')).toHaveLength(2);
  await button(await showSection(page, 'Delays and failures'), 'Heal').click();
  await showView(page, 'System');
  await expect(node(page, 'P1')).toBeVisible();
  await expect(faultLabels(page)).toHaveCount(0);
  expect(await records(page, 'heal')).toHaveLength(1);
  // A line with all processes on one side creates no partition.
  const box = (await page.locator('#system').boundingBox())!;
  await line({ x: box.x + 4, y: box.y + 20 }, { x: box.x + 4, y: box.y + 120 });
  await expect(page.locator('.system-note')).toHaveText(/No partition was created/);
  expect(await records(page, 'partition')).toHaveLength(2);
});

test('a process can be moved by dragging or arrow keys, and Tidy up resets it', { tag: '@phone' }, async ({ page }) => {
  await empty(page);
  await showView(page, 'System');
  const p1 = node(page, 'P1');
  await p1.evaluate((e) => e.scrollIntoView({ block: 'center' }));
  const ring = button(page, 'Tidy up');
  await expect(ring).toHaveCount(0);
  const home = await middle(p1.locator('.hit'));
  await drag(page, home, { x: home.x + 90, y: home.y + 20 });
  const moved = await middle(p1.locator('.hit'));
  expect(moved.x - home.x).toBeCloseTo(90, 0);
  expect(moved.y - home.y).toBeCloseTo(20, 0);
  await expect(menu(page)).toHaveCount(0);
  // After a click, the arrow keys still move through time.
  await p1.blur();
  await p1.focus();
  await page.keyboard.press('ArrowLeft');
  await page.keyboard.press('ArrowDown');
  const offset = async () => {
    const { x, y } = await middle(p1.locator('.hit'));
    return [Math.round(x - moved.x), Math.round(y - moved.y)];
  };
  await expect.poll(offset).toEqual([-12, 12]);
  const nudged = await middle(p1.locator('.hit'));
  await page.evaluate(() => window.lightcone.act({ crash: { node: 'P2' } }));
  await expect(node(page, 'P2')).toHaveClass(/crashed/);
  expect(await middle(p1.locator('.hit'))).toEqual(nudged);
  await ring.click();
  await expect.poll(() => middle(p1.locator('.hit'))).toEqual(home);
});

test('dragging an arrowhead changes the arrival time', { tag: '@phone' }, async ({ page }) => {
  await underWay(page);
  await page.locator('#diagram').scrollIntoViewIfNeeded();
  const box = (await page.locator('#diagram').boundingBox())!;
  const from = await place(page, (await records(page, 'send'))[0]!.id);
  const goal = await place(page, (await records(page, 'boot'))[2]!.id);
  const now = box.x + (await nowX(page));
  const head = { x: now, y: from.y + (goal.y - from.y) * 0.4 };
  const to = { x: from.x + ((now - from.x) * 420) / 240, y: head.y + 5 };
  await drag(page, head, to, async () => {
    await expect(page.locator('.overlay .moved')).toHaveCount(1);
    await expect(page.locator('.overlay text')).toHaveText(/arrives at 4[12]\d(\.\d+)? ms \(−1[789]\d(\.\d+)? ms\)/);
  });
  await expect(page.locator('.overlay .moved')).toHaveCount(0);
  await backTo(page, 240);
  await expect.poll(async () => (await flights(page))[0]!.arriveMs).toBeLessThan(440);
  const { arriveMs } = (await flights(page))[0]!;
  expect(arriveMs).toBeGreaterThan(400);
  await toEnd(page);
  await expect.poll(async () => (await records(page, 'receive')).map((r) => r.at_us)).toEqual([Math.round(arriveMs * 1000)]);
});

test('menus in the diagram and the System view open by keyboard, pause playback and restore the focus', async ({ page }) => {
  await underWay(page);
  await page.locator('#diagram').focus();
  await page.keyboard.press('ArrowDown');
  await page.keyboard.press('ArrowDown');
  await expect(page.locator('.overlay .key-mark')).toHaveCount(1);
  await page.keyboard.press('Enter');
  await expect(menu(page)).toHaveAccessibleName('P2');
  await page.keyboard.press('Escape');
  await expect(page.locator('#diagram')).toBeFocused();
  await page.keyboard.press('ArrowUp');
  await page.keyboard.press('Enter');
  await expect(menu(page)).toBeVisible();
  await expect(menu(page)).toHaveAccessibleName(/Message.*slow/);
  await page.keyboard.press('Escape');

  await page.getByRole('button', { name: 'Play', exact: true }).click();
  await openMenu(page, node(page, 'P3'), 'keyboard');
  await expect(page.getByRole('button', { name: 'Play', exact: true })).toBeVisible();
  await page.keyboard.press('Escape');
  await expect(menu(page)).toHaveCount(0);
  await expect(node(page, 'P3')).toBeFocused();
  await backTo(page, 240);
  // The dropped message is gone, so the System view gets the focus.
  await openMenu(page, token(page), 'keyboard');
  await choose(page, 'Drop', 'keyboard');
  await expect(page.locator('#system')).toBeFocused();
  expect((await records(page, 'drop')).map((r) => r.data['reason'])).toEqual(['act']);
});

test('messages move from frame to frame', async ({ page }) => {
  await page.emulateMedia({ reducedMotion: 'no-preference' });
  await underWay(page);
  const share = async () => {
    const [a, b, at] = await Promise.all([middle(node(page, 'P1')), middle(node(page, 'P3')), middle(token(page).locator('.hit'))]);
    return ((at.x - a.x) * (b.x - a.x) + (at.y - a.y) * (b.y - a.y)) / ((b.x - a.x) ** 2 + (b.y - a.y) ** 2);
  };
  expect(await share()).toBeGreaterThan(0.3);
  expect(await share()).toBeLessThan(0.5);
  // Messages move on every frame, although panels render only about ten times a second.
  await page.getByRole('button', { name: 'Play', exact: true }).click();
  const places = await page.evaluate(async () => {
    const seen = new Set<string | null>();
    let drawn = 0;
    const observer = new MutationObserver(() => drawn++);
    observer.observe(document.querySelector('.now')!, { characterData: true, subtree: true, childList: true });
    for (let i = 0; i < 20; i++) {
      await new Promise((done) => requestAnimationFrame(done));
      seen.add(document.querySelector('#system .token')?.getAttribute('transform') ?? null);
    }
    observer.disconnect();
    return { seen: seen.size, drawn };
  });
  expect(places.seen).toBeGreaterThan(places.drawn + 3);
});

test('a tooltip counts held-back messages, and hidden kinds are not drawn', async ({ page }) => {
  await start(page, '#lab=total-order&scenario=overtaking');
  await toEnd(page);
  await page.keyboard.press('0');
  await frames(page);
  // This message is held back on receipt.
  const holds = (await records(page, 'receive')).find((e) => e.label.startsWith('ack') === false)!;
  const { x, y } = await place(page, holds.id);
  await page.mouse.move(x, y);
  await expect(page.locator('.tip .band')).toHaveText(/^holds \d+$/);

  await page.evaluate(() => window.lightcone.run(60));
  await showView(page, 'System');
  const all = await page.evaluate(
    () => window.lightcone.frame().in_flight.filter((f) => !(f as unknown as { link: boolean }).link).length,
  );
  const acks = page.getByRole('button', { name: /acknowledgement|^ack/ }).and(page.locator('.token'));
  await expect(page.locator('#system .token')).toHaveCount(all);
  const hidden = await acks.count();
  expect(hidden).toBeGreaterThan(0);
  await button(page, 'View').click();
  await page.getByText('Messages', { exact: true }).click();
  await page.getByRole('checkbox', { name: 'Acknowledgement' }).click();
  await expect(page.locator('#system .token')).toHaveCount(all - hidden);
  await expect(acks).toHaveCount(0);
});

test('the System view, its menus and the link settings pass axe', { tag: ['@full', '@phone'] }, async ({ page }) => {
  const clean = async (where: string) =>
    faultless(page, where, (await page.locator('.veil').count()) > 0 ? '.veil' : '.system');
  await underWay(page);
  await page.evaluate(() => {
    window.lightcone.act({ crash: { node: 'P2' } });
    window.lightcone.act({ pause: { node: 'P3' } });
    window.lightcone.act({ partition: { groups: [['P1']] } });
    window.lightcone.act({ link: { from: 'P2', to: 'P3', delay_ms: 80, blocked: true } });
  });
  await expect(faultLabels(page)).not.toHaveCount(0);
  await clean('the System view');
  await openMenu(page, node(page, 'P2'), 'keyboard');
  await clean('the menu of a process');
  await choose(page, /^Link settings/, 'keyboard');
  await expect(page.getByRole('dialog')).toBeVisible();
  await clean('the settings of a link');
  await page.keyboard.press('Escape');
  await openMenu(page, token(page), 'keyboard');
  await clean('the menu of a message');
});

test('a card can be dragged straight down, also by a finger', { tag: '@phone' }, async ({ page }) => {
  await empty(page);
  await showView(page, 'System');
  const card = node(page, 'P1').locator('.hit');
  await card.evaluate((e) => e.scrollIntoView({ block: 'center' }));
  const from = await middle(card);
  await drag(page, from, { x: from.x, y: from.y + 40 });
  await expect.poll(async () => (await middle(card)).y - from.y).toBeGreaterThan(20);
});
