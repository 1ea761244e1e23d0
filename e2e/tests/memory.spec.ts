// Memory traces, checked against the command line.
import type { Page } from '@playwright/test';
import { run } from '../cli.ts';
import { clean } from '../axe.ts';
import { expect, test } from '../fixtures.ts';
import { start } from '../helpers.ts';
import { button, openMenu, openTool, region } from '../screen.ts';

/** A deterministic pseudo-random trace. */
function made(count: number, processors = 4): string {
  let bits = 88172645;
  const next = () => (bits = (Math.imul(bits, 1103515245) + 12345) >>> 0) >>> 8;
  let text = '';
  for (let i = 0; i < count; i++) text += `${next() % processors} ${next() % 3 ? 'r' : 'w'} ${(next() % 16384).toString(16)}\n`;
  return text;
}

const file = (text: string, name = 'mine.trace') => ({ name, mimeType: 'text/plain', buffer: Buffer.from(text) });

async function desk(page: Page): Promise<void> {
  await start(page, '#lab=mesi');
  await openTool(page, 'Memory trace');
  await expect(page.getByText('A trace has one line per access')).toBeVisible();
}

async function open(page: Page, text: string): Promise<void> {
  await page.locator('.memory-trace input[type="file"]').setInputFiles(file(text));
}

/** A cache configuration field. */
const field = (page: Page, name: string) => page.locator('.memory-trace .shape').getByLabel(name, { exact: true });

async function ran(page: Page): Promise<void> {
  await expect(page.locator('.strip')).toBeVisible({ timeout: 60_000 });
}

/** The counters in the table, per cache. */
async function shown(page: Page): Promise<Record<string, number>[]> {
  return page.locator('.counted').evaluate((table) => {
    const rows = [...table.querySelectorAll('tbody tr')].slice(1);
    const caches = table.querySelectorAll('thead th').length - 1;
    return [...Array(caches).keys()].map((cache) =>
      Object.fromEntries(
        rows.map((row) => {
          const name = row.querySelector('th')!.title;
          return [name, Number(row.querySelectorAll('td')[cache]!.textContent!.replaceAll(',', ''))];
        }),
      ),
    );
  });
}

function told(cli: string, text: string, ...args: string[]): Record<string, number>[] {
  return JSON.parse(run(cli, ['memory-trace', '-', ...args], text)) as Record<string, number>[];
}

const USUAL = ['--cpus', '4', '--size', '8192', '--ways', '8', '--line', '64'];

test('a trace can be stopped, configured and simulated, and its counters match the command line', async ({ page, cli }) => {
  await desk(page);
  await open(page, made(1_000).repeat(1_000));
  await expect(page.getByRole('progressbar', { name: 'Progress', exact: true })).toBeVisible();
  await page.getByRole('button', { name: 'Stop' }).click();
  await expect(page.getByRole('alert')).toContainText('Stopped');

  const text = made(3_000);
  await open(page, text);
  await ran(page);
  await expect(page.locator('.memory-trace .what')).toHaveText('mine.trace: 3,000 accesses, 4 processors');
  await expect.poll(() => shown(page)).toEqual(told(cli, text, ...USUAL));
  await field(page, 'Cache').fill('1024');
  await field(page, 'Ways').fill('2');
  await field(page, 'Line').fill('32');
  await field(page, 'Line').press('Enter');
  const small = told(cli, text, '--cpus', '4', '--size', '1024', '--ways', '2', '--line', '32');
  await expect.poll(() => shown(page)).toEqual(small);
  await field(page, 'Protocol').selectOption('MSI');
  const msi = told(cli, text, '--cpus', '4', '--size', '1024', '--ways', '2', '--line', '32', '--msi');
  await expect.poll(() => shown(page)).toEqual(msi);
  await field(page, 'Line').fill('48');
  await field(page, 'Line').press('Enter');
  await expect(page.getByRole('alert')).toContainText('a power of two, not 48');
  expect(await shown(page)).toEqual(msi);

  await button(page, 'Simulate the start of the trace').click();
  await expect(region(page, 'Accesses')).toBeVisible();
});

