// No text is cut off or overlaps, in any lab or algorithm, on a projector, a small laptop or a phone.
import type { Frame, Page } from '@playwright/test';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { canvasTexts, clippingFaults, diagramPainted, recordCanvasText } from '../clipping.ts';
import { expect, test } from '../fixtures.ts';
import { frames, position, scriptText, start, toEnd } from '../helpers.ts';
import { button, choose } from '../screen.ts';

const SIZES = [{ width: 390, height: 844 }, { width: 1024, height: 768 }, { width: 1366, height: 650 }];
const LABS = ['vector-clocks', 'total-order', 'causal-multicast', 'causal-kv', 'raft-lock', 'mesi', 'zk-lock', 'queue'];
const ALGORITHMS = readdirSync(join(import.meta.dirname, '..', '..', 'programs'))
  .filter((name) => name.endsWith('.py') && name !== 'new.py')
  .map((name) => `program/${name.slice(0, -3)}`);
/** The tests that run by default. */
const SAMPLE = ['mesi, plain', 'mesi, with Script', 'queue, with Script', 'raft-lock, with Script', 'raft-lock, in a column', 'queue, presented', 'guide mesi.8', 'raft-lock, compared'];
const HEIGHT_WITHOUT_CAPTION_PX = 384;
const STEPS_MAX = 30;

test.beforeEach(({ page }) => recordCanvasText(page));

async function expectNoFaults(page: Page, where: string, screen: Page | Frame = page): Promise<void> {
  let faults: string[] = [];
  // A resize reaches the drawings and tables over several frames.
  for (let attempt = 0; attempt < 3; attempt++) {
    await frames(page);
    await frames(page);
    await diagramPainted(screen);
    faults = await clippingFaults(screen);
    if (faults.length === 0) break;
  }
  if (faults.length > 0) await page.screenshot({ path: test.info().outputPath(`${where}.png`) });
  expect.soft(faults, where).toEqual([]);
}

async function checkSizes(page: Page, moment: string): Promise<void> {
  for (const size of SIZES) {
    await page.setViewportSize(size);
    await expectNoFaults(page, `${moment} at ${String(size.width)}`);
  }
}

/** Checks an early step, and the end, where the tables are longest. */
async function checkRun(page: Page): Promise<void> {
  await page.locator('#diagram').focus();
  for (const key of ['Home', 'PageDown', 'PageDown', 'PageDown']) await page.keyboard.press(key);
  await checkSizes(page, 'step 3');
  await page.keyboard.press('End');
  await checkSizes(page, 'the end');
}

/** Checks each step, until `advance` has left the run where it was twice. Two steps may share an event. */
async function checkSteps(advance: () => Promise<number>, check: (step: string) => Promise<void>): Promise<void> {
  const positions: number[] = [];
  do {
    await check(`step ${String(positions.length)}`);
    positions.push(await advance());
  } while (positions.at(-1) !== positions.at(-3) && positions.length < STEPS_MAX);
}

async function presented(page: Page, lab: string): Promise<void> {
  await start(page, `?present#lab=${lab}`);
  const advance = async () => {
    await page.keyboard.press('Space');
    await frames(page);
    return position(page);
  };
  await checkSteps(advance, (step) => checkSizes(page, step));
}

async function inColumn(page: Page, lab: string): Promise<void> {
  const body = `<!doctype html><title>Course</title><link rel="icon" href="data:,"><script src="lightcone-run.js"></script>
    <body style="width: 720px"><lightcone-run href="#lab=${lab}" at-ms="0"></lightcone-run>`;
  await page.route('**/course.html', (route) => route.fulfill({ contentType: 'text/html', body }));
  await page.goto('./course.html');
  const [frame] = page.mainFrame().childFrames();
  if (!frame) throw new Error('The element has no frame.');
  await frame.waitForFunction('window.lightcone?.ready');
  const advance = async () => {
    await frame.locator('#diagram').press('PageDown');
    await frames(page);
    return frame.evaluate(() => window.lightcone.frame().position);
  };
  await checkSteps(advance, (step) => expectNoFaults(page, step, frame));
  await expect(frame.locator('.transport')).toBeInViewport({ ratio: 0.99 });
  const caption = await frame.locator('.current-step').evaluate((card) => card.clientHeight);
  await expect(page.locator('lightcone-run')).toHaveCSS('height', `${String(HEIGHT_WITHOUT_CAPTION_PX + caption)}px`);
}

