// Programs that hang or are slow leave the page usable, and lose nothing.
import type { Page } from '@playwright/test';
import { buildCli, run } from '../cli.ts';
import { code, open, write } from '../editor.ts';
import { expect, test } from '../fixtures.ts';
import { hash, load, ready, records, start } from '../helpers.ts';

const panel = (page: Page) => page.getByRole('region', { name: 'Program', exact: true });
const status = (page: Page) => panel(page).getByRole('status');
const prints = async (page: Page) => (await records(page, 'local')).map((record) => record.label);
const scenario = (program: string) => ({ format: 'lightcone/1', lab: 'program', setup: { program } });
const starting = (statement: string) => `import re\nclass Process:\n    def start(self):\n        ${statement}\n`;
const ENDLESS = `re.match('(?:a+)+b', 'a' * 99)`;
const STOPPED = 'exceeded the limit of 3 s for one operation';
const SLOW = { timeout: 90_000 };

test.describe.configure({ timeout: 180_000 });

for (const [place, program, line] of [
  ['a handler', starting(ENDLESS), 4],
  ['the module', `import re\n${ENDLESS}\nprint(1)\n`, 2],
] as const) {
  test(`a hang in ${place} is stopped in the background and not run on the next visit`, { tag: place === 'a handler' ? [] : ['@full'] }, async ({ page }) => {
    await open(page);
    await write(page, program);
    // A page that was frozen until the limit could not show this.
    await expect(status(page)).toHaveText(`Still running: line ${line} is slow.`, SLOW);
    await expect(status(page)).toHaveText(`Stopped: line ${line} ${STOPPED}.`, SLOW);
    await expect(page.locator('.error-line')).toContainText(ENDLESS);
    expect(await records(page, 'violation')).toEqual([]);

    await page.reload();
    await ready(page);
    await expect(status(page)).toHaveText('Not run: this program did not finish last time.');
    await expect(code(page)).toContainText(ENDLESS);
    await panel(page).getByRole('button', { name: 'Run program' }).click();
    await expect(status(page)).toContainText(STOPPED, SLOW);
    await write(page, starting('print("fixed")'));
    await expect.poll(() => prints(page), SLOW).toEqual(['fixed', 'fixed', 'fixed']);
  });

  test(`a link with a hang in ${place} opens with its code`, { tag: place === 'the module' ? [] : ['@full'] }, async ({ page }) => {
    await start(page, `#s=${encodeURIComponent(JSON.stringify(scenario(program)))}`);
    await expect(code(page)).toContainText(ENDLESS);
    await expect(status(page)).toHaveText(`Stopped: line ${line} ${STOPPED}.`, SLOW);
  });
}

test('a slow handler finishes in the background, and a program that reaches a limit gets an error', async ({ page }) => {
  const program = `PROCESSES = 1\n${starting('seen = []\n        for i in range(5000): i in seen or seen.append(i)\n        print(len(seen))')}`;
  await open(page);
  await write(page, program);
  await expect.poll(() => prints(page), SLOW).toEqual(['5000']);
  const result = JSON.parse(run(buildCli(), ['run', '-'], JSON.stringify(scenario(program)))) as { trace_hash: string };
  expect(await hash(page)).toBe(result.trace_hash);
  await page.reload();
  await ready(page);
  await expect.poll(() => prints(page), SLOW).toEqual(['5000']);

  await load(page, scenario(`${starting('pass')}    def go(self): bytes(10**9)\n`));
  const act = () => { window.lightcone.act({ request: { node: 'P1', op: 'go' } }); };
  await expect(page.evaluate(act)).rejects.toThrow('Stopped: line 5 exceeded the limit of 256 MB');

  await write(page, starting(`x = ${'['.repeat(30_000)}${']'.repeat(30_000)}`));
  await expect(status(page)).toContainText('nesting', SLOW);
  await write(page, starting('raise ValueError("<b>bold</b>")'));
  await expect(status(page)).toContainText('ValueError: <b>bold</b>', SLOW);
});
