// Layout: no clipping or overlap, and resizable panels.
import type { Page } from '@playwright/test';
import { expect, test } from '../fixtures.ts';
import { ask, atEnd, empty, frames, inkIn, isSmall, picture, start, toEnd } from '../helpers.ts';
import { VIEW_MENU, button, expandSection, openMenu, openTool, showView } from '../screen.ts';

const SECTIONS = ['What happens', 'Requests', 'Delays and failures', 'Rules', 'Settings', 'Why?'] as const;

/** Calls `check` for the screen as it is, for the expanded sections, and for the list of events. */
async function inEveryPanel(page: Page, check: (name: string) => Promise<void>): Promise<void> {
  await check('at first');
  for (const name of SECTIONS) {
    await expandSection(page, name);
    // A wide screen keeps them all open.
    if (isSmall(page) || name === SECTIONS.at(-1)) await check(name);
  }
  await openTool(page, 'Events');
  await check('Events');
}

async function noSideways(page: Page, where: string): Promise<void> {
  const { width, scroll } = await page.evaluate(() => ({
    width: document.documentElement.clientWidth,
    scroll: Math.max(document.documentElement.scrollWidth, document.body.scrollWidth),
  }));
  expect.soft(scroll, where).toBeLessThanOrEqual(width);
}

/** Controls and headings whose text overflows. */
async function clipped(page: Page): Promise<string[]> {
  return page.evaluate(() =>
    [...document.querySelectorAll<HTMLElement>('button, summary, output, h1, h2, .now')]
      .filter((e) => e.checkVisibility() && !e.closest('.sr'))
      .filter((e) => e.scrollWidth > e.clientWidth + 1 && getComputedStyle(e).display !== 'inline')
      .map((e) => `${e.tagName}.${e.className} ${e.textContent} ${e.scrollWidth} > ${e.clientWidth}`),
  );
}

/** Controls that extend beyond their card or the window. */
async function outside(page: Page): Promise<string[]> {
  return page.evaluate(() =>
    [...document.querySelectorAll<HTMLElement>('.page button, .page select, .page input, .page summary')]
      .filter((e) => e.checkVisibility() && !e.closest('.scroll, .file'))
      .filter((e) => {
        const box = e.getBoundingClientRect();
        const card = (e.closest('.card, .sections, .pane') ?? document.documentElement).getBoundingClientRect();
        return box.left < card.left - 1 || box.right > card.right + 1;
      })
      .map((e) => `${e.tagName} ${e.getAttribute('aria-label') ?? e.textContent}`),
  );
}

/** Pairs of cards that overlap. */
async function overlapping(page: Page): Promise<string[]> {
  return page.evaluate(() => {
    const cards = [...document.querySelectorAll('.card, .title-bar, #diagram, .current-step, .pane, .section')].filter((e) => e.checkVisibility());
    const found: string[] = [];
    for (const a of cards) {
      for (const b of cards) {
        if (a === b || a.contains(b) || b.contains(a)) continue;
        // Ignore parts that are scrolled out of their column.
        const cut = (e: Element) => {
          const box = e.getBoundingClientRect();
          const port = e.closest('.right')?.getBoundingClientRect();
          const clip = port && port.height > 0 ? port : undefined;
          return { l: box.left, r: box.right, t: Math.max(box.top, clip?.top ?? -1e9), b: Math.min(box.bottom, clip?.bottom ?? 1e9) };
        };
        const [p, q] = [cut(a), cut(b)];
        if (p.l < q.r - 1 && q.l < p.r - 1 && p.t < q.b - 1 && q.t < p.b - 1) found.push(`${a.className} ${b.className}`);
      }
    }
    return found;
  });
}

