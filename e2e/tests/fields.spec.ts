// Types into every field that edits work, and reloads without leaving it. The menus' entries and the fields are discovered,
// so a new field is tested unless it says that it is transient.
import type { Locator, Page } from '@playwright/test';
import { code, open as openProgram } from '../editor.ts';
import { expect, test } from '../fixtures.ts';
import { drag, frames, openFile, place, ready, records, start } from '../helpers.ts';
import { button, choose, doubleClickProcess, expandSection, headerCommand, openMenu } from '../screen.ts';

const RUN = `#script=${encodeURIComponent('title Words\nP1 send P2 tea')}&edition=5`;
const FIELD = ':is(textarea, [contenteditable=true], input:not([type=checkbox], [type=file], [type=range]))';
const WORK_FIELD = `${FIELD}:not([data-transient], [readonly], :disabled):visible`;

type Open = (page: Page) => Promise<unknown>;

/** The fields of the open dialog, or else of the page, with all that is folded away. */
async function fieldsOf(page: Page): Promise<Locator> {
  await expect(page.locator('#part-progress')).toBeHidden();
  await frames(page);
  await page.locator('details').evaluateAll((folds) => { for (const fold of folds) fold.setAttribute('open', ''); });
  const dialog = page.locator('dialog[open]');
  return ((await dialog.count()) > 0 ? dialog : page).locator(WORK_FIELD);
}

const textOf = (field: Locator) => field.evaluate((element) => ('value' in element ? String(element.value) : element.textContent));
const namesOf = (fields: Locator) => fields.evaluateAll((all) => all.map((field) => field.getAttribute('aria-label') ?? ''));

let wordCount = 0;

/** A text that the field accepts, and does not have yet. */
async function wordFor(field: Locator): Promise<string> {
  const text = await textOf(field);
  // The clocks that the processes start with.
  if (text === '{}') return '{"P1":[7,0,0]}';
  // A process's arguments are JSON, and its name must not be the next one's number.
  if (await field.evaluate((element) => element.closest('.program-processes') !== null)) return String(100 + ++wordCount);
  const number = Number(text || NaN);
  if (!Number.isNaN(number)) return String(number + 1);
  // A figure's labels must keep their numbers, and get no others.
  const letters = String(++wordCount).replace(/\d/g, (digit) => 'abcdefghij'.charAt(Number(digit)));
  return `${text.length < 10 ? text : ''}word${letters}`;
}

/** Returns the names of the fields that it has tested. It leaves out those in `known`. */
async function typeIntoEachField(page: Page, open: Open, known: string[] = [], reopen: Open = open): Promise<string[]> {
  const openAnew = async () => {
    await page.goto('about:blank');
    await start(page, RUN);
    await open(page);
    return fieldsOf(page);
  };
  const names = await namesOf(await openAnew());
  for (const [index, name] of names.entries()) {
    if (known.includes(name)) continue;
    await test.step(name, async () => {
      const field = (await openAnew()).nth(index);
      const word = await wordFor(field);
      await field.focus();
      await page.keyboard.press('Control+a');
      await page.keyboard.type(word);
      await page.reload();
      await ready(page);
      const hasWord = async () => (await Promise.all((await (await fieldsOf(page)).all()).map(textOf)))[index] === word;
      if (!(await hasWord())) await reopen(page);
      await expect.poll(hasWord, `“${name}” keeps ${word}`).toBe(true);
    });
  }
  return names.filter((name) => !known.includes(name));
}

const SCRIPT = ['Script text'];

test('the fields behind every entry of the menus keep their text', async ({ page }) => {
  test.slow();
  await start(page, RUN);
  const tested: string[] = [];
  for (const menu of ['Tools', 'Menu']) {
    const entries = await (await openMenu(page, menu)).getByRole('button').allInnerTexts();
    // The main menu's other entries act at once.
    for (const entry of entries.map((text) => text.split('\n')[0]!).filter((text) => menu === 'Tools' || text.endsWith('…'))) {
      const known = entry === 'Experiment' ? [] : SCRIPT;
      tested.push(...(await typeIntoEachField(page, (page) => choose(page, menu, entry), known)));
    }
    await page.goto('about:blank');
    await start(page, RUN);
  }
  expect(tested).toEqual(expect.arrayContaining(['Seed', 'Name of main', 'Script text', expect.stringMatching(/^What is P3/)]));
});

