// Main-thread CPU time per frame while a run plays. With LIGHTCONE_RAFTSCOPE naming a checkout of
// github.com/ongardie/raftscope (with its submodules), each figure is also given as a ratio to that page's.
import type { Browser, Page } from '@playwright/test';
import { expect, test } from '../fixtures.ts';
import { shownMs, start } from '../helpers.ts';
import { button, choose, showView } from '../screen.ts';
import { serve } from '../site.ts';

const SECONDS = 5;
const TURNS = 6;
const FULL_DIAGRAM_MS = 1500;
const PARTS = ['Task', 'Script', 'RecalcStyle', 'Layout'];

/** Milliseconds per frame for each of `PARTS`. The first is the total, which includes painting. */
async function measure(page: Page): Promise<number[]> {
  const session = await page.context().newCDPSession(page);
  await session.send('Performance.enable', { timeDomain: 'threadTicks' });
  const read = async () => {
    const { metrics } = await session.send('Performance.getMetrics');
    return PARTS.map((part) => metrics.find(({ name }) => name === `${part}Duration`)!.value * 1000);
  };
  const before = await read();
  const frames = await page.evaluate(async (seconds) => {
    let count = 0;
    for (const end = performance.now() + seconds * 1000; performance.now() < end; count++) await new Promise(requestAnimationFrame);
    return count;
  }, SECONDS);
  const after = await read();
  await session.detach();
  return after.map((ms, i) => (ms - before[i]!) / frames);
}

/** Clicks a lane's button, and returns the milliseconds until the next frame has been drawn. */
async function act(page: Page, turn: number): Promise<number> {
  return page.evaluate(async (turn) => {
    const all = [...document.querySelectorAll<HTMLElement>(':is(.lane-buttons, .card-buttons) button')];
    const named = (name: RegExp) => all.filter((other) => name.test(other.ariaLabel ?? ''));
    const choices = [named(/^Restart/), turn % 5 === 0 ? [] : named(/ at /), named(/^Crash S/)].find((found) => found.length > 0)!;
    const frameEnd = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
    await frameEnd();
    const before = performance.now();
    choices[Math.floor(turn / 5) % choices.length]!.click();
    await frameEnd();
    return performance.now() - before;
  }, turn);
}

/** Plays fast, with `gapMs` of simulated time after each action. */
async function play(page: Page, actions: number, gapMs: number): Promise<void> {
  await choose(page, /^Speed/, '10×');
  for (let turn = 1; turn <= actions; turn++) {
    await act(page, turn);
    const untilMs = (await shownMs(page)) + gapMs;
    await expect.poll(() => shownMs(page), { intervals: [50], timeout: 0 }).toBeGreaterThanOrEqual(untilMs);
  }
  await choose(page, /^Speed/, '1×');
}

/** Prints the cost of a frame and of an action, and returns the former. */
async function measureLive(page: Page, when: string, reference?: number): Promise<number> {
  const [frames, actions]: [number[], number[]] = [[], []];
  for (let turn = 1; turn <= 9; turn++) {
    actions.push(await act(page, turn));
    frames.push((await measure(page))[0]!);
  }
  const frame = frames.reduce((sum, ms) => sum + ms) / frames.length;
  const ratio = reference ? `, ${(frame / reference).toFixed(2)} times RaftScope` : '';
  const times = actions.sort((a, b) => a - b).map((ms) => ms.toFixed(0));
  console.log(`live, ${when}: ${frame.toFixed(1)} ms per frame${ratio}; actions show after ${times.join(', ')} ms (aim: 33)`);
  return frame;
}

/** Milliseconds per frame of the RaftScope in a folder. */
async function measureRaftScope(browser: Browser, folder: string): Promise<number> {
  const [site, page] = [await serve(folder), await browser.newPage()];
  await page.goto(site.url);
  const [total] = await measure(page);
  await page.close();
  await site.close();
  return total!;
}

/** A live run with generated requests. It takes turns with RaftScope, because a machine's speed drifts. */
async function benchmarkRequests(page: Page, scope?: () => Promise<number>): Promise<void> {
  await start(page, '#lab=raft-lock&scenario=intro-clients&live=requests');
  // The diagram has to be full, so that it scrolls.
  await choose(page, /^Speed/, '10×');
  await expect.poll(() => shownMs(page)).toBeGreaterThan(FULL_DIAGRAM_MS);
  await choose(page, /^Speed/, '1×');
  for (const picture of ['the diagram', 'System']) {
    if (picture === 'System') await button(page, 'System').click();
    let [ours, theirs] = [0, 0];
    for (let turn = 0; turn < TURNS; turn++) {
      ours += (await measure(page))[0]! / TURNS;
      await button(page, 'Pause').first().click();
      theirs += ((await scope?.()) ?? 0) / TURNS;
      await button(page, 'Keep running').click();
    }
    const ratio = scope ? `, ${(ours / theirs).toFixed(2)} times RaftScope (aim: 0.5)` : '';
    console.log(`live with requests and ${picture}: ${ours.toFixed(1)} ms per frame${ratio}`);
  }
  await button(page, 'System').click();
}

async function benchmarkLive(page: Page, reference?: number): Promise<void> {
  await page.goto('about:blank');
  await start(page, '#lab=raft-lock&scenario=intro-clients');
  await button(page, 'Keep running').click();
  // Both measurements need a full picture.
  await play(page, 4, 100);
  const [fromMs, since] = [await shownMs(page), Date.now()];
  const early = await measureLive(page, 'at first', reference);
  const halfHourMs = (((await shownMs(page)) - fromMs) / (Date.now() - since)) * 30 * 60_000;
  await button(page, 'System').click();
  await button(page, 'Shrink System').waitFor();
  await measureLive(page, 'with System as the main picture', reference);
  await button(page, 'System').click();
  await play(page, 200, halfHourMs / 200);
  const late = await measureLive(page, 'after 30 minutes and 200 actions', reference);
  console.log(`A late frame costs ${(late / early).toFixed(2)} times an early one (aim: 1.2)`);
}

test('time per frame', async ({ page, browser }) => {
  test.setTimeout(900_000);
  const folder = process.env['LIGHTCONE_RAFTSCOPE'];
  const scope = folder ? () => measureRaftScope(browser, folder) : undefined;
  const reference = await scope?.();
  if (reference) console.log(`RaftScope: ${reference.toFixed(1)} ms per frame (aim for a live run: 0.5 times that)`);
  await benchmarkRequests(page, scope);
  await benchmarkLive(page, reference);
  for (const link of ['raft-lock', 'raft-lock&scenario=load', 'zk-lock']) {
    await page.goto('about:blank');
    await start(page, `#lab=${link}`);
    // RaftScope draws its servers too.
    await showView(page, 'System');
    const times = await measure(page);
    const [total, script, style, layout] = times.map((ms) => ms.toFixed(1));
    const ratio = reference ? `, ${(times[0]! / reference).toFixed(2)} times RaftScope (aim: 0.4)` : '';
    console.log(`${link}: ${total} ms per frame (script ${script}, style ${style}, layout ${layout})${ratio}`);
  }
});
