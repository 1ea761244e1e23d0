// The lab that runs Python: the editor, errors, links, the gallery and the guide.
import type { Page } from '@playwright/test';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildCli, run } from '../cli.ts';
import { expect, test } from '../fixtures.ts';
import { hash, load, openFile, picture, place, ready, records, start, text, toEnd } from '../helpers.ts';
import { chooseLab, expandSection, openTool } from '../screen.ts';

const PROGRAMS = join(import.meta.dirname, '..', '..', 'programs');
const FIRST = readFileSync(join(PROGRAMS, 'first.py'), 'utf8');
const panel = (page: Page) => page.getByRole('region', { name: 'Program', exact: true });
const code = (page: Page) => page.getByRole('textbox', { name: 'Python code' });
const button = (page: Page, name: string) => panel(page).getByRole('button', { name, exact: true });
const labels = async (page: Page, kind: string) => (await records(page, kind)).map((record) => record.label);
const scenario = (program: string) => ({ format: 'lightcone/1', lab: 'program', setup: { program } });
const starting = (statement: string) => `PROCESSES = 1\nclass Process:\n    def start(self):\n        ${statement}\n`;

test.describe.configure({ timeout: 120_000 });

async function open(page: Page): Promise<void> {
  await start(page, '#lab=program');
  await expect(code(page)).toContainText('Pass the ball');
}

async function fileCommand(page: Page, name: string): Promise<void> {
  await panel(page).getByRole('button', { name: /^File: / }).click();
  await button(page, name).click();
}

async function write(page: Page, program: string): Promise<void> {
  await code(page).press('ControlOrMeta+a');
  await page.keyboard.insertText(program);
}

test('the interpreter is only downloaded when the lab is opened', async ({ page }) => {
  const files: string[] = [];
  page.on('request', (request) => request.url().includes('/python/') && files.push(request.url()));
  await start(page);
  expect(files).toEqual([]);
  await chooseLab(page, 'Your own protocol');
  await expect.poll(() => labels(page, 'local'), { timeout: 60_000 }).toContain('thanks, P1');
  expect(files.filter((file) => file.endsWith('.wasm'))).toHaveLength(1);
});

test('a link to a program downloads the interpreter together with the page, and shows progress', async ({ page }) => {
  const gate = async (files: string) => {
    let release = () => {};
    const released = new Promise<void>((resolve) => { release = resolve; });
    await page.route(files, async (route) => { await released; await route.continue(); });
    return release;
  };
  const [sendPage, sendInterpreter] = [await gate('**/*_bg.wasm'), await gate('**/python/*.wasm')];
  const requests: string[] = [];
  page.on('request', (request) => /python-\w+\.wasm$/.test(request.url()) && requests.push(request.url()));
  await page.goto('./#lab=program/paxos', { waitUntil: 'commit' });
  const progress = page.getByRole('progressbar', { name: 'Loading Python…' });
  await expect(progress).toBeVisible();
  await expect.poll(() => requests).toHaveLength(1);
  const bar = await progress.elementHandle();
  sendPage();
  sendInterpreter();
  await expect(code(page)).toContainText('Paxos', { timeout: 60_000 });
  await expect(progress).toHaveCount(0);
  expect([await bar?.evaluate((element: HTMLProgressElement) => element.value), requests.length]).toEqual([1, 1]);
});

test('an edit reruns the same actions and keeps the old run', { tag: '@phone' }, async ({ page }) => {
  await open(page);
  await page.evaluate(() => {
    window.lightcone.run(110);
    window.lightcone.act({ crash: { node: 'P2' } });
  });
  await write(page, FIRST.replace('thanks,', 'got it from'));
  await expect.poll(() => labels(page, 'local')).toEqual(['got it from P1', 'got it from P2', 'got it from P3']);
  expect(await records(page, 'crash')).toHaveLength(1);
  await button(page, 'Show changes').click();
  await expect(page.locator('.cm-deletedChunk')).toContainText('thanks,');
  await page.keyboard.press('[');
  await expect.poll(() => labels(page, 'local')).toContain('thanks, P1');
  await expect(button(page, 'Change it')).toBeVisible();
});

