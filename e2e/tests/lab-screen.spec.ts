// The lab screen: few controls, faults within reach, steady panes and menus.
import type { Locator, Page } from '@playwright/test';
import { clean } from '../axe.ts';
import { IS_FULL } from '../depth.ts';
import { expect, test } from '../fixtures.ts';
import { atEnd, frames, isSmall, openFile, ready, introduction, start, toEnd } from '../helpers.ts';
import { LAPTOP } from '../on-screen.ts';
import { VIEW_MENU, button, chooseLab, expandSection, openMenu, openTool, region, showSection, showView } from '../screen.ts';

const LABS = ['vector-clocks', 'total-order', 'causal-multicast', 'causal-kv', 'raft-lock', 'mesi', 'zk-lock', 'queue'];
const CONTROLS_MAX = 39;

/** Opens a lab's introduction at its end. The lab of Python programs has no link of its own. */
async function openIntroduction(page: Page, lab: string): Promise<void> {
  if (lab === 'program') {
    await start(page);
    await chooseLab(page, 'Your own protocol');
    await expect(button(page, 'Lab: Your own protocol')).toBeVisible({ timeout: 120_000 });
  } else {
    await start(page, `#lab=${lab}&scenario=${introduction(lab)}`);
  }
  await toEnd(page);
}

async function box(part: Locator): Promise<{ x: number; y: number; width: number; height: number }> {
  const found = await part.boundingBox();
  if (!found) throw new Error(`${String(part)} is not visible`);
  return found;
}

function faultControls(page: Page): Locator[] {
  const section = region(page, 'Delays and failures');
  const slider = (name: string) => section.getByRole('slider', { name, exact: true });
  return [slider('Delay'), slider('Loss'), button(section, 'Crash'), button(section, 'Pause a process'), button(section, 'Partition')];
}

for (const lab of [...LABS, 'program']) {
  test(`${lab} shows few controls, with faults and basic scenarios within reach on a laptop`, { tag: lab === 'raft-lock' ? [] : '@full' }, async ({ page }) => {
    await openIntroduction(page, lab);
    // The numbers on the time slider repeat the list of steps, and are not matched. The lanes' buttons and the cards repeat the menus.
    // A slider and the field for its value count as one.
    const controls = await page
      .locator('button, a[href], select, input, textarea, summary, [role="button"]')
      .evaluateAll((all) =>
        all
          .filter((e) => e.checkVisibility({ visibilityProperty: true }) && !e.closest('.sr, .lane-buttons, #system .node, .slider > input:not([type=range])'))
          .map((e) => e.getAttribute('aria-label') ?? e.textContent),
      );
    expect.soft(controls.length, controls.join(' | ')).toBeLessThanOrEqual(CONTROLS_MAX);
    await page.setViewportSize(LAPTOP);
    for (const control of faultControls(page)) await expect(control).toBeInViewport({ ratio: 1 });

    if (lab === 'program') return;
    const picker = await openMenu(page, /^Scenario: /);
    await expect(picker.getByRole('button').first()).toHaveAccessibleName('Reset');
    await expect(picker.locator('summary').first()).toHaveText('Basics');
    await expect(picker.getByRole('button').nth(1)).toHaveAttribute('aria-current', 'true');
  });
}

test('on a phone, the controls for faults are one tap away', { tag: '@only-phone' }, async ({ page }) => {
  for (const lab of IS_FULL ? ['vector-clocks', 'raft-lock', 'zk-lock'] : ['raft-lock']) {
    await page.goto('about:blank');
    await openIntroduction(page, lab);
    const opener = button(page.getByRole('navigation', { name: 'Sections' }), 'Delays and failures');
    await expect(opener).toBeInViewport({ ratio: 1 });
    await opener.tap();
    const bar = await box(opener);
    for (const control of faultControls(page)) {
      await expect(control).toBeInViewport({ ratio: 1 });
      const { y, height } = await box(control);
      expect.soft(y + height, `${lab}: ${String(control)}`).toBeLessThanOrEqual(bar.y);
    }
  }
});

