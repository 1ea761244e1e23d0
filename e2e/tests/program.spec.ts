// The lab that runs Python: the editor, errors, links, the gallery and the guide.
import type { Page } from '@playwright/test';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildCli, run } from '../cli.ts';
import { IS_FULL } from '../depth.ts';
import { code, open, write } from '../editor.ts';
import { expect, test } from '../fixtures.ts';
import { downloadOf, hash, load, openFile, picture, place, records, start, text, toEnd } from '../helpers.ts';
import { chooseLab, expandSection } from '../screen.ts';

const PROGRAMS = join(import.meta.dirname, '..', '..', 'programs');
const FIRST = readFileSync(join(PROGRAMS, 'first.py'), 'utf8');
const panel = (page: Page) => page.getByRole('region', { name: 'Program', exact: true });
const button = (page: Page, name: string) => panel(page).getByRole('button', { name, exact: true });
const labels = async (page: Page, kind: string) => (await records(page, kind)).map((record) => record.label);
const scenario = (program: string) => ({ format: 'lightcone/1', lab: 'program', setup: { program } });
const starting = (statement: string) => `PROCESSES = 1\nclass Process:\n    def start(self):\n        ${statement}\n`;

test.describe.configure({ timeout: 120_000 });

async function fileCommand(page: Page, name: string): Promise<void> {
  await panel(page).getByRole('button', { name: /^File: / }).click();
  await button(page, name).click();
}

