// Checks the Mermaid export with Mermaid itself.
import { readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { Page } from '@playwright/test';
import { protocolLabs, run } from '../cli.ts';
import { expect, test } from '../fixtures.ts';

interface Mermaid {
  initialize(options: object): void;
  parse(text: string): Promise<{ diagramType: string }>;
  render(id: string, text: string): Promise<{ svg: string }>;
}

declare const mermaid: Mermaid;

// Text with special meaning in Mermaid, HTML or formulas.
const TEXTS = ['a;b #1 %% end', '<b>bold</b> & "so"', 'wrap: -->> $$x^2$$', 'end\nNote over P1: no'];

async function withMermaid(page: Page): Promise<void> {
  // A shared page has a content security policy.
  await page.goto('about:blank');
  await page.setContent('<main></main>');
  await page.addScriptTag({ path: createRequire(import.meta.url).resolve('mermaid/dist/mermaid.min.js') });
  await page.evaluate(() => mermaid.initialize({ startOnLoad: false, maxTextSize: 1e7 }));
}

test('Mermaid reads a run of every lab as a sequence diagram', { tag: '@full' }, async ({ page, cli }, info) => {
  await withMermaid(page);
  const labs = protocolLabs(cli);
  expect(labs.length).toBeGreaterThan(7);
  for (const { id, scenarios } of labs) {
    for (const [scenario, detail] of [[scenarios[0]!, 'overview'], [scenarios.at(-1)!, 'all']] as const) {
      const file = info.outputPath(`${id}-${scenario.id}.mmd`);
      run(cli, ['render', `${id}/${scenario.id}`, '-o', file, '--detail', detail]);
      const read = await page.evaluate((text) => mermaid.parse(text), readFileSync(file, 'utf8'));
      expect(read.diagramType, file).toBe('sequence');
    }
  }
});

test('Mermaid shows texts as they were typed', async ({ page, cli }, info) => {
  const send = (message: string, i: number) => ({
    at_ms: 10 + 40 * i,
    act: { request: { node: 'P1', op: 'send', args: { to: 'P2', message } } },
  });
  const scenario = { format: 'lightcone/1', lab: 'vector-clocks', seed: 1, acts: TEXTS.map(send), until_ms: 300 };
  const [source, file] = [info.outputPath('texts.json'), info.outputPath('texts.mmd')];
  writeFileSync(source, JSON.stringify(scenario));
  run(cli, ['render', source, '-o', file]);
  await withMermaid(page);
  const said = await page.evaluate(async (text) => {
    document.querySelector('main')!.innerHTML = (await mermaid.render('run', text)).svg;
    return [...document.querySelectorAll('.messageText')].map((element) => element.textContent);
  }, readFileSync(file, 'utf8'));
  expect(said).toHaveLength(TEXTS.length);
  for (const [i, text] of TEXTS.entries()) expect(said[i]!.replace(/\s+/g, ' ')).toContain(text.replace(/\s+/g, ' '));
  expect(await page.locator('main b').count(), 'text is not parsed as markup').toBe(0);
});
