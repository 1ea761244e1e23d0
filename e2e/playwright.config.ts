import { defineConfig } from '@playwright/test';
import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { IS_FULL } from './depth.ts';

// `cargo xtask` passes the browser it found. Otherwise prefer Debian's headless shell, then its Chromium, then Playwright's.
const debian = ['/usr/bin/chromium-headless-shell', '/usr/bin/chromium'];
const executablePath = process.env.LIGHTCONE_CHROMIUM_PATH || debian.find((file) => existsSync(file));

const leftOut = IS_FULL ? [] : [/@full(?!-)/];

export default defineConfig({
  testDir: 'tests',
  outputDir: 'test-results/files',
  // Generous enough for a busy machine. Passing tests never wait this long.
  timeout: 240_000,
  expect: { timeout: 30_000 },
  fullyParallel: true,
  // One more than the number of cores, because tests spend some time waiting.
  workers: Math.min(availableParallelism() + 1, 8),
  // A flaky test counts as a failure.
  retries: 0,
  forbidOnly: !!process.env.CI,
  reporter: [['dot'], ['json', { outputFile: 'test-results/results.json' }]],
  use: {
    actionTimeout: 30_000,
    screenshot: 'only-on-failure',
    trace: 'off',
    locale: 'en-GB',
    timezoneId: 'UTC',
    // Animations would take a fifth of the run time, and they have their own tests.
    contextOptions: { reducedMotion: 'reduce' },
    // Otherwise every test would download the site again for the offline cache.
    serviceWorkers: 'block',
    launchOptions: {
      executablePath,
      args: [
        ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
        '--disable-gpu',
        '--disable-quic',
        '--no-first-run',
        '--disable-background-networking',
        '--disable-component-update',
        '--disable-sync',
        // Pages are short-lived, so optimising the wasm for each one would waste time.
        '--js-flags=--wasm-tiering-budget=1000000000',
        // Unoptimised, the largest part exceeds Chromium's limit of 8 MB. The full suite tests the release build without this.
        ...(IS_FULL ? [] : ['--enable-features=WebAssemblyUnlimitedSyncCompilation']),
      ],
    },
  },
  projects: [
    { name: 'desktop', grepInvert: [/@only-phone/, ...leftOut], use: { viewport: { width: 1440, height: 900 } } },
    ...(IS_FULL ? ['firefox', 'webkit'] : []).map((name) => ({ name, testDir: 'engines' })),
    // Only layout and touch differ on a phone, so it runs only the tests that ask for it.
    {
      name: 'phone',
      grep: IS_FULL ? /@(only-|full-)?phone/ : /@(only-)?phone/,
      grepInvert: leftOut,
      use: { viewport: { width: 390, height: 844 }, hasTouch: true },
    },
  ],
});