test('an edit reruns the same actions and keeps the old run', { tag: '@only-phone' }, async ({ page }) => {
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

test('the editor indents, undoes, marks errors, inserts examples and saves the result', async ({ page }) => {
  await open(page);
  // Typing at the end of a line with an error must keep its line break.
  await write(page, 'class Process:\n    def ping(self)\n        x = 1\n');
  await button(page, 'Error on line 2').click();
  await expect(page.locator('.code-error')).toContainText('SyntaxError');
  await expect(page.locator('.error-line')).toHaveText('def ping(self)');
  await page.keyboard.type(':');
  await expect(page.locator('.request-picker')).toContainText('P1: ping');
  await expect(page.locator('.cm-line')).toHaveText(['class Process:', '    def ping(self):', '        x = 1', '']);

  await button(page, 'Help').click();
  await panel(page).getByRole('button', { name: 'def greet(' }).click();
  await expect(page.locator('.request-picker')).toContainText('greet');
  const download = await downloadOf(page, () => fileCommand(page, 'Save'));
  expect(await text(download)).toContain('\n    def greet(self');

  await fileCommand(page, 'New program');
  await expect(code(page)).not.toContainText('greet');
  await code(page).press('ControlOrMeta+End');
  await page.keyboard.press('Tab');
  await page.keyboard.type('def twice(self):\nprint("two")');
  await expect(page.locator('.request-picker')).toContainText('P1: twice');
  expect(await labels(page, 'crash')).toEqual([]);
  await expect(page.locator('html')).toHaveAttribute('data-theme', 'light');
  await page.keyboard.press('ControlOrMeta+z');
  await expect(code(page)).not.toContainText('print("two")');
  await page.keyboard.press('Escape');
  await page.keyboard.press('Tab');
  await expect(code(page)).not.toBeFocused();
});

test('endless loops, deep recursion and huge values leave the page usable', { tag: '@full' }, async ({ page }) => {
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
  await page.keyboard.press('Enter');
  await (await expandSection(page, 'Requests')).getByRole('button', { name: 'Send' }).click();
  await expect.poll(() => labels(page, 'reply')).toEqual(['ME(Ada)']);
});

test('the gallery can be searched, and opens algorithms and own programs', { tag: '@full-phone' }, async ({ page }) => {
  await open(page);
  await write(page, `"""Mine: a test."""\n${starting('print("mine")')}`);
  await expect.poll(() => labels(page, 'local')).toEqual(['mine']);
  const gallery = page.getByRole('dialog', { name: 'Gallery' });
  await chooseLab(page, 'Gallery…');
  // A lab has the picture of its start card. Each other thumbnail runs its program.
  await expect(gallery.locator('lab-thumbnail[drawn]')).toHaveCount(8);
  if (IS_FULL) await expect(gallery.locator('canvas[width]')).toHaveCount(32, { timeout: 60_000 });
  await expect(gallery.locator('canvas[width]').first()).toBeVisible();
  for (const [query, found] of [['garcia molina', [/^Bully/]], ['elections ring', [/^Chang/]], ['zzz', []]] as const) {
    await gallery.getByRole('searchbox').fill(query);
    await expect(gallery.getByRole('listitem').locator('b')).toHaveText([...found]);
  }
  await expect(gallery.getByRole('status')).toHaveText('Nothing matches “zzz”.');
  await gallery.getByRole('searchbox').fill('paxos');
  await gallery.getByRole('button', { name: /^Paxos/ }).click();
  await expect(page.getByRole('button', { name: 'Lab: Paxos' })).toBeVisible();
  await expect(panel(page)).toBeHidden();
  await page.getByRole('button', { name: 'Code', exact: true }).click();
  await expect(panel(page).getByRole('button', { name: 'File: paxos.py' })).toBeVisible();
  await chooseLab(page, 'Gallery…');
  await gallery.getByRole('button', { name: /^Mine/ }).click();
  await expect(code(page)).toContainText('Mine:');
});

test('the status names a broken assumption, an unchecked rule and the result of a step of the guide', async ({ page }) => {
  await open(page);
  const rule = 'def always_true(processes):\n    return True\n';
  await write(page, `FAULTS = []\n${starting('print("up")')}${rule}def scenario_big():\n    crash(1, "P9")\n`);
  await expect(panel(page)).toContainText('The scenario big is disabled by line');
  await page.evaluate(() => window.lightcone.act({ crash: { node: 'P1' } }));
  await expect(panel(page).getByRole('status')).toHaveText('The assumption “No process crashes” is broken. P1 crashes.');

  await fileCommand(page, 'New program');
  await expect(code(page)).toContainText('New program');
  await write(page, `HISTORY = 'register'\n${starting('pass')}    def read(self): reply(me)\nPROCESSES = 2\n`);
  await expect(panel(page).getByRole('status')).toContainText('“linearizable” is not checked');
  await expandSection(page, 'Rules');
  await expect(page.getByText('linearizable (not checked)')).toBeVisible();
  await page.evaluate(() => window.lightcone.act({ request: { node: 'P1', op: 'read' } }));
  await page.evaluate(() => window.lightcone.act({ request: { node: 'P2', op: 'read' } }));
  await expect(panel(page).getByRole('status')).toHaveText('The rule “linearizable” is violated.');

  await fileCommand(page, 'Build it yourself');
  const step = page.getByRole('region', { name: 'Build it yourself' });
  await expect(step.getByRole('status')).toContainText('Not yet');
  await expect(button(page, 'Next step')).toBeDisabled();
  await button(page, 'Show solution').click();
  await expect(step.getByRole('status')).toContainText('All rules hold');
  await button(page, 'Next step').click();
  await expect(step).toContainText(/^Step 2 of 8.*Not yet/s);
});

test('programs have the same hash as on the command line', async ({ page }) => {
  test.slow();
  const cli = buildCli();
  const files = IS_FULL ? readdirSync(PROGRAMS).filter((name) => name.endsWith('.py')) : ['first.py'];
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

test('the interpreter is only downloaded when the lab is opened, where events and lines highlight each other', async ({ page }) => {
  const files: string[] = [];
  page.on('request', (request) => request.url().includes('/python/') && files.push(request.url()));
  await start(page);
  expect(files).toEqual([]);
  await chooseLab(page, 'Your own protocol');
  await expect.poll(() => labels(page, 'local'), { timeout: 60_000 }).toContain('thanks, P1');
  expect(files.filter((file) => file.endsWith('.wasm'))).toHaveLength(1);

  await toEnd(page);
  const before = await picture(page);
  await page.locator('.cm-line', { hasText: 'def on_ball' }).click();
  await expect.poll(() => picture(page)).not.toBe(before);
  const at = await place(page, (await records(page, 'send'))[1]!.id);
  await page.mouse.click(at.x, at.y);
  await expect(page.locator('.ran-line').first()).toContainText('def throw');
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

test('beside the editor, a finished protocol offers a fresh run', async ({ page }) => {
  await start(page, '#lab=program/two-phase-commit');
  await page.getByRole('button', { name: 'Code', exact: true }).click();
  await expect(page.locator('.cm-editor')).toBeVisible({ timeout: 60_000 });
  await page.getByText('Keep sending requests').click();
  await expect(page.getByRole('button', { name: 'Start a fresh run' })).toBeVisible({ timeout: 60_000 });
});
