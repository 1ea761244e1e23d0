// Times each feature through the command line, `window.lightcone` and the page, on a short and a long random script of
// every lab. Prints the slowest lab of each. There are no assertions on times, since they vary with machine load.
import type { Locator, Page } from '@playwright/test';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { buildCli } from '../cli.ts';
import { expect, test } from '../fixtures.ts';
import { start } from '../helpers.ts';
import { VIEW_MENU, button, openMenu } from '../screen.ts';

/** The numbers of commands in the two scripts. */
const SIZES = [30, 300] as const;
const COMMAND_MS_MAX = 30_000;

/** Returns a whole number from 1 to `count`. */
type Dice = (count: number) => number;

/** Some commands that may follow any others. */
const COMMANDS: Record<string, (dice: Dice) => string[]> = {
  'vector-clocks': (dice) => [[`P1 send P${1 + dice(2)}`, `P${dice(3)} local`, `P${dice(3)} multicast`][dice(3) - 1] ?? ''],
  'total-order': (dice) => [`P${dice(3)} multicast m${dice(999)}`],
  'causal-multicast': (dice) => [`P${dice(3)} multicast m${dice(999)}`],
  'causal-kv': (dice) => [`client${dice(2)} put node${dice(3)} k${dice(5)} ${dice(99)}`, `client${dice(2)} get node${dice(3)} k${dice(5)}`],
  'zk-lock': (dice) => [dice(2)].flatMap((client) => [`c${client} lock`, `c${client} unlock`]),
  'raft-lock': (dice) => [dice(5)].flatMap((lock) => [`client_A acquire r${lock}`, `client_A release r${lock}`]),
  queue: (dice) => [`p1 produce orders m${dice(999)}`, `w${dice(2)} consume orders`],
  mesi: (dice) => [`C${dice(3)} ${dice(2) === 1 ? 'read' : 'write'} k${dice(5)}`],
};

/** `LIGHTCONE_SEED` gives other scripts, to which nothing has been tuned. */
function randomScript(lab: string, commands: (dice: Dice) => string[], size: number): string {
  // The "minimal standard" generator of Park and Miller.
  let state = Number(process.env.LIGHTCONE_SEED ?? 1);
  const dice: Dice = (count) => 1 + ((state = (state * 16_807) % 2_147_483_647) % count);
  const lines: string[] = [];
  while (lines.length < size) lines.push(...commands(dice));
  return [`lab ${lab}`, ...lines].join('\n');
}

/** Prints each feature's slowest lab. `measure` gives the milliseconds of all features for one script. */
async function report(measure: (script: string) => Promise<Map<string, number>> | Map<string, number>): Promise<void> {
  const rows = new Map<string, { lab: string; short: number; long: number }[]>();
  for (const [lab, commands] of Object.entries(COMMANDS)) {
    const short = await measure(randomScript(lab, commands, SIZES[0]));
    for (const [feature, long] of await measure(randomScript(lab, commands, SIZES[1]))) {
      rows.set(feature, [...(rows.get(feature) ?? []), { lab, short: short.get(feature) ?? NaN, long }]);
    }
  }
  for (const [feature, labs] of rows) {
    const slowest = labs.toSorted((a, b) => b.long - a.long).slice(0, 3);
    const cells = slowest.map(({ lab, short, long }) => `${lab} ${short.toFixed(0)} / ${long.toFixed(0)} ms`.padEnd(34));
    console.log(feature.padEnd(48), ...cells);
  }
}

const COMMAND_LINES = [
  'run',
  'run --settle',
  'run --diagram',
  'run --trace x.jsonl',
  'run --table x.csv',
  'explore --runs 20 --jobs 1',
  'render -o x.svg',
  'render -o x.mmd',
  'render -o x.svg --play 10',
  'render -o x.svg --preset page --caption',
  'render -o x.svg --preset slide',
  'render -o x.png --preset page --steps 2-9',
  'render -o x.pdf --preset page --caption',
  'render -o x.tex --preset page',
];

test('each feature of the command line', async () => {
  const file = test.info().outputPath('input.lightcone');
  await report((script) => {
    writeFileSync(file, script);
    const time = (line: string): [string, number] => {
      const before = performance.now();
      const done = spawnSync(buildCli(), [...line.split(' '), file], { cwd: test.info().outputDir, encoding: 'utf8', maxBuffer: 1 << 28, timeout: COMMAND_MS_MAX });
      expect.soft(done.status, `${line} of ${script.slice(0, 20)}: ${done.stderr}`).toBe(0);
      return [line, performance.now() - before];
    };
    return new Map(COMMAND_LINES.map(time));
  });
});

/** Runs in the page. Each time includes the next painted frame. */
async function timeCalls(script: string): Promise<[string, number][]> {
  const { lightcone } = window;
  const calls: Record<string, () => unknown> = {
    'load(script)': () => { lightcone.load(script); },
    'trace()': () => lightcone.trace(),
    'hash()': () => lightcone.hash(),
    'frame()': () => lightcone.frame(),
    'seek()': () => { lightcone.seek(lightcone.frame().position >> 1); },
    'load(scenario()) and run()': () => { lightcone.load(lightcone.scenario()); lightcone.run(); },
    'act()': () => { lightcone.act({ crash: { node: lightcone.frame().processes[0]?.name } }); },
  };
  const times: [string, number][] = [];
  for (const [name, call] of Object.entries(calls)) {
    const before = performance.now();
    call();
    await new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
    times.push([name, performance.now() - before]);
  }
  return times;
}

test('each call of window.lightcone', async ({ page }) => {
  await start(page);
  await report(async (script) => new Map(await page.evaluate(timeCalls, script)));
});

/** The time from a click until three frames have been painted, because some parts first have to learn their size. */
function timeClick(control: Locator): Promise<number> {
  return control.evaluate(async (element: HTMLElement) => {
    const before = performance.now();
    element.click();
    for (let frame = 0; frame < 3; frame++) await new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
    return performance.now() - before;
  });
}

async function timeControls(page: Page, script: string): Promise<Map<string, number>> {
  await page.evaluate((text) => { window.lightcone.load(text); }, script);
  const times = new Map<string, number>();
  const click = async (name: string, parent: Page | Locator = page) => {
    times.set(name, await timeClick(button(parent, name)));
    await page.keyboard.press('Escape');
  };
  for (const name of ['Events', 'Metrics', 'Script', 'Compare runs']) await click(name, await openMenu(page, 'Tools'));
  for (const name of ['To scale', 'Order', 'Story']) await click(name, await openMenu(page, VIEW_MENU));
  for (const name of ['Export…', 'Present']) await click(name, page.getByRole('banner'));
  return times;
}

test('each tool of the page', async ({ page }) => {
  await report(async (script) => {
    await start(page);
    return timeControls(page, script);
  });
});