test("every view fits into a pane of the same height", { tag: '@full-phone' }, async ({ page }) => {
  for (const lab of IS_FULL ? ['raft-lock', 'mesi'] : ['raft-lock']) {
    await openIntroduction(page, lab);
    const name = await button(page, /^View in this pane: /).last().getAttribute('aria-label');
    const titles = await (await openMenu(page, name ?? '')).locator('> button').allTextContents();
    await page.keyboard.press('Escape');
    expect(titles.length).toBeGreaterThan(3);
    const heights = new Set<string>();
    for (const title of titles) {
      const pane = await box(await showView(page, title));
      const diagram = await box(region(page, 'Space-time diagram'));
      heights.add(`${String(pane.height)} below ${String(diagram.height)}`);
      if (isSmall(page)) continue;
      expect(await page.evaluate(() => document.documentElement.scrollHeight - innerHeight), title).toBe(0);
      const overflows = await page.locator('.pane .scroll:has(table)').evaluateAll((all) => all.map((e) => e.scrollWidth - e.clientWidth));
      expect(Math.max(0, ...overflows), title).toBeLessThanOrEqual(1);
    }
    // On a small screen, a ring or a wait-for graph gets more room.
    expect(heights.size, lab).toBeLessThanOrEqual(isSmall(page) ? 2 : 1);
  }
});

test('a notice covers neither the diagram nor the column', { tag: '@phone' }, async ({ page }) => {
  await atEnd(page);
  await showSection(page, 'Delays and failures');
  for (const size of isSmall(page) ? [null] : [null, LAPTOP]) {
    if (size) await page.setViewportSize(size);
    await openFile(page, 'cut-off.json', '{');
    await expect(page.getByRole('alert')).toBeVisible();
    await frames(page);
    const notice = await box(page.getByRole('alert'));
    for (const part of [region(page, 'Space-time diagram'), page.getByRole('complementary')]) {
      const { x, y, width, height } = await box(part);
      const isApart = notice.x >= x + width || x >= notice.x + notice.width || notice.y >= y + height || y >= notice.y + notice.height;
      expect.soft(isApart, `${JSON.stringify(notice)} and ${String(part)}`).toBe(true);
    }
  }
});

test('the start screen has cards for your own protocol and the gallery', { tag: '@full-phone' }, async ({ page }) => {
  await page.goto('./');
  await ready(page);
  const cards = page.getByRole('list', { name: 'Labs' }).getByRole('listitem');
  const card = (name: string) => cards.filter({ has: page.getByRole('heading', { name, exact: true }) });
  await expect(card('Your own protocol')).toContainText('Python');
  await button(card('Gallery'), 'Browse the gallery').click();
  await expect(page.getByRole('dialog')).toContainText('Paxos');
  await page.keyboard.press('Escape');
  await expect(page.getByRole('dialog')).toHaveCount(0);
  await button(card('Your own protocol'), 'New program').click();
  await expect(button(page, 'Lab: Your own protocol')).toBeVisible({ timeout: 120_000 });
});

test('the title menu shows a few examples, and has the others and the scripts under topics', async ({ page }) => {
  await openIntroduction(page, 'raft-lock');
  const picker = await openMenu(page, /^Scenario: /);
  await expect(picker.locator('.scenario:visible')).toHaveCount(10);
  await button(picker, 'PreVote protects the leader').focus();
  for (const key of ['ArrowDown', 'Enter', 'ArrowDown', 'Enter']) await page.keyboard.press(key);
  await expect(button(page, 'Scenario: A majority commits an entry')).toBeVisible();
  await button(await openMenu(page, /^Scenario: /), 'A split vote, as a script').click();
  await expect(page.getByRole('textbox', { name: 'Script text' })).toHaveValue(/timeout S2/);
});

