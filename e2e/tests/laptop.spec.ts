// On a small laptop, whatever a guide or scenario mentions is on the screen.
import type { Page } from '@playwright/test';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '../fixtures.ts';
import { atEnd, frames, records, start } from '../helpers.ts';
import { readGuide } from '../trace.ts';

const GUIDES = readdirSync(join(import.meta.dirname, '..', '..', 'guides'))
  .filter((name) => name.endsWith('.md') && name !== 'glossary.md')
  .map((name) => name.slice(0, -3));
/** 1920×1080 at 200 % zoom. It has room for a step's text, but not always for its whole table as well. */
const ZOOMED = { width: 960, height: 540 };
const SIZES = [{ width: 1366, height: 768 }, { width: 1024, height: 768 }, { width: 1280, height: 720 }];
/** What must be visible of each part that a step can point at. */
const PARTS: Record<string, string> = {
  act: '.card.act .go',
  network: '.card.network input',
  faults: '.card.faults button',
  setup: '.card.setup input',
  switches: '.card.breaks input',
  rules: '.card.rules h2',
  inspect: '.inspector h2',
  transport: '.transport .play',
};

/** The elements that do not exist, or that the user would have to scroll to. */
const offScreen = (page: Page, selectors: string[]) =>
  page.evaluate(async (all) => {
    const hidden = (selector: string) =>
      new Promise<string[]>((done) => {
        const element = [...document.querySelectorAll(selector)].find((e) => e.checkVisibility());
        if (!element) return done([`${selector} is missing`]);
        const observer = new IntersectionObserver(([seen]) => {
          observer.disconnect();
          const px = Math.max(seen!.boundingClientRect.height - seen!.intersectionRect.height, element.scrollWidth - Math.max(element.clientWidth, 1));
          done(px > 2 ? [`${selector} lacks ${Math.round(px)} px`] : []);
        });
        observer.observe(element);
      });
    return (await Promise.all(all.map(hidden))).flat();
  }, selectors);

/** A view's first table or picture. */
const CONTENT = '.below :is(#cluster, .ring, .graph, .caches, .scroll:not(.machine), .empty)';

for (const name of GUIDES) {
  test(`every step of the ${name} guide shows what it mentions`, async ({ page }, info) => {
    await page.setViewportSize(SIZES.at(-1)!);
    await start(page, `#guide=${name}`);
    for (const [n, step] of readGuide(name).steps.entries()) {
      if (n > 0) await page.getByRole('button', { name: 'Next', exact: true }).click();
      await expect(page.locator('.guide > .step')).toHaveText(step.title);
      const named = (command: string, separator: string) =>
        step.do.filter((line) => line.startsWith(`${command} `)).flatMap((line) => line.slice(command.length + 1).split(separator));
      for (const title of named('view', ', ')) await expect(page.getByRole('tab', { name: title, exact: true, selected: true })).toBeVisible();
      const parts = named('point', ' ').flatMap((part) => PARTS[part] ?? []);
      const text = ['#diagram', '.guide > .step', '.guide-foot'];
      const wanted = [...text, ...parts, ...(named('view', ', ').length > 0 ? [CONTENT] : [])];
      for (const size of [ZOOMED, ...SIZES]) {
        await page.setViewportSize(size);
        await frames(page);
        expect.soft(await offScreen(page, size === ZOOMED ? text : wanted), `step ${n + 1} at ${size.width}`).toEqual([]);
      }
      await page.screenshot({ path: info.outputPath(`${name}-${n + 1}.png`) });
    }
  });
}

test("each lab opens with its description, its view and its actions on the screen", async ({ page }) => {
  for (const lab of GUIDES.filter((name) => name !== 'tour')) {
    await start(page, `#lab=${lab}`);
    await expect(page.getByLabel('Lab', { exact: true })).toHaveValue(lab);
    await page.keyboard.press('End');
    for (const size of [ZOOMED, ...SIZES]) {
      await page.setViewportSize(size);
      await frames(page);
      expect.soft(await offScreen(page, ['#diagram', '.watch', PARTS['act']!, CONTENT]), `${lab} at ${size.width}`).toEqual([]);
    }
  }
});

test('the legend has only the visible marks, and leads from one to the next', async ({ page }) => {
  await atEnd(page);
  const legend = page.getByRole('group', { name: 'Legend' }).getByRole('button');
  await expect(legend).toHaveText(['request', 'local event', 'send', 'receive']);
  for (const receive of (await records(page, 'receive')).slice(0, 2)) {
    await legend.last().click();
    await expect.poll(() => page.evaluate(() => window.lightcone.frame().event)).toBe(receive.id);
  }
  await expect(page.getByRole('tab', { name: 'Why?' })).toHaveAttribute('aria-selected', 'true');
});
