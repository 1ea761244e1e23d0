// Exporting and reopening runs, and rejecting invalid files.
import type { Page } from '@playwright/test';
import { readFile } from 'node:fs/promises';
import { expect, test } from '../fixtures.ts';
import { atEnd, hash, openFile, save, saveExport, start, still, text, toEnd as seekToEnd } from '../helpers.ts';
import { button, chooseExport, headerCommand, openMoreExportOptions } from '../screen.ts';

async function toEnd(page: Page): Promise<string> {
  await seekToEnd(page);
  return hash(page);
}

/** Adds a crash, so that the run differs from every built-in scenario. Returns its hash. */
async function byHand(page: Page): Promise<string> {
  await atEnd(page);
  await page.evaluate(() => window.lightcone.seek(12));
  await page.evaluate(() => window.lightcone.act({ crash: { node: 'P2' } }));
  return toEnd(page);
}

test('Export… starts with the figure of the steps, and saves pictures at the chosen resolution', { tag: '@full-phone' }, async ({ page }) => {
  await still(page, 'intro');
  await headerCommand(page, 'Export…');
  const dialog = page.getByRole('dialog', { name: 'Export' });
  await expect(dialog.getByRole('button', { pressed: true })).toHaveText(['Diagram', 'All']);
  await expect(dialog.locator('figcaption')).toContainText(/170 × \d+ mm/);
  const controls = dialog.locator('a, button, input, select, summary, textarea, [tabindex]').filter({ visible: true });
  expect(await controls.count()).toBeLessThanOrEqual(16);
  await expect(dialog.getByRole('img', { name: 'Export preview' })).toBeVisible();
  const download = await saveExport(page);
  expect(download.suggestedFilename()).toBe('who-knows-what-page.png');
  // The same figure as SVG has text that can be read.
  const words = await page.evaluate(
    (source) => [...new DOMParser().parseFromString(source, 'image/svg+xml').querySelectorAll('text')].map((t) => t.textContent).join(''),
    await text(await save(page, 'SVG')),
  );
  const file = new URL('../../core/labs/vector-clocks/src/scenarios/intro.json', import.meta.url);
  const { steps } = JSON.parse(await readFile(file, 'utf8')) as { steps: { says: string }[] };
  expect(steps.length).toBeGreaterThan(2);
  for (const { says } of steps) expect(words.replaceAll(' ', '')).toContain(says.replaceAll(' ', ''));

  await atEnd(page);
  await headerCommand(page, 'Export…');
  for (const name of ['PNG', 'Visible part', 'As on screen', '2×']) await chooseExport(dialog, name);
  for (const name of ['Title', 'Settings', 'Sentences']) await dialog.getByRole('checkbox', { name }).uncheck();
  const png = await saveExport(page);
  expect(png.suggestedFilename()).toBe('the-textbook-example.png');
  const bytes = await readFile(await png.path());
  expect([...bytes.subarray(0, 8)]).toEqual([0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a]);
  const seen = await page.evaluate(async (base64) => {
    const blob = await (await fetch(`data:image/png;base64,${base64}`)).blob();
    const image = await createImageBitmap(blob);
    const canvas = document.createElement('canvas');
    [canvas.width, canvas.height] = [image.width, image.height];
    const ctx = canvas.getContext('2d')!;
    ctx.drawImage(image, 0, 0);
    const data = ctx.getImageData(0, 0, image.width, image.height).data;
    const colours = new Set<number>();
    for (let i = 0; i < data.length; i += 4) colours.add((data[i]! << 16) | (data[i + 1]! << 8) | data[i + 2]!);
    const on = document.querySelector<HTMLCanvasElement>('#diagram')!;
    return { w: image.width, h: image.height, on: [on.clientWidth, on.clientHeight], colours: colours.size };
  }, bytes.toString('base64'));
  expect([seen.w, seen.h]).toEqual(seen.on.map((n) => 2 * n));
  expect(seen.colours).toBeGreaterThan(20);
});

test('a figure that is too tall for half a page says so, and its PDF has several pages', async ({ page }) => {
  await start(page, '#lab=raft-lock&scenario=figure-8');
  await headerCommand(page, 'Export…');
  const dialog = page.getByRole('dialog', { name: 'Export' });
  for (const name of ['Half page', 'Down']) await chooseExport(dialog, name);
  await expect(dialog.locator('figcaption')).toContainText(/The figure is \d+ mm tall, which is more than 120 mm; step.* would fit/);
  await chooseExport(dialog, 'PDF');
  const download = await saveExport(page);
  expect(download.suggestedFilename()).toBe('figure-8-a-to-d-half.pdf');
  expect((await text(download)).match(/\/MediaBox/g)?.length).toBeGreaterThan(1);
});

test('text is copied without the clipboard interface, which only HTTPS sites have', async ({ page, context }) => {
  await context.grantPermissions(['clipboard-read']);
  await start(page, '#lab=raft-lock&scenario=intro');
  const clipboard = await page.evaluateHandle(() => {
    const hidden = navigator.clipboard;
    Object.defineProperty(navigator, 'clipboard', { value: undefined });
    return hidden;
  });
  await headerCommand(page, 'Export…');
  const dialog = page.getByRole('dialog', { name: 'Export' });
  await openMoreExportOptions(dialog);
  for (const [name, opening] of [['LaTeX figure', /^% Needs/], ['Numbered list', /^1\. S1/]] as const) {
    await button(dialog, name).click();
    await expect.poll(() => clipboard.evaluate((hidden) => hidden.readText())).toMatch(opening);
  }
});

