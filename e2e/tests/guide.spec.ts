// Guides: walkthroughs, questions, free exploration, presentations and embedding.
import { inflateSync } from 'node:zlib';
import type { Page } from '@playwright/test';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { clean } from '../axe.ts';
import { PROGRAM_LAB } from '../cli.ts';
import { expect, test } from '../fixtures.ts';
import { frames, isSmall, ready, start } from '../helpers.ts';
import { LAPTOP, expectStepOnScreen } from '../on-screen.ts';
import { choose, chooseLab } from '../screen.ts';
import { answer, readGuide, wholeTrace, type Guide, type GuideStep } from '../trace.ts';

// Guides animate their steps.
test.use({ contextOptions: { reducedMotion: 'no-preference' } });

const LABS = readdirSync(join(import.meta.dirname, '..', '..', 'guides'))
  .filter((name) => name.endsWith('.md') && !['glossary.md', `${PROGRAM_LAB}.md`].includes(name))
  .map((name) => name.slice(0, -3));

/** It has a task, and questions about a number, a choice and an order. */
const REPRESENTATIVE_GUIDE = 'total-order';

const guide = (page: Page) => page.locator('section.guide');
const heading = (page: Page) => guide(page).locator('> .step');
const button = (page: Page, name: string) => guide(page).getByRole('button', { name, exact: true });

async function open(page: Page, lab = 'vector-clocks', step = 1): Promise<Guide> {
  await start(page, `#guide=${lab}.${step}`);
  const read = readGuide(lab);
  await expect(heading(page)).toHaveText(read.steps[step - 1]!.title);
  return read;
}

/** Reads the stored results: one character per step, which is a dot until the step is done. */
async function stepsDone(page: Page, lab = 'vector-clocks'): Promise<number | undefined> {
  const values = await page.evaluate(() => Object.values<string>(localStorage));
  const packed = values.find((value) => value.includes(`"guide":"${lab}"`))?.split('\n')[1];
  return packed === undefined ? undefined : inflateSync(Buffer.from(packed, 'base64url')).toString().trim().replaceAll('.', '').length;
}

/** A second page for computing answers without disturbing the first. */
async function helper(page: Page): Promise<Page> {
  const other = await page.context().newPage();
  await start(other);
  return other;
}

async function rightAnswer(page: Page, other: Page, step: GuideStep): Promise<string[]> {
  const { trace } = await wholeTrace(page, other);
  return answer(step.ask!.answer, trace);
}

async function give(page: Page, given: string[], isOrder: boolean): Promise<void> {
  const inputs = guide(page).locator('.numbers input');
  const count = await inputs.count();
  if (count > 0) {
    expect(count).toBe(given.length);
    for (let i = 0; i < count; i++) await inputs.nth(i).fill(given[i]!);
    await button(page, 'Check').click();
    return;
  }
  for (const text of given) {
    const options = guide(page).locator('.choices button');
    const texts = await options.allTextContents();
    const i = texts.findIndex((t) => t === text || t.startsWith(`${text}:`));
    expect(i, `“${text}” is among ${texts.join(' | ')}`).toBeGreaterThanOrEqual(0);
    await options.nth(i).click();
  }
  if (isOrder) await button(page, 'Check').click();
}

for (const lab of LABS) {
  test(`the ${lab} guide can be completed, and every step shows what it mentions`, { tag: lab === REPRESENTATIVE_GUIDE ? [] : '@full' }, async ({ page }) => {
    test.slow();
    // Skip the animations.
    await page.emulateMedia({ reducedMotion: 'reduce' });
    const desktop = page.viewportSize()!;
    await page.setViewportSize(LAPTOP);
    const read = await open(page, lab);
    const other = await helper(page);
    expect(read.steps.filter((s) => s.ask).length).toBeGreaterThanOrEqual(2);
    for (const [i, step] of read.steps.entries()) {
      await expect(heading(page)).toHaveText(step.title);
      await expect(guide(page)).toContainText(`step ${i + 1} of ${read.steps.length}`);
      await expect(guide(page).getByText('You are exploring on your own.')).toHaveCount(0);
      await expectStepOnScreen(page, step);
      await page.setViewportSize(desktop);
      await frames(page);
      if (step.ask) {
        await give(page, await rightAnswer(page, other, step), step.ask.answer.startsWith('order '));
        await expect(guide(page).locator('.ask.over .tick')).toBeVisible();
        await nothingCovered(page);
      }
      if (step.check) {
        await expect(guide(page).locator('.task.done')).toHaveCount(0);
        await expect(guide(page).locator('.task')).toContainText('Your turn');
        await button(page, 'Show me').click();
        await expect(guide(page).locator('.task.done')).toBeVisible({ timeout: 30_000 });
      }
      // A step scrolls to what it mentions when it opens, so it must open in the small window.
      await page.setViewportSize(LAPTOP);
      await frames(page);
      await button(page, i + 1 < read.steps.length ? 'Next' : 'Finish').click();
    }
    await expect(heading(page)).toHaveText('Your results');
    const index = (await (await page.request.get('guides/index.json')).json()) as Record<string, boolean[]>;
    expect(await stepsDone(page, lab)).toBe(index[lab]?.length);
    await button(page, 'Close').click();
    await expect(guide(page)).toHaveCount(0);
  });
}

