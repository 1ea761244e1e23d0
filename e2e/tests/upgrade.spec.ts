// A lecturer replaces the site during the term. No visitor loses a link or stored work, and all recover without a click.
import { test as base, expect, type Page } from '@playwright/test';
import { SITE_FOLDER } from '../fixtures.ts';
import { openFile, ready } from '../helpers.ts';
import { asFirstVersion, currentRelease, olderRelease, type Release } from '../release.ts';
import { button, openTool } from '../screen.ts';
import { serve } from '../site.ts';

const LAB_LINK = '#lab=vector-clocks&scenario=crash';
const GALLERY_LINK = '#lab=program/paxos';
const FULL = { tag: '@full' };

interface Course {
  url: string;
  older: Release;
  current: Release;
  published: Release;
}

const test = base.extend<{ course: Course }>({
  serviceWorkers: 'allow',
  course: async ({ context }, use) => {
    const current = currentRelease();
    const older = olderRelease(current);
    const site = await serve(SITE_FOLDER, { contents: (name) => course.published.get(name) });
    const course: Course = { url: site.url, older, current, published: older };
    await use(course);
    await context.close();
    await site.close();
  },
});

async function visit(page: Page, url: string): Promise<void> {
  await page.goto('about:blank');
  await page.goto(url);
}

/** Leaves the site in the service worker's cache, and a run in the list of recent runs. */
async function firstVisit(page: Page, url: string): Promise<void> {
  await visit(page, url + LAB_LINK);
  await ready(page);
  await page.evaluate(() => { window.lightcone.load('title My homework\nP1: send m\nP2: recv m'); });
  await page.waitForFunction(() => navigator.serviceWorker.controller && JSON.stringify(localStorage).includes('My homework'));
}

/** Makes the browser look for a new version, and returns what became of it. */
const update = (page: Page) => page.evaluate(async () => {
  const registration = await navigator.serviceWorker.ready;
  await registration.update();
  const worker = registration.installing;
  if (worker) await new Promise((done) => { worker.addEventListener('statechange', done); });
  return (worker ?? registration.waiting)?.state ?? 'none';
});

async function expectNewPage(page: Page, lab: string): Promise<void> {
  await expect(button(page.locator('html:not([data-old])'), `Lab: ${lab}`)).toBeVisible({ timeout: 90_000 });
}

async function expectHomework(page: Page, url: string): Promise<void> {
  await visit(page, url);
  await expect(page.getByText('My homework').first()).toBeVisible();
}

const withFile = (release: Release, name: string, text = ''): Release => new Map(release).set(name, text);
const nameOf = (release: Release, pattern: RegExp) => [...release.keys()].find((name) => pattern.test(name)) ?? '';

test('a version with a stale or incomplete file of any kind is not installed', async ({ page, course }) => {
  const { url, older, current } = course;
  await firstVisit(page, url);
  for (const kind of [/^index.html/, /^speaker.html/, /^files.js/, /^python.js/, /^guides.tour/, /^style-/, /^parts.mesi/]) {
    const name = nameOf(current, kind);
    course.published = withFile(current, name, older.get(name) ?? current.get(name)?.slice(0, 1000));
    expect(await update(page), name).toBe('redundant');
  }
  await expectHomework(page, url);
  // What a host adds to the page does no harm.
  course.published = withFile(current, 'index.html', `${current.get('index.html') ?? ''}<!-- analytics -->`);
  await expect.poll(() => update(page)).toBe('installed');
  await expect(async () => {
    await visit(page, url + LAB_LINK);
    expect(await page.locator('html[data-old]').count()).toBe(0);
  }).toPass();
  await expectHomework(page, url);
});

test('a newer version is offered, and other tabs keep their files until they load it', FULL, async ({ page, context, course }) => {
  const tabs = [page, await context.newPage()];
  for (const tab of tabs) await firstVisit(tab, course.url);
  course.published = course.current;
  await update(page);
  const getsOldFiles = (tab: Page) => tab.evaluate(async () => (await (await fetch('worker.js')).text()).endsWith('\n\n'));
  for (const tab of tabs) await expect(tab.locator('#newer')).toBeVisible();
  for (const tab of tabs) {
    expect(await getsOldFiles(tab)).toBe(true);
    await button(tab, 'Update').click();
    await expectNewPage(tab, 'Vector clocks');
    expect(await getsOldFiles(tab)).toBe(false);
  }
  await page.reload();
  await expect.poll(() => page.evaluate(async () => (await caches.keys()).join())).not.toContain('older-version');
});

