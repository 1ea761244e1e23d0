// Generated exercises, and the initial clocks that textbook exercises need.
import { expect, test } from '../fixtures.ts';
import { downloadOf, empty, start } from '../helpers.ts';
import { headerCommand, showSection } from '../screen.ts';

test('an exercise opens from a link, checks and explains answers, and saves its sheet', async ({ page }) => {
  await start(page, '#lab=causal-multicast&x=hold-back.2.7');
  const dialog = page.getByRole('dialog', { name: 'Exercise' });
  await expect(dialog.getByRole('heading', { name: 'The hold-back queue' })).toBeVisible();
  const fields = dialog.getByRole('textbox');
  await expect(fields).toHaveCount(6);
  await fields.first().fill('z');
  await dialog.getByRole('button', { name: 'Check' }).click();
  await expect(dialog.getByRole('status')).toHaveText('0 of 6 correct.');
  await dialog.getByRole('button', { name: 'Show answers' }).click();
  const answers = await dialog.getByText(/^The answer is .*\.$/).allTextContents();
  expect(answers).toHaveLength(6);
  for (const [i, answer] of answers.entries()) await fields.nth(i).fill(answer.slice('The answer is '.length, -1));
  await dialog.getByRole('button', { name: 'Check' }).click();
  await expect(dialog.getByRole('status')).toHaveText('6 of 6 correct.');
  const download = await downloadOf(page, () => dialog.getByRole('button', { name: 'Save sheet' }).click());
  expect(download.suggestedFilename()).toBe('causal-multicast-hold-back-2-7.pdf');
  const open = () => headerCommand(page, 'Exercise…');
  await dialog.getByRole('button', { name: 'Close' }).click();
  await expect(dialog).toHaveCount(0);
  await open();
  // Shortcuts must not reach the run behind the dialog.
  const acts = () => page.evaluate(() => (window.lightcone.scenario()['acts'] as unknown[]).length);
  const before = await acts();
  await dialog.getByRole('button', { name: 'Relation', exact: true }).press('1');
  await page.keyboard.press('Escape');
  await expect(dialog).toHaveCount(0);
  expect(await acts()).toBe(before);
  await open();
  await dialog.getByRole('button', { name: 'Relation', exact: true }).click();
  await dialog.getByRole('button', { name: '∥' }).first().click();
  await dialog.getByRole('button', { name: 'Check' }).click();
  await expect(dialog.getByRole('status')).toContainText('of 6 correct.');

  await page.goto('about:blank');
  await start(page, '#lab=vector-clocks&x=relation.2.7.e2');
  await expect(dialog.getByRole('textbox')).toHaveCount(6);
  for (const sign of ['->', '<-', '||']) {
    for (const field of await dialog.getByRole('textbox').all()) await field.fill(sign);
    await dialog.getByRole('button', { name: 'Check' }).click();
    await expect(dialog.getByRole('status')).toHaveText('2 of 6 correct.');
    await expect(dialog.getByText(/follow the path|No path along/)).toHaveCount(4);
  }
});

test('initial clocks can be set, and impossible ones are rejected', async ({ page }) => {
  await empty(page);
  const settings = await showSection(page, 'Settings');
  await page.getByTitle('Initial clocks').getByText('Edit as JSON').click();
  const clocks = settings.getByLabel('Clocks', { exact: true });
  await clocks.fill('{"P1": [4, 0, 2], "P3": [0, 0, 2]}');
  await clocks.press('Enter');
  await expect
    .poll(() => page.evaluate(() => window.lightcone.scenario()['setup']))
    .toMatchObject({ clocks: { P1: [4, 0, 2], P3: [0, 0, 2] } });
  const shown = () => page.evaluate(() => window.lightcone.frame().processes[0]!.fields.find((f) => f.name === 'clock')!.value);
  expect(await shown()).toBe('(4,0,2)');
  await clocks.fill('{"P1": [4, 1, 2]}');
  await clocks.press('Enter');
  await expect(page.getByText("P1's component for P2 is 1, but P2's own is only 0")).toBeVisible();
  expect(await shown()).toBe('(4,0,2)');
});