test('false sharing is reported with its words, and the controls navigate between accesses', { tag: '@full-phone' }, async ({ page }) => {
  await desk(page);
  await page.getByRole('button', { name: /^counters side by side/ }).click();
  await ran(page);
  await expect(page.locator('.causes')).toContainText('false sharing 4,996');
  const line = page.getByRole('button', { name: '0x10000', exact: true });
  await expect(page.locator('.costly tbody tr').first().locator('td.wrong')).toHaveText('4996');
  await line.click();
  const words = page.locator('.costly .words');
  for (const [i, address] of ['0x10000', '0x10008', '0x10010', '0x10018'].entries()) {
    await expect(words).toContainText(`${address}: C${i + 1} 1250 r 1250 w`);
  }
  await expect(words).toContainText('Place the words 64 bytes apart');
  // Navigation is now limited to that line.
  await page.getByRole('combobox', { name: 'Kind of access to find' }).selectOption('any access');
  await expect(page.getByLabel('only line 0x10000')).toBeChecked();
  await page.getByRole('button', { name: 'Next: any access' }).click();
  await expect(page.locator('.access')).toContainText('2.C1 writes 0x10000');
  await openMenu(page, 'Generate a trace');
  await page.getByLabel('Pattern').selectOption('counters padded');
  await page.getByRole('button', { name: 'Generate', exact: true }).click();
  await expect(page.locator('.causes')).toContainText('false sharing 0');

  await open(page, '0 w 0\n1 r 8\n0 w 0\n1 r 8\n0 r 0\n1 w 8\n0 r 8\n');
  await ran(page);
  const access = page.locator('.access');
  await expect(access).toContainText('C1 writes 0x0');
  await page.getByRole('combobox', { name: 'Kind of access to find' }).selectOption('false sharing');
  await page.getByRole('button', { name: 'Next: false sharing' }).click();
  await expect(access).toContainText('4.C2 reads 0x8, line 0x0, set 0');
  await expect(access).toContainText('miss: false sharing');
  await expect(access).toContainText('BusRd · C1 M → S · C2 I → S');
  const lines = page.locator('.fitted li');
  await expect(lines).toContainText(['C1: S, 0x0']);
  await expect(lines).toContainText(['C2: S, 0x0']);
  await expect(page.getByRole('button', { name: 'No later match: false sharing' })).toBeDisabled();
  const strip = page.locator('.misses');
  await strip.click({ position: { x: await strip.evaluate((e) => e.clientWidth * 0.72), y: 20 } });
  await expect(page.getByLabel('Access number')).toHaveValue('6');
  await page.getByLabel('Access number').fill('7');
  await page.getByLabel('Access number').press('Enter');
  await expect(access).toContainText('miss: true sharing');
  const slider = page.getByRole('slider', { name: 'Position in the trace' });
  await slider.press('ArrowLeft');
  await expect(access).toContainText('C2 writes 0x8');
  await expect(lines).toContainText(['C1: I, 0x0']);
  await expect(lines).toContainText(['C2: M, 0x0']);
  await page.getByRole('button', { name: 'So far', exact: true }).click();
  expect((await shown(page)).map((c) => c['reads']! + c['writes']!)).toEqual([3, 3]);
  await slider.press('Home');
  await expect(page.getByText('Before the first access')).toBeVisible();
});

test('a million accesses show progress, can be stopped and keep the page responsive', { tag: '@full' }, async ({ page, cli }) => {
  test.slow();
  const line = made(1_000);
  await desk(page);
  // Count the frames painted during processing.
  await page.evaluate(() => {
    (window as any).painted = 0;
    const look = () => {
      (window as any).painted += document.querySelector('.memory-trace .progress') ? 1 : 0;
      requestAnimationFrame(look);
    };
    requestAnimationFrame(look);
  });
  await open(page, line.repeat(1_000));
  await expect(page.getByRole('progressbar', { name: 'Progress', exact: true })).toBeVisible();
  await page.getByRole('button', { name: 'Stop' }).click();
  await expect(page.getByRole('alert')).toContainText('Stopped');
  await open(page, line.repeat(1_001));
  await ran(page);
  await expect(page.locator('.memory-trace .what')).toContainText('1,000,000 accesses');
  await expect(page.getByRole('alert')).toContainText('only its first 1,000,000 accesses');
  expect(await page.evaluate(() => (window as any).painted)).toBeGreaterThan(10);
  const all = await shown(page);
  expect(all).toEqual(told(cli, line.repeat(1_000), ...USUAL));
  const slider = page.getByRole('slider', { name: 'Position in the trace' });
  await slider.press('End');
  await page.getByRole('button', { name: 'So far', exact: true }).click();
  expect(await shown(page)).toEqual(all);
});

test('the trace panel passes axe and fits the screen', { tag: ['@full', '@phone'] }, async ({ page }) => {
  await desk(page);
  for (const full of [false, true]) {
    if (full) {
      await open(page, made(5_000));
      await ran(page);
      await page.locator('.costly button').first().click();
    }
    await clean(page, full ? 'a trace that ran' : 'the desk');
    const wide = await page.evaluate(() => [document.documentElement.scrollWidth, innerWidth]);
    expect(wide[0]).toBeLessThanOrEqual(wide[1]!);
  }
});