test('words are changed by a click in the preview, and the sentences are copied as a list', async ({ page, context }) => {
  await context.grantPermissions(['clipboard-read', 'clipboard-write']);
  await start(page, '#lab=raft-lock&scenario=intro');
  await headerCommand(page, 'Export…');
  const dialog = page.getByRole('dialog', { name: 'Export' });
  const picture = dialog.locator('.words');
  const frame = (await dialog.locator('.figure-frame').boundingBox())!;
  const box = (await picture.boundingBox())!;
  expect(box.y + box.height, 'the whole figure is in view').toBeLessThanOrEqual(frame.y + frame.height);
  // The title starts in the corner.
  await picture.click({ position: { x: 0.04 * box.width, y: 0.012 * box.width } });
  const field = dialog.locator('.phrase-editor').getByRole('textbox');
  await expect(field).toBeFocused();
  await page.keyboard.press('Escape');
  await expect(field).toHaveCount(0);
  await picture.click({ position: { x: 0.04 * box.width, y: 0.012 * box.width } });
  await field.fill('Pemilihan <pertama>');
  await page.keyboard.press('Enter');
  await expect(field).toHaveCount(0);

  await openMoreExportOptions(dialog);
  await dialog.getByText('All words', { exact: true }).click();
  const leader = dialog.getByRole('textbox', { name: 'Leader, term 1', exact: true });
  await leader.fill('Pemimpin, periode 2');
  await leader.press('Enter');
  await expect(dialog.getByRole('alert')).toContainText('cannot be changed');
  await leader.fill('Pemimpin, periode 1');
  await leader.press('Enter');
  await expect(dialog.getByRole('textbox', { name: 'Candidate, term 1', exact: true })).toHaveValue('Candidate, periode 1');

  await button(dialog, 'Numbered list').click();
  await expect(dialog.getByRole('status')).toContainText('Copied the sentences');
  const html = await page.evaluate(async () => (await (await navigator.clipboard.read())[0]!.getType('text/html')).text());
  expect(html).toMatch(/<ol.*<li.*periode 1/s);
  await chooseExport(dialog, 'SVG');
  const download = await saveExport(page);
  const svg = await text(download);
  for (const words of ['>Pemimpin', '>Candidate, periode 1<', '>Pemilihan &lt;pertama&gt;<']) expect(svg).toContain(words);
});

test('a run is saved in several formats, and files open from the menu or by a drop', { tag: '@full-phone' }, async ({ page }) => {
  const before = await byHand(page);
  const download = await save(page, 'SVG', 'Visible part', 'As on screen', 'Print');
  expect(download.suggestedFilename()).toBe('a-crash.svg');
  const svg = await text(download);
  const parsed = await page.evaluate((source) => {
    const doc = new DOMParser().parseFromString(source, 'image/svg+xml');
    return {
      error: doc.querySelector('parsererror')?.textContent ?? null,
      texts: [...doc.querySelectorAll('text')].map((t) => t.textContent),
      lines: doc.querySelectorAll('line').length,
      scenario: doc.querySelector('#lightcone-scenario')?.textContent ?? '',
    };
  }, svg);
  expect(svg, 'the print theme has no colours').not.toMatch(/#(?!(..)\1\1)[0-9a-f]{6}/);
  expect(parsed.error).toBeNull();
  expect(parsed.texts).toEqual(expect.arrayContaining(['P1', 'P2', 'P3', expect.stringMatching(/^m\d$/)]));
  expect(parsed.lines).toBeGreaterThan(10);
  expect((JSON.parse(parsed.scenario) as { acts: unknown[] }).acts).toHaveLength(10);
  expect((await save(page, 'JSON lines', 'Whole run')).suggestedFilename()).toBe('a-crash.jsonl');
  expect((await save(page, 'Scenario')).suggestedFilename()).toBe('a-crash.lightcone.json');

  // A corrected file can be opened under the same name.
  await openFile(page, 'mine.json', '{');
  await expect(page.locator('.notice.bad')).toBeVisible();
  await openFile(page, 'mine.json', JSON.stringify({ format: 'lightcone/1', lab: 'vector-clocks', title: 'Put right' }));
  await expect(button(page, /^Scenario: /)).toHaveText(/Put right/);
  await expect(page.locator('.notice.bad')).toHaveCount(0);
  await expect(page.locator('.drop:visible')).toHaveCount(0);

  await page.evaluate((source) => {
    const data = new DataTransfer();
    data.items.add(new File([source], 'x.svg', { type: 'image/svg+xml' }));
    document.querySelector('#diagram')!.dispatchEvent(new DragEvent('drop', { dataTransfer: data, bubbles: true, cancelable: true }));
  }, svg);
  await expect(button(page, /^Scenario: /)).toHaveText('A crash');
  await expect.poll(() => hash(page)).toBe(before);

  for (const format of ['PNG', 'PDF']) {
    const figure = await save(page, format);
    await openFile(page, 'other.json', JSON.stringify({ format: 'lightcone/1', lab: 'vector-clocks', title: 'Other' }));
    await expect(button(page, /^Scenario: /)).toHaveText(/Other/);
    await openFile(page, figure.suggestedFilename(), await readFile(await figure.path()));
    await expect.poll(() => hash(page)).toBe(before);
  }
});
