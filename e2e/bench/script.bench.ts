// Measures the time from a change in a script of thirty commands to the next painted frame, and the time for a figure.
import { expect, test } from '../fixtures.ts';
import { scriptText, start } from '../helpers.ts';
import { choose } from '../screen.ts';

const LINES = 30;
const STEPS = 20;
const ROUNDS = 7;
const COMMANDS: Record<string, string[]> = {
  'vector-clocks': ['P1 send P2', 'P2 local', 'P3 multicast'],
  'total-order': ['P1 multicast a', 'P2 multicast b'],
  'causal-multicast': ['P1 multicast a', 'P2 multicast b'],
  'causal-kv': ['client1 put node1 x 1', 'client2 get node2 x'],
  'zk-lock': ['c1 lock', 'c2 lock', 'c1 unlock', 'c2 unlock'],
  'raft-lock': ['client_A acquire a', 'client_B acquire a', 'client_A release a', 'client_B release a'],
  queue: ['p1 produce orders tea', 'w1 consume orders'],
  mesi: ['C1 write x', 'C2 read x', 'C3 write y'],
};

async function millisecondsToFrame(area: HTMLTextAreaElement, text: string): Promise<number> {
  const before = performance.now();
  area.value = text;
  area.dispatchEvent(new InputEvent('input', { bubbles: true, data: ' ' }));
  await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
  return performance.now() - before;
}

/** The time until the page has rendered what a click on a button shows. */
async function millisecondsOfClick(button: HTMLElement): Promise<number> {
  const before = performance.now();
  button.click();
  await new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
  return performance.now() - before;
}

test('typing in a script', async ({ page }) => {
  await start(page);
  await page.keyboard.press('`');
  for (const [lab, commands] of Object.entries(COMMANDS)) {
    const body = Array.from({ length: LINES }, (_, i) => commands[i % commands.length]).join('\n');
    const median = async (edit: (round: string) => string): Promise<string> => {
      const times: number[] = [];
      for (let round = 1; round <= ROUNDS; round++) {
        times.push(await scriptText(page).evaluate(millisecondsToFrame, `lab ${lab}\n${edit(String(round))}`));
      }
      await expect(scriptText(page)).toHaveAttribute('aria-invalid', 'false');
      return (times.sort((a, b) => a - b)[ROUNDS >> 1] ?? NaN).toFixed(0).padStart(4);
    };
    const atStart = await median((round) => `seed ${round}\n${body}`);
    const atEnd = await median((round) => `${body}\nnetwork delay=${round}`);
    console.log(`${lab.padEnd(20)} first line ${atStart} ms, last line ${atEnd} ms   (aim: at most 100)`);
  }
});

test("Raft's first experiment", async ({ page }) => {
  await start(page, '#lab=raft-lock');
  await choose(page, 'Tools', 'Experiment');
  const before = performance.now();
  await choose(page, 'Examples', 'How long is there no leader?');
  await page.waitForFunction(() => document.body.textContent.includes('Finished 300 of 300 runs.'));
  console.log(`300 runs in ${((performance.now() - before) / 1000).toFixed(1)} s   (aim: at most 10)`);
});

test('a figure of twenty steps', async ({ page }) => {
  await start(page);
  await page.keyboard.press('`');
  for (const [lab, commands] of Object.entries(COMMANDS)) {
    const body = Array.from({ length: STEPS }, (_, i) => commands[i % commands.length]).join('\n');
    await scriptText(page).evaluate(millisecondsToFrame, `lab ${lab}\n${body}`);
    const times: number[] = [];
    for (let round = 0; round < ROUNDS; round++) {
      times.push(await page.getByRole('button', { name: 'Export…' }).evaluate(millisecondsOfClick));
      await expect(page.getByRole('img', { name: 'Export preview' })).toBeVisible();
      await page.keyboard.press('Escape');
    }
    const median = times.sort((a, b) => a - b)[ROUNDS >> 1] ?? NaN;
    console.log(`${lab.padEnd(20)} ${median.toFixed(0).padStart(4)} ms   (aim: at most 100)`);
  }
});

/** The time until the rows have been laid out and painted. They first have to learn their width. */
async function millisecondsToRows(button: HTMLElement): Promise<number> {
  const before = performance.now();
  button.click();
  do await new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
  while (!document.querySelector('.row-steps li'));
  return performance.now() - before;
}

test('Whole run with twenty commands', async ({ page }) => {
  await start(page);
  await page.keyboard.press('`');
  const wholeRun = page.locator('.transport').getByRole('button', { name: 'Whole run' });
  for (const [lab, commands] of Object.entries(COMMANDS)) {
    const body = Array.from({ length: STEPS }, (_, i) => commands[i % commands.length]).join('\n');
    const times: number[] = [];
    for (let round = 0; round < ROUNDS; round++) {
      // The page keeps the rows of a run that has not changed.
      await scriptText(page).evaluate(millisecondsToFrame, `lab ${lab}\nseed ${round}\n${body}`);
      await expect(wholeRun).toHaveAttribute('aria-pressed', 'true');
      await wholeRun.click();
      await scriptText(page).evaluate(millisecondsToFrame, `lab ${lab}\nseed ${ROUNDS + round}\n${body}`);
      await expect(wholeRun).toHaveAttribute('aria-pressed', 'false');
      times.push(await wholeRun.evaluate(millisecondsToRows));
    }
    const median = times.sort((a, b) => a - b)[ROUNDS >> 1] ?? NaN;
    console.log(`${lab.padEnd(20)} ${median.toFixed(0).padStart(4)} ms   (aim: at most 100)`);
  }
});