async function openSheets(page: Page): Promise<void> {
  await headerCommand(page, 'Exercise…');
  await button(page, 'Make sheets for a class…').click();
  await expect(page.getByLabel('Points')).toBeVisible();
}

async function openExport(page: Page): Promise<void> {
  await headerCommand(page, 'Export…');
  await expect(page.getByText('All words', { exact: true })).toBeAttached();
}

async function openReport(page: Page): Promise<void> {
  await openExport(page);
  await button(page, 'Add to report').click();
  await expect(page.getByLabel('Caption')).toBeVisible();
}

async function openLaneName(page: Page): Promise<void> {
  const [send] = await records(page, 'send');
  const [{ y }, box] = [await place(page, send!.id), await page.locator('#diagram').boundingBox()];
  await doubleClickProcess(page, box!.x + 14, y);
}

async function drawArrow(page: Page): Promise<void> {
  await button(page, 'Draw').click();
  await expect(page.locator('.drawing')).toBeVisible();
  await frames(page);
  // The first events are those with which the processes start.
  const [box, from, to] = [(await page.locator('#diagram').boundingBox())!, await place(page, 2), await place(page, 0)];
  await drag(page, { x: box.x + 0.6 * box.width, y: from.y }, { x: box.x + 0.8 * box.width, y: to.y });
}

async function openCardName(page: Page): Promise<void> {
  await button(page, 'Lightcone').click();
  await button(page, /^Rename /).click();
}

const ECHO = 'from anysystem import Process\nclass Echo(Process):\n  def __init__(self, n=1): pass\n  def on_local_message(self, m, c): pass';

async function openProcesses(page: Page): Promise<void> {
  await openFile(page, 'echo.py', ECHO);
  await expect(button(page, 'Add process')).toBeVisible();
}

const PLACES: Record<string, Open> = {
  'the steps': (page) => expandSection(page, 'What happens'),
  'the export dialog': openExport,
  'a report': openReport,
  'a sheet': openSheets,
  'a lane’s name': openLaneName,
};

for (const [name, open] of Object.entries(PLACES)) {
  test(`the fields of ${name} keep their text`, async ({ page }) => {
    test.slow();
    expect(await typeIntoEachField(page, open, SCRIPT)).not.toEqual([]);
  });
}

test('the fields of a program’s processes keep their text', async ({ page }) => {
  test.slow();
  // The last test types into the editor.
  const editor = 'Python code. To leave, press Escape and then Tab.';
  expect(await typeIntoEachField(page, openProcesses, [editor], frames)).toEqual(expect.arrayContaining(['Name', 'Arguments']));
});

test('the Script panel keeps its text', async ({ page }) => {
  expect(await typeIntoEachField(page, frames)).toEqual(SCRIPT);
});

test('a new arrow, a card and a program keep their text', async ({ page }) => {
  const typeAndReload = async (field: Locator, word: string) => {
    await expect(field).toBeFocused();
    await page.keyboard.type(word);
    await page.reload();
  };
  await start(page, RUN);
  await drawArrow(page);
  await typeAndReload(page.getByLabel('Message text'), 'receipt');
  await expect(page.getByLabel('Script text')).toHaveValue(/receipt/);

  await openCardName(page);
  await typeAndReload(page.getByLabel('Name', { exact: true }), 'Homework');
  await expect(button(page, 'Rename Homework')).toBeVisible();

  await openProgram(page);
  await code(page).click();
  await page.keyboard.press('Control+Home');
  await typeAndReload(code(page), '# mine ');
  await expect(code(page)).toContainText('# mine');
});
