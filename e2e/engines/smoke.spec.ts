// Smoke tests in Firefox and WebKit; all other tests run only in Chromium. The tests share one page per engine.
import { test as base, expect } from '@playwright/test';
import { buildCli, protocolLabs, run as runCli } from '../cli.ts';
import { SITE_FOLDER } from '../fixtures.ts';
import '../helpers.ts';
import { serve, type Site } from '../site.ts';
import { program, start, type Engine } from './engine.ts';

interface Place {
  x: number;
  y: number;
}

const test = base.extend<object, { engine: Engine; site: Site; cli: string }>({
  engine: [
    async ({}, use, info) => {
      const engine = await start(info.project.name);
      await use(engine);
      await engine.close();
    },
    { scope: 'worker', timeout: 120_000 },
  ],
  site: [
    async ({}, use) => {
      const site = await serve(SITE_FOLDER);
      await use(site);
      await site.close();
    },
    { scope: 'worker' },
  ],
  cli: [async ({}, use) => use(buildCli()), { scope: 'worker', timeout: 900_000 }],
});

test.describe.configure({ mode: 'default' });
test.beforeEach(({}, info) => {
  test.skip(program(info.project.name) === undefined, `${info.project.name} is not installed`);
});

/** Loads a fresh page and waits for the simulator. */
async function open(engine: Engine, site: Site, hash: string): Promise<void> {
  await engine.open('about:blank');
  await engine.open(site.url + hash);
  await expect
    .poll(() => engine.run(() => window.lightcone?.version !== undefined && !!document.querySelector('.page')), { timeout: 60_000 })
    .toBe(true);
}

/** The centre of the first clickable element that matches `selector` and, if given, has `name` as its label or text. */
function find(selector: string, name: string | null): Place | null {
  for (const e of document.querySelectorAll<HTMLElement>(selector)) {
    const called = [e.getAttribute('aria-label'), e.textContent?.trim()];
    if (name !== null && !called.includes(name)) continue;
    const box = e.getBoundingClientRect();
    const at = { x: box.x + box.width / 2, y: box.y + box.height / 2 };
    // An element on top would intercept the click.
    if (box.width > 0 && box.height > 0 && e.contains(document.elementFromPoint(at.x, at.y))) return at;
    // For the next attempt. Scroll only if necessary, since WebKit may undo it before the click arrives.
    e.scrollIntoView({ block: 'center' });
  }
  return null;
}

async function click(engine: Engine, selector: string, name: string | null = null, finger = false): Promise<void> {
  let at: Place | null = null;
  await expect.poll(async () => (at = await engine.run(find, selector, name)), { message: `${selector} ${name}` }).not.toBeNull();
  await engine.click(at!.x, at!.y, finger);
}

/** On a busy machine, a form can still move between finding an element and clicking it. */
async function clickUntil(engine: Engine, selector: string, name: string, isDone: () => Promise<boolean>): Promise<void> {
  await expect(async () => {
    if (!(await isDone())) await click(engine, selector, name);
    await expect.poll(isDone, { timeout: 5_000 }).toBe(true);
  }).toPass();
}

function text(engine: Engine, selector: string): Promise<string> {
  return engine.run((s) => document.querySelector(s)?.textContent ?? '', selector);
}

test('every lab produces the same trace as the command line', async ({ engine, site, cli }) => {
  test.setTimeout(300_000);
  const labs = protocolLabs(cli);
  expect(labs.length).toBeGreaterThan(7);
  for (const lab of labs) {
    const scenario = `${lab.id}/${lab.scenarios[0]!.id}`;
    await open(engine, site, `#lab=${lab.id}&scenario=${lab.scenarios[0]!.id}`);
    await engine.press('End');
    const native = JSON.parse(runCli(cli, ['run', scenario])) as { trace_hash: string };
    await expect.poll(() => engine.run(() => window.lightcone.hash()), { message: scenario }).toBe(native.trace_hash);
  }
});

