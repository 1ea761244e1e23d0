// The Export dialog and its formats.
import type { Download, Locator, Page } from '@playwright/test';
import { execFileSync } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { expect, test } from '../fixtures.ts';
import { atEnd, downloadOf, isSmall, saveExport, text, trace } from '../helpers.ts';
import { chooseExport, headerCommand, openMoreExportOptions } from '../screen.ts';

function dialog(page: Page): Locator {
  return page.getByRole('dialog', { name: 'Export' });
}

async function open(page: Page): Promise<void> {
  await headerCommand(page, 'Export…');
  await expect(dialog(page)).toBeVisible();
}

async function pick(page: Page, ...names: string[]): Promise<void> {
  for (const name of names) await chooseExport(dialog(page), name);
}

async function saved(page: Page, ...names: string[]): Promise<Download> {
  await open(page);
  await pick(page, ...names);
  const download = await saveExport(page);
  await expect(dialog(page)).toHaveCount(0);
  return download;
}

/** Reads the width and height from a PNG header. */
function sizeOf(png: Buffer): [number, number] {
  expect([...png.subarray(0, 8)]).toEqual([0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a]);
  return [png.readUInt32BE(16), png.readUInt32BE(20)];
}

test('a PNG has the selected resolution, and a PDF has the selected width and real text', async ({ page }, info) => {
  await atEnd(page);
  const sizes: [number, number][] = [];
  for (const scale of ['1×', '4×']) {
    const download = await saved(page, 'PNG', 'Page, 170 mm', scale);
    const png = await readFile(await download.path());
    sizes.push(sizeOf(png));
    const pixelsPerMetre = png.readUInt32BE(png.indexOf('pHYs') + 4);
    expect(sizeOf(png)[0] / pixelsPerMetre).toBeCloseTo(0.17, 3);
  }
  const [one, four] = sizes as [[number, number], [number, number]];
  expect(one[0]).toBeGreaterThan(300);
  for (const i of [0, 1] as const) expect(Math.abs(four[i] - 4 * one[i])).toBeLessThanOrEqual(2);

  const download = await saved(page, 'PDF', 'Page, 170 mm');
  expect(download.suggestedFilename()).toBe('the-textbook-example-page.pdf');
  const bytes = await readFile(await download.path());
  expect(bytes.subarray(0, 5).toString()).toBe('%PDF-');
  expect(bytes.subarray(-7).toString()).toContain('%%EOF');
  // A width of 170 mm is 481.89 points.
  expect(bytes.toString('latin1')).toMatch(/\/MediaBox ?\[0 0 481\.89 /);
  const file = info.outputPath('x.pdf');
  await writeFile(file, bytes);
  let words: string;
  try {
    words = execFileSync('pdftotext', [file, '-'], { encoding: 'utf8' });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    return test.skip(true, 'pdftotext is not installed');
  }
  for (const word of ['P1', 'P2', 'P3', 'm1']) expect(words).toContain(word);
});

test('an SVG has the selected size, colours and caption, and plays without scripts if it is animated', async ({ page }) => {
  await atEnd(page);
  await open(page);
  await pick(page, 'SVG', 'Column, 85 mm', 'Dark');
  await dialog(page).getByRole('checkbox', { name: 'Link' }).check();
  const download = await saveExport(page);
  const svg = await text(download);
  const seen = await page.evaluate((source) => {
    const doc = new DOMParser().parseFromString(source, 'image/svg+xml');
    return {
      error: doc.querySelector('parsererror')?.textContent ?? null,
      width: doc.documentElement.getAttribute('width'),
      paper: doc.querySelector('svg > rect[fill]')?.getAttribute('fill'),
      text: [...doc.querySelectorAll('text')].map((t) => t.textContent).join(''),
    };
  }, svg);
  expect(seen).toMatchObject({ error: null, width: '85mm', paper: '#14171d' });
  expect(seen.text).toContain('Vector clocks.');
  expect(seen.text.replaceAll(' ', '')).toContain('#lab=vector-clocks&scenario=textbook');

  await open(page);
  await pick(page, 'Page, 170 mm');
  await openMoreExportOptions(dialog(page));
  await dialog(page).getByRole('checkbox', { name: 'Animated' }).check();
  const animated = await saveExport(page);
  const moved = await page.evaluate(async (source) => {
    const frame = document.body.appendChild(document.createElement('div'));
    frame.innerHTML = source;
    const svg = frame.querySelector('svg')!;
    const at = (seconds: number) => {
      svg.setCurrentTime(seconds);
      return [...svg.querySelectorAll('*')].map((e) => `${getComputedStyle(e).opacity} ${e.getBoundingClientRect().x}`).join();
    };
    svg.pauseAnimations();
    const seen = new Set([0.1, 1, 2, 3].map(at));
    const asks = svg.querySelectorAll('script, [href^="http"]').length;
    frame.remove();
    return [seen.size, asks];
  }, await text(animated));
  expect(moved).toEqual([4, 0]);
});

test("an export can be limited to a time range or an event's causes", async ({ page }) => {
  await atEnd(page);
  const all = await trace(page);
  await open(page);
  await pick(page, 'JSON lines', 'Time range');
  const save = dialog(page).getByRole('button', { name: 'Save file' });
  await dialog(page).getByLabel('From').fill('90');
  await dialog(page).getByLabel('To', { exact: true }).fill('40');
  await page.keyboard.press('Enter');
  await expect(save).toBeDisabled();
  await expect(dialog(page).getByRole('alert')).toHaveText('The range must end after it starts.');
  // Typing one character at a time must not reformat the field.
  await dialog(page).getByLabel('From').fill('');
  await dialog(page).getByLabel('From').pressSequentially('20.05');
  await expect(dialog(page).getByLabel('From')).toHaveValue('20.05');
  await dialog(page).getByLabel('From').fill('20');
  await page.keyboard.press('Enter');
  await expect(save).toBeEnabled();
  const download = await downloadOf(page, () => save.click());
  const ids = (source: string) => source.trimEnd().split('\n').map((line) => (JSON.parse(line) as { id: number }).id);
  const inside = all.filter((record) => record.at_us >= 20_000 && record.at_us <= 40_000);
  expect(ids(await text(download))).toEqual(inside.map((record) => record.id));
  await page.evaluate(() => window.lightcone.seek(12));
  await page.keyboard.press('n');
  const past = ids(await text(await saved(page, 'JSON lines', 'Causes of the selected event')));
  expect(past.length).toBeGreaterThan(1);
  expect(past.length).toBeLessThan(all.length);
});

test('the dialog traps focus, shows a preview and copies images and text', { tag: '@full-phone' }, async ({ page, context }) => {
  await context.grantPermissions(['clipboard-read', 'clipboard-write']);
  await atEnd(page);
  await page.keyboard.press('p');
  await open(page);
  const canvas = dialog(page).locator('canvas');
  const colours = () =>
    canvas.evaluate((c: HTMLCanvasElement) => {
      if (c.width === 0) return 0;
      const data = c.getContext('2d')!.getImageData(0, 0, c.width, c.height).data;
      const found = new Set<number>();
      for (let i = 0; i < data.length; i += 4) found.add((data[i]! << 16) | (data[i + 1]! << 8) | data[i + 2]!);
      return found.size;
    });
  await expect.poll(colours).toBeGreaterThan(10);
  const box = (await dialog(page).boundingBox())!;
  expect(box.x).toBeGreaterThanOrEqual(0);
  expect(box.x + box.width).toBeLessThanOrEqual(page.viewportSize()!.width);
  for (let i = 0; i < (isSmall(page) ? 5 : 30); i++) await page.keyboard.press('Tab');
  expect(await page.evaluate(() => document.activeElement === document.body || !!document.activeElement?.closest('dialog'))).toBe(true);
  await pick(page, 'LaTeX (TikZ)', 'Typst', 'PlantUML', 'CSV', 'ShiViz log');
  await expect(dialog(page).locator('pre')).toContainText('{"P');
  await page.keyboard.press('Escape');
  await expect(dialog(page)).toHaveCount(0);
  await open(page);
  await expect(dialog(page).locator('option', { hasText: 'Causes of the selected event' })).toBeAttached();

  await pick(page, 'Mermaid');
  await dialog(page).getByRole('button', { name: 'Copy as text' }).click();
  await expect(page.locator('.notice')).toContainText('Copied the text to the clipboard.');
  expect(await page.evaluate(() => navigator.clipboard.readText())).toMatch(/^%% Lightcone/);
  await open(page);
  await pick(page, 'PDF');
  await expect(dialog(page).getByRole('button', { name: 'Copy as text' })).toHaveCount(0);
  await dialog(page).getByRole('button', { name: 'Copy as image' }).click();
  await expect(page.locator('.notice')).toContainText('Copied the image to the clipboard.');
  const size = await page.evaluate(async () => {
    const [item] = await navigator.clipboard.read();
    const image = await createImageBitmap(await item!.getType('image/png'));
    return [image.width, image.height];
  });
  expect(Math.min(...size)).toBeGreaterThan(200);
});

test('d shows only the diagram, and d or Escape restores the panels', async ({ page }) => {
  await atEnd(page);
  const canvas = page.locator('#diagram');
  const others = page.locator('.top, .title-bar, .transport, .right, .views').filter({ visible: true });
  const before = await canvas.boundingBox();
  const hand = page.locator('.hand').first();
  const ring = await hand.boundingBox();
  await page.keyboard.press('d');
  await expect(others).toHaveCount(0);
  // The note on what is hidden stays.
  const [width, height] = [page.viewportSize()!.width, page.viewportSize()!.height - (await page.locator('.diagram-legend').boundingBox())!.height];
  await expect.poll(() => canvas.boundingBox()).toEqual({ x: 0, y: 0, width, height });
  // The canvas is repainted at its new size.
  await expect.poll(() => canvas.evaluate((c: HTMLCanvasElement) => c.height / devicePixelRatio)).toBe(height);
  await page.keyboard.press('Escape');
  await expect(others).not.toHaveCount(0);
  await expect.poll(() => canvas.boundingBox()).toEqual(before);
  await expect.poll(() => hand.boundingBox()).toEqual(ring);
  await page.keyboard.press('?');
  await expect(page.getByRole('dialog')).toContainText('show only the diagram');
});

test('a printout has a figure, caption and legend', async ({ page }, info) => {
  await atEnd(page);
  const paper = page.locator('#paper');
  const pdf = await page.pdf({ path: info.outputPath('print.pdf') });
  expect(pdf.subarray(0, 5).toString()).toBe('%PDF-');
  await expect(paper.locator('figure')).toHaveCount(0);
  // Simulate printing to inspect the print view.
  await page.evaluate(() => window.dispatchEvent(new Event('beforeprint')));
  await page.emulateMedia({ media: 'print' });
  await expect(paper.locator('svg')).toBeVisible();
  await expect(paper.locator('svg text').first()).toBeVisible();
  const texts = await paper.locator('text').allTextContents();
  expect(texts.join(' ')).toMatch(/Vector clocks\. .* Seed \d+\. .*#lab=vector-clocks&scenario=textbook/);
  expect(texts).toContain('Receive');
  expect(texts).not.toContain('Restart');
  await expect(page.locator('.page')).toBeHidden();
  await page.emulateMedia({ media: 'screen' });
  await page.evaluate(() => window.dispatchEvent(new Event('afterprint')));
  await expect(page.locator('.page')).toBeVisible();
});
