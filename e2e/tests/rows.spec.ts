// A run that does not fit one row is shown as its figure.
import { clean } from '../axe.ts';
import { expect, test } from '../fixtures.ts';
import { frames, halt, load, place, records, shownMs, start, toEnd } from '../helpers.ts';
import { button, region } from '../screen.ts';

const RUN = {
  format: 'lightcone/1',
  lab: 'raft-lock',
  setup: { prevote: false },
  acts: [
    { at_ms: 600, act: { partition: { groups: [['S2']] } } },
    { at_ms: 5000, act: { heal: {} } },
  ],
  until_ms: 6000,
};

test('the rows scroll below their names, and their sentences lead to the steps', { tag: '@phone' }, async ({ page }) => {
  await start(page, '#lab=raft-lock');
  await load(page, RUN);
  await halt(page);
  await toEnd(page);
  await expect(button(page, 'Scenario: A partition and a split vote')).toBeVisible();
  await expect(button(page.locator('.transport'), 'Whole run')).toHaveAttribute('aria-pressed', 'true');

  const steps = page.getByRole('list', { name: 'What happens' }).getByRole('button');
  await expect(steps.last()).toBeInViewport();
  await expect(steps.first().locator('.number')).not.toBeInViewport();
  await expect(button(page, 'S2')).toBeInViewport();
  await clean(page, 'the rows');

  await steps.first().focus();
  await page.keyboard.press('Enter');
  await expect(steps.first()).toHaveAttribute('aria-current', 'step');
  await expect.poll(() => shownMs(page)).toBeLessThan(600);
  // The picture has scrolled with the sentences.
  // The first three steps have only folds and a partition, so the first receive with a mark is at the fourth.
  const receives = await records(page, 'receive');
  const firstMarkY = () =>
    page.evaluate((ids) => ids.map((id) => window.lightcone.locate(id)).find((at) => at !== null)?.y, receives.map(({ id }) => id));
  const [third, fourth] = [(await steps.nth(2).boundingBox())!, (await steps.nth(3).boundingBox())!];
  await expect.poll(firstMarkY).toBeGreaterThan(third.y);
  expect(await firstMarkY()).toBeLessThan(fourth.y + fourth.height);
});

test('an event of the rows is explained, an action adds a row, and the title can be edited', async ({ page }) => {
  await start(page, '#lab=raft-lock&scenario=leader-crash');
  await toEnd(page);
  const steps = page.getByRole('list', { name: 'What happens' }).getByRole('button');
  await expect(steps.last()).toContainText('The lock has survived');
  const count = await steps.count();

  await steps.first().click();
  const [crash] = await records(page, 'crash');
  await frames(page);
  const { x, y } = await place(page, crash!.id);
  await page.mouse.click(x, y);
  await expect(region(page, 'Why?')).toContainText('S1 crashes');
  expect(await place(page, crash!.id)).toEqual({ x, y });

  await toEnd(page);
  await button(page, 'S3').click();
  await page.getByRole('menuitem', { name: 'Crash' }).first().click();
  await expect(steps.filter({ hasText: 'S3 crashes' })).toBeInViewport();
  expect(await steps.count()).toBeGreaterThan(count);

  await button(page, 'Edit steps').click();
  await page.getByLabel('Title', { exact: true }).fill('Task <3>');
  await page.keyboard.press('Tab');
  await expect(button(page, 'Scenario: Task <3>')).toBeVisible();
});

test('Edit steps brings its editor into view, and typing leaves it where it is', async ({ page }) => {
  await page.setViewportSize({ width: 1366, height: 768 });
  await start(page, '#lab=raft-lock&scenario=figure-8');
  await button(page, 'Break one…').click();
  await button(page, 'Edit steps').click();
  await expect(page.getByLabel('Title', { exact: true })).toBeInViewport({ ratio: 1 });
  const last = page.getByLabel(/^Text of step/).last();
  await last.fill('The end.');
  await frames(page);
  await expect(last).toBeInViewport();
});