test('playback, requests, keyboard stepping and touch work', async ({ engine, site }) => {
  await open(engine, site, '#lab=vector-clocks&scenario=textbook');
  // Playback starts automatically.
  await expect.poll(() => engine.run(() => window.lightcone.frame().at_us)).toBeGreaterThan(0);
  await engine.press('Home');
  await expect.poll(() => text(engine, '.now')).toBe('0 ms');
  const position = () => engine.run(() => window.lightcone.frame().position);
  const first = await position();
  await engine.press('.');
  await expect.poll(position).toBeGreaterThan(first);
  const second = await position();
  await engine.press(',');
  await expect.poll(position).toBeLessThan(second);
  await engine.press('End');
  const before = await engine.run(() => window.lightcone.trace().length);
  await click(engine, '.request-picker > button', 'Choose a request');
  await click(engine, '.request-picker .drop button', 'P1: send hello to P2');
  await expect.poll(() => engine.run(() => window.lightcone.trace().length)).toBeGreaterThan(before);
  await engine.press('Home');
  await engine.press('End');
  const mark = await engine.run(() => {
    const send = window.lightcone.trace().find((r) => r.kind === 'send')!;
    window.lightcone.seek(send.id);
    return new Promise<Place | null>((done) => {
      requestAnimationFrame(() => requestAnimationFrame(() => done(window.lightcone.locate(send.id))));
    });
  });
  await engine.click(mark!.x, mark!.y, true);
  await expect.poll(() => engine.run(() => location.hash)).toMatch(/&t=/);
  await expect.poll(() => text(engine, '.inspector .what')).toContain('send');
});

test('a figure is saved, and a link opens the same run', async ({ engine, site }) => {
  await open(engine, site, '#lab=causal-multicast');
  await engine.press('End');
  const svg = engine.run(
    () =>
      new Promise<string>((done) => {
        const make = URL.createObjectURL.bind(URL);
        URL.createObjectURL = (blob) => {
          void (blob as Blob).text().then(done);
          return make(blob);
        };
      }),
  );
  await click(engine, '.actions > button', 'Export…');
  await expect.poll(() => text(engine, 'dialog select[aria-label="Format"]')).toContain('SVG');
  await engine.run(() => {
    const list = document.querySelector<HTMLSelectElement>('dialog select[aria-label="Format"]')!;
    list.selectedIndex = [...list.options].findIndex((option) => option.text === 'SVG');
    list.dispatchEvent(new Event('change', { bubbles: true }));
  });
  await click(engine, 'dialog button', 'Save file');
  expect(await svg).toMatch(/^<svg [\s\S]*<text[\s\S]*P1[\s\S]*<\/svg>\s*$/);
  await engine.run(() => window.lightcone.act({ crash: { node: 'P2' } }));
  const seen = await engine.run(() => {
    window.lightcone.run();
    return { hash: window.lightcone.hash(), crashes: window.lightcone.trace().filter((r) => r.kind === 'crash').length };
  });
  expect(seen.crashes).toBe(1);
  // The URL updates with a delay, but the share button updates it at once.
  await click(engine, '.hamburger > button', '');
  await click(engine, '.actions .drop button', 'Copy link');
  await expect.poll(() => text(engine, '.notice')).toMatch(/link/i);
  const link = await engine.run(() => location.hash);
  await engine.run(() => localStorage.clear());
  await open(engine, site, link);
  await engine.run(() => window.lightcone.run());
  expect(await engine.run(() => window.lightcone.hash())).toBe(seen.hash);
});

test('a guide opens, and a background search finds a failing run', async ({ engine, site }) => {
  await open(engine, site, '#guide=raft-lock');
  await expect.poll(() => text(engine, 'section.guide')).not.toBe('');
  await open(engine, site, '#lab=total-order&scenario=concurrent');
  await engine.press('Home');
  // In maximised panels, the form needs no scrolling.
  await engine.press('w');
  await expect.poll(() => engine.run(() => !!document.querySelector('.page.whole'))).toBe(true);
  await click(engine, '.menus button', 'Tools');
  await click(engine, '.menus .drop button', 'Explore');
  const isUnfolded = () => engine.run(() => !!document.querySelector('.explore details.fold[open]'));
  await clickUntil(engine, '.explore summary', 'Choose rules, switches and faults', isUnfolded);
  const isTicked = () =>
    engine.run(() => [...document.querySelectorAll('.explore label')].some((e) => e.textContent === 'no acks' && e.querySelector('input')!.checked));
  await clickUntil(engine, '.explore label', 'no acks', isTicked);
  await click(engine, '.explore button', 'Start');
  await expect.poll(() => text(engine, '.explore .result'), { message: 'The click starts a search.' }).not.toBe('');
  await expect.poll(() => text(engine, '.explore .came'), { timeout: 60_000 }).toMatch(/^Run [\d,]+ violates a rule\.$/);
  // The layout is stored, and the tests share one page.
  await engine.run(() => localStorage.clear());
});
