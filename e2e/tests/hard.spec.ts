// Robustness: long sessions, unavailable storage and panics.
import type { Page } from '@playwright/test';
import { expect, test } from '../fixtures.ts';
import { PANIC_ERRORS, breakRendering, downloadOf, halt, hash, ready, shownMs, start, toEnd } from '../helpers.ts';
import { headerCommand, openMenu } from '../screen.ts';

/** Loads a run with incompressible payloads, which is too long for a link. */
const long = (page: Page, salt: number) =>
  page.evaluate((salt) => {
    const word = (i: number) => [1, 2, 3].map((k) => (Math.abs(Math.sin(i * salt + k)) * 1e9).toString(36)).join('');
    const acts = Array.from({ length: 900 }, (_, i) => ({ at_ms: i, act: { request: { node: 'P1', op: 'multicast', args: { message: word(i) } } } }));
    window.lightcone.load({ format: 'lightcone/1', lab: 'vector-clocks', title: `Long ${salt}`, acts, until_ms: 1000 });
    window.lightcone.run();
  }, salt);

/** Init scripts that simulate full or blocked storage. */
const STORAGES: Record<string, () => void> = {
  'is full': () => {
    Storage.prototype.setItem = () => {
      throw new DOMException('The quota has been exceeded.', 'QuotaExceededError');
    };
  },
  'is blocked': () => {
    const denied = { get: () => { throw new DOMException('Access is denied.', 'SecurityError'); } };
    Object.defineProperties(window, { localStorage: denied, sessionStorage: denied });
  },
};

for (const [name, take] of Object.entries(STORAGES)) {
  const tag = name === 'is full' ? [] : '@full';
  test(`when storage ${name} and there is no clipboard, the URL keeps short runs and long ones are offered as a file`, { tag }, async ({ page }) => {
    await page.addInitScript(() => Object.defineProperty(Navigator.prototype, 'clipboard', { get: () => undefined }));
    // Without that interface, the page tries the copy command.
    await page.addInitScript(() => Object.defineProperty(Document.prototype, 'execCommand', { value: () => false }));
    await page.addInitScript(take);
    await start(page, '#lab=vector-clocks&scenario=crash');
    // Only an action in the past has a result to compare.
    await toEnd(page);
    await halt(page);
    await page.evaluate(() => window.lightcone.act({ crash: { node: 'P1' } }));
    await expect(page.locator('.notice')).toContainText(/Result at|Browser storage is full or blocked/);
    const before = await page.evaluate(() => window.lightcone.scenario());
    // Copy link updates the URL without the usual delay.
    // The crash's result and the storage warning may each replace the link's notice.
    await expect(async () => {
      await headerCommand(page, 'Copy link');
      await expect(page.getByLabel('Text to copy')).toHaveValue(/#v=2/, { timeout: 1000 });
    }).toPass();
    await page.reload();
    await ready(page);
    expect(await page.evaluate(() => window.lightcone.scenario())).toEqual(before);
    await long(page, 7);
    await expect(page.getByRole('alert')).toContainText('your work is not saved');
    const file = await downloadOf(page, () => page.getByRole('button', { name: 'Save all work' }).click());
    expect(file.suggestedFilename()).toMatch(/\.json$/);
  });
}

/** Exposes the wasm memory as `window.simulator`. */
const holdMemory = (page: Page) =>
  page.addInitScript(() => {
    const instantiate = WebAssembly.instantiateStreaming;
    WebAssembly.instantiateStreaming = async (...args) => {
      const made = await instantiate(...args);
      const memory = Object.values(made.instance.exports).find((e) => e instanceof WebAssembly.Memory);
      if (memory) Object.assign(window, { simulator: memory });
      return made;
    };
  });
/** Wasm memory in megabytes. The budget is in `docs/architecture.md`. */
const megabytes = (page: Page) =>
  page.evaluate(() => (window as unknown as { simulator: WebAssembly.Memory }).simulator.buffer.byteLength / 2 ** 20);

test('two hundred branches use little memory and leave the first unchanged', { tag: '@full' }, async ({ page }) => {
  test.slow();
  await holdMemory(page);
  await start(page, '#lab=causal-multicast');
  await toEnd(page);
  const first = await hash(page);
  await page.evaluate(async () => {
    for (let i = 0; i < 200; i++) {
      window.lightcone.seek(3 + (i % 5));
      window.lightcone.act({ request: { node: 'P1', op: 'multicast', args: { payload: i } } });
      if (i % 20 === 0) await new Promise(requestAnimationFrame);
    }
  });
  const branches = (await openMenu(page, /^Branch: /)).getByRole('button').filter({ hasNotText: 'All branches…' });
  await expect(branches).toHaveCount(201);
  expect(await megabytes(page)).toBeLessThan(100);
  await branches.first().click();
  await page.keyboard.press('End');
  await expect.poll(() => hash(page)).toBe(first);
});

test('a run stops at a million records and is offered as a file', { tag: '@full' }, async ({ page }) => {
  test.slow();
  await holdMemory(page);
  await start(page);
  await page.evaluate(() =>
    window.lightcone.load({
      format: 'lightcone/1', lab: 'vector-clocks', title: 'A million', until_ms: 400_000,
      acts: [0, 1, 2, 3].map((i) => ({ at_ms: i * 100_000, act: { workload: { op: 'send', nodes: ['P1', 'P2', 'P3'], count: 100_000, every_ms: 1 } } })),
    }),
  );
  await page.keyboard.press('End');
  await expect(page.getByRole('alert')).toContainText('1,000,000 records', { timeout: 120_000 });
  expect(await page.evaluate(() => window.lightcone.frame().position)).toBeGreaterThanOrEqual(1_000_000);
  await expect(page.getByRole('button', { name: 'Save file' })).toBeVisible();
  expect(await megabytes(page)).toBeLessThan(300);
  await page.keyboard.press('Home');
  await expect.poll(() => shownMs(page)).toBe(0);
});

test.describe('a panic during rendering', () => {
  test.use({ expectedErrors: PANIC_ERRORS });

  test('is recoverable at twenty different points', { tag: '@full' }, async ({ page }) => {
    test.slow();
    await start(page);
    await halt(page);
    const panel = page.getByRole('alertdialog', { name: 'Lightcone has crashed' });
    for (let after = 1; after <= 20; after++) {
      await page.evaluate(() => window.lightcone.act({ crash: { node: 'P2' } }));
      const scenario = await page.evaluate(() => window.lightcone.scenario());
      await breakRendering(page, after);
      // Each key renders a part of the page again.
      for (const key of ['.', 'n', ',', 'End', 'Home', '?']) if (!(await panel.isVisible())) await page.keyboard.press(key);
      await expect(panel, `after ${after}`).toBeVisible();
      await expect(page.locator('#failed-what')).toContainText('asked for a failure');
      expect(JSON.parse(await page.getByLabel('Recovered JSON', { exact: true }).inputValue()), `after ${after}`).toEqual(scenario);
      await panel.getByRole('button', { name: 'Reopen scenario' }).click();
      await page.waitForFunction(() => document.querySelector<HTMLElement>('#failed')?.hidden === true);
      await ready(page);
      expect(await page.evaluate(() => window.lightcone.scenario()), `after ${after}`).toEqual(scenario);
      await halt(page);
    }
  });
});
