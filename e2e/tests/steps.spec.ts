// "What happens": the list of steps, going by step, automatic steps and the editor.
import type { Locator, Page } from '@playwright/test';
import { clean } from '../axe.ts';
import { expect, test } from '../fixtures.ts';
import { clock, halt, hash, place, ready, records, start, toEnd } from '../helpers.ts';
import { button, expandSection, headerCommand, region } from '../screen.ts';

const LEADER_CRASH = '#lab=raft-lock&scenario=intro-crash';
const steps = (page: Page): Locator => region(page, 'What happens').getByRole('listitem');
const currentStep = (page: Page): Locator => region(page, 'What happens').locator('[aria-current="step"]');

test('the buttons, the list and the numbers on the time slider go by step', async ({ page }) => {
  await start(page, LEADER_CRASH);
  await halt(page);
  await page.keyboard.press('Home');
  await expect(steps(page)).toHaveCount(4);
  await expect(currentStep(page)).toHaveCount(0);
  await button(page, 'Next step').click();
  await expect(currentStep(page)).toHaveText('1 The leader, S1, crashes.');
  await expect(clock(page)).toHaveText('560 ms');
  await steps(page).nth(2).getByRole('button').click();
  await expect(currentStep(page)).toHaveText('3 Three of five votes make S5 the leader.');
  await expect(region(page, 'Votes and logs').getByRole('row', { name: /^S5/ })).toContainText('Leader');
  await button(page, 'Previous step').click();
  await expect(currentStep(page)).toContainText('S5 times out first');
  await expect(region(page, 'Votes and logs').getByRole('row', { name: /^S5/ })).toContainText('Candidate');
  await page.getByRole('contentinfo').getByText('4', { exact: true }).click();
  await expect(currentStep(page)).toContainText('S5 commits it');

  // Each number is where the slider's thumb is at that step.
  const marks = page.locator('.scrubber .number');
  await expect(marks).toHaveText(['1', '2', '3', '4']);
  for (let i = 0; i < 4; i++) {
    await marks.nth(i).click();
    await expect(steps(page).nth(i).getByRole('button')).toHaveAttribute('aria-current', 'step');
    const left = await marks.nth(i).evaluate((e) => parseFloat(e.style.left));
    expect(Math.abs(Number(await page.locator('#scrubber').inputValue()) / 10 - left)).toBeLessThan(0.1);
  }
});

test('a lecturer adds, words, reorders and deletes steps, and they are stored and presented', async ({ page }) => {
  await start(page, LEADER_CRASH);
  await toEnd(page);
  const original = await hash(page);
  const section = await expandSection(page, 'What happens');
  const text = (number: number) => section.getByRole('textbox', { name: `Text of step ${number}` });
  await text(1).fill(' ');
  await text(1).blur();
  await expect(text(1)).toHaveValue('The leader, S1, crashes.');

  const heartbeat = (await records(page, 'send')).findLast((send) => send.node === 'S1');
  if (!heartbeat) throw new Error('S1 sends nothing');
  const { x, y } = await place(page, heartbeat.id);
  await page.mouse.click(x, y);
  await button(section, 'Add step here').click();
  await expect(steps(page)).toHaveCount(5);
  await expect(text(1)).toBeFocused();
  await page.keyboard.type('S1 sends a <b>heartbeat</b>.');
  await section.getByRole('textbox', { name: 'Speaker notes of step 1' }).fill('Ask who may vote.');
  await button(section, 'Move step 2 down').click();
  await expect(text(3)).toHaveValue('The leader, S1, crashes.');
  await button(section, 'Remove sentence 5').click();
  await expect(steps(page)).toHaveCount(4);
  await clean(page, 'the editor of steps');

  await page.reload();
  await ready(page);
  await expect(steps(page)).toHaveText([/^1 S1 sends a <b>heartbeat<\/b>\.$/, /times out first/, /S1, crashes/, /Three of five/]);
  await toEnd(page);
  expect(await hash(page)).toBe(original);
  expect(await page.evaluate(() => window.lightcone.scenario())).toMatchObject({ remarks: { 0: { notes: 'Ask who may vote.' } } });
  await headerCommand(page, 'Present');
  await page.keyboard.press('Home');
  await page.keyboard.press('ArrowRight');
  await expect(page.locator('.sentence')).toHaveText('S1 sends a <b>heartbeat</b>.');
});
