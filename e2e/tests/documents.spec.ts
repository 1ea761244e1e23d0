// Reports, and sheets for a class.
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { expect, test } from '../fixtures.ts';
import { atEnd, downloadOf, place, ready, records, start, text } from '../helpers.ts';
import { button, headerCommand } from '../screen.ts';

async function addRun(page: Page): Promise<void> {
  await headerCommand(page, 'Report');
  await button(page, 'Add the open run with its table').click();
  await page.getByText('Questions about its events').last().click();
}

async function saved(page: Page, name: string): Promise<string> {
  const download = await downloadOf(page, () => page.getByRole('button', { name }).click());
  return text(download);
}

test('a report answers questions, survives a reload and is saved with its link', async ({ page }) => {
  await atEnd(page);
  const receipts = await records(page, 'receive');
  for (const receipt of receipts.slice(-2)) {
    const { x, y } = await place(page, receipt.id);
    await page.mouse.click(x, y);
    await page.keyboard.down('Shift');
  }
  await page.keyboard.up('Shift');
  await addRun(page);
  const dialog = page.getByRole('dialog', { name: 'Report' });
  await dialog.getByRole('button', { name: 'Add question' }).click();
  await dialog.getByLabel('First event').selectOption({ index: 0 });
  await dialog.getByLabel('Second event').selectOption({ index: 1 });
  await expect(button(dialog, 'List events concurrent with a1')).toBeVisible();
  await dialog.getByRole('button', { name: 'Add question' }).click();
  await dialog.getByRole('textbox', { name: 'Your name' }).fill('Zoë 李 <b>');
  await page.keyboard.press('Escape');
  await expect(dialog).toHaveCount(0);
  await page.reload();
  await ready(page);
  await headerCommand(page, 'Report');
  await dialog.getByText('Questions about its events').click();
  await dialog.getByLabel('Appendix').selectOption('The figures’ scripts and links');
  await expect(dialog.getByRole('group').getByRole('listitem')).toContainText(['No, they are concurrent', 'Is a1 → a2? Yes.']);
  const preview = dialog.getByRole('region', { name: 'Preview' });
  await expect(preview).toContainText('Zoë 李 <b>');
  // Once in the figure and once in the table.
  await expect(preview.getByText('c3', { exact: true })).toHaveCount(2);
  const pdf = await saved(page, 'Save PDF');
  expect(pdf).toMatch(/\/URI \(http.*#lab=vector-clocks/);
  expect(pdf).toContain('/ImageMask true');
  expect(await saved(page, 'Save Markdown')).toMatch(/^PK.*report\.md.*figure-1\.svg/s);

  await page.keyboard.press('Escape');
  await start(page, '#lab=raft-lock');
  await addRun(page);
  await expect(preview.getByText('Figure 2.')).toBeAttached();
  await button(dialog, 'Add a paragraph before Figure 1').click();
  await page.keyboard.type('Figure 2 has an **election**.');
  await expect(preview).toContainText('Figure 2 has an');
  await button(dialog, 'Move Figure 2 up').click();
  await expect(button(dialog, 'Move Figure 1 up')).toBeFocused();
  await expect(dialog.getByRole('textbox', { name: 'Paragraph 1' })).toHaveValue('Figure 1 has an **election**.');
  await expect(preview).toContainText(/Figure 1\.\s*First election.*Figure 2\.\s*The textbook example/s);
});

test('a class gets a sheet each and one key from typed names, CSV or a workbook, and a wrong file loses nothing', async ({ page }) => {
  await start(page, '#lab=vector-clocks');
  await headerCommand(page, 'Exercise…');
  await page.getByRole('button', { name: 'Make sheets for a class…' }).click();
  const dialog = page.getByRole('dialog', { name: 'Sheets for a class' });
  await dialog.getByRole('button', { name: 'Add task' }).click();
  const task = dialog.getByRole('group', { name: 'Task 2' });
  await expect(task.getByRole('status')).toHaveCount(0);
  await task.getByRole('combobox', { name: 'Run' }).selectOption('The current run');
  await expect(task.getByRole('status')).toContainText('Every student gets the same run');
  await task.getByRole('spinbutton', { name: 'Points' }).fill('10');
  const names = dialog.getByRole('textbox', { name: 'Names' });
  await names.fill('Ada\nAda');
  await expect(dialog.getByRole('alert')).toContainText('line 2: Ada is listed twice');
  await names.fill('First name,Last name,ID,Team,Total\nBo,Li,501,4,80\nCy,Ng,502,4,80');
  await expect(dialog.getByRole('region', { name: 'Preview' })).toContainText('Seed 501');
  await dialog.getByRole('combobox', { name: 'Seed column' }).selectOption('Team');
  await expect(dialog).toContainText('Bo Li and Cy Ng have the same seed');
  const file = { name: 'class.csv', mimeType: 'text/csv', buffer: Buffer.from('\ufeffAda\t1\r\nZoë\t2', 'utf16le') };
  await dialog.getByLabel('Load names…').setInputFiles(file);
  await expect(dialog.getByRole('region', { name: 'Preview' })).toContainText('Seed 1 · 16 points in total');
  await dialog.getByLabel('Open sheet file…').setInputFiles(file);
  await expect(dialog.getByRole('alert')).toContainText('class.csv: ');
  expect(await saved(page, 'Key (CSV)')).toMatch(/\nAda,1,1,6,.*\nZoë,2,2,10,/s);
  expect(JSON.parse(await saved(page, 'Save sheet file')).seed, 'students cannot guess the seed').toBeGreaterThan(0);
  expect((await saved(page, 'Moodle XML')).match(/type="cloze"/g)).toHaveLength(4);
  expect(await saved(page, 'Save sheets (PDF)')).toMatch(/^%PDF/);

  const preview = dialog.getByRole('region', { name: 'Preview' });
  const load = (name: string, buffer: Buffer) => dialog.getByLabel('Load names…').setInputFiles({ name, mimeType: '', buffer });
  await dialog.getByLabel('Load names…').setInputFiles(join(import.meta.dirname, 'class.xlsx'));
  await expect(dialog).toContainText('Only the worksheet “Students” was read');
  await expect(dialog).toContainText('Line 3 is the header; using names from “Vorname” and “Name”, and seeds from “Matrikelnummer”; skipping line 6.');
  await expect(preview).toContainText('Jörg Müller');
  await expect(dialog.getByRole('alert')).toHaveCount(0);

  await load('old.xls', Buffer.from('d0cf11e0a1b11ae1', 'hex'));
  await expect(dialog.getByRole('alert')).toContainText('save it as .xlsx or CSV');
  expect(await saved(page, 'Key (CSV)')).toMatch(/\nJörg Müller,1234567,.*\nZoë Weiß,1234568,/s);

  await load('marks.csv', Buffer.from('Li,Bo,501,8.5\nNg,Cy,502,7'));
  await expect(dialog.getByRole('alert')).toContainText('the seed 8.5');
  await dialog.getByRole('combobox', { name: 'Name column' }).selectOption('Column 2');
  await dialog.getByRole('combobox', { name: 'Followed by' }).selectOption('Column 1');
  await dialog.getByRole('combobox', { name: 'Seed column' }).selectOption('Column 3');
  await expect(dialog).not.toContainText('Only the worksheet');
  expect(await saved(page, 'Key (CSV)')).toMatch(/\nBo Li,501,.*\nCy Ng,502,/s);
});
