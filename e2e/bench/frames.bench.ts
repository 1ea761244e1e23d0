// Main-thread CPU time per frame while a run plays. With LIGHTCONE_RAFTSCOPE naming a checkout of
// github.com/ongardie/raftscope (with its submodules), each figure is also given as a ratio to that page's.
import type { Page } from '@playwright/test';
import { test } from '../fixtures.ts';
import { start } from '../helpers.ts';
import { showView } from '../screen.ts';
import { serve } from '../site.ts';

const SECONDS = 5;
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

test('time per frame', async ({ page, browser }) => {
  let reference: number | undefined;
  const folder = process.env['LIGHTCONE_RAFTSCOPE'];
  if (folder) {
    const [site, other] = [await serve(folder), await browser.newPage()];
    await other.goto(site.url);
    reference = (await measure(other))[0]!;
    console.log(`RaftScope: ${reference.toFixed(1)} ms per frame (aim for raft-lock: 0.3 times that)`);
    await other.close();
    await site.close();
  }
  for (const link of ['raft-lock', 'raft-lock&scenario=load', 'zk-lock']) {
    await page.goto('about:blank');
    await start(page, `#lab=${link}`);
    // RaftScope draws its cluster too.
    await showView(page, 'Cluster');
    const times = await measure(page);
    const [total, script, style, layout] = times.map((ms) => ms.toFixed(1));
    const ratio = reference ? `, ${(times[0]! / reference).toFixed(2)} times RaftScope` : '';
    console.log(`${link}: ${total} ms per frame (script ${script}, style ${style}, layout ${layout})${ratio}`);
  }
});
