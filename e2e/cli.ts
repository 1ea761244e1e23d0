// Builds and runs the command-line program. Its path comes from cargo, so any target folder works. If the build is up
// to date, this takes a fraction of a second.
import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';

const ROOT = join(import.meta.dirname, '..');

/** Returns the path of a debug build, or LIGHTCONE_CLI. */
export function buildCli(): string {
  if (process.env.LIGHTCONE_CLI) return process.env.LIGHTCONE_CLI;
  const args = ['build', '-p', 'lightcone', '--message-format=json-render-diagnostics'];
  const out = execFileSync(process.env.CARGO || 'cargo', args, {
    cwd: ROOT,
    maxBuffer: 1 << 28,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  for (const line of out.toString().split('\n')) {
    if (!line.includes('"executable"')) continue;
    const message = JSON.parse(line) as { executable?: string | null; target?: { name: string } };
    if (message.target?.name === 'lightcone' && message.executable) return message.executable;
  }
  throw new Error('cargo built no program called lightcone');
}

/** Returns a program's standard output. Status 1 (a violated rule) is not an error. */
export function run(program: string, args: string[], input?: string): string {
  const done = spawnSync(program, args, { input, maxBuffer: 1 << 28, cwd: ROOT });
  if (done.error) throw done.error;
  if (done.status !== 0 && done.status !== 1) throw new Error(`${args.join(' ')}: ${done.stderr}`);
  return done.stdout.toString();
}

interface Lab {
  id: string;
  scenarios: { id: string }[];
}

/** The lab that runs the user's own program. It is listed last and has its own spec. */
export const PROGRAM_LAB = 'program';

export function allLabs(cli: string): Lab[] {
  return JSON.parse(run(cli, ['labs', '--json'])) as Lab[];
}

/** The labs with a built-in protocol. */
export function protocolLabs(cli: string): Lab[] {
  return allLabs(cli).filter((lab) => lab.id !== PROGRAM_LAB);
}
