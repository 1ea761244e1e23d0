// Every choice of every list in a form, made through the list itself.
import type { Locator, Page } from '@playwright/test';
import { expect, test } from '../fixtures.ts';
import { frames, start } from '../helpers.ts';
import { button, choose, expandSection, headerCommand, openMoreExportOptions, openTool } from '../screen.ts';

const choicesOf = (list: Locator) => list.locator('option:enabled').allTextContents();
const chosenIn = (list: Locator) => list.locator('option:checked');

/** Makes each choice, which the list must still show once the page has rendered it, and then the first choice again. */
async function tryEveryChoice(page: Page, form: Locator): Promise<void> {
  const lists = form.locator('select:visible:enabled');
  await expect(lists.first()).toBeVisible();
  for (let index = 0; index < (await lists.count()); index++) {
    // A choice may add or remove other lists.
    const name = await lists.nth(index).evaluate((list: HTMLSelectElement) => list.ariaLabel ?? list.labels[0]?.firstChild?.textContent ?? '');
    const list = form.getByRole('combobox', { name }).first();
    const first = await chosenIn(list).textContent();
    for (const label of [...(await choicesOf(list)), first!]) {
      await list.selectOption({ label });
      await frames(page);
      await expect(chosenIn(list)).toHaveText(label === 'The current run' ? 'The run saved with this task' : label);
    }
  }
}

test('a new run has the chosen number of processes in every lab', async ({ page }) => {
  await start(page);
  const dialog = page.getByRole('dialog', { name: 'New run' });
  const [labs, counts] = [dialog.getByRole('combobox').first(), dialog.getByRole('combobox').nth(2)];
  await choose(page, /^Lab: /, 'New run…');
  for (const lab of await choicesOf(labs)) {
    await labs.selectOption({ label: lab });
    await frames(page);
    for (const count of await choicesOf(counts)) {
      await labs.selectOption({ label: lab });
      await counts.selectOption({ label: count });
      await button(dialog, 'Create run').click();
      await expect(dialog).toBeHidden();
      // The processes that are counted have names such as S1 and S2.
      const names = await page.evaluate(() => window.lightcone.frame().processes.map((process) => process.name));
      const kinds = names.map((name) => name.replace(/\d+$/, ''));
      expect(kinds.map((kind) => kinds.filter((other) => other === kind).length), lab).toContain(Number(count));
      await choose(page, /^Lab: /, 'New run…');
    }
  }
});

const FORMS: Record<string, (page: Page) => Promise<Locator>> = {
  Requests: (page) => expandSection(page, 'Requests'),
  Settings: (page) => expandSection(page, 'Settings'),
  'Delays and failures': async (page) => {
    const section = await expandSection(page, 'Delays and failures');
    await section.locator('summary').first().click();
    return section;
  },
  'One link': async (page) => {
    await button(await expandSection(page, 'Delays and failures'), 'One link…').click();
    return page.getByRole('dialog');
  },
  Explore: (page) => openTool(page, 'Explore'),
  'Compare runs': async (page) => {
    await choose(page, 'Tools', 'Compare runs');
    return page.getByRole('dialog');
  },
  Experiment: async (page) => {
    await choose(page, 'Tools', 'Experiment');
    return page.getByRole('main');
  },
  Export: async (page) => {
    await headerCommand(page, 'Export…');
    await openMoreExportOptions(page.getByRole('dialog'));
    return page.getByRole('dialog');
  },
  Sheets: async (page) => {
    await headerCommand(page, 'Exercise…');
    await button(page, 'Make sheets for a class…').click();
    return page.getByRole('dialog');
  },
};

for (const [name, open] of Object.entries(FORMS)) {
  test(`the lists in ${name} keep each choice`, async ({ page }) => {
    await start(page, '#lab=mesi&t=1');
    await tryEveryChoice(page, await open(page));
  });
}