test('controls are large enough, and nothing is cut off or covered in any panel', { tag: '@phone' }, async ({ page }) => {
  await atEnd(page);
  // WCAG 2.2 requires 24 pixels.
  const [high, wide] = isSmall(page) ? [36, 32] : [24, 24];
  const small = await page
    .locator('.transport button, .phone-bar button, .request-picker button, .actions button, .lab-menu button, .title-bar .menu button')
    .evaluateAll((list, [h, w]) =>
      list
        .filter((e) => e.checkVisibility())
        .map((e) => ({ name: e.getAttribute('aria-label') ?? e.textContent, box: e.getBoundingClientRect() }))
        .filter(({ box }) => box.height < h! || box.width < w!)
        .map(({ name, box }) => `${name} ${box.width} × ${box.height}`),
      [high, wide],
    );
  expect(small).toEqual([]);

  await inEveryPanel(page, async (name) => {
    await frames(page);
    await noSideways(page, name);
    expect.soft(await clipped(page), name).toEqual([]);
    expect.soft(await outside(page), name).toEqual([]);
    expect.soft(await overlapping(page), name).toEqual([]);
  });

  await expandSection(page, 'Settings');
  await page.evaluate(() => scrollTo(0, document.documentElement.scrollHeight));
  await frames(page);
  await expect(page.getByRole('slider', { name: 'Time' })).toBeInViewport({ ratio: 1 });
  // The last control can still be scrolled clear of it.
  const [last, bar] = await page.evaluate(() => {
    const all = [...document.querySelectorAll('.section.settings button')].filter((e) => e.checkVisibility());
    const pick = all.at(-1)!;
    pick.scrollIntoView({ block: 'nearest' });
    scrollTo(0, document.documentElement.scrollHeight);
    return [pick.getBoundingClientRect().bottom, document.querySelector('.transport')!.getBoundingClientRect().top];
  });
  expect(last).toBeLessThanOrEqual(bar! + 1);
});

const LONG: [string, string][] = [
  ['ten thousand bytes', 'x'.repeat(10_000)],
  ['many words', 'lorem ipsum '.repeat(800)],
  ['from right to left', 'שלום עולם مرحبا بالعالم '.repeat(20)],
  ['quotes and markup', '"<script>alert(1)</script>&amp;\' \\" \\\\'],
  ['emoji', '👩‍👩‍👧‍👦🏳️‍🌈'.repeat(60)],
];

// The markup comes first, because long labels are shortened.
const MIXED = `<script></script>${LONG.map(([, message]) => [...message].slice(0, 300).join('')).join('')}`;

for (const [name, message] of [['mixed', MIXED] as const, ...LONG]) {
  test(`an awkward payload (${name}) is kept intact and does not break the layout`, { tag: message === MIXED ? '@full-phone' : '@full' }, async ({ page }) => {
    await empty(page, { title: 'A very long title '.repeat(50) });
    await ask(page, 'send', { Message: message });
    await toEnd(page);
    const sends = await page.evaluate(() => window.lightcone.trace().filter((r) => r.kind === 'send').length);
    expect(sends).toBe(1);
    const kept = await page.evaluate(() => {
      const acts = window.lightcone.scenario()['acts'] as { act: { request: { args: { message: string } } } }[];
      return acts[0]!.act.request.args.message;
    });
    expect(kept).toBe(message);
    await inEveryPanel(page, async (panel) => {
      await frames(page);
      await noSideways(page, panel);
      expect.soft(await outside(page), panel).toEqual([]);
    });
    // Payloads must not be parsed as HTML.
    expect(await page.locator('.page script').count()).toBe(0);
  });
}

test('twenty-six processes have a lane each', { tag: ['@full', '@phone'] }, async ({ page }) => {
  await atEnd(page, 'alphabet&l=none');
  await page.keyboard.press('0');
  await frames(page);
  const boots = await page.evaluate(() =>
    window.lightcone.trace().filter((r) => r.kind === 'boot').map((r) => window.lightcone.locate(r.id)),
  );
  expect(boots).toHaveLength(26);
  const ys = boots.map((b) => b!.y);
  const box = (await page.locator('#diagram').boundingBox())!;
  for (let i = 1; i < ys.length; i++) expect(ys[i]! - ys[i - 1]!).toBeGreaterThan(6);
  expect(ys.at(-1)!).toBeLessThan(box.y + box.height);
  expect(await inkIn(page, '#14171f')).toBeGreaterThan(20);
  await inEveryPanel(page, (name) => noSideways(page, name));
});

test('the canvas follows the clock labels, the axis and the size of the window', { tag: '@full-phone' }, async ({ page }) => {
  await atEnd(page);
  const seen = new Set<string>();
  for (const name of ['None', 'Lamport', 'Vector', 'Both', 'Order', 'To scale']) {
    const isAxis = ['Order', 'To scale'].includes(name);
    // On small screens the clock buttons are in the View menu too.
    const menu = await openMenu(page, isAxis || isSmall(page) ? VIEW_MENU : 'Clocks');
    if (isAxis) await expect(button(menu, name)).toHaveAttribute('aria-pressed', 'false');
    await button(menu, name).click();
    const choice = page.locator('.menus').getByRole('button', { name, exact: true, includeHidden: true });
    await expect(choice).toHaveAttribute(isAxis ? 'aria-pressed' : 'aria-current', 'true');
    await frames(page);
    seen.add(await picture(page));
  }
  expect(seen.size).toBeGreaterThanOrEqual(5);

  await page.keyboard.press('Escape');
  const before = await picture(page);
  const size = page.viewportSize()!;
  await page.setViewportSize({ width: size.width - 60, height: size.height - 100 });
  await expect.poll(() => picture(page)).not.toBe(before);
  // The canvas is repainted one frame after the resize.
  const off = () =>
    page.evaluate(() => {
      const canvas = document.querySelector<HTMLCanvasElement>('#diagram')!;
      return Math.round(canvas.clientWidth * devicePixelRatio) - canvas.width;
    });
  await expect.poll(off).toBe(0);
});

