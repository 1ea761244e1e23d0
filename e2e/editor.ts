// The editor of Python programs.
import type { Locator, Page } from '@playwright/test';
import { expect } from './fixtures.ts';
import { start } from './helpers.ts';

/** The editor's text box. */
export function code(page: Page): Locator {
  return page.getByRole('textbox', { name: 'Python code' });
}

/** Opens the lab with its first program. */
export async function open(page: Page): Promise<void> {
  await start(page, '#lab=program');
  await expect(code(page)).toContainText('Pass the ball');
}

/** Replaces the text in the editor. After opening a program, wait for its text first, or it may overwrite this one. */
export async function write(page: Page, program: string): Promise<void> {
  await code(page).press('ControlOrMeta+a');
  await page.keyboard.insertText(program);
}