/** Expects no overlap between the guide's parts. Clicks alone would not detect it. */
async function nothingCovered(page: Page) {
  const parts = await guide(page).evaluate((card) =>
    [...card.children].map((part) => ({ name: part.className || part.tagName, top: part.getBoundingClientRect().top, bottom: part.getBoundingClientRect().bottom })),
  );
  for (const [i, part] of parts.slice(1).entries()) expect(part.top, `${part.name} lies over ${parts[i]!.name}`).toBeGreaterThanOrEqual(parts[i]!.bottom - 0.5);
}

test('the ending lists right answers and steps to read again', async ({ page }) => {
  await open(page, 'vector-clocks', 3);
  await give(page, ['2', '1', '0'], false);
  await button(page, 'Next').click();
  await give(page, ['3', '3', '3'], false);
  await give(page, ['4', '3', '3'], false);
  expect(await stepsDone(page)).toBe(2);
  await open(page, 'vector-clocks', 9);
  await button(page, 'Finish').click();
  await expect(guide(page)).toContainText('You got 1 of 6 right.');
  await expect(page.getByRole('list', { name: 'What you got right' })).toHaveText('Counting events');
  await clean(page, 'the ending');
  await button(page, 'Merging two clocks').click();
  await give(page, ['4', '3', '3'], false);
  await open(page, 'vector-clocks', 9);
  await button(page, 'Finish').click();
  await expect(guide(page)).toContainText('You got 2 of 6 right.');
  expect(await stepsDone(page)).toBe(3);
  await button(page, 'Next lab: Totally ordered multicast').click();
  await expect(heading(page)).toHaveText('Two updates, two results');
});

test('a clock is hidden until the question is answered, and wrong answers are explained', { tag: '@phone' }, async ({ page }) => {
  await open(page, 'vector-clocks', 3);
  const right = ['2', '1', '0'];
  await frames(page);
  await expect(page.locator('.inspector .answer, .relation-table')).toHaveCount(0);
  // The event table must not reveal the answer.
  await choose(page, 'Tools', 'Events');
  const text = `(${right.join(',')})`;
  await expect(page.locator('.events')).toBeVisible();
  await expect(page.locator('.events')).not.toContainText(text);
  // A known misconception gets specific feedback; other wrong answers get the general rule.
  const more = right.map((n, i) => (i === 0 ? String(Number(n) + 1) : n));
  await give(page, more, false);
  await expect(guide(page).locator('.cross')).toContainText(more.join(', '));
  await expect(guide(page).locator('.ask')).toContainText("Only the receiver's component");
  await expect(guide(page).locator('.ask')).not.toContainText('First take the maximum');
  const wrong = right.map((n) => String(Number(n) + 5));
  await give(page, wrong, false);
  await expect(guide(page).locator('.cross')).toContainText(wrong.join(', '));
  await expect(guide(page).locator('.ask')).toContainText('First take the maximum');
  await button(page, 'Show me').click();
  await expect(guide(page).locator('.ask.over')).toContainText(`The answer is ${text}`);
  await expect(guide(page).locator('.ask .why')).toContainText('maximum');
  // The run advances to the event and reveals its clock.
  await expect.poll(() => page.evaluate(() => window.lightcone.frame().event)).toBe(7);
  await expect(page.locator('.events')).toContainText(text);
});

test('a guide resizes the diagram, links to events and panels, and leads back after exploring', async ({ page }) => {
  await start(page);
  const drawn = () =>
    page.locator('#diagram').evaluate((c) => {
      const canvas = c as HTMLCanvasElement;
      const off = (size: number, of: number) => Math.abs(size - of * devicePixelRatio);
      return Math.max(off(canvas.width, canvas.clientWidth), off(canvas.height, canvas.clientHeight));
    });
  await expect.poll(drawn).toBeLessThan(2);
  await page.getByRole('button', { name: 'Guide', exact: true }).click();
  await expect(heading(page)).not.toBeEmpty();
  await expect.poll(drawn).toBeLessThan(2);
  await page.locator('.card.diagram').evaluate((card) => (card.style.paddingBottom = '80px'));
  await expect.poll(drawn).toBeLessThan(2);

  await button(page, 'Next').click();
  await button(page, "P1's very first event").click();
  await expect(page.locator('.inspector')).toContainText('P1: local event');
  await button(page, 'Why? section').click();
  await expect(page.locator('.page')).toHaveAttribute('data-point', 'inspect');

  const exploring = guide(page).getByText('You are exploring on your own.');
  await chooseLab(page, 'Totally ordered multicast');
  await expect(exploring).toBeVisible();
  await button(page, 'Back to the guide').click();
  await expect(exploring).toHaveCount(0);
  await button(page, 'Back').click();
  await expect(guide(page)).toContainText('step 1 of');
  await button(page, 'Close the guide').click();
  await expect(guide(page)).toHaveCount(0);
  await expect(page.getByRole('button', { name: 'Guide', exact: true })).toHaveAttribute('aria-pressed', 'false');
});

