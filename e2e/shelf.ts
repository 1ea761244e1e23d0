// A pool of browser windows. Opening a window and compiling the wasm takes longer than most tests, so a window is
// reused if a test has changed nothing but its storage.
import type { Browser, BrowserContext, Page } from '@playwright/test';

/** Methods whose effects survive navigation. Calling one prevents reuse. */
const LASTING = {
  page: ['addInitScript', 'emulateMedia', 'exposeBinding', 'exposeFunction', 'on', 'once', 'route', 'setExtraHTTPHeaders'],
  context: ['addCookies', 'addInitScript', 'exposeBinding', 'exposeFunction', 'grantPermissions', 'newPage', 'route', 'setOffline'],
} as const;

/** A window that can be used again. */
interface Kept {
  context: BrowserContext;
  page: Page;
  /** Whether one of the `LASTING` methods was called. */
  isSpent: boolean;
}

/** A worker's idle windows, keyed by their options. */
export class Shelf {
  readonly #kept = new Map<string, Kept>();

  /** Returns a clean window with these options. `null` always opens a new one. */
  async take(browser: Browser, options: object | null): Promise<Kept> {
    const key = JSON.stringify(options);
    const kept = this.#kept.get(key);
    this.#kept.delete(key);
    return kept ?? open(browser);
  }

  /** Returns a window to the pool, or closes it if it cannot be reset. */
  async give(kept: Kept, options: object, isFine: boolean): Promise<void> {
    const isAlone = kept.context.pages().length === 1 && !kept.page.isClosed();
    if (isFine && isAlone && !kept.isSpent && (await forgets(kept.page))) this.#kept.set(JSON.stringify(options), kept);
    else await kept.context.close();
  }
}

/** Clears storage and leaves the page. Returns false if storage is not accessible. */
async function forgets(page: Page): Promise<boolean> {
  const cleared = await page
    .evaluate(() => {
      for (const storage of [localStorage, sessionStorage]) storage.clear();
      // The page would save its state again on unload.
      Storage.prototype.setItem = () => {};
    })
    .then(() => true, () => false);
  if (!cleared) return false;
  await page.mouse.move(0, 0);
  await page.goto('about:blank');
  return true;
}

async function open(browser: Browser): Promise<Kept> {
  const context = await browser.newContext();
  const kept: Kept = { context, page: await context.newPage(), isSpent: false };
  const watch = (thing: object, names: readonly string[]) => {
    const methods = thing as Record<string, (...args: unknown[]) => unknown>;
    for (const name of names) {
      const real = methods[name]!.bind(thing);
      methods[name] = (...args) => {
        kept.isSpent = true;
        return real(...args);
      };
    }
  };
  watch(kept.page, LASTING.page);
  watch(context, LASTING.context);
  return kept;
}
