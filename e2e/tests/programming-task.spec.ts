// An assignment with a programming task, using examples/fifo.md.
import type { Page } from '@playwright/test';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../cli.ts';
import { code, write } from '../editor.ts';
import { expect, test } from '../fixtures.ts';
import { downloadOf, openFile, start } from '../helpers.ts';

const ASSIGNMENT = readFileSync(join(import.meta.dirname, '..', '..', 'examples', 'fifo.md'), 'utf8');
const between = (text: string, first: string, last: string) => text.split(first)[1]?.split(last)[0] ?? '';
const SOLUTION = between(ASSIGNMENT, '```solution\n', '```');
const SLOW = { timeout: 60_000 };

const guide = (page: Page) => page.getByRole('region', { name: 'Guide', exact: true });
const button = (page: Page, name: string) => guide(page).getByRole('button', { name, exact: true });

test('a program is written, tested, kept, handed in and graded', async ({ page, cli }, info) => {
  test.setTimeout(240_000);
  const status = guide(page).getByRole('status');
  const runTests = async (programPart: string) => {
    await expect.poll(() => page.evaluate(() => JSON.stringify(window.lightcone.scenario())), SLOW).toContain(programPart);
    await page.getByRole('button', { name: 'Test', exact: true }).click();
  };
  await start(page);
  await openFile(page, 'fifo.md', ASSIGNMENT);
  await expect(code(page)).toContainText('deliver(text)', SLOW);
  await expect(status).toContainText('Not solved yet');

  await write(page, 'class Unfinished');
  await expect(page.locator('.code-error')).toContainText('SyntaxError');
  await button(page, 'Hand in').click();
  await expect(guide(page)).toContainText('included, but has not passed the tests');
  await button(page, 'Back').click();
  await expect(code(page), 'a text that does not load is kept').toContainText('class Unfinished');

  await write(page, SOLUTION);
  await runTests('self.waiting');
  await expect(status).toContainText('Done', SLOW);
  await expect(page).toHaveURL(/guide=/);
  await page.reload();
  await expect(status).toContainText('Done', SLOW);
  await expect(code(page)).toContainText('self.waiting');

  await write(page, `# Edited\n${SOLUTION}`);
  await expect(status).toContainText('The code has changed since it passed the tests.');
  await button(page, 'Hand in').click();
  await page.getByRole('textbox', { name: 'Your name' }).fill('Ada');
  const download = await downloadOf(page, () => button(page, 'Save answer file').click());
  const answer = info.outputPath('answers', 'ada.json');
  await download.saveAs(answer);
  writeFileSync(info.outputPath('answers', 'assignment.md'), ASSIGNMENT);
  expect(run(cli, ['grade', info.outputPath('answers'), '-o', '-'])).toContain('Ada,4,4,ada.json,');

  await openFile(page, 'ada.json', readFileSync(answer));
  await expect(page.locator('.notice')).toContainText('not counting 1 untested program');
  await expect(code(page)).toContainText('# Edited');
  await expect(status).toContainText('Not solved yet');
  await runTests('# Edited');
  await expect(status).toContainText('Done', SLOW);
});