test('a presentation advances with a single key', { tag: '@phone' }, async ({ page }) => {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  const read = await open(page, 'vector-clocks', 2);
  await button(page, 'Present').click();
  await expect(page.locator('.page.present')).toBeVisible();
  for (const hidden of ['.lab-menu', '.title-bar', '.sections', '.phone-bar']) await expect(page.locator(hidden).first()).toBeHidden();
  await expect(page.locator('#diagram')).toBeVisible();
  expect(await heading(page).evaluate((e) => Number.parseFloat(getComputedStyle(e).fontSize))).toBeGreaterThan(20);
  await page.keyboard.press('Space');
  await expect(heading(page)).toHaveText(read.steps[2]!.title);
  // The first press reveals the answer; the second goes to the next step.
  await page.keyboard.press('PageDown');
  await expect(guide(page).locator('.ask.over')).toContainText('The answer is (2,1,0)');
  await page.keyboard.press('ArrowRight');
  await expect(heading(page)).toHaveText(read.steps[3]!.title);
  await page.keyboard.press('PageUp');
  await expect(heading(page)).toHaveText(read.steps[2]!.title);
  await page.getByRole('button', { name: 'Next step' }).click();
  await expect(heading(page)).toHaveText(read.steps[3]!.title);
  await (isSmall(page) ? page.getByRole('button', { name: 'Exit presentation' }).tap() : page.keyboard.press('Escape'));
  await expect(page.locator('.page.present')).toHaveCount(0);
  await expect(page.locator('.lab-menu')).toBeVisible();
  await expect(heading(page)).toHaveText(read.steps[3]!.title);
});

test('an embed shows the requested parts and links to the full page', async ({ page }) => {
  await page.goto('./?embed=diagram,transport,inspect#lab=vector-clocks&scenario=concurrent');
  await ready(page);
  await expect(page.locator('#diagram')).toBeVisible();
  await expect(page.locator('.transport')).toBeVisible();
  await expect(page.locator('.inspector')).toBeVisible();
  for (const hidden of ['.lab-menu', '.view-menu', '.request', '.network', '.views', '.rules', '.script']) {
    await expect(page.locator(hidden).first(), hidden).toBeHidden();
  }
  // An embed must not store its run or layout, since the full page would load them.
  await page.keyboard.press('w');
  await page.keyboard.press('w');
  const kept = () => Object.keys(localStorage).filter((key) => /^lightcone\.(work|layout)/.test(key));
  expect(await page.evaluate(kept)).toEqual([]);
  const link = page.getByRole('link', { name: 'Open in Lightcone' });
  const [whole] = await Promise.all([page.context().waitForEvent('page'), link.click()]);
  await ready(whole);
  expect(new URL(whole.url()).search).toBe('');
  await expect(whole.getByRole('button', { name: 'Scenario: Concurrent events' })).toBeVisible();
});

test('guides, presentations and embeds pass axe', { tag: ['@full', '@phone'] }, async ({ page }) => {
  test.slow();
  await open(page, 'vector-clocks', 3);
  await clean(page, 'a question');
  await give(page, ['9', '9', '9'], false);
  await clean(page, 'a wrong answer');
  await button(page, 'Show me').click();
  await clean(page, 'the answer');
  await open(page, 'vector-clocks', 8);
  await clean(page, 'a task');
  await page.evaluate(() => window.lightcone.run());
  await clean(page, 'a task that is done');
  await button(page, 'Present').click();
  await clean(page, 'present');
  await page.goto('./?embed=diagram,transport,lab,inspect,act');
  await ready(page);
  await clean(page, 'embed');
});

test('a guide fits a narrow screen', { tag: ['@full', '@phone'] }, async ({ page }) => {
  for (const step of [1, 3, 5]) {
    await open(page, 'causal-kv', step);
    const wide = await page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
    expect(wide, `step ${step}`).toBeLessThanOrEqual(0);
    const box = (await guide(page).boundingBox())!;
    expect(box.x).toBeGreaterThanOrEqual(0);
    expect(box.x + box.width).toBeLessThanOrEqual(page.viewportSize()!.width);
  }
});

test('the link to the tour promises no number of steps', async ({ page }) => {
  await start(page, '#guide=raft-lock');
  await expect(button(page, 'Tour')).toHaveAccessibleDescription('Take a tour of all the labs');
});
