// Benchmarks, which `cargo xtask bench` runs on the release build.
import { defineConfig } from '@playwright/test';
import base from './playwright.config.ts';

const { args = [], ...launchOptions } = base.use?.launchOptions ?? {};

export default defineConfig({
  ...base,
  // Unlike the tests, users have animations and the optimising wasm compiler.
  use: { ...base.use, contextOptions: {}, launchOptions: { ...launchOptions, args: args.filter((arg) => !arg.startsWith('--js-flags')) } },
  testDir: 'bench',
  testMatch: '*.bench.ts',
  timeout: 300_000,
  // Parallel benchmarks would slow each other down.
  workers: 1,
  fullyParallel: false,
  reporter: 'list',
  projects: [{ name: 'desktop', use: { viewport: { width: 1440, height: 900 } } }],
});
