// What the page says and shows matches what happens.
import { expect, test } from '../fixtures.ts';
import { frames, place, start, trace } from '../helpers.ts';
import { expandSection, showView } from '../screen.ts';

test('an explanation never mixes two sentences, however slow the machine', { tag: '@full' }, async ({ page }) => {
  await start(page, '#lab=raft-lock&moment=1');
  await expandSection(page, 'Why?');
  await expect(page.locator('.inspector').getByRole('term').first()).toBeVisible();
  const mixed = await page.evaluate(async () => {
    // Yew yields to the browser after 16 ms of work. With this clock it does so whenever it can.
    let now = Date.now();
    Date.now = () => (now += 20);
    const text = () => [...document.querySelectorAll('.inspector :is(.what, .why)')].map((e) => e.textContent).join('|');
    const seen = new Set<string>();
    const whole = new Set([text()]);
    new MutationObserver(() => seen.add(text())).observe(document.body, { subtree: true, childList: true, characterData: true });
    for (let id = 60; id < 92; id++) {
      window.lightcone.seek(id);
      // At the end of a step's instant, "Why?" explains the step's event and not this one.
      while (!document.querySelector('#diagram')!.ariaLabel!.includes(` ${window.lightcone.frame().position} events so far`)) await new Promise((done) => setTimeout(done));
      // Each turn of the event loop lets Yew update one more component.
      for (let turn = 0; turn < 25; turn++) await new Promise((done) => setTimeout(done));
      whole.add(text());
    }
    return [...seen].filter((sentence) => !whole.has(sentence));
  });
  expect(mixed).toEqual([]);
});

test('a guide responds to a selected pair without the mouse moving on', { tag: '@full' }, async ({ page }) => {
  await start(page, '#guide=vector-clocks.6');
  const task = page.locator('.task');
  await expect(task).toBeVisible();
  const events = (await trace(page)).filter((r) => ['local', 'send', 'receive'].includes(r.kind));
  const select = async (node: string, n: number) => {
    const { x, y } = await place(page, events.filter((r) => r.node === node)[n]!.id);
    // A lane's ring that appears under the resting mouse hides the tip until the next move.
    await expect(async () => {
      for (const dx of [1, 0]) await page.mouse.move(x + dx, y);
      await expect(page.locator('.diagram .tip')).toContainText(node, { timeout: 1000 });
    }).toPass();
    await page.mouse.down();
    await page.mouse.up();
  };
  const compare = async (node: string, n: number) => {
    await page.keyboard.down('Shift');
    await select(node, n);
    await page.keyboard.up('Shift');
  };
  await select('P1', 0);
  await compare('P1', 1);
  await expect(task).toContainText('a happened before b');
  await select('P1', 0);
  await compare('P3', 0);
  await expect(task).toHaveClass(/done/);
});

test('a rejected access is visible without scrolling', async ({ page }) => {
  for (const [width, height] of [[1440, 900], [1280, 720]] as const) {
    await page.setViewportSize({ width, height });
    await start(page, '#lab=zk-lock&scenario=sleeper');
    await expect(page).toHaveURL(/&t=/);
    await page.evaluate(() => window.lightcone.run());
    await expect(page.getByRole('cell', { name: 'rejected' })).toBeInViewport({ ratio: 0.95 });
  }
});

for (const lab of ['vector-clocks', 'total-order', 'causal-multicast', 'causal-kv', 'zk-lock&scenario=sleeper', 'raft-lock', 'queue', 'mesi']) {
  test(`no table of ${lab} is cut off at 1440 px`, { tag: '@full' }, async ({ page }) => {
    await start(page, `#lab=${lab}`);
    await page.evaluate(() => window.lightcone.run());
    await frames(page);
    const tables = page.locator('.pane .scroll:has(table)');
    for (const title of await page.locator('.pane-menu').first().locator('[popover] > button').allTextContents()) {
      await showView(page, title);
      expect(await tables.evaluateAll((all) => all.filter((e) => e.scrollWidth > e.clientWidth + 1).map((e) => `${e.ariaLabel}: ${e.scrollWidth} of ${e.clientWidth}`))).toEqual([]);
    }
  });
}
