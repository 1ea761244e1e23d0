// Files as other tools write them: compressed, in other encodings, with prefixes, or pasted from a chat.
import { gzipSync } from 'node:zlib';
import type { Page } from '@playwright/test';
import { expect, test } from '../fixtures.ts';
import { start } from '../helpers.ts';
import { openMenu } from '../screen.ts';

const LOG = 'Dec 24 03:44:11 pc app[12]: \x1b[32mA\x1b[0m [1,0] grüßt\nDec 24 03:44:12 pc app[12]: B [1,1] answers\n';

async function open(page: Page, name: string, buffer: Buffer): Promise<void> {
  await openMenu(page, 'Menu');
  await page.locator('.top .drop input[type="file"]').setInputFiles({ name, mimeType: 'application/octet-stream', buffer });
}

/** Operations of one client in the format of Jepsen's history.txt. */
const history = (...operations: string[]) => Buffer.from(operations.map((o) => `0\t:invoke\t${o}\n0\t:ok\t${o}\n`).join(''));

test('pasted text, histories and a compressed UTF-16 log open, each with its remarks', async ({ page }) => {
  await start(page);
  await page.evaluate((text) => {
    // Firefox ignores clipboardData in the constructor of a ClipboardEvent.
    document.body.dispatchEvent(Object.assign(new Event('paste', { bubbles: true }), { clipboardData: { getData: () => text } }));
  }, '```json\n{ “format”: “lightcone/1”, “lab”: “mesi” }\n```');
  await expect(page.locator('.notice')).toContainText('Line 1 is a Markdown fence');

  await open(page, 'history.txt', history(':write\t1', ':read\tnil'));
  await expect(page.locator('.verdicts')).toContainText('linearizable no');
  await expect(page.getByRole('complementary')).toContainText('while Knossos accepts it in any state');

  await open(page, 'history.txt', history(':enqueue\t1', ':enqueue\t2', ':dequeue\t2', ':dequeue\t1'));
  await expect(page.getByRole('complementary')).not.toContainText('while Knossos accepts it in any state');
  await expect(page.locator('.verdicts')).toContainText('linearizable no');
  await page.getByRole('combobox', { name: 'Check as' }).selectOption('total-queue');
  await expect(page.locator('.verdicts')).toHaveText('valid yes');

  await open(page, 'logs.zip', Buffer.from('PK\x03\x04'));
  await expect(page.getByRole('alert')).toContainText('logs.zip: this is a zip archive');

  await open(page, 'syslog.gz', gzipSync(Buffer.from(`\ufeff${LOG}`, 'utf16le')));
  await expect(page.getByText('2 events on 2 processes')).toBeAttached();
  await expect(page.getByRole('complementary')).toContainText(/“Dec 24 03:44:11 pc app\[12\]:” on 2 lines.*Skipped terminal colour codes/);
});
