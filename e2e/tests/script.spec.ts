// The Script panel and held messages. web/model/tests/all/script_panel.rs tests what they do to the run.
import { clean } from '../axe.ts';
import { expect, test } from '../fixtures.ts';
import { frames, isSmall, place, records, scriptText, start } from '../helpers.ts';
import { button, choose, doubleClickProcess, showSection } from '../screen.ts';

test('the diagram follows the text, which completes, shows errors and takes names from double clicks', async ({ page }) => {
  await start(page);
  await page.keyboard.press('`');
  await scriptText(page).fill('# mine\n');
  await page.keyboard.type('P1 se');
  const options = page.getByRole('listbox', { name: 'Completions' }).getByRole('option');
  await expect(options).toHaveText([/^send/]);
  await page.keyboard.press('Tab');
  await options.filter({ hasText: 'P2' }).click();
  await expect(scriptText(page)).toHaveValue(/P1 send P2 $/);
  await page.keyboard.type('hi\nhelp\ncrahs P1');
  await expect(page.locator('.script-error')).toContainText('Line 3, column 1: "crahs" is neither a process');
  await expect(page.getByRole('region', { name: 'Commands' })).toContainText('P1 send TO MESSAGE');
  await clean(page, 'the script with an error');
  await button(page, 'Change to “crash P1”').click();
  await expect(scriptText(page)).toHaveValue(/crash P1$/);

  await scriptText(page).fill('# mine\nP1 send P2 hi');
  await expect.poll(() => records(page, 'crash')).toEqual([]);
  await frames(page);
  const [send] = await records(page, 'send');
  const event = await place(page, send?.id ?? -1);
  const left = (await page.locator('#diagram').boundingBox())?.x ?? 0;
  for (const [x, name] of [[event.x, 'α'], [left + 14, 'Alice']] as const) {
    if (x === event.x) await page.mouse.dblclick(x, event.y, { delay: 30 });
    else await doubleClickProcess(page, x, event.y);
    await expect(page.getByLabel('Name', { exact: true })).toBeFocused();
    await page.keyboard.type(`${name}\n`);
    await expect(scriptText(page)).toHaveValue(new RegExp(name));
    await frames(page);
  }
  await expect(scriptText(page)).toHaveValue('names Alice\n# mine\nAlice send P2 hi as α');
});

test('held messages are delivered and lost by pointer and by keyboard', { tag: '@phone' }, async ({ page }) => {
  await start(page, '#lab=raft-lock');
  await choose(page, 'Tools', 'Script');
  await scriptText(page).fill('lab raft-lock\nset servers=3\nhold\n');
  await showSection(page, 'Delays and failures');
  await choose(page, 'Timeout', 'S2: election timer');
  const deliver = button(page, 'Deliver RequestVote S2 → S1');
  await (isSmall(page) ? deliver.tap() : deliver.click());
  await expect(button(page, 'Deliver Vote S1 → S2')).toBeVisible();
  await clean(page, 'held messages');
  await button(page, 'Deliver RequestVote S2 → S3').focus();
  await frames(page);
  await page.keyboard.press('Tab');
  await expect(button(page, 'Lose RequestVote S2 → S3')).toBeFocused();
  await page.keyboard.press('Enter');
  await expect(page.getByRole('group', { name: 'In transit' }).getByRole('listitem')).toHaveCount(1);
  expect((await records(page, 'receive')).map((record) => record.node)).toEqual(['S1']);
  await (await showSection(page, 'Requests')).getByRole('switch', { name: 'Hold messages' }).click();
  await expect.poll(async () => (await records(page, 'receive'))[1]?.node).toBe('S2');
});

test('an empty line offers commands, and a click on its time makes it overlap', async ({ page }) => {
  await start(page, '#lab=raft-lock');
  await choose(page, 'Tools', 'Script');
  await scriptText(page).fill('lab raft-lock\ntimeout S1');
  await expect(button(page, 'Line 2 starts at 0 ms')).toBeVisible();
  await page.keyboard.press('Enter');
  await page.getByRole('option', { name: /^timeout/ }).click();
  await page.keyboard.type('S2');
  await expect(page.locator('.process-word')).toHaveText(['S1', 'S2']);
  await page.getByRole('button', { name: /^Line 3 starts/ }).click();
  await clean(page, 'the choice of a start');
  await button(page, 'Together with the previous line').click();
  await expect(scriptText(page)).toHaveValue('lab raft-lock\ntimeout S1 & timeout S2\n');
  await expect(page.getByRole('button', { name: /^Line 3 starts/ })).toBeHidden();
  await page.keyboard.press('ControlOrMeta+z');
  await expect(scriptText(page)).toHaveValue('lab raft-lock\ntimeout S1\ntimeout S2');
});

test('an unknown route shows lines that run, and a note inserts its line', async ({ page }) => {
  await start(page);
  await page.keyboard.press('`');
  await scriptText(page).fill('curl localhost:8001/lock/status');
  const examples = page.locator('.script-error .examples code');
  await expect(examples.first()).toHaveText('lab raft-lock');
  await clean(page, 'the script with examples');

  await scriptText(page).fill([...(await examples.allTextContents()), 'curl localhost:8002/locks'].join('\n'));
  await button(page, 'Apply: set servers=3').click();
  await expect(scriptText(page)).toHaveValue(/^lab raft-lock\nset servers=3\ncurl/);
});
