// Every choice of every list in a form, made through the list itself.
import type { Locator, Page } from '@playwright/test';
import { expect, test } from '../fixtures.ts';
import { atEnd, frames, scriptText, start } from '../helpers.ts';
import { button, choose, headerCommand, openMoreExportOptions, openTool, showSection } from '../screen.ts';

const choicesOf = (list: Locator) => list.locator('option:enabled').allTextContents();
const chosenIn = (list: Locator) => list.locator('option:checked');

/** Makes each choice, which the list must still show once the page has rendered it, and then the first choice again. */
async function tryEveryChoice(page: Page, form: Locator): Promise<void> {
  const lists = form.locator('select:visible:enabled');
  await expect(lists.first()).toBeVisible();
  for (let index = 0; index < (await lists.count()); index++) {
    const list = lists.nth(index);
    const first = await chosenIn(list).textContent();
    for (const label of [...(await choicesOf(list)), first!]) {
      await list.selectOption({ label });
      await frames(page);
      await expect(chosenIn(list)).toHaveText(label);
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
      await expect(scriptText(page)).toHaveValue(new RegExp(`^set \\w+=${count}$`, 'm'));
      await choose(page, /^Lab: /, 'New run…');
    }
  }
});

const FORMS: Record<string, (page: Page) => Promise<Locator>> = {
  Requests: (page) => showSection(page, 'Requests'),
  Settings: (page) => showSection(page, 'Settings'),
  'Delays and failures': (page) => showSection(page, 'Delays and failures'),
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
    await atEnd(page);
    await tryEveryChoice(page, await open(page));
  });
}
