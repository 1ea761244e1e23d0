// Benchmarks, which `cargo xtask bench` runs on the release build.
import { defineConfig } from '@playwright/test';
import base from './playwright.config.ts';

export default defineConfig({
  ...base,
  testDir: 'bench',
  testMatch: '*.bench.ts',
  timeout: 300_000,
  // Parallel benchmarks would slow each other down.
  workers: 1,
  fullyParallel: false,
  reporter: 'list',
  projects: [{ name: 'desktop', use: { viewport: { width: 1440, height: 900 } } }],
});
