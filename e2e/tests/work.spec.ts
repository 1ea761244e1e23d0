// What only a browser can do to the user's work: double clicks, sudden reloads and leaving.
import { clean } from '../axe.ts';
import { code, open, write } from '../editor.ts';
import { expect, test } from '../fixtures.ts';
import { ready, scriptText, start } from '../helpers.ts';
import { button, choose, headerCommand } from '../screen.ts';

test('a double click deletes one item, and an earlier version opens from its card', async ({ page }) => {
  const items = page.getByRole('list', { name: 'Your work' }).getByRole('listitem');
  for (const titles of [['First'], ['Draft', 'Final']]) {
    await start(page, `#script=title%20${titles[0]}&edition=2`);
    for (const title of titles) {
      await scriptText(page).fill(`title ${title}\nP1 local`);
      await expect.poll(() => page.evaluate(() => JSON.stringify(localStorage))).toContain(title);
      // A text becomes a version once it has rested.
      await page.clock.setSystemTime((await page.evaluate(() => Date.now())) + 2000);
    }
  }
  // Versions move on to IndexedDB.
  await expect.poll(() => page.evaluate(() => JSON.stringify(localStorage))).not.toContain('Draft');
  await button(page, 'Lightcone').click();
  await expect(items).toHaveCount(2);
  await button(page, 'Delete Final').dblclick();
  await expect(items).toHaveText([/First/]);

  await page.getByText('Deleted work (1)').click();
  await page.getByText('Earlier versions (1)').click();
  await clean(page, 'deleted work');
  await button(page, /“Draft”/).click();
  await expect(scriptText(page)).toHaveValue('title Draft\nP1 local');
});

test('Python survives a reload right after a keystroke, and leaving unsaved work asks first', async ({ page }) => {
  await open(page);
  await code(page).click();
  await page.keyboard.press('Control+Home');
  // When the page is busy, Yew leaves further messages to a timer, which the reload cancels.
  await page.evaluate(() => {
    let now = Date.now();
    Date.now = () => (now += 100);
    Object.assign(window, { setTimeout: () => 0 });
  });
  await page.keyboard.type('# mine ');
  await page.reload();
  await ready(page);
  await expect(code(page)).toContainText('# mine');

  await page.evaluate(() => {
    Storage.prototype.setItem = () => {
      throw new DOMException('full', 'QuotaExceededError');
    };
  });
  await code(page).click();
  await page.keyboard.type('#');
  await expect(page.locator('.notice')).toContainText('your work is not saved');
  const [question] = await Promise.all([page.waitForEvent('dialog'), page.close({ runBeforeUnload: true })]);
  expect(question.type()).toBe('beforeunload');
  await question.dismiss();
});

test('Ctrl+Z stays within the open program, and brings back a discarded script', async ({ page }) => {
  await open(page);
  await write(page, '"""Mine"""\nclass Process: pass\n');
  await choose(page, /^File: /, 'New program');
  await expect(code(page)).not.toContainText('Mine');
  await code(page).click();
  await page.keyboard.press('Control+z');
  await page.keyboard.type('#');
  await expect(code(page)).not.toContainText('Mine');

  await start(page, '#script=P1%20local&edition=5');
  await scriptText(page).fill('P1 local\nP2 sned');
  await button(page, 'Discard this edit').click();
  await expect(scriptText(page)).toHaveValue('P1 local');
  await scriptText(page).press('Control+z');
  await expect(scriptText(page)).toHaveValue('P1 local\nP2 sned');
  await headerCommand(page, 'Export…');
  await expect(page.locator('.notice')).toContainText('Line 2 of the script has an error');
});

test('a tab shows what another tab has typed', async ({ page, context }) => {
  await start(page, '#script=P1%20local&edition=5');
  await scriptText(page).fill('title Shared\nP1 local');
  await expect.poll(() => page.evaluate(() => JSON.stringify(localStorage))).toContain('Shared');
  const other = await context.newPage();
  await other.goto('./');
  await other.getByRole('link', { name: /Shared/ }).click();
  await scriptText(other).fill('title Shared\nP2 local');
  await expect(scriptText(page)).toHaveValue('title Shared\nP2 local');
});
