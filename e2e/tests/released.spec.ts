// Stored work from release 0a3abb14 that the page's model does not read. web/model/tests/all/released.rs opens the rest.
import type { Locator, Page } from '@playwright/test';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { IS_FULL } from '../depth.ts';
import { expect, test } from '../fixtures.ts';
import { downloadOf, load, start, text } from '../helpers.ts';
import { button, headerCommand } from '../screen.ts';

const FIXTURES = join(import.meta.dirname, '..', '..', 'web', 'model', 'tests', 'fixtures', '0a3abb14');

interface StoredWork {
  address: string;
  both: Record<string, string>;
  local: Record<string, string>;
}

const fixture = (name: string): string => readFileSync(join(FIXTURES, name), 'utf8');
const rowsBelowHeader = (table: string): string[] => table.split('\n').slice(1);
const field = (page: Page, name: string): Locator => page.getByRole('dialog').getByRole('textbox', { name, exact: true });

/** Fills the local storage, and returns the address that was open. */
async function restore(page: Page, name: string): Promise<string> {
  const { address, both, local } = JSON.parse(fixture(name)) as StoredWork;
  await page.evaluate((items) => {
    for (const [key, value] of items) localStorage.setItem(key, value);
  }, Object.entries({ ...both, ...local }));
  return address;
}

async function openReport(page: Page): Promise<void> {
  await headerCommand(page, 'Report');
  await button(page, 'Add the open run with its table').click();
}

test('the drafts of sheets and reports from the release still open', async ({ page }) => {
  // A report's key has the scenario's title, so the scenario must be today's and not the copy in an old link.
  await start(page, '#lab=vector-clocks&scenario=textbook&moment=receive.1');
  await restore(page, 'documents.storage.json');
  await openReport(page);
  await expect(field(page, 'Title')).toHaveValue('Lab 1');
  await expect(field(page, 'Your name')).toHaveValue('Zoë King');
  await expect(field(page, 'Paragraph 1')).toHaveValue('Three clocks');
  await page.getByText('Questions about its events').click();
  await expect(page.getByRole('dialog').getByRole('group').getByRole('listitem')).toContainText(['a1 → a2']);
  await page.keyboard.press('Escape');

  await headerCommand(page, 'Exercise…');
  await button(page, 'Make sheets for a class…').click();
  await expect(field(page, 'Heading')).toHaveValue('Week 3');
  await expect(field(page, 'Introduction')).toHaveValue('Due on Friday.');
  await expect(field(page, 'Your text').last()).toHaveValue('See lecture 5.');
  await expect(page.getByRole('dialog').getByRole('checkbox')).toBeChecked();
  const key = await downloadOf(page, () => button(page, 'Key (CSV)').click());
  expect(rowsBelowHeader(await text(key))).toEqual(rowsBelowHeader(fixture('documents.key.csv')));
  await page.keyboard.press('Escape');

  await load(page, { format: 'lightcone/1', lab: 'vector-clocks', title: 'Without a draft' });
  await openReport(page);
  await expect(field(page, 'Caption of Figure 2')).toHaveValue(/^Without a draft/);
  await expect(field(page, 'Your name')).toHaveValue('Zoë King');
  await page.keyboard.press('Escape');

  // Starting the interpreter takes seconds.
  if (IS_FULL) await checkPrograms(page);
});

async function checkPrograms(page: Page): Promise<void> {
  await start(page, await restore(page, 'unfinished.storage.json'));
  await expect(button(page, 'Run program')).toBeVisible();

  await start(page, '#lab=program/first');
  await expect(page.getByRole('textbox', { name: 'Python code' })).toContainText('def throw');
}
