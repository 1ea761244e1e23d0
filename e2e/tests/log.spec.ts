// Imported logs: opening, inspecting, searching and exporting.
import type { Download, Page } from '@playwright/test';
import { clean } from '../axe.ts';
import { expect, test } from '../fixtures.ts';
import { frames, saveExport, start, text } from '../helpers.ts';
import { VIEW_MENU, button, choose, chooseLab, headerCommand, openMenu, region } from '../screen.ts';

const file = (name: string, content: string) => ({ name, mimeType: 'text/plain', buffer: Buffer.from(content) });

/** Two hosts with a file each, as GoVector writes them. */
const ANNA = file('anna.log', 'anna {"anna":1}\nasks\nanna {"anna":2}\nwaits\nanna {"anna":3,"ben":2}\nis answered\n');
const BEN = file('ben.log', 'ben {"ben":1,"anna":1}\nis asked\nben {"ben":2,"anna":1}\nanswers\nben {"ben":3,"anna":9}\nrests\n');

async function open(page: Page, ...files: ReturnType<typeof file>[]): Promise<void> {
  const input = (await openMenu(page, 'Menu')).locator('input[type="file"]');
  await input.setInputFiles(files);
}

async function click(page: Page, event: number): Promise<void> {
  const at = await page.waitForFunction((n) => window.lightcone.locate(n), event);
  const { x, y } = (await at.jsonValue())!;
  await page.mouse.click(x, y);
}

async function saveSvg(page: Page): Promise<Download> {
  await headerCommand(page, 'Export…');
  await expect(page.getByRole('img', { name: 'Export preview' })).toBeVisible();
  await page.getByLabel('Format', { exact: true }).selectOption('SVG');
  return saveExport(page);
}

test('two logs merge into one diagram that can be inspected, searched and saved', async ({ page }) => {
  await start(page);
  await open(page, ANNA, BEN);
  await expect(page.getByText('6 events on 2 processes')).toBeAttached();
  const side = page.getByRole('complementary');
  await expect(side).toContainText("ben.log, line 5: the entry for anna is 9, but anna's own entry never exceeds 3");
  await clean(page, 'a log', '.imported');
  await button(side, 'ben.log, line 5').click();
  await expect(region(page, 'Selected event')).toContainText('rests');
  await expect(region(page, 'File').locator('.current')).toContainText('"anna":9');
  await expect(region(page, 'File').locator('.current')).toBeInViewport();
  await page.keyboard.press('Escape');

  await click(page, 1);
  await expect(side).toContainText('anna.log, line 3');
  await click(page, 3);
  await expect(side.locator('.relation')).toContainText('a ∥ b');
  await page.keyboard.press('Escape');
  await page.keyboard.press('/');
  await expect(page.locator('#search')).toBeFocused();
  await page.keyboard.type('host=anna answered');
  await expect(page.locator('.search .hits')).toHaveText('1 match');
  await page.keyboard.press('Enter');
  await expect(side).toContainText('Sent by');
  await expect(side.getByRole('button', { name: 'ben: answers' })).toBeVisible();

  const download = await saveSvg(page);
  expect(download.suggestedFilename()).toBe('anna.svg');
  expect((await text(download)).match(/data-event=/g)).toHaveLength(6);

  await chooseLab(page, 'Back to the simulator');
  await expect(button(page, /^Scenario: /)).toBeVisible();
  await page.waitForFunction(() => window.lightcone.locate(0) !== null);
});

test('a custom expression parses a log, and runaway matching is stopped', async ({ page }) => {
  await start(page);
  const lines = [1, 2, 3].map((n) => `12:00:0${n} [a] <${n}> ${'x'.repeat(40)}!`);
  await open(page, file('own.log', lines.join('\n') + '\n'));
  await choose(page, 'Tools', 'Log format…');
  const expression = page.getByLabel('Expression');
  await expression.fill(String.raw`^\S+ \[(?<host>\w+)\] <(?<clock>\d+)> (?<event>(x+x+)+y)$`);
  await expect(page.getByText('stopped after 2 seconds')).toBeVisible();
  await page.getByRole('button', { name: 'Parse log' }).click();
  await page.getByRole('button', { name: 'Stop' }).click();
  await expect(page.getByRole('alert')).toHaveText('Parsing was stopped.');
  await expression.fill(String.raw`^\S+ \[(?<host>\w+)\] <(?<clock>\d+)> (?<event>.*)$`);
  await expect(page.getByRole('region', { name: 'Preview' })).toContainText('3 events');
  await page.getByRole('button', { name: 'Parse log' }).click();
  await expect(page.getByText('This log has only Lamport clocks')).toBeVisible();
  await page.reload();
  await expect(page.getByText('3 events on 1 process')).toBeAttached();
});

