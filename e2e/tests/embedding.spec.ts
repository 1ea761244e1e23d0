// Runs the example pages and scripts in docs/embedding.md and examples/embedding.
import type { Page } from '@playwright/test';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { SITE_FOLDER, expect, test as base } from '../fixtures.ts';
import { ready, trace } from '../helpers.ts';
import { serve, type Site } from '../site.ts';

interface Violation {
  rule: string;
  explain: string;
  events: number[];
}

const EXAMPLES = join(import.meta.dirname, '..', '..', 'examples', 'embedding');
const DOCUMENT = readFileSync(join(import.meta.dirname, '..', '..', 'docs', 'embedding.md'), 'utf8').replaceAll('\r\n', '\n');

/** The code blocks of one language in a section. */
function blocks(language: string, heading: string): string[] {
  const start = DOCUMENT.indexOf(`\n## ${heading}\n`);
  if (start < 0) throw new Error(`docs/embedding.md has no heading ${heading}`);
  const end = DOCUMENT.indexOf('\n## ', start + 1);
  const section = DOCUMENT.slice(start, end < 0 ? undefined : end);
  return [...section.matchAll(/^```(\w+)\n([^]*?)^```$/gm)].filter((m) => m[1] === language).map((m) => m[2]!);
}

function only(language: string, heading: string): string {
  const found = blocks(language, heading);
  if (found.length !== 1) throw new Error(`${heading} has ${found.length} blocks of ${language}`);
  return found[0]!;
}

/** Serves the documented page with the built site in a subfolder. */
const test = base.extend<object, { site: Site }>({
  site: [
    async ({}, use) => {
      const folder = mkdtempSync(join(tmpdir(), 'lightcone-embedding-'));
      cpSync(join(EXAMPLES, 'index.html'), join(folder, 'index.html'));
      cpSync(SITE_FOLDER, join(folder, 'lightcone'), { recursive: true });
      const site = await serve(folder);
      await use(site);
      await site.close();
      rmSync(folder, { recursive: true });
    },
    { scope: 'worker' },
  ],
});

test('the complete page loads a scenario, acts and reads the trace', async ({ page }) => {
  await page.goto('./');
  const [load, crash, read] = ['Send a message', 'Crash P2 before it arrives', 'What happened?'].map((name) =>
    page.getByRole('button', { name }),
  );
  const said = page.locator('#said');
  await expect(said).toHaveText('Ready.');
  await load!.click();
  await expect(said).toHaveText('1 message in transit');
  await crash!.click();
  await expect(said).toHaveText('P2 is down');
  await read!.click();
  await expect(said).toHaveText('lost: crashed');
  // The frame shows the same run.
  await expect(page.frameLocator('#lab').locator('#diagram')).toBeVisible();
  const inside = page.frames().find((frame) => frame.url().includes('/lightcone/'))!;
  expect(await inside.evaluate(() => window.lightcone.scenario()['title'])).toBe('A lost message');
  // Without the crash the message arrives.
  await load!.click();
  await read!.click();
  await expect(said).toHaveText('received after 50 ms');

  // The example that waits for a frame's simulator.
  const code = only('js', 'Waiting until it is ready');
  const version = await page.evaluate(
    (text) => new Function(`${text}; return lightconeIn(document.querySelector('iframe')).then((l) => l.version);`)(),
    code,
  );
  expect(version).toMatch(/^\d+\.\d+\.\d+$/);
});

test('the element example shows the current time', { tag: '@full' }, async ({ page, site }) => {
  const body = only('html', 'The custom element');
  await page.route('**/element.html', (route) => route.fulfill({ contentType: 'text/html', body }));
  await page.goto('./element.html');
  await expect(page.locator('#where')).toHaveText(/^40 of \d+ ms$/);
  await page.frameLocator('#run iframe').getByRole('slider', { name: 'Time' }).press('End');
  await expect(page.locator('#where')).toHaveText(/^(\d+(?:\.\d+)?) of \1 ms$/);
  expect(await page.locator('#run iframe').getAttribute('src')).toContain(`${site.url}lightcone/?embed=`);
});

/** Opens Lightcone without a host page. */
async function open(page: Page): Promise<void> {
  await page.goto('./lightcone/');
  await ready(page);
}

