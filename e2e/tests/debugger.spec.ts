// Debugging and testing a Python program: marks in the editor, variables, output, completion and the Test button.
import type { Locator, Page } from '@playwright/test';
import { clean } from '../axe.ts';
import { code, write } from '../editor.ts';
import { expect, test } from '../fixtures.ts';
import { clock, downloadOf, frames, hash, openFile, picture, place, records, start, text, toEnd } from '../helpers.ts';
import { button, choose, openTool, region } from '../screen.ts';

const VOTERS = `PROCESSES = 5
NETWORK = {"delay_ms": 10}
FAULTS = ["delay"]
class Process:
    def start(self):
        self.term, self.log = 1, []
    def ask(self, term):
        send("P2", "request", term=term)
    def on_request(self, sender, term):
        if term > self.term:
            self.term = term
            self.log += [(term, sender)] * 2
            print("votes for", sender, 10 // (term - 9))
        else:
            print("refuses", sender)
def always_short_log(processes):
    return all(len(p.log) < 99 for p in processes.values())
def scenario_votes():
    at(10, "P1", "ask", 2)
    at(40, "P3", "ask", 2)
    until(60)
`;
const FAILING = `${VOTERS}def scenario_ninth_term():\n    at(5, "P4", "ask", 3)\n    at(30, "P1", "ask", 9)\n`;

const variables = (page: Page): Locator => region(page, 'Variables');
const ranLines = (page: Page): Locator => page.locator('.ran-line');

test.describe.configure({ timeout: 180_000 });

async function open(page: Page, program: string): Promise<void> {
  await start(page);
  await openFile(page, 'voters.py', program);
  await expect(code(page)).toContainText('PROCESSES = 5', { timeout: 60_000 });
  await toEnd(page);
  await expect.poll(async () => (await records(page, 'receive')).length).toBe(2);
  await frames(page);
}

async function selectFirstReceive(page: Page): Promise<void> {
  const [receive] = await records(page, 'receive');
  if (!receive) throw new Error('the run has no receive');
  const { x, y } = await place(page, receive.id);
  await page.mouse.click(x, y);
  await expect(clock(page)).toHaveText('20 ms');
}

test('the debugger shows the handler of an event or a line, the history of a variable and completions', async ({ page }) => {
  await page.setViewportSize({ width: 1280, height: 720 });
  await open(page, VOTERS);
  await expect(region(page, 'Output').getByRole('row')).toHaveText([/Printed/, /P2 votes for P1/, /P2 refuses P3/]);
  await selectFirstReceive(page);
  await expect(page.locator('.line-note')).toHaveText(['sender P1, term 2', '2 > 1: true']);
  await expect(ranLines(page)).toHaveCount(5);
  await expect(page.locator('.skipped-line')).toHaveText(['else:', 'print("refuses", sender)']);
  await expect(variables(page).getByRole('row', { name: /^term/ }).getByRole('cell')).toHaveText(['1', '1 → 2', '1', '1', '1']);
  await expect(variables(page).locator('.new')).toHaveText(['2, P1', '2, P1']);
  await expect(region(page, 'Why?')).toContainText('P2 runs on_request, where term (2) is greater than self.term (1); term 1 → 2');
  await expect(variables(page).getByRole('columnheader', { name: 'P5' })).toBeInViewport({ ratio: 1 });
  await clean(page, 'the debugger');

  await page.locator('.cm-lineNumbers').getByText('15', { exact: true }).click();
  await expect(clock(page)).toHaveText('50 ms');
  await expect(ranLines(page).last()).toContainText('refuses');

  const before = await hash(page);
  await variables(page).getByRole('row', { name: /^term/ }).getByRole('cell').nth(1).click();
  await expect(variables(page).getByRole('row')).toHaveText([/Value/, /^01P2 starts$/, /^202P2 receives request\(term=2\) from P1$/]);
  const withoutBands = await picture(page);
  await button(variables(page), 'Draw as band').click();
  await expect.poll(() => page.evaluate(() => window.lightcone.frame().processes[1]?.band)).toMatchObject({ word: '2' });
  await expect.poll(() => picture(page)).not.toBe(withoutBands);
  expect(await hash(page)).toBe(before);
  await clean(page, 'the history of a variable');
  await button(variables(page), 'Go to last change').click();
  await expect(clock(page)).toHaveText('20 ms');
  await button(variables(page), 'Back').click();
  await expect(variables(page).getByRole('row', { name: /^term/ })).toContainText('1 → 2');

  await code(page).press('ControlOrMeta+End');
  for (const [typed, completed] of [['self.te', 'self.term'], ['\nevery', 'everybody']] as const) {
    await page.keyboard.type(typed);
    await page.getByRole('listbox', { name: 'Completions' }).getByRole('option').first().click();
    await expect(page.locator('.cm-line').last()).toHaveText(completed);
  }
  const download = await downloadOf(page, () => choose(page, /^File: /, 'Download stub file'));
  expect(download.suggestedFilename()).toBe('lightcone.pyi');
  expect(await text(download)).toContain('def send(');
});

