import { defineConfig } from '@playwright/test';
import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';

// `cargo xtask` names the browser it has found. Without it: Debian's, the one without windows first, else Playwright's own.
const debian = ['/usr/bin/chromium-headless-shell', '/usr/bin/chromium'];
const executablePath = process.env.LIGHTCONE_CHROMIUM_PATH || debian.find((file) => existsSync(file));

export default defineConfig({
  testDir: 'tests',
  outputDir: 'test-results/files',
  // Long enough for a machine that has other things to do: a test that passes never waits for them.
  timeout: 240_000,
  expect: { timeout: 30_000 },
  fullyParallel: true,
  // One more than there are processors: a test waits now and then.
  workers: Math.min(availableParallelism() + 1, 8),
  // A test that passes only sometimes is a failure, on every machine.
  retries: 0,
  forbidOnly: !!process.env.CI,
  reporter: [['list'], ['json', { outputFile: 'test-results/results.json' }]],
  use: {
    actionTimeout: 30_000,
    screenshot: 'only-on-failure',
    trace: 'off',
    locale: 'en-GB',
    timezoneId: 'UTC',
    // Most tests ask what is there and not how it got there, and to paint that takes a fifth of their time. What moves has tests of its own.
    contextOptions: { reducedMotion: 'reduce' },
    // Otherwise every test would fetch the whole site a second time, to keep it.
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
        // Each test has a fresh page. Without this the browser would translate the same program anew for each, as if it were to run for long.
        '--js-flags=--wasm-tiering-budget=1000000000',
      ],
    },
  },
  projects: [
    { name: 'desktop', use: { viewport: { width: 1440, height: 900 } } },
    // Other engines, in the browsers that are installed.
    ...['firefox', 'webkit'].map((name) => ({ name, testDir: 'engines' })),
    // What differs on a phone: where things stand and how they are touched, but not which keys do what. Elsewhere the tests with this
    // tag are enough.
    {
      name: 'phone',
      grep: /(a11y|act|actions|cluster|diagram|hands|lanes|layout|words)\.spec|@phone/,
      grepInvert: /^(?!.*@phone).*(keyboard|keys)/,
      use: { viewport: { width: 390, height: 844 }, hasTouch: true },
    },
  ],
});
