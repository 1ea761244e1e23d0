// Consistency checks of a run's history and of imported histories.
import { expect, test } from '../fixtures.ts';
import { openFile, start } from '../helpers.ts';
import { openTool, region } from '../screen.ts';

/** Concurrent writes and a read of an unwritten value, which forces the checker to try every order. */
function hard(writers: number): string {
  const clients = [...Array(writers).keys()];
  const line = (client: number, type: string, f: string, value: string) => `{:process ${client}, :type :${type}, :f :${f}, :value ${value}}\n`;
  const calls = clients.map((n) => line(n, 'invoke', 'write', `${n}`)).join('');
  const returns = clients.map((n) => line(n, 'ok', 'write', `${n}`)).join('');
  return `${calls}${line(99, 'invoke', 'read', 'nil')}${line(99, 'ok', 'read', '777')}${returns}`;
}

const file = (text: string, name: string) => ({ name, mimeType: 'text/plain', buffer: Buffer.from(text) });

test("a run's history shows verdicts and links operations to events", async ({ page }) => {
  await start(page, '#lab=causal-kv&scenario=concurrent');
  await openTool(page, 'History');
  const verdicts = page.getByRole('group', { name: 'Consistency models' });
  await expect(verdicts.getByRole('button', { name: 'linearizable no' })).toHaveAttribute('aria-pressed', 'true');
  await expect(verdicts.getByRole('button', { name: 'causally consistent yes' })).toBeVisible();
  await expect(page.locator('.because')).toContainText('cannot be placed in any order');
  // The first arrow key press selects the offending operation.
  await page.locator('.history-chart').focus();
  await page.keyboard.press('ArrowRight');
  await expect(page.locator('.history .told')).toContainText(/by client/);
  // The cursor moves to its reply.
  const kind = () => page.evaluate(() => window.lightcone.trace()[window.lightcone.frame().position - 1]?.kind);
  await expect.poll(kind).toBe('reply');
  await verdicts.getByRole('button', { name: 'causally consistent' }).click();
  await expect(page.locator('.because')).toContainText('without its causes');
});

for (const source of ['run', 'file']) {
  test(`the chart of a ${source} is painted again when the window changes its size`, async ({ page }) => {
    await start(page, '#lab=causal-kv&scenario=concurrent');
    // A file's chart replaces the diagram, whose frames would otherwise paint it.
    await (source === 'run' ? openTool(page, 'History') : openFile(page, 'history.edn', hard(2)));
    const canvas = page.locator('.history-chart canvas');
    const stretch = () => canvas.evaluate((chart: HTMLCanvasElement) => (chart.clientWidth * devicePixelRatio) / chart.width);
    await expect.poll(stretch).toBeCloseTo(1, 1);
    await page.setViewportSize({ width: 1000, height: 720 });
    await expect.poll(stretch).toBeCloseTo(1, 1);
  });
}

test('switching to a lab without histories closes the History tool', async ({ page }) => {
  await start(page, '#lab=causal-kv&scenario=concurrent');
  await openTool(page, 'History');
  await expect(page.locator('.because')).toBeVisible();
  await page.evaluate(() => { location.hash = '#lab=vector-clocks'; });
  await expect(region(page, 'Clock table')).toBeVisible();
  await expect(page.locator('.because')).toHaveCount(0);
});

test('opening a history pauses the run behind it', async ({ page }) => {
  await start(page, '#lab=raft-lock');
  await expect(page.getByRole('button', { name: 'Pause', exact: true })).toBeVisible();
  await page.locator('header .file input[type="file"]').setInputFiles(file(hard(3), 'small.edn'));
  await expect(page.getByRole('button', { name: 'Play', exact: true })).toBeVisible();
});

test('an imported history is checked, and a slow check can be stopped', async ({ page }) => {
  await start(page, '#lab=vector-clocks');
  const open = page.locator('header .file input[type="file"]');
  await open.setInputFiles(file(hard(3), 'small.edn'));
  const history = page.locator('.history');
  await expect(history.locator('.what')).toContainText('small.edn · 4 operations');
  await expect(history.getByRole('button', { name: 'linearizable no' })).toBeVisible();
  await expect(history.locator('.because')).toContainText('“read → 777” by 99 cannot be placed in any order');
  await open.setInputFiles(file(hard(40), 'hard.edn'));
  await expect(history.getByRole('progressbar')).toBeVisible();
  await history.getByRole('button', { name: 'Stop' }).click();
  await expect(history.getByRole('alert')).toContainText('stopped');
  await open.setInputFiles(file('{:process 1, :type :invoke, :f :read}\n{:process 2, :type :ok, :f :read}\n', 'broken.edn'));
  await expect(history.getByRole('alert')).toContainText('line 2: process 2 returns without a matching call');
});
