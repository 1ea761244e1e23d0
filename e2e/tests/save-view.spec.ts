// Saving a lab panel as a standalone image.
import type { Page } from '@playwright/test';
import { readFile } from 'node:fs/promises';
import { expect, test } from '../fixtures.ts';
import { save, start, text, toEnd } from '../helpers.ts';
import { showView } from '../screen.ts';

/** Renders an SVG without the page's styles and returns its text and colour count. */
async function shown(page: Page, source: string): Promise<{ error: string | null; texts: (string | null)[]; colours: number; classes: number }> {
  return page.evaluate(async (svg) => {
    const doc = new DOMParser().parseFromString(svg, 'image/svg+xml');
    const image = new Image();
    image.src = `data:image/svg+xml;charset=utf-8,${encodeURIComponent(svg)}`;
    await image.decode();
    const canvas = document.createElement('canvas');
    [canvas.width, canvas.height] = [image.width, image.height];
    const ctx = canvas.getContext('2d')!;
    ctx.drawImage(image, 0, 0);
    const data = ctx.getImageData(0, 0, canvas.width, canvas.height).data;
    const colours = new Set<number>();
    for (let i = 0; i < data.length; i += 4) colours.add((data[i]! << 16) | (data[i + 1]! << 8) | data[i + 2]!);
    return {
      error: doc.querySelector('parsererror')?.textContent ?? null,
      texts: [...doc.querySelectorAll('text')].map((t) => t.textContent),
      colours: colours.size,
      classes: doc.querySelectorAll('[class]').length,
    };
  }, source);
}

for (const [lab, scenario, panel, words] of [
  ['vector-clocks', 'textbook', 'Cluster', ['P1', 'P2', 'P3']],
  ['queue', '', 'Ring', []],
] as [string, string, string, string[]][]) {
  test(`the ${panel} panel of ${lab} can be saved as SVG and PNG`, { tag: panel === 'Cluster' ? [] : '@full' }, async ({ page }) => {
    await start(page, `#lab=${lab}${scenario && `&scenario=${scenario}`}`);
    await toEnd(page);
    await showView(page, panel);
    const svg = await text(await save(page, `${panel} as SVG`));
    await page.keyboard.press('Escape');
    const seen = await shown(page, svg);
    expect(seen.error).toBeNull();
    expect(seen.classes).toBe(0);
    expect(seen.texts.join(' ')).toMatch(/\w/);
    for (const word of words) expect(seen.texts.join(' ')).toContain(word);
    expect(seen.colours).toBeGreaterThan(5);
    const bytes = await readFile(await (await save(page, `${panel} as PNG`)).path());
    expect([...bytes.subarray(0, 4)]).toEqual([0x89, 0x50, 0x4e, 0x47]);
    const width = Number(/ width="([\d.]+)"/.exec(svg)![1]);
    expect(Math.abs(bytes.readUInt32BE(16) - 2 * width)).toBeLessThanOrEqual(1);
  });
}