test.describe('panel layout', () => {
  const width = (page: Page, selector: string) => page.locator(selector).evaluate((e) => e.getBoundingClientRect().width);
  const height = (page: Page, selector: string) => page.locator(selector).evaluate((e) => e.getBoundingClientRect().height);

  test('keys and drags move a splitter, a double click resets it, and a reload keeps it', async ({ page }) => {
    await atEnd(page);
    const [diagram, right] = [await height(page, '.card.diagram'), await width(page, '.right')];
    await page.getByRole('separator', { name: 'Height of the panes' }).focus();
    await page.keyboard.press('ArrowUp');
    await expect.poll(() => height(page, '.card.diagram')).toBeLessThan(diagram);
    const edge = page.getByRole('separator', { name: 'Width of the right column' });
    await edge.focus();
    await page.keyboard.press('ArrowLeft');
    await expect.poll(() => width(page, '.right')).toBeGreaterThan(right);
    await page.keyboard.press('Home');
    await expect(edge).toHaveAttribute('aria-valuenow', '220');
    await edge.dblclick();
    await expect.poll(() => width(page, '.right')).toBe(right);

    const line = (await page.locator('.right-edge').boundingBox())!;
    await page.mouse.move(line.x, line.y + 200);
    await page.mouse.down();
    await page.mouse.move(line.x - 60, line.y + 200, { steps: 4 });
    await page.mouse.up();
    expect(await width(page, '.right')).toBe(right + 60);
    await page.reload();
    await expect.poll(() => width(page, '.right')).toBe(right + 60);
  });

  test('closed panels give their space to their neighbours, and the panes can be maximised', async ({ page }) => {
    await atEnd(page);
    const before = await width(page, '.views');
    const openPanelList = async () => (await openMenu(page, VIEW_MENU)).getByText('Panels', { exact: true }).click();
    const entry = (name: string) => page.getByRole('checkbox', { name, exact: true });
    await openPanelList();
    await entry('Why?').uncheck();
    await expect(page.locator('.inspector')).toBeHidden();
    await entry('Why?').check();
    await expect(page.locator('.inspector')).toBeVisible();
    for (const name of ['Why?', 'Rules', 'Requests', 'Delays and failures', 'What happens']) await entry(name).uncheck();
    await expect.poll(() => width(page, '.views')).toBeGreaterThan(before + 250);
    const diagram = await height(page, '#diagram');
    await entry('Panes below the diagram').uncheck();
    await expect(page.locator('.views')).toBeHidden();
    await expect.poll(() => height(page, '#diagram')).toBeGreaterThan(diagram + 150);
    await page.getByRole('button', { name: 'Reset layout' }).click();
    await expect(page.locator('.views')).toBeVisible();
    await expect.poll(() => width(page, '.views')).toBe(before);

    await page.keyboard.press('Escape');
    await page.keyboard.press('w');
    await expect(page.locator('#diagram')).toBeHidden();
    await expect.poll(() => height(page, '.views')).toBeGreaterThan(680);
    await button(await openTool(page, 'Events'), 'Maximise').click();
    await expect(page.locator('#diagram')).toBeVisible();
  });
});

test('on a wide screen, selecting a view does not scroll the page', { tag: '@full' }, async ({ page }) => {
  for (const lab of ['vector-clocks', 'total-order', 'causal-multicast', 'causal-kv', 'zk-lock', 'raft-lock', 'mesi']) {
    await start(page, `#lab=${lab}`);
    // The lab's own views come before the page's three.
    await showView(page, (await page.locator('.pane-menu').last().locator('.drop > button').nth(-4).textContent())!);
    await frames(page);
    const heights = await page.evaluate(() => [document.documentElement.scrollHeight, innerHeight, window.scrollY]);
    expect.soft(heights, lab).toEqual([heights[1], heights[1], 0]);
    await expect(page.locator('header.top')).toBeInViewport();
  }
});
