// Shared fixtures. Import `test` and `expect` from here, not from Playwright.
//
// `page.goto('./')` opens the built page; each worker has its own server.
//
// A test fails if the page contacts another host, logs an error or throws. Declare intended errors with
// `test.use({ expectedErrors: [/no such lab/] })`.
import { test as base, expect, type ConsoleMessage, type Request, type WebError } from '@playwright/test';
import { join } from 'node:path';
import { buildCli } from './cli.ts';
import { Shelf } from './shelf.ts';
import { serve, type Site } from './site.ts';

/** The folder of the built page. */
export const SITE_FOLDER = process.env.LIGHTCONE_SITE || join(import.meta.dirname, '..', 'dist');

/** LIGHTCONE_CASES scales the number of random cases, in percent. */
export function cases(usual: number): number {
  const percent = Number(process.env.LIGHTCONE_CASES ?? 10);
  return Math.max(1, Math.round((usual * (Number.isFinite(percent) ? percent : 100)) / 100));
}

interface Options {
  /** Errors that a test causes on purpose. */
  expectedErrors: RegExp[];
}

interface Guards {
  /** Fails the test on page errors and on requests to other hosts. */
  guard: void;
}

interface PerWorker {
  /** The server of the built page. */
  site: Site;
  /** The command-line program, built when a test first asks for it. */
  cli: string;
  /** The pool of reusable windows. */
  shelf: Shelf;
}

export const test = base.extend<Options & Guards, PerWorker>({
  site: [
    async ({}, use) => {
      const site = await serve(SITE_FOLDER);
      await use(site);
      await site.close();
    },
    { scope: 'worker' },
  ],

  // The first build in a fresh clone is slow.
  cli: [async ({}, use) => use(buildCli()), { scope: 'worker', timeout: 900_000 }],

  baseURL: async ({ site }, use) => {
    await use(site.url);
  },

  expectedErrors: [[], { option: true }],

  shelf: [async ({}, use) => use(new Shelf()), { scope: 'worker' }],

  context: async ({ browser, shelf, viewport, hasTouch, colorScheme, contextOptions, serviceWorkers, javaScriptEnabled }, use, info) => {
    const options = { viewport, hasTouch, colorScheme, contextOptions };
    const isShared = serviceWorkers === 'block' && javaScriptEnabled;
    const used = await shelf.take(browser, isShared ? options : null);
    if (viewport) await used.page.setViewportSize(viewport);
    await use(used.context);
    await shelf.give(used, options, isShared && info.status === info.expectedStatus);
  },

  page: async ({ context }, use) => use(context.pages()[0]!),

  guard: [
    async ({ context, site, expectedErrors }, use) => {
      const host = new URL(site.url).host;
      const foreign: string[] = [];
      const errors: string[] = [];
      const onRequest = (request: Request) => {
        const url = new URL(request.url());
        const network = ['http:', 'https:', 'ws:', 'wss:'].includes(url.protocol);
        if (network && url.host !== host) foreign.push(request.url());
      };
      const onConsole = (message: ConsoleMessage) => {
        if (message.type() !== 'error') return;
        const { url, lineNumber } = message.location();
        errors.push(`${message.text()} (${url}:${lineNumber})`);
      };
      const onError = (error: WebError) => errors.push(String(error.error().stack ?? error.error()));
      context.on('request', onRequest).on('console', onConsole).on('weberror', onError);
      await use();
      context.off('request', onRequest).off('console', onConsole).off('weberror', onError);
      expect(foreign, 'the page contacts no other host').toEqual([]);
      const surprising = errors.filter((text) => !expectedErrors.some((e) => e.test(text)));
      expect(surprising, 'the page reports no errors').toEqual([]);
    },
    { auto: true },
  ],
});

export { expect };