test('a host that rewrites scripts can still be upgraded', FULL, async ({ page, course }) => {
  await firstVisit(page, course.url);
  course.published = withFile(course.current, 'worker.js', course.current.get('worker.js')?.trim());
  expect(await update(page)).toBe('redundant');
  await button(page, 'Update').click();
  await expectNewPage(page, 'Vector clocks');
});

for (const missing of [/_bg.wasm$/, /^parts.mesi/, /^style-/]) {
  test(`a link opens once ${missing.source} has been uploaded`, missing.test('parts/mesi') ? {} : FULL, async ({ page, course }) => {
    course.published = new Map([...course.current].filter(([name]) => !missing.test(name)));
    const check = page.waitForResponse((response) => response.status() === 404 && 'lightcone-check' in response.request().headers());
    await visit(page, `${course.url}#lab=mesi`);
    await check;
    course.published = course.current;
    await expectNewPage(page, 'MESI caches');
    await expect(page.locator('.page')).toHaveCSS('display', 'grid');
  });
}

test('a link to a program opens once the interpreter has been uploaded', FULL, async ({ page, course }) => {
  course.published = new Map([...course.current].filter(([name]) => !/^recordings|python-/.test(name)));
  const check = page.waitForResponse((response) => response.status() === 404 && 'lightcone-check' in response.request().headers());
  await visit(page, course.url + GALLERY_LINK);
  await check;
  await expect(page.locator('.notice')).toContainText('could not be downloaded');
  course.published = course.current;
  await expectNewPage(page, 'Paxos');
});

test('a first visitor who gets the stale page gets the new one by waiting', FULL, async ({ page, course }) => {
  course.published = withFile(course.current, 'index.html', course.older.get('index.html'));
  await visit(page, `${course.url}#lab=mesi`);
  await expect(page.locator('#cannot')).toBeVisible();
  course.published = course.current;
  await expectNewPage(page, 'MESI caches');
});

for (const isFirstVersion of [false, true]) {
  test(`a gallery link opens after an upgrade${isFirstVersion ? ' from 0.1.0' : ''}`, isFirstVersion ? FULL : {}, async ({ page, course }) => {
    if (isFirstVersion) course.published = asFirstVersion(course.older);
    await firstVisit(page, course.url);
    course.published = course.current;
    await visit(page, course.url + GALLERY_LINK);
    // That version overwrites the link.
    if (isFirstVersion) await page.evaluate((link) => { history.replaceState(null, '', link); }, LAB_LINK);
    await expectNewPage(page, 'Paxos');
    await expectHomework(page, course.url);
  });
}

test('a visitor whom version 0.1.0 has left with a stale page recovers', async ({ page, course }) => {
  course.published = asFirstVersion(withFile(course.older, 'index.html', course.older.get('index.html')?.replaceAll('_bg.wasm', 'gone_bg.wasm')));
  await visit(page, course.url);
  await page.waitForFunction(() => navigator.serviceWorker.controller);
  course.published = course.current;
  await visit(page, `${course.url}#lab=mesi`);
  await expect(page.locator('#cannot')).toBeVisible();
  await expectNewPage(page, 'MESI caches');
});

test.describe('without a service worker', () => {
  test.use({ serviceWorkers: 'block' });
  const attempts = {
    'a search': async (page: Page) => button(await openTool(page, 'Explore'), /^Start/).click(),
    'a program': (page: Page) => openFile(page, 'ping.py', 'class Process: pass'),
  };
  for (const [name, attempt] of Object.entries(attempts)) {
    test(`${name} that needs a replaced file leads to the new version, which says so`, async ({ page, course }) => {
      await visit(page, `${course.url}#lab=total-order`);
      await ready(page);
      await openTool(page, 'Events');
      course.published = course.current;
      // Routes turn off the browser's cache, which may still have the old files.
      await page.route(/\.wasm$/, (route) => route.continue());
      await attempt(page);
      await expectNewPage(page, 'Totally ordered multicast');
      await expect(page.locator('.notice')).toContainText('Lightcone has been updated');
    });
  }
});