test('a log supports story mode and consistent cuts', async ({ page }) => {
  await start(page);
  const idle = Array.from({ length: 30 }, (_, i) => `anna {"anna":${i + 2}}\nthinks ${i + 2}\n`).join('');
  await open(page, file('idle.log', `anna {"anna":1}\nasks\n${idle}ben {"ben":1,"anna":1}\nis asked\n`));
  await expect(page.getByText('32 events on 2 processes')).toBeAttached();
  await choose(page, VIEW_MENU, 'Story');
  const at = (n: number) => page.evaluate((event) => window.lightcone.locate(event), n);
  await expect.poll(() => at(9)).toBeNull();
  // A search reveals collapsed events.
  await choose(page, VIEW_MENU, 'Search…');
  await page.getByLabel('Search events').fill('thinks 10');
  await page.keyboard.press('Enter');
  await expect.poll(() => at(9)).not.toBeNull();

  await choose(page, VIEW_MENU, 'Every step');
  await page.locator('#diagram').focus();
  await page.keyboard.press('Escape');
  await page.keyboard.press('Home');
  await click(page, 31);
  await choose(page, 'Tools', 'Draw a cut');
  const says = page.locator('.cut-bar');
  await expect(says).toContainText('✓ Consistent');
  // The bar is there before the diagram has been painted with its handles.
  await frames(page);
  // Drag anna's handle to before her first event.
  const [first, second, last] = [(await at(0))!, (await at(1))!, (await at(31))!];
  const handle = { x: (last.x + (second.x - first.x) / 2), y: first.y };
  await page.mouse.move(handle.x, handle.y);
  await page.mouse.down();
  await page.mouse.move(first.x - 12, first.y, { steps: 4 });
  await page.mouse.up();
  await expect(says).toContainText('✕ Not consistent: “is asked” at ben is inside the cut but depends on “asks” at anna, which is outside.');
  await clean(page, 'a cut through a log', '.imported');
  await page.keyboard.press('c');
  await expect(says).toHaveCount(0);
});

test('a log without clocks is drawn, and its guesses can be corrected', async ({ page }) => {
  await start(page);
  const lines = ['S1 shard=7 starts an election for term 2', 'S1 shard=7 sends RequestVote to S2', 'S3 shard=8 saves {Term:1 Vote:1}'];
  await open(page, file('raft.log', [...lines, 'S2 shard=8 received RequestVote from S1, term 2'].join('\n')));
  await expect(page.getByText('4 events on 3 processes')).toBeAttached();
  const side = page.getByRole('complementary');
  await expect(side).toContainText('the order across lanes is not causal');
  await clean(page, 'a log without clocks', '.imported');
  await click(page, 0);
  await click(page, 3);
  await expect(side.locator('.relation')).toContainText('inferred');

  await (await openMenu(page, VIEW_MENU)).getByLabel('Bands').selectOption('term');
  await page.keyboard.press('Escape');
  const svg = await text(await saveSvg(page));
  expect([svg.includes('S1 to S2 (inferred)'), svg.includes('>term 2<'), svg.includes('Candidate')]).toEqual([true, true, false]);

  const reading = region(page, 'Reading');
  await expect(reading).toContainText('4 of 4 lines used');
  await button(reading, /7$/).first().click();
  await expect(page.getByText('4 events on 2 processes')).toBeAttached();
  await page.reload();
  await expect(page.getByText('4 events on 2 processes')).toBeAttached();
  await expect(page.getByLabel('Bands')).toHaveValue('term');
  await reading.getByRole('group', { name: 'First lines' }).focus();
  await page.keyboard.press('ArrowRight');
  await page.keyboard.press('Enter');
  await expect(reading).toContainText('3 lanes: S1, S2, S3');
});

test('a log too large for session storage is named in an error after a reload', { tag: '@full' }, async ({ page }) => {
  await start(page);
  const long = Array.from({ length: 130_000 }, (_, i) => `anna {"anna":${i + 1}}\nthinks of it\n`).join('');
  await open(page, file('long.log', long));
  await expect(page.getByText('130,000 events on 1 process')).toBeAttached();
  await page.reload();
  await expect(page.getByRole('alert')).toContainText('“long.log” was too large to keep');
});