test('typing indents, undoes and does not trigger shortcuts', async ({ page }) => {
  await open(page);
  await fileCommand(page, 'New program');
  await code(page).press('ControlOrMeta+End');
  await page.keyboard.press('Tab');
  await page.keyboard.type('def twice(self):\nprint("two")');
  await expect(page.getByRole('combobox', { name: 'Request' })).toContainText('P1: twice');
  expect(await labels(page, 'crash')).toEqual([]);
  await expect(page.locator('html')).toHaveAttribute('data-theme', 'light');
  await page.keyboard.press('ControlOrMeta+z');
  await expect(code(page)).not.toContainText('print("two")');
  await page.keyboard.press('Escape');
  await page.keyboard.press('Tab');
  await expect(code(page)).not.toBeFocused();
});

test('a syntax error is marked, keeps the run and survives a reload', async ({ page }) => {
  await open(page);
  await toEnd(page);
  const before = await hash(page);
  await write(page, FIRST.replace('def start(self):', 'def start(self)'));
  await expect(page.locator('.code-error')).toContainText('SyntaxError');
  expect(await hash(page)).toBe(before);
  await page.reload();
  await ready(page);
  await expect(page.locator('.error-line')).toHaveText('def start(self)');
});

test('endless loops, deep recursion and huge values leave the page usable', async ({ page }) => {
  await open(page);
  const mistakes = [
    ['while True: pass', 'TimeoutError'],
    ['self.start()', 'RecursionError'],
    ['"x".ljust(2_000_000_000)', 'limit of 256 MB'],
    ['raise ValueError("<b>bold</b>")', 'ValueError: <b>bold</b>'],
    [`x = ${'['.repeat(30_000)}${']'.repeat(30_000)}`, 'nesting'],
  ] as const;
  for (const [statement, error] of mistakes) {
    await write(page, starting(statement));
    await expect(panel(page).getByRole('status')).toContainText(error, { timeout: 40_000 });
  }
  await write(page, starting('print("fine")'));
  await expect.poll(() => labels(page, 'local')).toEqual(['fine']);
});

test('events and lines highlight each other', async ({ page }) => {
  await open(page);
  await toEnd(page);
  const before = await picture(page);
  await page.locator('.cm-line', { hasText: 'def on_ball' }).click();
  await expect.poll(() => picture(page)).not.toBe(before);
  const at = await place(page, (await records(page, 'send'))[1]!.id);
  await page.mouse.click(at.x, at.y);
  await expect(page.locator('.ran-line').first()).toContainText('def throw');
});

test('the help inserts examples, and links and files contain the result', async ({ page, browser }) => {
  await open(page);
  await button(page, 'Help').click();
  await panel(page).getByRole('button', { name: 'def greet(' }).click();
  await expect(page).toHaveURL(/n=edit/);
  const [download] = await Promise.all([page.waitForEvent('download'), fileCommand(page, 'Save')]);
  expect(await text(download)).toContain('\n    def greet(self');
  const other = await browser.newPage();
  await other.goto(page.url());
  await ready(other);
  await expect(other.getByRole('combobox', { name: 'Request' })).toContainText('greet');
  await other.close();
});

test('homework for anysystem opens from a file', async ({ page }) => {
  await start(page);
  await openFile(page, 'echo.py', `from anysystem import Message, Process
class Echo(Process):
    def __init__(self, name):
        self._name = name
    def on_local_message(self, msg, ctx):
        if msg.type == 'WHO':
            ctx.send_local(Message('ME', {'name': self._name}))
`);
  await panel(page).getByRole('textbox', { name: 'Arguments' }).first().fill('"Ada"');
  await button(page, 'Run these processes').click();
  await (await expandSection(page, 'Requests')).getByRole('button', { name: 'Send' }).click();
  await expect.poll(() => labels(page, 'reply')).toEqual(['ME(Ada)']);
});

test('the gallery opens algorithms and own programs', { tag: '@phone' }, async ({ page }) => {
  await open(page);
  await write(page, `"""Mine: a test."""\n${starting('print("mine")')}`);
  await expect.poll(() => labels(page, 'local')).toEqual(['mine']);
  const gallery = page.getByRole('dialog', { name: 'Gallery' });
  for (const name of ['Paxos', 'Mine']) {
    await chooseLab(page, 'Gallery…');
    await expect(gallery.locator('canvas[width]')).toHaveCount(40, { timeout: 60_000 });
    await gallery.getByRole('button', { name: new RegExp(`^${name}`) }).click();
    await expect(code(page)).toContainText(`${name}:`);
  }
});

