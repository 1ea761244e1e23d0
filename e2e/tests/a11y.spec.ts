// Accessibility: axe checks, tab order and visible focus.
import type { Page } from '@playwright/test';
import { clean } from '../axe.ts';
import { expect, test } from '../fixtures.ts';
import { GROUP } from '../gestures.ts';
import { PANIC_ERRORS, atEnd, place, provokePanic, records, start, toEnd } from '../helpers.ts';
import { button, expandSection, openMenu, openTool, showView } from '../screen.ts';

test('the canvas has a description, nothing is animated, and every panel passes axe', { tag: '@full-phone' }, async ({ page }) => {
  await atEnd(page);
  const label = page.locator('#diagram');
  await expect(label).toHaveAttribute('aria-label', /3 processes, \d+ events so far, at 175 milliseconds/);
  await expect(label).toHaveAttribute('role', 'img');
  const moving = await page.evaluate(() =>
    [...document.querySelectorAll('*')].filter((e) => {
      const style = getComputedStyle(e);
      return Number.parseFloat(style.transitionDuration) > 0 || Number.parseFloat(style.animationDuration) > 0;
    }).length,
  );
  expect(moving, 'reduced motion turns off animations').toBe(0);

  await clean(page, 'the lab screen');
  for (const name of ['Relation', 'Clock table', 'System']) {
    await showView(page, name);
    await clean(page, name);
  }
  for (const name of ['Events', 'Explore'] as const) {
    await openTool(page, name);
    await clean(page, name);
  }
});

test('menus and the help pass axe and manage the focus', { tag: '@full-phone' }, async ({ page }) => {
  await atEnd(page);
  await openMenu(page, 'Menu');
  await clean(page, 'the main menu');
  await button(await openMenu(page, 'Menu'), 'Help and shortcuts').focus();
  await page.keyboard.press('Enter');
  const dialog = page.getByRole('dialog', { name: 'Help and shortcuts' });
  await expect(dialog).toBeVisible();
  await expect(dialog.getByRole('listitem').last()).toContainText('click an arrow to delay or drop');
  await clean(page, 'the help', '[role="dialog"]');
  const inside = () => page.evaluate(() => !!document.activeElement?.closest('[role="dialog"]'));
  await expect.poll(inside).toBe(true);
  for (let i = 0; i < 4; i++) {
    await page.keyboard.press('Tab');
    expect(await inside()).toBe(true);
  }
  await page.keyboard.press('Escape');
  await expect(dialog).toHaveCount(0);
  await expect(button(page, 'Menu')).toBeFocused();

  const { x, y } = await place(page, (await records(page, 'boot'))[1]!.id);
  await page.mouse.click(x + 20, y, { button: 'right' });
  await expect(page.locator('.context')).toBeVisible();
  await clean(page, 'the menu of a lane');
  const items = page.locator('.context [role="menuitem"]:not(:disabled)');
  await expect(items.first()).toBeFocused();
  const pause = items.filter({ hasText: /^Pause$/ });
  const steps = (await items.allTextContents()).indexOf('Pause');
  expect(steps).toBeGreaterThan(0);
  for (let i = 0; i < steps; i++) await page.keyboard.press('ArrowDown');
  await expect(pause).toBeFocused();
  await page.keyboard.press('Enter');
  await expect(page.locator('.context')).toHaveCount(0);
  await expect.poll(async () => (await records(page, 'pause')).length).toBe(1);
});

test('crashes, selections, violations and errors pass axe', { tag: '@full-phone' }, async ({ page }) => {
  await start(page, '#lab=vector-clocks&scenario=broken-no-merge');
  await toEnd(page);
  await page.evaluate(() => window.lightcone.act({ crash: { node: 'P1' } }));
  await page.evaluate(() => window.lightcone.act({ pause: { node: 'P2' } }));
  await page.keyboard.press('n');
  await page.locator('input[type="file"]').setInputFiles({ name: 'x.json', mimeType: 'application/json', buffer: Buffer.from('{') });
  await expect(page.getByRole('alert')).toBeVisible();
  for (const name of ['Requests', 'Delays and failures', 'Rules', 'Why?'] as const) {
    await expandSection(page, name);
    await clean(page, name);
  }
  await openTool(page, 'Events');
  await clean(page, 'Events');
  await showView(page, 'System');
  await clean(page, 'the System view');
});

test.describe('the failure panel', () => {
  test.use({ expectedErrors: PANIC_ERRORS });

  test('passes axe', { tag: '@full' }, async ({ page }) => {
    await start(page);
    await provokePanic(page);
    await expect(page.getByRole('alertdialog')).toBeVisible();
    await page.getByText('Error details').click();
    await clean(page, 'the failure panel', '#failed');
  });
});

async function tabThrough(page: Page): Promise<void> {
  // All visible, enabled controls, with names for the failure message.
  const wanted = await page.evaluate(() => {
    const list = [...document.querySelectorAll<HTMLElement>('button, select, input, summary, canvas, [tabindex="0"]')];
    const usable = list.filter((e) => e.checkVisibility() && !e.matches(':disabled') && e.tabIndex >= 0);
    usable.forEach((e, i) => e.setAttribute('data-stop', String(i)));
    return usable.map((e) => `${e.tagName} ${e.getAttribute('aria-label') ?? e.textContent?.slice(0, 30)}`);
  });
  const reached = new Set<number>();
  const unseen: string[] = [];
  await page.evaluate(() => (document.activeElement as HTMLElement | null)?.blur());
  let key = 'Tab';
  for (let i = 0; i < 2 * wanted.length && reached.size < wanted.length; i++) {
    await page.keyboard.press(key);
    const stop = await page.evaluate((group) => {
      const e = document.activeElement as HTMLElement | null;
      if (!e || e === document.body) return null;
      const ringed = (x: Element | null): boolean => {
        if (!x) return false;
        const style = getComputedStyle(x);
        return style.outlineStyle !== 'none' && Number.parseFloat(style.outlineWidth) >= 1;
      };
      return { n: e.getAttribute('data-stop'), seen: ringed(e) || ringed(e.closest('label')), isInGroup: !!e.closest(group) };
    }, GROUP);
    key = stop?.isInGroup && !reached.has(Number(stop.n)) ? 'ArrowRight' : 'Tab';
    if (!stop || stop.n === null) continue;
    reached.add(Number(stop.n));
    if (!stop.seen) unseen.push(wanted[Number(stop.n)]!);
  }
  expect(wanted.filter((_, i) => !reached.has(i)), 'not reached').toEqual([]);
  expect(unseen, 'no ring around the focus').toEqual([]);
}

test('Tab and the arrow keys reach every control and show a focus ring', { tag: '@full-phone' }, async ({ page }) => {
  await atEnd(page);
  // After a mere blur, Tab would go on from the element that had the focus.
  await page.evaluate(() => {
    document.body.tabIndex = -1;
    document.body.focus();
    document.body.removeAttribute('tabindex');
  });
  await page.keyboard.press('Tab');
  const skip = page.getByRole('button', { name: 'Skip to the diagram' });
  await expect(skip).toBeFocused();
  await expect(skip).toBeInViewport();
  await page.keyboard.press('Enter');
  await expect(page.locator('#diagram')).toBeFocused();

  await tabThrough(page);
  await showView(page, 'System');
  await expandSection(page, 'Delays and failures');
  await tabThrough(page);
});
