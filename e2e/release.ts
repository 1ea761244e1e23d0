// Two releases of the built site, for tests of upgrades.
import { createHash } from 'node:crypto';
import { readFileSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { SITE_FOLDER } from './fixtures.ts';

/** The contents of each file, in Latin-1. */
export type Release = Map<string, string>;

export function currentRelease(): Release {
  const names = readdirSync(SITE_FOLDER, { recursive: true, encoding: 'utf8' }).filter((name) => statSync(join(SITE_FOLDER, name)).isFile());
  return new Map(names.map((name) => [name.replaceAll('\\', '/'), readFileSync(join(SITE_FOLDER, name), 'latin1')]));
}

/** The same code under other hashes. Its page has the attribute `data-old`, and its scripts and guides end differently. */
export function olderRelease(current: Release): Release {
  const hashes = [...current.keys()].flatMap((name) => /-([0-9a-f]{12,})[._]/.exec(name)?.[1] ?? []);
  const pattern = new RegExp(hashes.join('|'), 'g');
  const rename = (text: string) => text.replace(pattern, (hash) => `000000${hash.slice(6)}`);
  const older: Release = new Map();
  const listed: Record<string, string> = {};
  for (const [name, contents] of current) {
    let text = rename(contents) + (/\.(js|txt)$/.test(name) ? '\n\n' : '');
    if (name.endsWith('.html')) {
      text = text.replace(/<meta http-equiv="Content-Security-Policy".*/, '').replace('<html ', '<html data-old ');
      text = text.replace(/(?<=itemprop="version" content=")\w+/, 'older-version');
    }
    older.set(rename(name), text);
    if (current.get('files.js')?.includes(`"./${name}"`)) {
      listed[`./${rename(name)}`] = name.endsWith('.html') ? '' : `sha256-${createHash('sha256').update(text, 'latin1').digest('base64')}`;
    }
  }
  return older.set('files.js', `self.VERSION = 'older-version'; self.HASHES = ${JSON.stringify(listed)}; self.FILES = Object.keys(self.HASHES);`);
}

/** Gives a release the service worker of version 0.1.0, and a page that does not recover by itself. */
export function asFirstVersion(release: Release): Release {
  const page = release.get('index.html')?.replaceAll('itemprop="version"', 'none').replace(/<meta none.*/, '') ?? '';
  const worker = readFileSync(join(import.meta.dirname, 'tests', 'keep-0.1.0.txt'), 'latin1');
  return new Map([...release, ['index.html', page], ['keep.js', worker]]);
}
