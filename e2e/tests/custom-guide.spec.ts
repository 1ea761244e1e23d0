// An assignment, using the example in the manual.
import type { Page } from '@playwright/test';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { clean } from '../axe.ts';
import { run } from '../cli.ts';
import { expect, test } from '../fixtures.ts';
import { downloadOf, drag, frames, openFile, place, records, start } from '../helpers.ts';

const HOMEWORK = readFileSync(join(import.meta.dirname, '..', '..', 'docs', 'assignments.md'), 'utf8').split(/````.*\n/)[1]!;
const guide = (page: Page) => page.getByRole('region', { name: 'Guide', exact: true });
const button = (page: Page, name: string) => guide(page).getByRole('button', { name, exact: true });

async function copied(page: Page, name: string): Promise<string> {
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await button(page, name).click();
  await expect(page.getByText('Copied the link')).toBeVisible();
  return page.evaluate(() => navigator.clipboard.readText());
}

/** Opens a link as somebody else would. */
async function visit(page: Page, link: string): Promise<void> {
  await page.evaluate(() => [localStorage, sessionStorage].forEach((storage) => storage.clear()));
  await page.goto('about:blank');
  await page.goto(link);
}

/** Adds actions to the open run and plays it. */
async function play(page: Page, acts: [number, unknown][], changes = {}): Promise<void> {
  await page.evaluate((more) => {
    window.lightcone.load({ ...window.lightcone.scenario(), ...more });
    window.lightcone.run();
  }, { acts: acts.map(([at_ms, act]) => ({ at_ms, act })), ...changes });
}

test('an assignment is handed out, solved, handed in and graded', async ({ page, cli }, info) => {
  test.slow();
  const status = guide(page).getByRole('status');
  const request = (node: string, op: string, args: unknown) => ({ request: { node, op, args } });
  await start(page);
  await openFile(page, 'markup.md', '---\ntitle: T\nlab: vector-clocks\n---\n## <b>One</b>\n```do\nload textbook\n```\n');
  await expect(guide(page).getByRole('heading')).toHaveText('<b>One</b>');
  await openFile(page, 'homework.md', HOMEWORK);
  await expect(status).toBeVisible();
  await visit(page, await copied(page, 'Copy link'));
  await expect(status).toContainText('Not solved yet');
  await expect(button(page, 'Show me')).toHaveCount(0);

  const acquire = (node: string) => request(node, 'acquire', { resource_id: 'x' });
  const locks: [number, unknown][] = [[500, acquire('client_B')], [1200, { partition: { groups: [['client_B']] } }], [1300, acquire('client_A')]];
  await play(page, locks, { seed: 2 });
  await expect(status).toContainText('The seed was changed.');
  await button(page, 'Restart this step').click();
  await expect(status).not.toContainText('The seed was changed.');
  await play(page, locks);
  await expect(status).toContainText('Done');

  await button(page, 'Next').click();
  await expect(page).toHaveURL(/guide=z-.*\.2&/);
  await frames(page);
  const [receive] = await records(page, 'receive');
  const first = await place(page, (await records(page, 'local'))[0]!.id);
  await page.mouse.move(first.x + 15, first.y);
  await page.keyboard.press('c');
  await expect(status).toContainText('This cut is consistent.');
  await frames(page);
  const to = await place(page, receive!.id);
  await drag(page, { x: first.x + 15, y: to.y }, { x: to.x + 20, y: to.y });
  await expect(status).toContainText('Done');

  await button(page, 'Next').click();
  await expect(page).toHaveURL(/guide=z-.*\.3&/);
  await page.reload();
  await expect(status).toContainText('Actions used: 0 of 6');
  const multicast = (node: string) => request(node, 'multicast', { payload: node });
  await play(page, [[1, { link: { from: 'P2', to: 'P3', delay_ms: 300 } }], [2, multicast('P2')], [90, multicast('P1')]]);
  await button(page, 'Hand in').click();
  await expect(button(page, 'Save answer file')).toBeDisabled();
  await page.getByRole('textbox', { name: 'Your name' }).pressSequentially('Ada King');
  await clean(page, 'handing in');
  const download = await downloadOf(page, () => button(page, 'Save answer file').click());
  await download.saveAs(info.outputPath('answers', download.suggestedFilename()));
  const link = await copied(page, 'Copy answer link');
  writeFileSync(info.outputPath('answers', 'link.txt'), link);
  writeFileSync(info.outputPath('answers', 'assignment.md'), HOMEWORK);
  const table = run(cli, ['grade', info.outputPath('answers'), '-o', '-']);
  expect(table).toContain('Ada King,3,1,2,6,Ada-King.answer.json,\nAda King,3,1,2,6,link.txt,');

  await openFile(page, 'corrected.md', HOMEWORK.replace('These clients', 'The clients'));
  await expect(guide(page)).toContainText('The clients');
  await expect(status, 'a corrected text keeps the solutions').toContainText('Done');

  await visit(page, link);
  await expect(page.locator('.notice')).toContainText('The answer from Ada King solves 3 of 3 tasks.');
  await button(page, 'Next').click();
  await expect(page.getByText('Not consistent:')).toBeVisible();
  await button(page, 'Discard solution').click();
  await expect(status).toContainText('Not solved yet');
});
