// Accessibility checks with axe.
import type { Page } from '@playwright/test';
import axe from 'axe-core';
import { expect } from './fixtures.ts';
import { frames } from './helpers.ts';

declare global {
  interface Window {
    axe: typeof axe;
    /** The HTML of the parts whose contrast has already been checked. */
    measured?: Set<string>;
  }
}

/** Violations of all rules except contrast. Listing the passes too would take three times as long. */
async function broken(page: Page, part?: string): Promise<string[]> {
  const found = await page.evaluate(async (selector) => {
    const options = { resultTypes: ['violations' as const], rules: { 'color-contrast': { enabled: false } } };
    return (await window.axe.run(selector ?? document, options)).violations;
  }, part);
  return found.map(told);
}

/** Contrast violations. This is by far the slowest rule, so unchanged parts are skipped. */
async function faint(page: Page, part?: string): Promise<string[]> {
  const found = await page.evaluate(async (selector) => {
    const hasText = (e: Element) => [...e.childNodes].some((n) => n.nodeType === Node.TEXT_NODE && n.textContent!.trim() !== '');
    const parts = (e: Element): Element[] => (e.matches('body, main, div:not(.card)') && !hasText(e) ? [...e.children].flatMap(parts) : [e]);
    // Ancestors affect colours too.
    const around = (e: Element | null): string => (e ? around(e.parentElement) + (e.cloneNode(false) as Element).outerHTML : `${innerWidth}`);
    const measured = (window.measured ??= new Set());
    const include = [...document.querySelectorAll(selector ?? 'body')].flatMap(parts).filter((e) => {
      const look = around(e.parentElement) + e.outerHTML;
      return !measured.has(look) && measured.add(look);
    });
    if (include.length === 0) return [];
    return (await window.axe.run({ include }, { resultTypes: ['violations'], runOnly: ['color-contrast'] })).violations;
  }, part);
  return found.map(told);
}

function told(violation: axe.Result): string {
  return `${violation.id}: ${violation.nodes.map((n) => `${n.target.join(' ')} ${n.failureSummary ?? ''}`).join(' | ')}`;
}

/** Finishes CSS transitions, since intermediate colours have the wrong contrast. */
async function atRest(page: Page): Promise<void> {
  await frames(page);
  await page.evaluate(() => document.getAnimations().forEach((a) => a instanceof CSSTransition && a.finish()));
}

/** Expects no violations in the page or a part of it. The dark theme only needs the contrast check. */
export async function clean(page: Page, where: string, part?: string): Promise<void> {
  await atRest(page);
  if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(axe.source);
  const found = [...(await broken(page, part)), ...(await faint(page, part))];
  /** Sets the theme and returns the previous one. */
  const themed = (theme: string | undefined) =>
    page.evaluate((name) => {
      const before = document.documentElement.dataset['theme'];
      document.documentElement.dataset['theme'] = name;
      return before;
    }, theme);
  const before = await themed('dark');
  await atRest(page);
  const dark = await faint(page, part);
  await themed(before);
  expect.soft([...found, ...dark.map((text) => `dark: ${text}`)], where).toEqual([]);
}