test('the API has the documented calls, output and errors', async ({ page }) => {
  await open(page);
  const examples = blocks('js', 'The calls');
  // Run them together, since later examples use earlier results.
  const said = await page.evaluate((code) => {
    const lines: unknown[] = [];
    new Function('console', code)({ log: (value: unknown) => lines.push(value) });
    return lines;
  }, examples.join('\n'));
  const [wrong, reason, down, hash, same, place] = said;
  expect(wrong).toMatch(/^\$\.setup\.processes: /);
  expect(reason).toBe('crashed');
  expect(down).toEqual(['P2']);
  expect(hash).toMatch(/^[0-9a-f]{16}$/);
  expect(same).toBe(true);
  expect(place === null || typeof (place as { x: number }).x === 'number').toBe(true);
  expect((await trace(page)).filter((record) => record.kind === 'refused')).toHaveLength(1);

  const there = await page.evaluate(() => Object.keys(window.lightcone).sort());
  const typed = /interface Lightcone \{([^]*?)\n\}/.exec(DOCUMENT)![1]!;
  const named = [...typed.matchAll(/^ {2}(\w+)[(:]/gm)].map((match) => match[1]!);
  expect(named.sort()).toEqual(there);
  const headings = [...DOCUMENT.matchAll(/^### `(\w+)\(/gm)].map((match) => match[1]!);
  expect([...headings, 'ready', 'version'].sort()).toEqual(named.sort());

  const message = (code: string) =>
    page.evaluate((text) => {
      try {
        new Function(text)();
        return null;
      } catch (error) {
        return (error as Error).message;
      }
    }, code);
  // Run to the end, so that playback cannot change the hash.
  const before = await page.evaluate(() => {
    window.lightcone.run();
    return window.lightcone.hash();
  });
  expect(await message('lightcone.load({ format: "lightcone/1", lab: "nothing" })')).toMatch(/^\$\.lab: /);
  expect(await message('lightcone.load()')).toContain('an object or its JSON text');
  expect(await message('lightcone.act({ crash: { node: "P99" } })')).toMatch(/^\$\.crash\.node: /);
  for (const wrong of ['-2', '1.5', '"x"', '']) {
    expect(await message(`lightcone.seek(${wrong})`)).toContain('seek takes an event id');
  }
  for (const fine of ['seek(-1)', 'seek(1e6)', 'run(-5)', 'locate(1e6)']) {
    expect(await message(`lightcone.${fine}`), fine).toBeNull();
  }
  expect(await page.evaluate(() => window.lightcone.hash()), 'what was open stays open').toBe(before);
});

test('a grader reads the violations of an assignment', { tag: '@full' }, async ({ page }) => {
  const file = join(EXAMPLES, 'grade.mjs');
  const { grade } = (await import(pathToFileURL(file).href)) as {
    grade(page: Page, scenario: unknown): Promise<Violation[]>;
  };
  await page.goto('./lightcone/');
  const assignment = (broken: string[]) => ({
    format: 'lightcone/1',
    lab: 'causal-multicast',
    setup: { broken },
    network: { delay_ms: { uniform: [5, 60] } },
    acts: [{ at_ms: 5, act: { workload: { op: 'multicast', nodes: ['P1', 'P2', 'P3'], count: 20, every_ms: 10 } } }],
    until_ms: 400,
  });
  expect(await grade(page, assignment([]))).toEqual([]);
  const [found] = await grade(page, assignment(['no-buffer']));
  expect(found!.rule).toBe('causal-order');
  expect(found!.explain).not.toBe('');
  expect(found!.events.length).toBeGreaterThan(0);
});

test('on a slow connection, every way of waiting for the simulator works', async ({ page }) => {
  let arrive = () => {};
  const arrived = new Promise<void>((done) => (arrive = done));
  await page.route(/\.wasm$/, (route) => arrived.then(() => route.fallback()));
  await page.goto('./lightcone/', { waitUntil: 'commit' });
  await page.waitForFunction(() => 'lightcone' in window);
  const waiting = await page.evaluateHandle(() => {
    const early = window.lightcone;
    early.load({ format: 'lightcone/1', lab: 'mesi' });
    const polls = async () => {
      while (!window.lightcone) await new Promise((done) => setTimeout(done, 10));
      return window.lightcone.scenario()['lab'];
    };
    return [polls(), early.ready.then(() => early.scenario()['lab']), Promise.resolve(early.scenario()).then((s) => s['lab'])];
  });
  arrive();
  expect(await waiting.evaluate((all) => Promise.all(all))).toEqual(['mesi', 'mesi', 'mesi']);
});