test('a failed test opens its smallest run at the exception, and an edit makes the results out of date', async ({ page }) => {
  await open(page, FAILING);
  await button(page, 'Test').click();
  const tests = region(page, 'Tests');
  await expect(tests).toContainText('1 of 3 tests passed.', { timeout: 150_000 });
  await expect(tests.getByRole('img')).toHaveText(['✓', '✕', '✕']);
  await button(tests, 'Ninth term').click();
  await expect.poll(async () => (await records(page, 'request')).length).toBe(1);
  await expect(variables(page).getByRole('list', { name: 'Traceback' })).toHaveText('on_request, line 13: sender = P1, term = 9');
  await expect(variables(page).getByRole('row', { name: /^term/ })).toContainText('1 → 9');
  await expect(tests.getByRole('list', { name: 'How it happens' })).toContainText('P2 receives request(term=9) from P1 (term 1 → 9');
  await clean(page, 'the results of tests');
  const explore = await openTool(page, 'Explore');
  await button(explore, 'Start').click();
  await expect(button(explore, 'Open the minimal example')).toBeVisible({ timeout: 150_000 });
  await expect(explore).not.toContainText('Out of date');
  await write(page, FAILING.replace('10 // (term - 9)', '1'));
  await expect(tests).toContainText('Out of date');
  await expect(explore).toContainText('Out of date');
  await expect.poll(() => records(page, 'crash')).toEqual([]);
});

test('the list of tests is readable on every screen', { tag: ['@full', '@phone'] }, async ({ page }) => {
  await open(page, FAILING);
  await button(page, 'Test').click();
  await expect(button(region(page, 'Tests'), 'Ninth term')).toBeInViewport({ ratio: 1, timeout: 150_000 });
});

test('the debugger scrolls to the handler and the process that violated a rule', async ({ page }) => {
  await page.setViewportSize({ width: 1280, height: 720 });
  const wrappedLines = `# ${'a long comment '.repeat(11)}\n`.repeat(150);
  await open(page, VOTERS.replace('class ', `PROCESSES = 16\n${wrappedLines}class `).replace('"P2"', '"P16"').replace('< 99', '< 2'));
  await expect(ranLines(page).filter({ hasText: 'def on_request' })).toBeInViewport({ ratio: 0.9 });
  await expect(variables(page).getByRole('columnheader', { name: 'P16 at fault' })).toBeInViewport({ ratio: 0.9 });
});

test('a program from the gallery shows its bookkeeping only on request', async ({ page }) => {
  await start(page, '#lab=program/central-lock');
  await page.keyboard.press('End');
  const names = variables(page).getByRole('rowheader');
  await expect(names).toHaveText(['queue']);
  await variables(page).getByRole('button', { name: 'Show all variables' }).click();
  await expect(names).toContainText(['queue', 'arrivals']);
});
