// A pool of browser windows. Opening a window and compiling the wasm takes longer than most tests, so a window is
// reused if a test has changed nothing but its storage. It also keeps the loaded page if it can, and `openLink` then mounts a
// new app in it. A test of loading calls `page.goto` itself, or one of the `LASTING` methods first.
import type { Browser, BrowserContext, Page } from '@playwright/test';

/** Methods whose effects survive navigation. Calling one prevents reuse. */
const LASTING = {
  page: ['addInitScript', 'addScriptTag', 'emulateMedia', 'exposeBinding', 'exposeFunction', 'on', 'once', 'route', 'setExtraHTTPHeaders'],
  context: ['addCookies', 'addInitScript', 'exposeBinding', 'exposeFunction', 'grantPermissions', 'newPage', 'route', 'setOffline'],
} as const;

/** A window that can be used again. */
interface Kept {
  context: BrowserContext;
  page: Page;
  /** Whether one of the `LASTING` methods was called. */
  isSpent: boolean;
}

/** The address of a page that is loaded, but has no app. `page.goto` does not take it for the page's own. */
const IDLE = 'idle';

const windows = new WeakMap<Page, Kept>();

/** Opens the page with a fragment, as a first visit would. */
export async function openLink(page: Page, fragment: string): Promise<void> {
  const isIdle = page.url().endsWith(`/${IDLE}`) && windows.get(page)?.isSpent === false;
  if (!isIdle || !fragment.startsWith('#')) {
    await page.goto(`./${fragment}`);
    return;
  }
  await page.evaluate((fragment) => {
    history.replaceState(null, '', `./${fragment}`);
    dispatchEvent(new Event('lightcone-mount'));
  }, fragment);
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

/** Removes the app and its storage from a loaded page. Returns false if the page has other state. */
async function unmounts(page: Page): Promise<boolean> {
  if (page.workers().length > 0) return false;
  return page.evaluate(async (idle) => {
    const [navigation] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
    const isFirstVisit = navigation?.type === 'navigate' && !new URL(navigation.name).search;
    const hasPython = performance.getEntriesByType('resource').some(({ name }) => /\/recordings\/|python.*\.wasm/.test(name));
    const isRunning = !!window.lightcone?.version && !!document.querySelector('#app > *') && !!document.querySelector('#failed[hidden]');
    // Some tests replace these to simulate a failure, or to control time.
    const replaceable = [Storage.prototype.setItem, Element.prototype.setAttribute, requestAnimationFrame];
    const isPatched = replaceable.some((call) => !String(call).includes('[native code]')) || Object.hasOwn(navigator, 'clipboard');
    if (!isFirstVisit || hasPython || !isRunning || isPatched) return false;

    dispatchEvent(new Event('lightcone-unmount'));
    while (document.querySelector('#app > *')) await new Promise((done) => setTimeout(done));
    Reflect.deleteProperty(window, 'lightcone');
    for (const storage of [localStorage, sessionStorage]) storage.clear();
    indexedDB.deleteDatabase('lightcone');
    history.pushState(null, '', idle);
    scrollTo(0, 0);
    return true;
  }, IDLE);
}

/** Clears storage, and unmounts the app or leaves the page. Returns false if storage is not accessible. */
async function forgets(page: Page): Promise<boolean> {
  await page.mouse.move(0, 0);
  if (page.url().endsWith(`/${IDLE}`) || (await unmounts(page).catch(() => false))) return true;
  const cleared = await page
    .evaluate(() => {
      for (const storage of [localStorage, sessionStorage]) storage.clear();
      indexedDB.deleteDatabase('lightcone');
      // The page would save its state again on unload.
      indexedDB.open = () => { throw new Error('closed'); };
      Storage.prototype.setItem = () => {};
    })
    .then(() => true, () => false);
  if (!cleared) return false;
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
  windows.set(kept.page, kept);
  watch(kept.page, LASTING.page);
  watch(context, LASTING.context);
  return kept;
}
