// Figures in the export dialog and on paper.
import { readFileSync } from 'node:fs';
import { expect, test } from '../fixtures.ts';
import { saveExport, start } from '../helpers.ts';
import { chooseExport } from '../screen.ts';

test('a figure has the chosen steps, fills a slide and prints on one page', async ({ page }) => {
  await start(page, '#lab=raft-lock&scenario=leader-crash&t=0');
  const dialog = page.getByRole('dialog', { name: 'Export' });
  const open = async () => {
    await page.getByRole('button', { name: 'Export…' }).click();
  };
  const save = async () => {
    const file = await saveExport(page);
    return readFileSync(await file.path(), 'utf8');
  };
  await open();
  for (const name of ['SVG', 'From … to']) await chooseExport(dialog, name);
  await dialog.getByLabel('From step').selectOption({ index: 1 });
  const [title, button] = await Promise.all([dialog.getByRole('heading', { name: 'Export' }).boundingBox(), dialog.getByRole('button', { name: 'Save file' }).boundingBox()]);
  expect(title!.y, 'the form comes before its buttons').toBeLessThan(button!.y);
  const part = await save();
  expect(part).toContain('The heartbeats stop');
  expect(part).not.toContain('>The leader, S1, crashes');
  await open();
  expect(await save(), 'the next export has all steps again').toContain('>The leader, S1, crashes');

  await open();
  for (const name of ['Slide, 16:9', 'PNG', '1×']) await chooseExport(dialog, name);
  const file = await saveExport(page);
  const png = readFileSync(await file.path());
  expect(png.readUInt32BE(16)).toBeGreaterThanOrEqual(1920);
  expect(png.readUInt32BE(20)).toBeGreaterThanOrEqual(1080);

  await start(page, '#lab=zk-lock&scenario=herd&t=0');
  await expect(page.getByRole('button', { name: /^Lab: ZooKeeper/ })).toBeVisible();
  for (const paper of [{ format: 'A4' }, { format: 'Letter', landscape: true }]) {
    expect((await page.pdf(paper)).toString('latin1').match(/\/Type \/Page\b/g)).toHaveLength(1);
  }
});