test('the gallery can be searched by name, topic and author', { tag: '@phone' }, async ({ page }) => {
  await open(page);
  await chooseLab(page, 'Gallery…');
  const gallery = page.getByRole('dialog', { name: 'Gallery' });
  const [search, titles] = [gallery.getByRole('searchbox'), gallery.getByRole('listitem').locator('b')];
  for (const [query, found] of [['garcia molina', [/^Bully/]], ['elections ring', [/^Chang/]], ['zzz', []]] as const) {
    await search.fill(query);
    await expect(titles).toHaveText([...found]);
  }
  await expect(gallery.getByRole('status')).toHaveText('Nothing matches “zzz”.');
});

test('a broken assumption replaces the tick, and a missing process disables one scenario', async ({ page }) => {
  await open(page);
  const rule = 'def always_true(processes):\n    return True\n';
  await write(page, `FAULTS = []\n${starting('print("up")')}${rule}def scenario_big():\n    crash(1, "P9")\n`);
  await expect(panel(page)).toContainText('The scenario big is disabled by line');
  await page.evaluate(() => window.lightcone.act({ crash: { node: 'P1' } }));
  await expect(panel(page).getByRole('status')).toHaveText('The assumption “No process crashes” is broken. P1 crashes.');
});

test('each step of the guide has to pass before the next', async ({ page }) => {
  await open(page);
  await fileCommand(page, 'Build it yourself');
  const status = page.getByRole('region', { name: 'Build it yourself' }).getByRole('status');
  for (let step = 1; step <= 8; step++) {
    await expect(status).toContainText('Not yet');
    await button(page, 'Show solution').click();
    await expect(status).toContainText('All rules hold');
    if (step < 8) await button(page, 'Next step').click();
  }
});

test('the search finds a switch of a program', async ({ page }) => {
  await start(page, '#lab=program/ricart-agrawala');
  const explore = await openTool(page, 'Explore');
  await explore.getByRole('checkbox', { name: 'no defer' }).check();
  await explore.getByRole('button', { name: 'Start', exact: true }).click();
  await explore.getByRole('button', { name: 'Open the minimal example' }).click({ timeout: 90_000 });
  await expect(panel(page).getByRole('status')).toContainText('is violated');
});

test('programs have the same hash as on the command line', async ({ page }) => {
  test.slow();
  const cli = buildCli();
  const files = readdirSync(PROGRAMS).filter((name) => name.endsWith('.py'));
  const scenarios: unknown[] = files.flatMap((name) =>
    JSON.parse(run(cli, ['labs', join(PROGRAMS, name), '--json']))[0].scenarios.map((s: { scenario: unknown }) => s.scenario).slice(-2));
  scenarios.push(...[
    'import math, random; print({"a", 2**70, (1, "b")} | set(everybody), hash((me, 1.5, None)), self, 1.1 ** 7.3, math.exp(random.random()))',
    // More references to one object, and more objects of one class, than 15 bits can count.
    'self.log = [(None, i, str(i)) for i in range(40_000)]',
    'while True: self.n = 1',
    'print(1); self.start()',
  ].map((statement) => scenario(starting(statement))));
  await start(page);
  for (const one of scenarios) {
    await load(page, one);
    await page.evaluate(() => window.lightcone.run());
    expect(await hash(page)).toBe(JSON.parse(run(cli, ['run', '-'], JSON.stringify(one))).trace_hash);
  }
});

test.describe('offline', () => {
  test.use({ serviceWorkers: 'allow' });

  test('programs run once the lab has been opened', async ({ page, context }) => {
    const isStored = () => page.evaluate(async () => Boolean(await caches.match('python/editor.js')));
    await start(page);
    await page.evaluate(async () => void (await navigator.serviceWorker.ready));
    expect(await isStored()).toBe(false);
    await open(page);
    await expect.poll(isStored).toBe(true);
    await context.setOffline(true);
    await page.reload();
    await write(page, starting('print("offline")'));
    await expect.poll(() => labels(page, 'local')).toEqual(['offline']);
  });
});
