// Measures Raft in the page with tracing, checks and time travel on, as `core/benches/raft.rs` does natively. Prints
// results beside their targets. There are no assertions, since timings vary with machine load.
//
// If LIGHTCONE_RAFTSCOPE names a folder with RaftScope (github.com/ongardie/raftscope), its model and history are
// measured in the same browser for comparison, without rendering.
import { join } from 'node:path';
import type { BrowserContext } from '@playwright/test';
import { test } from '../fixtures.ts';
import { start } from '../helpers.ts';

/** The fastest round counts, since noise only adds time. */
const ROUNDS = 3;

function scenario(seconds: number): Record<string, unknown> {
  const nodes = [...'ABCDEFGHIJ'].map((letter) => `client_${letter}`);
  const load = (op: string, at_ms: number, args: object) => ({
    at_ms,
    act: { workload: { op, nodes, count: seconds * 10, every_ms: 100, args } },
  });
  return {
    format: 'lightcone/1',
    lab: 'raft-lock',
    setup: { servers: 5, clients: 10, heartbeat_ms: 50, election_ms: [150, 300] },
    acts: [load('acquire', 500, { lock_type: 'shared' }), load('release', 550, {})],
    until_ms: seconds * 1000,
  };
}

/** RaftScope's global variables. */
interface RaftScope {
  raft: {
    server(id: number, peers: number[]): { state: string };
    clientRequest(model: object, server: object): void;
    update(model: object): void;
  };
  util: { equals(one: object, other: object): boolean };
  makeState(initial: object): {
    current: { time: number; servers: { state: string }[] };
    updater: () => boolean;
    init(): void;
    base(): { time: number };
    fork(): void;
    save(): void;
    seek(time: number): void;
  };
}

/**
 * RaftScope's simulated seconds per second, measured in the 20th simulated second, with five servers, 20 requests per
 * second and steps of 1 ms.
 */
async function raftScope(context: BrowserContext, folder: string): Promise<number> {
  const page = await context.newPage();
  for (const file of ['jquery/jquery.min.js', 'util.js', 'state.js', 'raft.js']) await page.addScriptTag({ path: join(folder, file) });
  const seconds = await page.evaluate(() => {
    const { raft, util, makeState } = window as unknown as RaftScope;
    const ids = [1, 2, 3, 4, 5];
    const servers = ids.map((id) => raft.server(id, ids.filter((other) => other !== id)));
    const state = makeState({ servers, messages: [] });
    // The same updater as on RaftScope's own page.
    state.updater = () => {
      raft.update(state.current);
      const { time } = state.current;
      const base = state.base();
      state.current.time = base.time;
      const same = util.equals(state.current, base);
      state.current.time = time;
      return !same;
    };
    state.init();
    let before = 0;
    for (let ms = 1; ms <= 20_000; ms++) {
      if (ms === 19_000) before = performance.now();
      state.seek(ms * 1_000);
      const leader = state.current.servers.find((server) => server.state === 'leader');
      if (ms % 50 === 0 && leader) {
        state.fork();
        raft.clientRequest(state.current, leader);
        state.save();
      }
    }
    return (performance.now() - before) / 1_000;
  });
  await page.close();
  return 1 / seconds;
}

test('Raft in the page', async ({ page, context }) => {
  test.setTimeout(600_000);
  await start(page);
  let rate = 0;
  for (const seconds of [60, 600]) {
    const spent: number[] = [];
    for (let round = 0; round < ROUNDS; round++) {
      spent.push(
        await page.evaluate((s) => {
          window.lightcone.load(s);
          const before = performance.now();
          window.lightcone.run(s.until_ms as number);
          return performance.now() - before;
        }, scenario(seconds)),
      );
    }
    rate = (seconds * 1000) / Math.min(...spent);
    console.log(
      `${`${seconds} simulated seconds: simulated seconds a second`.padEnd(58)} ${rate.toFixed(0).padStart(22)}   (aim: at least 1000)`,
    );
  }
  const folder = process.env['LIGHTCONE_RAFTSCOPE'];
  if (!folder) return console.log('RaftScope was not run: LIGHTCONE_RAFTSCOPE names no folder with its files.');
  const other = await raftScope(context, folder);
  const times = `${(rate / other).toFixed(0)} times as many`;
  console.log(`RaftScope after 20 seconds: ${other.toFixed(2)} simulated seconds a second`.padEnd(58), times.padStart(22), '  (aim: 400 times)');
});