test('menus work by keyboard', async ({ page }) => {
  await atEnd(page);
  const opener = button(page, 'Tools');
  const menu = page.getByRole('group', { name: 'Tools', exact: true });
  const entries = menu.getByRole('button');
  const press = async (key: string, focused: Locator) => {
    await page.keyboard.press(key);
    await expect(focused, key).toBeFocused();
  };
  await opener.press('Enter');
  await expect(menu).toBeVisible();
  await press('ArrowDown', entries.first());
  await press('ArrowUp', entries.last());
  await press('ArrowDown', entries.first());
  await press('Tab', entries.nth(1));
  await press('Escape', opener);
  await expect(menu).toBeHidden();

  await page.keyboard.press('Space');
  await expect(menu).toBeVisible();
  await press('ArrowDown', button(menu, 'Events'));
  await press('Enter', opener);
  await expect(menu).toBeHidden();
  await expect(region(page, 'Events')).toBeVisible();
  // Space has opened the menu instead of starting playback.
  await expect(button(page, 'Replay')).toBeVisible();

  await page.keyboard.press('Enter');
  await expect(menu).toBeVisible();
  await press('ArrowLeft', button(page, VIEW_MENU));
  await expect(menu).toBeHidden();
});

test('every menu passes axe', { tag: ['@full', '@phone'] }, async ({ page }) => {
  await atEnd(page, 'intro');
  const checked = new Set<string>();
  const checkMenus = async () => {
    for (const opener of await page.getByRole('button').and(page.locator('[popovertarget]')).all()) {
      const name = (await opener.getAttribute('aria-label')) ?? (await opener.innerText());
      if (checked.has(name)) continue;
      checked.add(name);
      const menu = await openMenu(page, name);
      for (const fold of await menu.locator('summary').all()) await fold.click();
      await clean(page, name, '.menu:has(> :popover-open)');
      await page.keyboard.press('Escape');
      await expect(menu).toBeHidden();
    }
  };
  await checkMenus();
  await openTool(page, 'Events');
  await expandSection(page, 'Delays and failures');
  await checkMenus();
  expect([...checked]).toEqual(expect.arrayContaining(['Menu', 'View', 'Tools', 'Crash', 'Partition', 'Pause a process', 'Speed: 1×']));
});

test('every expanded section passes axe', { tag: ['@full', '@phone'] }, async ({ page }) => {
  await openIntroduction(page, 'raft-lock');
  for (const name of ['What happens', 'Delays and failures', 'Requests', 'Why?', 'Rules', 'Settings'] as const) {
    await expandSection(page, name);
    await clean(page, name, `section[aria-label="${name}"]`);
  }
  await clean(page, 'the whole page');
});

test('menus lack the entries that cannot apply', { tag: '@phone' }, async ({ page }) => {
  await start(page, '#lab=raft-lock');
  const embedding = (await openMenu(page, 'Menu')).getByRole('button', { name: /^Copy as </ });
  await expect(embedding).toHaveCount(isSmall(page) ? 0 : 2);
  await page.keyboard.press('Escape');

  // A single process has no links and no neighbouring lane.
  await page.evaluate(() => window.lightcone.load({ format: 'lightcone/1', lab: 'vector-clocks', setup: { processes: 1 } }));
  await showView(page, 'System');
  await page.locator('#system .node .hit').first().click();
  await expect(page.getByRole('menuitem', { name: 'Rename…' })).toBeVisible();
  await expect(page.getByRole('menuitem', { name: /^(Link settings|Move lane|Fire a timer)/ })).toHaveCount(0);
  await page.keyboard.press('Escape');
  const faults = await expandSection(page, 'Delays and failures');
  await expect(button(faults, 'Crash')).toBeVisible();
  await expect(faults.getByRole('button', { name: /^(Partition|One link)/ })).toHaveCount(0);
});