function sweep(title: string, visit: (page: Page) => Promise<void>): void {
  const tag = SAMPLE.includes(title) ? [] : ['@full'];
  test(title, { tag }, ({ page }) => visit(page));
}

for (const lab of [...LABS, ...ALGORITHMS]) {
  const run = LABS.includes(lab) ? `${lab}&scenario=intro` : lab;
  sweep(`${lab}, plain`, async (page) => {
    await start(page, `#lab=${run}`);
    await checkRun(page);
  });
  sweep(`${lab}, with Script`, async (page) => {
    await start(page, `#lab=${run}`);
    await choose(page, 'Tools', 'Script');
    await expect(scriptText(page)).toBeVisible();
    await checkRun(page);
  });
  sweep(`${lab}, embedded`, async (page) => {
    await start(page, `?embed=diagram,transport,lab#lab=${run}`);
    await checkRun(page);
  });
  sweep(`${lab}, in a column`, (page) => inColumn(page, run));
  sweep(`${lab}, presented`, (page) => presented(page, run));
}

sweep('a leader in the minority, presented', (page) => presented(page, 'raft-lock&scenario=minority-leader'));

for (const step of ['mesi.8', 'raft-lock.4', 'raft-lock.6']) {
  sweep(`guide ${step}`, async (page) => {
    await start(page, `#guide=${step}`);
    await checkSizes(page, 'the step');
  });
}

// Text that is left out is as bad as text that is cut off.
sweep('mesi, on a phone', async (page) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await start(page, '#lab=mesi&scenario=intro');
  await toEnd(page);
  const words = async (pattern: RegExp) => (await canvasTexts(page, 'diagram')).flatMap((text) => pattern.exec(text)?.[0] ?? []);
  // A phone has room for the last two steps. Each of their bands has its state.
  await expect.poll(() => words(/^Bus\w+/)).toEqual(['BusRdX', 'BusRd']);
  expect(await words(/^[MESI]$/)).toEqual(['I', 'S', 'M', 'I', 'I', 'M', 'S']);

  await page.keyboard.press('0');
  await expect.poll(() => words(/RdX|Rd|Upgr/)).toEqual(['Rd', 'Rd', 'Upgr', 'RdX', 'Rd']);
});

for (const [lab, label, end] of [['raft-lock', 'RequestVote', '900 ms'], ['mesi', 'BusUpgr', '210 ms']] as const) {
  sweep(`${lab}, compared`, async (page) => {
    await start(page, `#lab=${lab}`);
    await toEnd(page);
    await choose(page, 'Tools', 'Compare runs');
    await button(page.getByRole('dialog'), 'Compare').click();
    await expect(page.locator('#other')).toBeVisible();
    await checkSizes(page, 'the difference');
    expect((await canvasTexts(page, 'other')).join()).toContain(label);
    await expect(page.locator('.now')).toHaveText(end);
  });
}

sweep('raft-lock, with held messages', async (page) => {
  await start(page, '#lab=raft-lock');
  await choose(page, 'Tools', 'Script');
  await scriptText(page).fill('lab raft-lock\nhold\n');
  for (const server of ['S2', 'S4']) await choose(page, 'Timeout', new RegExp(`^${server}: election`));
  await button(page, 'Deliver RequestVote S2 → S1').click();
  await checkSizes(page, 'two candidates');
});

test('the script leaves room for one pane on a small laptop, and for two on a large one', async ({ page }) => {
  await start(page, '#lab=mesi&scenario=intro');
  await choose(page, 'Tools', 'Script');
  for (const [width, count] of [[1366, 1], [1440, 2]] as const) {
    await page.setViewportSize({ width, height: 650 });
    await expect(page.locator('.pane:visible')).toHaveCount(count);
    await expectNoFaults(page, `at ${String(width)}`);
  }
});
