// Measures the command line on large inputs. Prints results beside their targets, and beside those of the program that
// LIGHTCONE_BASELINE names, if any. There are no assertions on times, since they vary with machine load.
import { expect, test } from '@playwright/test';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { buildCli } from '../cli.ts';

/** The fastest round counts, since noise only adds time. */
const ROUNDS = 5;
/** No further round starts after this time. */
const REPEAT_MS_MAX = 2_000;
/** A baseline may need many minutes for one command. */
const COMMAND_MS_MAX = 60_000;

interface Command {
  args: string[];
  script: string[];
  /** A part of the error, if the script must be refused. */
  refusal?: string;
}

/** The time is infinite if the command had to be stopped. */
function measure(program: string, { args, script, refusal }: Command): { ms: number; output: string } {
  const file = test.info().outputPath('input.lightcone');
  writeFileSync(file, script.join('\n'));
  const options = { cwd: test.info().outputDir, encoding: 'utf8', maxBuffer: 1 << 28, timeout: COMMAND_MS_MAX } as const;
  const deadline = performance.now() + REPEAT_MS_MAX;
  const best = { ms: Infinity, output: '' };
  for (let round = 0; round < ROUNDS && performance.now() < deadline; round++) {
    const before = performance.now();
    const done = spawnSync(program, [...args, file], options);
    const ms = performance.now() - before;
    if (ms >= COMMAND_MS_MAX) break;
    if (done.error) throw done.error;
    expect(done.status, done.stderr).toBe(refusal ? 2 : 0);
    if (refusal) expect(done.stderr).toContain(refusal);
    best.ms = Math.min(best.ms, ms);
    best.output = done.stdout;
  }
  return best;
}

function row(what: string, aim: string, figure: (program: string) => string): void {
  test(what, () => {
    const ours = figure(buildCli());
    const baseline = process.env.LIGHTCONE_BASELINE;
    const theirs = baseline ? `; baseline: ${figure(baseline)}` : '';
    console.log(`${what.padEnd(58)} ${ours.padStart(32)}   (aim: ${aim}${theirs})`);
  });
}

const duration = (ms: number) => (Number.isFinite(ms) ? `${ms.toFixed(0)} ms` : `over ${COMMAND_MS_MAX} ms`);

const ratio = (large: number, small: number) =>
  `${duration(large)} / ${duration(small)}` + (Number.isFinite(large) ? ` = ${(large / small).toFixed(1)}` : '');

const timeOf = (command: Command) => (program: string) => duration(measure(program, command).ms);

/** Compares a script of ten times the size with one of `size`. */
const growthOf = (args: string[], script: (size: number) => string[], size: number) => (program: string) =>
  ratio(measure(program, { args, script: script(10 * size) }).ms, measure(program, { args, script: script(size) }).ms);

const lines = (count: number, line: (index: number) => string) => Array.from({ length: count }, (_, index) => line(index));

const reversed = (size: number) => [
  'lab causal-multicast',
  'hold',
  ...lines(size / 2, (i) => `P1 multicast m${i}`),
  ...lines(size / 2, (i) => `P2 receive m${i}`).reverse(),
  'continue',
];

/** A sentence makes each message a step of its own. */
const steps = (count: number) => lines(count, (i) => `P${(i % 3) + 1} send P${((i + 1) % 3) + 1} m${i}\n> Step ${i}.`);

/** The first election is a step too, and so may be a later one. */
const faults = (count: number) => ['lab raft-lock', ...lines(count - 4, (i) => (i % 2 ? 'restart S1' : 'crash S1'))];

const accesses = lines(10_000, (i) => `C${(i % 3) + 1} ${i % 2 ? 'write' : 'read'} ${'xyzuv'[i % 5]}`);

function runRaft(program: string, script: string[]): { ms: number; events: number } {
  const { ms, output } = measure(program, { args: ['run'], script: ['lab raft-lock', ...script] });
  return { ms, events: (JSON.parse(output) as { events: number }).events };
}

row('run: 10,000 lines in reverse order against 1,000', 'about 10', growthOf(['run'], reversed, 1_000));
row('render: 10,000 lines in reverse order against 1,000', 'about 10', growthOf(['render', '-o', 'x.svg'], reversed, 1_000));
row('200 slides against 20', 'at most 15', growthOf(['render', '--slides', '-o', 'x.pdf'], steps, 20));
row('about 200 slides of Raft faults against 20', 'at most 15', growthOf(['render', '--slides', '-o', 'x.pdf'], faults, 20));
row('run: 10,000 MESI requests', 'under 1,100 ms', timeOf({ args: ['run'], script: ['lab mesi', ...accesses] }));
row(
  'refusing 100,001 actions',
  'under 1,000 ms',
  timeOf({ args: ['run'], script: lines(100_001, () => 'P1 local'), refusal: '100,000 actions' }),
);
row(
  "refusing a script after a program's 500,000 events",
  'under 5,000 ms',
  timeOf({ args: ['run'], script: ['lab program/failure-detector', 'wait 20000000', 'crash P1'], refusal: '500,000 events' }),
);
row('an event of a Raft script of 1,000 lines against an idle one', 'at most 5', (program) => {
  const busy = runRaft(program, lines(1_000, (i) => `client_A ${i % 2 ? 'release' : 'acquire'} a`));
  const sampleMs = 100_000;
  const eventsPerMs = runRaft(program, [`until ${sampleMs}`]).events / sampleMs;
  const idle = runRaft(program, [`until ${Math.round(busy.events / eventsPerMs)}`]);
  return ratio(busy.ms, (idle.ms * busy.events) / idle.events);
});
